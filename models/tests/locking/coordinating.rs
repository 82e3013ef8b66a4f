//! Tests of how a coordinator runs an update.

use super::bench::{Bench, Inspect, add, decided, granted, key, lock, outcomes, sent, transaction};
use holdfast_contract::vocabulary::{Operation, Outcome, Value};
use holdfast_locking::{Locking, Message};

const FIRST: holdfast_locking::Transaction = transaction(1, 0);

/// Replica 0 of two, which coordinates an addition of 2 and has both replicas prepared for it.
fn committed() -> (Bench, super::bench::Effects) {
    let mut zero = Bench::start(Locking::wait_die(2), 0);
    zero.ask(1, 1, add(2));
    zero.receive(1, granted(FIRST, 1));
    let effects = zero.receive(1, Message::Prepared(FIRST));
    (zero, effects)
}

#[test]
fn once_all_replicas_are_prepared_the_commit_is_persisted_answered_and_sent() {
    let (mut zero, effects) = committed();
    assert_eq!(outcomes(&effects), [Outcome::Counted(2)]);
    assert_eq!(sent(&effects), [(1, decided(FIRST, true))]);
    assert_eq!(zero.number(), Some(2));
    zero.restart();
    assert_eq!(zero.number(), Some(2));
    assert!(zero.replica.durable.decided.get(&FIRST).is_some(), "one replica has not applied it");
}

#[test]
fn a_decision_is_dropped_once_all_replicas_have_applied_it() {
    let (mut zero, _) = committed();
    zero.receive(1, Message::Applied(FIRST));
    assert!(zero.replica.durable.decided.is_empty());
}

#[test]
fn a_duplicate_request_is_answered_and_not_repeated() {
    let (mut zero, _) = committed();
    zero.restart();
    assert_eq!(outcomes(&zero.ask(1, 1, add(2))), [Outcome::Counted(2)]);
    zero.ask(1, 2, add(2));
    assert!(zero.ask(1, 2, add(2)).is_empty(), "it is on its way");
}

#[test]
fn a_request_that_another_replica_has_coordinated_gets_its_result() {
    let mut zero = Bench::start(Locking::wait_die(2), 0);
    let other = transaction(1, 1);
    zero.receive(1, lock(other));
    zero.receive(1, super::bench::prepare(other, 1, 5));
    // An older transaction waits.
    zero.replica.durable.time = 0;
    zero.ask(9, 1, add(5));
    zero.receive(1, decided(other, true));
    let effects = zero.receive(1, granted(FIRST, 2));
    assert_eq!(outcomes(&effects), [Outcome::Counted(5)]);
    assert_eq!(zero.number(), Some(5), "once");
}

#[test]
fn a_failed_compare_and_set_changes_nothing_and_is_remembered() {
    let mut one = Bench::start(Locking::wait_die(1), 0);
    one.ask(1, 1, add(2));
    let swap = |expected| Operation::CompareAndSet {
        key: key(),
        expected: Some(Value::from(expected)),
        value: Value::from(9),
    };
    assert_eq!(outcomes(&one.ask(2, 1, swap(3))), [Outcome::Swapped(false)]);
    assert_eq!(one.number(), Some(2));
    assert_eq!(outcomes(&one.ask(3, 1, add(1))), [Outcome::Counted(3)]);
    assert_eq!(outcomes(&one.ask(2, 1, swap(3))), [Outcome::Swapped(false)], "as it was");
    assert_eq!(outcomes(&one.ask(2, 2, swap(3))), [Outcome::Swapped(true)]);
}

#[test]
fn a_client_that_sends_a_new_request_gives_up_the_earlier_one() {
    let mut zero = Bench::start(Locking::wait_die(2), 0);
    zero.ask(1, 1, add(2));
    let told = sent(&zero.ask(1, 2, add(3)));
    assert!(told.contains(&(1, decided(FIRST, false))), "what it asked for before is abandoned");
    let pending: Vec<_> = zero.replica.pending.values().map(|of| of.request.id.0).collect();
    assert_eq!(pending, [2]);
}
