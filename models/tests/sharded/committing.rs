//! Tests of two-phase commit, on the coordinator and on a shard.

use super::bench::{Bench, at, author, prepare, prepared, sent, write_both};
use holdfast_contract::bench::outcomes;
use holdfast_contract::vocabulary::{Key, LogPosition, Operation, Outcome, Refusal, Timestamp};
use holdfast_sharded::{Message, Sharded};

#[test]
fn a_transaction_commits_at_the_latest_proposed_time() {
    let mut coordinator = Bench::start(Sharded::one_time(2), 0);
    let effects = coordinator.ask(1, 1, write_both("1"));
    assert_eq!(sent(&effects), [(1, prepare(1, "y", "1"))]);
    let effects = coordinator.receive(1, prepared(1, at(7, 0)));
    assert_eq!(outcomes(&effects), [Outcome::Transacted(Vec::new())]);
    assert_eq!(sent(&effects), [(1, Message::Decided(author(1), Some(at(7, 0))))]);
    assert!(
        coordinator
            .durable
            .versions
            .get(&Key::from("x"))
            .is_some_and(|versions| { versions.keys().eq(&[at(7, 0)]) })
    );
}

#[test]
fn a_repeated_request_gets_the_same_answer_and_commits_once() {
    let mut coordinator = Bench::start(Sharded::one_time(2), 0);
    coordinator.ask(1, 1, write_both("1"));
    assert!(sent(&coordinator.ask(1, 1, write_both("1"))).is_empty(), "it is under way");
    coordinator.receive(1, prepared(1, at(1, 0)));
    let before = coordinator.durable.clone();
    let effects = coordinator.ask(1, 1, write_both("1"));
    assert_eq!(outcomes(&effects), [Outcome::Transacted(Vec::new())]);
    assert_eq!(coordinator.durable, before);
}

#[test]
fn a_locked_key_aborts_the_later_transaction() {
    let mut shard = Bench::start(Sharded::one_time(2), 1);
    shard.receive(0, prepare(1, "y", "1"));
    let effects = shard.receive(0, prepare(2, "y", "2"));
    let locked = Outcome::Refused(Refusal::Locked);
    assert_eq!(sent(&effects), [(0, Message::Refused(author(2), locked.clone()))]);
    let mut coordinator = Bench::start(Sharded::one_time(2), 0);
    coordinator.ask(2, 1, write_both("2"));
    let effects = coordinator.receive(1, Message::Refused(author(2), locked.clone()));
    assert_eq!(outcomes(&effects), [locked]);
    assert_eq!(sent(&effects), [(1, Message::Decided(author(2), None))]);
    assert!(coordinator.durable.prepared.is_empty(), "its own locks are free");
}

#[test]
fn a_shard_prepares_no_transaction_after_its_decision() {
    let mut shard = Bench::start(Sharded::one_time(2), 1);
    shard.receive(0, prepare(1, "y", "1"));
    shard.receive(0, Message::Decided(author(1), None));
    let effects = shard.receive(0, prepare(1, "y", "1"));
    assert_eq!(sent(&effects), [(0, Message::Refused(author(1), Outcome::Indeterminate))]);
}

/// A client that hears nothing asks another shard. The first may still commit.
#[test]
fn a_request_at_a_second_coordinator_is_not_reported_as_refused() {
    let mut shard = Bench::start(Sharded::one_time(2), 1);
    shard.receive(1, prepare(1, "y", "1"));
    let effects = shard.receive(0, prepare(1, "y", "1"));
    assert_eq!(sent(&effects), [(0, Message::Refused(author(1), Outcome::Indeterminate))]);
}

#[test]
fn a_prepared_shard_asks_for_the_decision_after_a_restart() {
    let mut shard = Bench::start(Sharded::one_time(2), 1);
    shard.now = Timestamp(3);
    shard.receive(0, prepare(1, "y", "1"));
    shard.restart();
    assert_eq!(sent(&shard.fire(holdfast_sharded::Timer::Repeat)), [(0, prepared(1, at(3, 0)))]);
}

#[test]
fn operations_that_depend_on_a_value_are_refused() {
    let mut shard = Bench::start(Sharded::one_time(2), 0);
    let add = Operation::Add { key: Key::from("x"), amount: 1 };
    assert_eq!(shard.outcome(1, 1, add), Outcome::Refused(Refusal::Unsupported));
    let (reads, writes) = Default::default();
    let unchanged = vec![(Key::from("x"), LogPosition::ZERO)];
    let watching = Operation::Transact { reads, writes, unchanged };
    assert_eq!(shard.outcome(1, 2, watching), Outcome::Refused(Refusal::Unsupported));
}
