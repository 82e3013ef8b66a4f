//! These tests cover the cluster time: a replica counts on from the latest timestamp in its log, by
//! its own clock.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use super::bench::{Bench, Inspect, Roles};
use super::messages::{append, appended, asked, confirmed, log_id, value};
use holdfast_contract::bench::outcome;
use holdfast_contract::protocol::Readings;
use holdfast_contract::vocabulary::{
    Deadline, Key, LogEntry, Operation, Outcome, Refusal, Timestamp,
};
use holdfast_single_leader::{ReadRule, SingleLeader};

const POLICY: SingleLeader = SingleLeader::majority(3);
const LOCAL: SingleLeader = SingleLeader { read: ReadRule::LeaderLocal, ..POLICY };

fn reading(keys: &[Key]) -> Operation {
    Operation::Transact { reads: keys.to_vec(), writes: Vec::new(), unchanged: Vec::new() }
}

fn writing(writes: &[(Key, Option<u64>)]) -> Operation {
    let value = |time| Deadline::Cluster(Timestamp(time)).value();
    let writes = writes.iter().map(|(key, time)| (key.clone(), time.map(value))).collect();
    Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
}

/// Logs a timestamp, and a lock that expires at the cluster time 1,000.
fn logging(time: u64) -> Operation {
    let lock = Key::from("lock");
    writing(&[
        (lock.clone(), Some(1)),
        (lock.deadline(), Some(1_000)),
        (Key::cluster_time(), Some(time)),
    ])
}

fn stamped(epoch: u64, request: u64, time: u64) -> LogEntry {
    asked(epoch, 2, request, logging(time))
}

/// The cluster time at the replica when its own clock shows `now`.
fn cluster_time(bench: &Bench, now: u64) -> Option<u64> {
    POLICY.clocks(bench.replica(), Timestamp(now)).cluster().map(|time| time.0)
}

/// A follower that has applied the timestamp 10 when its own clock showed `now`.
fn follower_since(now: u64) -> Bench {
    let mut bench = Bench::follower(POLICY, &[]);
    bench.now = Timestamp(now);
    bench.receive(0, append(1, log_id(0, 0), &[stamped(1, 1, 10)], 1));
    bench
}

#[test]
fn the_cluster_time_goes_on_while_no_timestamp_is_logged() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(105);
    bench.receive(0, append(1, log_id(1, 1), &[], 1));
    assert_eq!(cluster_time(&bench, 107), Some(17));
}

#[test]
fn the_cluster_time_counts_from_the_arrival_of_a_timestamp_that_is_committed_late() {
    let mut bench = Bench::follower(POLICY, &[]);
    bench.now = Timestamp(100);
    bench.receive(0, append(1, log_id(0, 0), &[stamped(1, 1, 10)], 0));
    bench.now = Timestamp(150);
    bench.receive(0, append(1, log_id(1, 1), &[], 1));
    assert_eq!(cluster_time(&bench, 150), Some(60));
}

#[test]
fn the_cluster_time_counts_while_a_restarted_replica_has_no_leader() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(200);
    bench.restart();
    bench.now = Timestamp(250);
    bench.receive(0, append(1, log_id(1, 1), &[], 1));
    assert_eq!(cluster_time(&bench, 250), Some(60));
}

#[test]
fn the_cluster_time_is_the_time_of_day_once_no_key_has_a_ttl() {
    let mut bench = follower_since(100);
    let deletion = writing(&[(Key::from("lock").deadline(), None)]);
    bench.receive(0, append(1, log_id(1, 1), &[asked(1, 2, 2, deletion)], 2));
    assert_eq!(cluster_time(&bench, 107), Some(107));
}

#[test]
fn a_step_of_the_wall_clock_affects_only_absolute_deadlines() {
    let clocks =
        POLICY.clocks_at(follower_since(100).replica(), Readings::new(Timestamp(100), 500));
    assert_eq!(clocks.until(Deadline::Cluster(Timestamp(1_000))), 990);
    assert_eq!(clocks.until(Deadline::Wall(Timestamp(1_000))), 400);
}

#[test]
fn a_read_that_finds_an_expired_key_logs_no_value() {
    let mut bench = Bench::leader(LOCAL, 1);
    bench.ask(2, 1, logging(0));
    bench.receive(1, appended(1, 2));
    bench.now = Timestamp(2_000);
    let read = reading(&[Key::from("lock"), Key::from("x")]);
    bench.ask(3, 1, read.clone());
    assert!(bench.ask(3, 1, read.clone()).reply.is_empty(), "the deletion is not committed");
    assert_eq!(outcome(&bench.receive(1, appended(1, 3))), Outcome::Refused(Refusal::ReadAgain));
    assert_eq!(
        bench.outcome(3, 1, logging(0)),
        Outcome::Refused(Refusal::ReadAgain),
        "it is a retry"
    );
    assert_eq!(bench.outcome(3, 1, read), Outcome::Transacted(vec![None, Some(value(1))]));
}

