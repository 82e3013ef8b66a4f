//! Tests of read-only transactions, on the coordinator and on a shard.

use super::bench::{Bench, at, author, found, prepare, read, read_both, sent};
use holdfast_contract::bench::outcomes;
use holdfast_contract::vocabulary::{Outcome, Timestamp, Value};
use holdfast_sharded::{Message, ReadRule, Sharded};

/// Shard 1 with y = 1, prepared at time 2.0 and not decided.
fn undecided(read: ReadRule) -> Bench {
    let mut shard = Bench::start(Sharded { read, ..Sharded::one_time(2) }, 1);
    shard.now = Timestamp(2);
    shard.receive(0, prepare(1, "y", "1"));
    shard
}

#[test]
fn a_read_waits_for_transactions_that_it_may_have_to_see() {
    let mut shard = undecided(ReadRule::Waits);
    assert_eq!(sent(&shard.receive(0, read(2, "y", at(1, 0), 1))).len(), 1, "it is too early");
    assert!(sent(&shard.receive(0, read(3, "y", at(1, 0), 2))).is_empty());
    let effects = shard.receive(0, Message::Decided(author(1), Some(at(2, 0))));
    let (author, found) = (author(3), found("y", Some("1")));
    assert_eq!(sent(&effects), [(0, Message::Found { author, at: at(2, 0), found })]);
}

#[test]
fn a_heedless_read_does_not_wait() {
    let effects = undecided(ReadRule::Heedless).receive(0, read(3, "y", at(2, 0), 3));
    let (author, found) = (author(3), found("y", None));
    assert_eq!(sent(&effects), [(0, Message::Found { author, at: at(2, 0), found })]);
}

#[test]
fn a_shard_proposes_times_after_its_reads() {
    let mut shard = Bench::start(Sharded::one_time(2), 1);
    shard.receive(0, read(1, "y", at(5, 0), 5));
    shard.restart();
    shard.receive(0, prepare(2, "y", "2"));
    let proposed = shard.durable.prepared.iter().map(|(_, prepared)| prepared.stamp);
    assert_eq!(proposed.collect::<Vec<_>>(), [at(5, 1)]);
}

#[test]
fn all_shards_are_read_at_the_latest_time_that_one_has_found() {
    let mut coordinator = Bench::start(Sharded::one_time(2), 0);
    let effects = coordinator.ask(1, 1, read_both());
    assert_eq!(sent(&effects), [(1, read(1, "y", at(0, 0), 1))]);
    let (found, author) = (found("y", Some("1")), author(1));
    let effects = coordinator.receive(1, Message::Found { author, at: at(1, 0), found });
    let both = vec![None, Some(Value::from("1"))];
    assert_eq!(outcomes(&effects), [Outcome::Transacted(both)]);
    assert_eq!(coordinator.durable.latest, at(1, 0), "x was read again, at that time");
}
