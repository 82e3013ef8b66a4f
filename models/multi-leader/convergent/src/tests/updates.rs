//! Updates at the replica that accepts them.

use super::bench::{Bench, Updates, add, key, made, receivers};
use crate::Convergent;
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId, Value};

fn compare_and_set(expected: Option<i64>, value: i64) -> Operation {
    let expected = expected.map(Value::from);
    Operation::CompareAndSet { key: key(), expected, value: Value::from(value) }
}

#[test]
fn an_update_is_persisted_answered_and_sent_to_all_replicas() {
    let mut one = Bench::start(Convergent::keeping_all(3), 1);
    let effects = one.ask(1, 1, add(2));
    assert!(effects.persist.is_some());
    assert_eq!(receivers(&effects), [0, 2]);
    assert_eq!(effects.reply[0].1.outcome, Outcome::Counted(2));
}

#[test]
fn a_duplicate_request_is_answered_and_not_repeated() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    assert_eq!(zero.outcome(1, 1, add(2)), Outcome::Counted(2));
    assert_eq!(zero.outcome(2, 1, add(2)), Outcome::Counted(4), "another client's");
    let effects = zero.ask(1, 1, add(2));
    assert_eq!(effects.reply[0].1.outcome, Outcome::Counted(2), "as it was answered before");
    assert!(effects.send.is_empty() && effects.persist.is_none());
    assert_eq!(zero.value(), Some(4));
}

#[test]
fn a_request_before_the_clients_latest_is_not_answered() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    zero.ask(1, 1, add(1));
    zero.ask(1, 2, add(1));
    assert!(zero.ask(1, 1, add(1)).is_empty());
}

#[test]
fn a_duplicate_is_recognised_at_every_replica_that_has_its_update() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    let mut one = Bench::start(Convergent::keeping_all(2), 1);
    let event = made(&zero.ask(1, 1, add(2)));
    one.hear(0, &[&event]);
    assert_eq!(one.outcome(1, 1, add(2)), Outcome::Counted(2));
    assert_eq!(one.value(), Some(2));
    let mut again = one;
    again.restart();
    assert_eq!(again.outcome(1, 1, add(2)), Outcome::Counted(2), "also after a restart");
}

#[test]
fn a_compare_and_set_compares_with_the_local_value() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    assert_eq!(zero.outcome(1, 1, compare_and_set(Some(1), 2)), Outcome::Swapped(false));
    assert_eq!(zero.outcome(1, 2, compare_and_set(None, 2)), Outcome::Swapped(true));
    assert_eq!(zero.value(), Some(2));
    assert_eq!(zero.outcome(1, 3, Operation::Delete { key: key() }), Outcome::Done);
    assert_eq!(zero.value(), None);
    assert_eq!(zero.outcome(1, 4, compare_and_set(None, 3)), Outcome::Swapped(true));
}

#[test]
fn a_request_without_effect_has_none_when_it_is_repeated() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    assert_eq!(zero.outcome(1, 1, compare_and_set(Some(7), 8)), Outcome::Swapped(false));
    assert_eq!(zero.outcome(2, 1, Operation::Take { key: key() }), Outcome::Found(None));
    zero.write(3, 7);
    zero.restart();
    assert_eq!(zero.outcome(1, 1, compare_and_set(Some(7), 8)), Outcome::Swapped(false));
    assert_eq!(zero.outcome(2, 1, Operation::Take { key: key() }), Outcome::Found(None));
    assert_eq!(zero.value(), Some(7));
}

#[test]
fn a_taken_value_is_removed_and_a_duplicate_gets_it_again() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    zero.write(1, 7);
    let take = || Operation::Take { key: key() };
    let taken = Outcome::Found(Some(Value::from(7)));
    assert_eq!(zero.outcome(2, 1, take()), taken);
    assert_eq!(zero.value(), None);
    assert_eq!(zero.outcome(2, 1, take()), taken);
    assert_eq!(zero.outcome(2, 2, take()), Outcome::Found(None));
}

#[test]
fn clearing_is_refused_because_no_replica_knows_all_keys() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    let before = zero.data();
    let refused = Outcome::Refused(Refusal::Unsupported);
    assert_eq!(zero.outcome(1, 1, Operation::Clear), refused);
    assert_eq!(zero.data(), before);
}

#[test]
fn reads_show_applied_updates_and_change_nothing() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    zero.write(1, 7);
    let before = zero.replica.clone();
    let found = zero.outcome(2, 1, Operation::Read { key: key() });
    assert_eq!(found, Outcome::Found(Some(Value::from(7))));
    assert_eq!(zero.replica, before);
}

#[test]
fn membership_changes_are_refused() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    let before = zero.data();
    for operation in [Operation::AddReplica(ReplicaId(2)), Operation::RemoveReplica(ReplicaId(1))] {
        let refused = Outcome::Refused(Refusal::ChangeImpossible);
        assert_eq!(zero.outcome(1, 1, operation), refused);
    }
    assert_eq!(zero.data(), before);
}

#[test]
fn a_replica_alone_keeps_no_update_for_others() {
    let mut alone = Bench::start(Convergent::keeping_all(1), 0);
    alone.ask(1, 1, add(2));
    assert_eq!(alone.applied(), []);
}
