//! Tests of the answers that have several values: siblings, and the elements of sets and texts.

use crate::consistency::{Guarantee, History};
use holdfast_contract::vocabulary::{Edit, Key, Operation, Outcome, Value};

type Call = (usize, Operation, Outcome);

fn history(calls: impl IntoIterator<Item = Call>) -> History {
    let mut history = History::new(3);
    for (session, operation, outcome) in calls {
        let id = history.invoke(session, operation);
        history.complete(id, outcome);
    }
    history
}

fn write(session: usize, value: &str) -> Call {
    (session, Operation::Write { key: Key::from("x"), value: value.into() }, Outcome::Done)
}

fn read(session: usize, kind: fn(Vec<Value>) -> Outcome, values: &[&str]) -> Call {
    let values = values.iter().copied().map(Value::from).collect();
    (session, Operation::Read { key: Key::from("x") }, kind(values))
}

#[test]
fn a_set_may_lack_any_element_but_invent_none() {
    let edit = Operation::Edit { key: Key::from("x"), edit: Edit::Include(Value::from("a")) };
    for (elements, holds) in [(&["a"][..], true), (&[], true), (&["b"], false)] {
        let seen =
            history([(0, edit.clone(), Outcome::Done), read(1, Outcome::Elements, elements)]);
        for guarantee in Guarantee::ALL {
            assert_eq!(guarantee.holds(&seen), holds, "{guarantee} of {elements:?}");
        }
    }
}

#[test]
fn siblings_are_not_one_copy_and_none_may_be_invented() {
    for (siblings, are_real) in [(["1", "2"], true), (["2", "3"], false)] {
        let seen = history([write(0, "1"), write(1, "2"), read(2, Outcome::Siblings, &siblings)]);
        for guarantee in Guarantee::ALL {
            let is_one_copy = matches!(guarantee, Guarantee::Linearizable | Guarantee::Sequential);
            assert_eq!(guarantee.holds(&seen), are_real && !is_one_copy, "{guarantee}");
        }
    }
}

#[test]
fn one_sibling_has_to_be_as_fresh_as_the_guarantee_says() {
    let writes = || [write(0, "1"), write(0, "2"), write(0, "3")];
    for (siblings, is_fresh) in [(["1", "3"], true), (["1", "2"], false)] {
        let seen = history(writes().into_iter().chain([read(0, Outcome::Siblings, &siblings)]));
        for guarantee in [Guarantee::ReadYourWrites, Guarantee::Causal, Guarantee::Regular] {
            assert_eq!(guarantee.holds(&seen), is_fresh, "{guarantee} of {siblings:?}");
        }
    }
}
