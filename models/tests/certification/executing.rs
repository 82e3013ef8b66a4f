//! Tests of which snapshot a transaction reads, and of what the replica submits to the log.

use super::bench::{Bench, Copies, add, over_one_leader, read, run, transact_unless, write};
use holdfast_certification::{Certificate, Certification, Message, Safeguard};
use holdfast_contract::protocol::{Effects, Persist, Protocol, SyncPolicy};
use holdfast_contract::vocabulary::Timestamp;
use holdfast_contract::vocabulary::{
    Executed, Key, LogPosition, Operation, Outcome, Refusal, ReplicaId, Value,
};

/// Two replicas that have x = 1 at position 1.
fn start(certificate: Certificate) -> Bench {
    let mut bench = Bench::start(Certification { certificate, ..over_one_leader(2) });
    run(&mut bench, 0, 1, 1, write("x", "1"));
    bench.heard();
    bench
}

/// The transaction that replica 1 submits for `operation`.
fn handed_in(bench: &mut Bench, operation: Operation) -> Executed {
    bench.ask(1, 5, 1, operation);
    match bench.in_flight.pop_front() {
        Some((1, 0, Message::Submit(_, executed))) => executed,
        other => panic!("not handed in: {other:?}"),
    }
}

#[test]
fn single_updates_are_transactions() {
    let swap = |expected: Option<&str>| Operation::CompareAndSet {
        key: Key::from("x"),
        expected: expected.map(Value::from),
        value: Value::from("7"),
    };
    let key = || Key::from("x");
    let wrote = |value: &str| Some(Some(Value::from(value)));
    let found = Outcome::Found(Some(Value::from("1")));
    let (reads, unchanged) = Default::default();
    let deleted = Operation::Transact { reads, writes: vec![(key(), None)], unchanged };
    for (operation, value, outcome) in [
        (Operation::Add { key: key(), amount: 2 }, wrote("3"), Outcome::Counted(3)),
        (write("x", "3"), wrote("3"), Outcome::Done),
        (Operation::Delete { key: key() }, Some(None), Outcome::Done),
        (Operation::Take { key: key() }, Some(None), found),
        (Operation::Take { key: Key::from("y") }, None, Outcome::Found(None)),
        (swap(Some("1")), wrote("7"), Outcome::Swapped(true)),
        (swap(None), None, Outcome::Swapped(false)),
        (deleted, Some(None), Outcome::Transacted(Vec::new())),
    ] {
        let executed = handed_in(&mut start(Certificate::Writes), operation.clone());
        let written: Vec<_> = executed.writes.into_iter().map(|(_, value)| value).collect();
        assert_eq!(written, Vec::from_iter(value), "{operation}");
        assert_eq!(executed.outcome, outcome, "{operation}");
    }
}

#[test]
fn an_impossible_addition_is_decided_in_the_log_too() {
    let mut bench = start(Certificate::Writes);
    run(&mut bench, 0, 1, 2, write("n", "many"));
    bench.heard();
    bench.ask(1, 5, 1, add(1));
    assert!(bench.heard().is_empty(), "elsewhere it may be a number");
    bench.deliver();
    assert_eq!(bench.heard(), [(5, Outcome::Refused(Refusal::NotANumber))]);
}

#[test]
fn clearing_and_membership_changes_are_refused() {
    let (compared, unchanged, writes) = Default::default();
    let (snapshot, outcome) = (LogPosition(9), Outcome::Done);
    let executed = Executed { snapshot, compared, unchanged, writes, outcome };
    for (operation, refusal) in [
        (Operation::Clear, Refusal::Unsupported),
        (Operation::Certify(Box::new(executed)), Refusal::Unsupported),
        (Operation::Custom(Value::from("1")), Refusal::Unsupported),
        (Operation::AddReplica(ReplicaId(1)), Refusal::ChangeImpossible),
    ] {
        let mut bench = start(Certificate::Writes);
        bench.ask(1, 5, 1, operation);
        assert_eq!(bench.heard(), [(5, Outcome::Refused(refusal))]);
        assert!(bench.in_flight.is_empty());
    }
}

#[test]
fn readers_see_no_transaction_before_its_place_in_the_log() {
    for (is_awaited, seen) in [(true, "1"), (false, "2")] {
        let all = over_one_leader(2);
        let without = all.safeguards.without(Safeguard::PlaceAwaited);
        let safeguards = if is_awaited { all.safeguards } else { without };
        let mut bench = Bench::start(Certification { safeguards, ..all });
        run(&mut bench, 0, 1, 1, write("x", "1"));
        bench.ask(1, 5, 1, write("x", "2"));
        bench.heard();
        bench.ask(1, 6, 1, read("x"));
        assert_eq!(bench.heard(), [(6, Outcome::Found(Some(Value::from(seen))))]);
    }
}

#[test]
fn the_deletion_of_another_key_does_not_abort_a_transaction_that_watches_an_absent_one() {
    let mut bench = Bench::start(over_one_leader(2));
    for (request, operation) in [(1, write("y", "1")), (2, Operation::Delete { key: "y".into() })] {
        run(&mut bench, 0, 1, request, operation);
    }
    run(&mut bench, 1, 2, 1, transact_unless(&[], &[("z", "1")], &[("x", 0)]));
    assert_eq!(bench.value(1, "z"), Some("1".into()));
}

#[test]
fn a_step_syncs_if_any_step_of_its_log_does() {
    let mut effects = Effects::none();
    Certification::write_sets(1).start(ReplicaId(0), None, Timestamp(0), &mut effects);
    let first = effects.persist.clone().expect("a new disk is synced");
    effects.save(Persist { sync: SyncPolicy::Lazy, ..first });
    assert_eq!(effects.persist.map(|it| it.sync), Some(SyncPolicy::BeforeRelease));
}