/// A new leader's cluster time may be behind. A follower that stayed ahead of it would later let
/// keys expire early.
#[test]
fn a_later_timestamp_sets_the_cluster_time_back() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(150);
    bench.receive(2, append(2, log_id(1, 1), &[stamped(2, 2, 20)], 2));
    assert_eq!(cluster_time(&bench, 151), Some(21));
}

#[test]
fn a_timestamp_that_replaces_a_truncated_one_sets_the_cluster_time() {
    let mut bench = Bench::leader(POLICY, 0);
    bench.now = Timestamp(100);
    bench.ask(1, 1, logging(0));
    assert_eq!(cluster_time(&bench, 100), Some(100));
    bench.receive(1, append(2, log_id(0, 0), &[stamped(2, 1, 20)], 1));
    assert_eq!(cluster_time(&bench, 100), Some(20));
}

#[test]
fn a_truncation_right_after_the_applied_timestamp_keeps_the_cluster_time() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(105);
    bench.receive(0, append(1, log_id(1, 1), &[stamped(1, 2, 15)], 1));
    bench.receive(2, append(2, log_id(1, 1), &[stamped(2, 3, 15)], 1));
    assert_eq!(bench.replica().durable.log.last_id(), log_id(2, 2));
    assert_eq!(cluster_time(&bench, 107), Some(17));
}

#[test]
fn a_leader_that_refuses_updates_does_not_show_an_expired_key() {
    let mut bench = Bench::leader(SingleLeader { lag_limit: Some(1), ..POLICY }, 0);
    bench.ask(1, 1, logging(0));
    bench.receive(1, appended(1, 1));
    for (now, is_refused) in [(999, false), (1_000, true)] {
        bench.now = Timestamp(now);
        let replies = bench.ask(2, now, Operation::Read { key: Key::from("lock") }).reply;
        let refusal = Outcome::Refused(Refusal::Unavailable);
        assert_eq!(replies.iter().any(|(_, it)| it.outcome == refusal), is_refused, "at {now}");
    }
}

#[test]
fn a_read_deletes_a_cancelled_ttl_if_the_leader_takes_updates_and_is_never_refused_for_it() {
    for (lag_limit, entries) in [(None, 3), (Some(2), 2)] {
        let mut bench = Bench::leader(SingleLeader { lag_limit, ..POLICY }, 0);
        bench.ask(1, 1, logging(0));
        bench.ask(2, 1, Operation::Write { key: "lock".into(), value: "2".into() });
        bench.receive(1, appended(1, 2));
        let ttl = reading(&[Key::from("lock").deadline()]);
        assert_eq!(bench.ask(3, 1, ttl).reply, []);
        assert_eq!(bench.replica().durable.log.last_id(), log_id(1, entries));
    }
}

/// Otherwise a search would explore only one of the two.
#[test]
fn replicas_that_differ_only_in_their_cluster_time_are_different_states() {
    let [early, late] = [10, 11].map(|time| {
        let mut bench = Bench::follower(POLICY, &[]);
        bench.receive(0, append(1, log_id(0, 0), &[stamped(1, 1, time)], 1));
        bench.replica().replayed.clone()
    });
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    assert_ne!(early, late);
    assert_ne!(hasher.hash_one(early), hasher.hash_one(late));
}

#[test]
fn replicas_that_differ_only_in_the_arrival_of_a_timestamp_are_different_states() {
    let [early, late] = [100, 101].map(|now| {
        let mut bench = Bench::follower(POLICY, &[]);
        bench.now = Timestamp(now);
        bench.receive(0, append(1, log_id(0, 0), &[stamped(1, 1, 10)], 0));
        bench.replica().replayed.clone()
    });
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    assert_ne!(early, late);
    assert_ne!(hasher.hash_one(early), hasher.hash_one(late));
}

#[test]
fn a_timestamp_without_any_ttl_does_not_set_the_cluster_time() {
    let mut bench = Bench::follower(POLICY, &[]);
    let stamp = writing(&[(Key::cluster_time(), Some(10))]);
    bench.receive(0, append(1, log_id(0, 0), &[asked(1, 2, 1, stamp)], 1));
    assert_eq!(cluster_time(&bench, 107), Some(107));
}

#[test]
fn a_replica_that_starts_from_a_snapshot_has_the_cluster_time_at_once() {
    let mut bench = Bench::follower(SingleLeader { compact_after: Some(1), ..POLICY }, &[]);
    bench.receive(0, append(1, log_id(0, 0), &[stamped(1, 1, 10)], 1));
    bench.now = Timestamp(200);
    bench.restart();
    assert_eq!(cluster_time(&bench, 205), Some(15));
}

