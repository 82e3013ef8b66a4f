//! Tests of register guarantees against their definitions, which try every explanation.

use holdfast_contract::vocabulary::{Key, Operation, Outcome, Value};
use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::judgement::Question;
use holdfast_reference::consistency::{Guarantee as Definition, History};
use proptest::collection::vec;
use proptest::prelude::*;

use super::{judged, verdict};

/// The next operation of a client: the key, whether it waits, the kind and the value.
type Step = (usize, bool, u8, u8);

/// One history in two forms: as a file, and as the input of the reference definitions.
fn recorded(steps: &[Step], unique: bool, unknown: bool) -> (String, History) {
    let mut text = String::new();
    let mut history = History::new(steps.len() + 3);
    let mut sessions = [0, 1, 2];
    let mut pending = [None, None, None];
    let mut next = 10;
    for (client, second_key, kind, value) in steps.iter().copied() {
        let session = sessions[client];
        let key = if second_key { "y" } else { "x" };
        let mut line = |kind: &str, f: &str, key: &str, value: &str| {
            text += &format!(
                "{{:process {session}, :type :{kind}, :f :{f}, :key :{key}, :value {value}}}\n"
            );
        };
        let Some((id, key, f, written)) = pending[client].take() else {
            let written = if unique { next } else { i64::from(value % 3) + 1 };
            let (f, operation) = match kind % 5 {
                0 | 1 => {
                    next += 1;
                    let value = Value::from(written);
                    ("write", Operation::Write { key: Key::from(key), value })
                }
                _ => ("read", Operation::Read { key: Key::from(key) }),
            };
            let shown = if f == "write" { written.to_string() } else { "nil".to_owned() };
            line("invoke", f, key, &shown);
            pending[client] = Some((history.invoke(session, operation), key, f, written));
            continue;
        };
        if unknown && kind % 5 == 4 {
            line("info", f, key, "nil");
            history.complete(id, Outcome::Indeterminate);
            // The client continues as another session.
            sessions[client] = sessions.iter().max().unwrap_or(&0) + 1;
        } else if f == "write" {
            line("ok", f, key, &written.to_string());
            history.complete(id, Outcome::Done);
        } else {
            let newest = if unique { next - 10 } else { 3 };
            let found = i64::from(value) % (newest + 1);
            let found = (found > 0).then(|| if unique { next - found } else { found });
            line("ok", f, key, &found.map_or("nil".to_owned(), |found| found.to_string()));
            history.complete(id, Outcome::Found(found.map(Value::from)));
        }
    }
    (text, history)
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    vec((0_usize..3, prop::bool::weighted(0.3), any::<u8>(), any::<u8>()), 4..18)
}

fn question() -> Question {
    Question { initial: Some(holdfast_judge::value::Value::Nil), ..Question::default() }
}

const PAIRS: [(Guarantee, Definition); 8] = [
    (Guarantee::Linearizable, Definition::Linearizable),
    (Guarantee::Sequential, Definition::Sequential),
    (Guarantee::Causal, Definition::Causal),
    (Guarantee::ReadYourWrites, Definition::ReadYourWrites),
    (Guarantee::MonotonicReads, Definition::MonotonicReads),
    (Guarantee::MonotonicWrites, Definition::MonotonicWrites),
    (Guarantee::WritesFollowReads, Definition::WritesFollowReads),
    (Guarantee::Regular, Definition::Regular),
];

#[test]
fn a_write_that_followed_another_is_not_undone_by_it() {
    let steps = [
        (0, "write", 1),
        (1, "read", 1),
        (1, "write", 2),
        (2, "read", 2),
        (2, "write", 3),
        (3, "read", 3),
        (3, "read", 1),
    ];
    let text: String = steps
        .iter()
        .flat_map(|(process, f, value)| {
            let line = |kind| {
                format!("{{:process {process}, :type :{kind}, :f :{f}, :key :x, :value {value}}}\n")
            };
            ["invoke", "ok"].map(line)
        })
        .collect();
    let judgement = judged(&text, &question());
    assert_eq!(verdict(&judgement, Guarantee::WritesFollowReads), "broken");
    assert_eq!(verdict(&judgement, Guarantee::MonotonicWrites), "kept");
}

proptest! {
    #![proptest_config(crate::cases(3000))]

    #[test]
    fn values_written_once_are_judged_as_defined(steps in steps(), unknown: bool) {
        let (text, history) = recorded(&steps, true, unknown);
        prop_assume!(text.contains(":ok, :f :read"));
        let judgement = judged(&text, &question());
        for (guarantee, definition) in PAIRS {
            let expected = if definition.holds(&history) { "kept" } else { "broken" };
            prop_assert_eq!(verdict(&judgement, guarantee), expected, "{} of\n{}", guarantee, text);
        }
    }

    #[test]
    fn repeated_values_are_judged_as_defined_or_undecided(steps in steps(), unknown: bool) {
        let (text, history) = recorded(&steps, false, unknown);
        prop_assume!(text.contains(":ok, :f :read"));
        let judgement = judged(&text, &question());
        for (guarantee, definition) in PAIRS {
            let expected = if definition.holds(&history) { "kept" } else { "broken" };
            let found = verdict(&judgement, guarantee);
            let may_be_undecided =
                !matches!(guarantee, Guarantee::Linearizable | Guarantee::Sequential | Guarantee::Regular);
            if found != "undecided" || !may_be_undecided {
                prop_assert_eq!(found, expected, "{} of\n{}", guarantee, text);
            }
        }
    }
}

#[test]
fn a_compare_and_set_does_not_explain_its_own_read() {
    let text = "{:process 0, :type :invoke, :f :read, :value nil}
        {:process 0, :type :ok, :f :read, :value nil}
        {:process 1, :type :invoke, :f :cas, :value [1 1]}
        {:process 1, :type :ok, :f :cas, :value [1 1]}";
    let judgement = judged(text, &question());
    for guarantee in [Guarantee::Linearizable, Guarantee::Sequential, Guarantee::Causal] {
        assert_eq!(verdict(&judgement, guarantee), "broken", "{guarantee}");
    }
}
