//! Tests of the effect and the outcome of each operation on the store.

use super::*;
use crate::vocabulary::{Epoch, LogPosition, Refusal};

fn apply(machine: &mut StateMachine, request: u64, operation: Operation) -> Outcome {
    let command = Command::Update { client: ClientId(1), request: RequestId(request), operation };
    machine.apply(&LogEntry { epoch: Epoch(1), command });
    machine.answered(ClientId(1)).expect("the client was answered").outcome.clone()
}

#[test]
fn a_write_is_read_back_until_it_is_deleted() {
    let mut machine = StateMachine::default();
    let (key, value) = (Key::from("x"), Value::from("1"));
    let write = Operation::Write { key: key.clone(), value: value.clone() };
    assert_eq!(apply(&mut machine, 1, write), Outcome::Done);
    assert_eq!(machine.read(&key), Some(&value));
    assert_eq!(apply(&mut machine, 2, Operation::Delete { key: key.clone() }), Outcome::Done);
    assert_eq!(machine.read(&key), None);
    assert_eq!(machine.applied.position, LogPosition(2));
}

#[test]
fn adding_counts_from_nothing_and_refuses_what_is_no_number() {
    let mut machine = StateMachine::default();
    let add = |amount| Operation::Add { key: Key::from("n"), amount };
    assert_eq!(apply(&mut machine, 1, add(2)), Outcome::Counted(2));
    assert_eq!(apply(&mut machine, 2, add(-3)), Outcome::Counted(-1));
    let text = Operation::Write { key: Key::from("n"), value: Value::from("many") };
    apply(&mut machine, 3, text);
    assert_eq!(apply(&mut machine, 4, add(1)), Outcome::Refused(Refusal::NotANumber));
    assert_eq!(machine.read(&Key::from("n")), Some(&Value::from("many")));
}

#[test]
fn a_sum_out_of_range_is_refused_and_changes_nothing() {
    let mut machine = StateMachine::default();
    let add = |amount| Operation::Add { key: Key::from("n"), amount };
    assert_eq!(apply(&mut machine, 1, add(i64::MAX)), Outcome::Counted(i64::MAX));
    assert_eq!(apply(&mut machine, 2, add(1)), Outcome::Refused(Refusal::OutOfRange));
    assert_eq!(machine.read(&Key::from("n")), Some(&Value::from(i64::MAX)));
}

#[test]
fn a_value_is_taken_once() {
    let mut machine = StateMachine::default();
    let (key, value) = (Key::from("x"), Value::from("1"));
    apply(&mut machine, 1, Operation::Write { key: key.clone(), value: value.clone() });
    let take = || Operation::Take { key: key.clone() };
    assert_eq!(apply(&mut machine, 2, take()), Outcome::Found(Some(value)));
    assert_eq!(machine.read(&key), None);
    assert_eq!(apply(&mut machine, 3, take()), Outcome::Found(None));
}

#[test]
fn a_cleared_store_still_recognises_its_clients() {
    let mut machine = StateMachine::default();
    for (request, key) in [(1, "x"), (2, "y")] {
        let write = Operation::Write { key: Key::from(key), value: Value::from("1") };
        apply(&mut machine, request, write);
    }
    let before = machine.clone();
    assert_eq!(apply(&mut machine, 3, Operation::Clear), Outcome::Done);
    assert_eq!(machine.registers().count(), 0);
    let answered = machine.answered(ClientId(1)).expect("the client was answered");
    assert_eq!(answered.request, RequestId(3));
    assert_eq!(before.clone().after_difference(before.difference(&machine)), machine);
}

#[test]
fn compare_and_set_changes_only_what_was_expected() {
    let mut machine = StateMachine::default();
    let change = |expected: Option<&str>, value: &str| Operation::CompareAndSet {
        key: Key::from("x"),
        expected: expected.map(Value::from),
        value: Value::from(value),
    };
    assert_eq!(apply(&mut machine, 1, change(Some("1"), "2")), Outcome::Swapped(false));
    assert_eq!(apply(&mut machine, 2, change(None, "1")), Outcome::Swapped(true));
    assert_eq!(apply(&mut machine, 3, change(Some("1"), "2")), Outcome::Swapped(true));
    assert_eq!(machine.read(&Key::from("x")), Some(&Value::from("2")));
}

fn transact(
    reads: &[&str],
    writes: &[(&str, Option<&str>)],
    unchanged: &[(&str, u64)],
) -> Operation {
    let written = |(key, value): &(&str, Option<&str>)| (Key::from(*key), value.map(Value::from));
    Operation::Transact {
        reads: reads.iter().copied().map(Key::from).collect(),
        writes: writes.iter().map(written).collect(),
        unchanged: unchanged.iter().map(|(key, at)| (Key::from(*key), LogPosition(*at))).collect(),
    }
}

#[test]
fn a_transaction_reads_first_and_then_writes_unless_something_has_changed() {
    let mut machine = StateMachine::default();
    let write = transact(&["x"], &[("x", Some("1")), ("y", Some("1"))], &[("x", 0)]);
    assert_eq!(apply(&mut machine, 1, write.clone()), Outcome::Transacted(vec![None]));
    let before = machine.clone();
    assert_eq!(apply(&mut machine, 2, write), Outcome::Refused(Refusal::Conflict));
    assert!(machine.registers().eq(before.registers()));
    let delete = transact(&["x"], &[("x", None)], &[("x", 1), ("y", 1)]);
    let found = Outcome::Transacted(vec![Some(Value::from("1"))]);
    assert_eq!(apply(&mut machine, 3, delete), found);
    let delayed = transact(&[], &[], &[("x", 2)]);
    assert_eq!(apply(&mut machine, 4, delayed), Outcome::Refused(Refusal::Conflict));
    assert_eq!(before.clone().after_difference(before.difference(&machine)), machine);
}

#[test]
fn an_executed_transaction_commits_unless_a_compared_register_was_written_since() {
    let mut machine = StateMachine::default();
    let executed = |snapshot| {
        let writes = vec![(Key::from("x"), Some(Value::from("1")))];
        Operation::Certify(Box::new(Executed {
            snapshot: LogPosition(snapshot),
            compared: vec![Key::from("x")],
            unchanged: Vec::new(),
            writes,
            outcome: Outcome::Counted(1),
        }))
    };
    assert_eq!(apply(&mut machine, 1, executed(0)), Outcome::Counted(1));
    assert_eq!(apply(&mut machine, 2, executed(0)), Outcome::Refused(Refusal::Conflict));
    assert_eq!(apply(&mut machine, 3, executed(1)), Outcome::Counted(1));
}

#[test]
fn the_client_table_remembers_the_latest_update_of_each_client() {
    let mut machine = StateMachine::default();
    apply(&mut machine, 7, Operation::Add { key: Key::from("n"), amount: 1 });
    let answered = machine.answered(ClientId(1)).expect("the client was answered");
    assert_eq!(answered.request, RequestId(7));
    assert_eq!(answered.token, Token(LogPosition(1)));
    assert_eq!(machine.answered(ClientId(2)), None);
}
