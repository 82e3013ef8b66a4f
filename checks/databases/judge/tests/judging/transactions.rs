//! Tests of isolation levels against their definitions, and against every order of starts and
//! commits.

use holdfast_contract::vocabulary::{Key, Operation, Outcome, Value};
use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::judgement::Question;
use holdfast_reference::consistency::{Guarantee as Definition, History};
use proptest::collection::vec;
use proptest::prelude::*;

use super::{judged, verdict};

const KEYS: [&str; 3] = ["x", "y", "z"];

/// For each key: whether it is read, which version, and whether it is written.
type Accesses = [(bool, usize, bool); 3];

fn accesses() -> impl Strategy<Value = Vec<Accesses>> {
    vec([(); 3].map(|()| (prop::bool::weighted(0.4), 0_usize..4, prop::bool::weighted(0.35))), 2..6)
}

/// Serial transactions on registers, each of its own client. Times give no information.
fn registers(transactions: &[Accesses]) -> (String, History) {
    let mut text = String::new();
    let mut history = History::new(transactions.len());
    let value = |index: usize| 10 + index as i64;
    let writers = KEYS.iter().enumerate().map(|(key, _)| {
        let writes = |(index, one): (usize, &Accesses)| one[key].2.then_some(index);
        transactions.iter().enumerate().filter_map(writes).collect::<Vec<_>>()
    });
    let writers: Vec<Vec<usize>> = writers.collect();
    let mut open = Vec::new();
    for (index, transaction) in transactions.iter().enumerate() {
        let mut steps = String::new();
        let (mut reads, mut found, mut writes) = (Vec::new(), Vec::new(), Vec::new());
        for (key, (is_read, version, _)) in transaction.iter().enumerate().filter(|(_, one)| one.0)
        {
            assert!(is_read);
            let others: Vec<usize> =
                writers[key].iter().copied().filter(|writer| *writer != index).collect();
            let shown = others.get(*version).map(|writer| value(*writer));
            let written = shown.map_or("nil".to_owned(), |shown| shown.to_string());
            steps += &format!("[:r :{} {written}]", KEYS[key]);
            reads.push(Key::from(KEYS[key]));
            found.push(shown.map(Value::from));
        }
        for (key, _) in transaction.iter().enumerate().filter(|(_, one)| one.2) {
            steps += &format!("[:w :{} {}]", KEYS[key], value(index));
            writes.push((Key::from(KEYS[key]), Some(Value::from(value(index)))));
        }
        text += &format!("{{:process {index}, :type :ok, :f :txn, :value [{steps}]}}\n");
        let operation = Operation::Transact { reads, writes, unchanged: Vec::new() };
        open.push((history.invoke(index, operation), found));
    }
    for (id, found) in open {
        history.complete(id, Outcome::Transacted(found));
    }
    (text, history)
}

proptest! {
    #![proptest_config(crate::cases(3000))]

    #[test]
    fn registers_are_isolated_as_defined(transactions in accesses()) {
        let (text, history) = registers(&transactions);
        prop_assume!(text.contains("[:r"));
        let judgement = judged(&text, &Question::default());
        let pairs = [
            (Guarantee::Serializable, Definition::Serializable),
            (Guarantee::SnapshotIsolation, Definition::SnapshotIsolation),
            (Guarantee::ParallelSnapshotIsolation, Definition::ParallelSnapshotIsolation),
        ];
        for (guarantee, definition) in pairs {
            let expected = if definition.holds(&history) { "kept" } else { "broken" };
            prop_assert_eq!(verdict(&judgement, guarantee), expected, "{} of\n{}", guarantee, text);
        }
    }
}
