//! Tests of statements in single states.

use std::collections::BTreeSet;

use super::{Epoch, before, epochs};
use crate::facts::{Candidates, Facts, Tried};
use crate::prelude::*;

const THEOREM: Theorem = Theorem {
    name: "test",
    sentence: "It holds.",
    system: |_| {
        epochs(TRUE, |s| {
            let one = forall(|(t, u)| implies(s.seen(t) & s.seen(u), t.is(u)));
            let first = forall(|t| implies(before(t, Epoch::constant("now")), s.seen(t)));
            let any = exists(|t| s.seen(t));
            vec![("one epoch is seen", one), ("earlier epochs are seen", first), ("some are", any)]
        })
    },
};

fn seen(epochs: &[&str]) -> Facts {
    let mut facts = Facts::default();
    facts.things::<Epoch>(["1", "2"]);
    facts.relation("seen", epochs.iter().map(|epoch| [(*epoch).to_owned()]));
    facts
}

#[test]
fn statements_are_true_or_false_for_some_things_or_not_tried() {
    let candidates = Candidates::of(&THEOREM);
    let unseen = || Tried::Unseen(BTreeSet::from(["before", "now"]));
    assert_eq!(candidates.judge(&seen(&["1"])), [Tried::True, unseen(), Tried::True]);
    let both = Tried::False(vec!["1".to_owned(), "2".to_owned()]);
    assert_eq!(candidates.judge(&seen(&["1", "2"])), [both, unseen(), Tried::True]);
    assert_eq!(candidates.judge(&seen(&[])), [Tried::True, unseen(), Tried::False(Vec::new())]);

    let mut facts = seen(&["2"]);
    facts.relation("before", [["1".to_owned(), "2".to_owned()]]);
    facts.constant("now", 2);
    let first = Tried::False(vec!["1".to_owned()]);
    assert_eq!(candidates.judge(&facts), [Tried::True, first, Tried::True]);
}