#[test]
fn a_read_that_was_put_off_once_is_answered_although_another_key_has_expired_since() {
    let mut bench = Bench::leader(LOCAL, 0);
    let later = Key::from("later");
    bench.ask(2, 1, logging(0));
    bench.ask(4, 1, writing(&[(later.clone(), Some(1)), (later.deadline(), Some(3_000))]));
    bench.receive(1, appended(1, 2));
    bench.now = Timestamp(2_000);
    let read = reading(&[Key::from("lock"), later]);
    bench.ask(3, 1, read.clone());
    bench.receive(1, appended(1, 3));
    bench.now = Timestamp(4_000);
    assert!(matches!(bench.outcome(3, 1, read), Outcome::Transacted(_)));
}

#[test]
fn a_write_takes_effect_while_the_deletion_of_its_expired_key_is_not_committed() {
    let (mut bench, key) = (Bench::leader(POLICY, 0), Key::from("lock"));
    bench.ask(2, 1, logging(0));
    bench.receive(1, appended(1, 1));
    bench.now = Timestamp(2_000);
    bench.ask(3, 1, Operation::Read { key: key.clone() });
    bench.ask(4, 1, Operation::Write { key: key.clone(), value: value(7) });
    assert_eq!(bench.leading().tip.read(&key), Some(&value(7)));
}

#[test]
fn a_read_of_a_ttl_waits_until_the_deletion_of_its_expired_key_is_committed() {
    let (mut bench, key) = (Bench::leader(LOCAL, 0), Key::from("lock"));
    bench.ask(2, 1, logging(0));
    bench.receive(1, appended(1, 1));
    bench.now = Timestamp(2_000);
    bench.ask(3, 1, Operation::Read { key: key.clone() });
    assert_eq!(bench.ask(4, 1, reading(&[key.deadline()])).reply, []);
    let replies = bench.receive(1, appended(1, 3)).reply;
    assert_eq!(replies[1].1.outcome, Outcome::Transacted(vec![None]));
}

#[test]
fn a_key_that_is_written_with_a_deadline_in_the_past_is_deleted_at_once() {
    let (mut bench, key) = (Bench::leader(POLICY, 0), Key::from("lock"));
    bench.now = Timestamp(2_000);
    bench.ask(2, 1, logging(0));
    assert_eq!(bench.leading().tip.read(&key), None);
}

#[test]
fn a_queued_read_does_not_find_a_key_that_expired_before_its_write_was_committed() {
    let (mut bench, key) = (Bench::leader(POLICY, 0), Key::from("lock"));
    bench.ask(2, 1, logging(0));
    bench.now = Timestamp(2_000);
    bench.ask(3, 1, Operation::Read { key: key.clone() });
    bench.ask(4, 1, Operation::Read { key });
    bench.receive(1, appended(1, 1));
    assert_eq!(
        bench.receive(1, confirmed(1, 1, 0)).reply[0].1.outcome,
        Outcome::Refused(Refusal::ReadAgain)
    );
}

#[test]
fn a_leader_keeps_its_cluster_time_until_a_clear_is_committed() {
    let mut bench = Bench::leader(POLICY, 0);
    bench.ask(2, 1, logging(0));
    bench.receive(1, appended(1, 1));
    bench.ask(2, 2, Operation::Clear);
    let corrected = Readings::new(Timestamp(5), 60_000);
    assert_eq!(POLICY.clocks_at(bench.replica(), corrected).cluster(), Some(Timestamp(5)));
    bench.receive(1, appended(1, 2));
    assert!(!bench.replica().replayed.has_anchor());
}

#[test]
fn a_queued_read_finds_a_key_that_has_expired_only_since_it_arrived() {
    let mut bench = Bench::leader(POLICY, 0);
    bench.ask(2, 1, logging(0));
    bench.receive(1, appended(1, 1));
    bench.ask(3, 1, Operation::Read { key: "lock".into() });
    bench.now = Timestamp(2_000);
    assert_eq!(
        bench.receive(1, confirmed(1, 1, 0)).reply[0].1.outcome,
        Outcome::Found(Some(value(1)))
    );
}

#[test]
fn a_repeated_read_is_not_refused_again_while_another_key_is_being_deleted() {
    let (mut bench, other) = (Bench::leader(POLICY, 0), Key::from("other"));
    let both = reading(&["lock".into(), other.clone()]);
    bench.ask(2, 1, logging(0));
    bench.ask(2, 2, writing(&[(other.clone(), Some(1)), (other.deadline(), Some(3_000))]));
    bench.now = Timestamp(2_000);
    bench.ask(3, 1, both.clone());
    bench.receive(1, appended(1, 3));
    bench.now = Timestamp(4_000);
    bench.ask(4, 1, Operation::Read { key: other });
    bench.ask(3, 1, both);
    assert_eq!(
        bench.receive(1, confirmed(1, 1, 0)).reply[0].1.outcome,
        Outcome::Transacted(vec![None, Some(value(1))])
    );
}
