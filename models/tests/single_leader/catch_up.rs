//! These tests cover snapshots and log compaction.

use super::bench::{Bench, Effects, Inspect, Roles, compacted, compacted_follower, says};
use super::messages::{
    append, appended, at, done, log_id, not_appended, opened, to, vote, written,
};
use holdfast_contract::vocabulary::Epoch;
use holdfast_single_leader::{AckRule, Message, ReadRule, SingleLeader, Timer, Visibility};

const MAJORITY: SingleLeader =
    SingleLeader { read: ReadRule::FollowerLocal, ..SingleLeader::majority(3) };

const fn compacting(compact_after: u64) -> SingleLeader {
    SingleLeader { compact_after: Some(compact_after), ..MAJORITY }
}

/// The log of a leader with one entry of each of `epochs`, compacted up to `base`.
fn snapshot(epoch: u64, epochs: &[u64], base: u64, commit: u64) -> Message {
    let (snapshot, log) = compacted(&MAJORITY, epochs, base);
    let entries = log.entries().clone();
    Message::Snapshot { epoch: Epoch(epoch), snapshot, entries, commit: at(commit), incarnation: 0 }
}

/// Truncated entries are no longer candidates for compaction.
#[test]
fn truncated_entries_are_not_compacted() {
    let policy = SingleLeader { compact_keeping: 2, ack: AckRule::Asynchronous, ..compacting(2) };
    let mut bench = Bench::start(policy, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2)], 2));
    assert!(bench.replica().compacts_to.is_some());
    bench.receive(2, append(2, log_id(1, 1), &[opened(2)], 1));
    assert_eq!(bench.replica().compacts_to, None);
}

/// Entries that readers see and that are not acknowledged may have to be truncated.
#[test]
fn only_acknowledged_entries_are_compacted() {
    let mut bench =
        Bench::leader(SingleLeader { visibility: Visibility::Appended, ..compacting(1) }, 1);
    assert_eq!(bench.positions(), (0, 1));
    assert_eq!(bench.replica().durable.log.base(), log_id(0, 0));
    bench.receive(1, appended(1, 1));
    assert_eq!(bench.replica().durable.log.base(), log_id(1, 1));
}

#[test]
fn a_snapshot_acknowledges_nothing_beyond_its_own_log() {
    let mut bench = Bench::start(MAJORITY, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2), written(1, 3)], 0));
    bench.receive(0, snapshot(1, &[1, 1], 1, 3));
    assert_eq!(bench.positions(), (2, 2));
}

/// Raft, Figure 13: what follows the snapshot in the log is kept.
#[test]
fn a_late_snapshot_does_not_truncate_the_log() {
    let mut bench = Bench::follower(MAJORITY, &[1, 1, 1]);
    bench.receive(0, append(1, log_id(1, 3), &[], 3));
    let effects = bench.receive(0, snapshot(1, &[1, 1], 1, 1));
    assert_eq!(effects, says(appended(1, 2)));
    assert_eq!(bench.epochs(), [1, 1, 1]);
    assert_eq!(bench.positions(), (3, 3));
}

#[test]
fn a_snapshot_before_the_base_does_not_truncate_the_log() {
    let mut bench = compacted_follower(MAJORITY, 1, &[1, 1, 1], 3);
    assert_eq!(bench.receive(0, snapshot(1, &[1, 1], 1, 2)), says(appended(1, 2)));
    assert_eq!(bench.positions(), (3, 3));
}

/// Where one replica acknowledges alone, what it has compacted may be what the next leader lacks.
#[test]
fn entries_that_end_before_the_base_are_not_assumed_to_match_compacted_ones() {
    let everything = [to(0, not_appended(3, None))];
    let from_base = [to(0, not_appended(3, Some(3)))];
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1, 1], 3);
    assert_eq!(bench.receive(0, append(3, log_id(1, 1), &[opened(3)], 0)).send, everything);
    assert_eq!(bench.receive(0, append(3, log_id(3, 2), &[], 0)).send, everything);
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1, 2], 3);
    assert_eq!(bench.receive(0, append(3, log_id(1, 1), &[], 0)).send, from_base);
    assert_eq!(bench.receive(0, append(3, log_id(2, 1), &[], 0)).send, [to(0, appended(3, 1))]);
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1, 3], 3);
    assert_eq!(bench.receive(0, append(3, log_id(1, 1), &[], 0)).send, [to(0, appended(3, 1))]);
}

#[test]
fn entries_that_reach_the_base_are_compared_there() {
    let everything = [to(0, not_appended(3, None))];
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1], 2);
    let same = [written(1, 1), written(1, 2), opened(3)];
    assert_eq!(bench.receive(0, append(3, log_id(0, 0), &same, 0)).send, [to(0, appended(3, 3))]);
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1], 2);
    let other = [written(1, 1), opened(2), opened(3)];
    assert_eq!(bench.receive(0, append(3, log_id(0, 0), &other, 0)).send, everything);
    assert_eq!(bench.receive(0, append(3, log_id(2, 2), &[opened(3)], 0)).send, everything);
    assert!(bench.epochs().is_empty());
}

/// A leader written from Raft's paper sends no entries with its snapshot, so that may end in an
/// earlier epoch.
#[test]
fn a_late_snapshot_of_an_earlier_epochs_entries_drops_nothing() {
    for (epochs, answer) in [([1, 1, 3], appended(3, 1)), ([1, 1, 2], not_appended(3, Some(3)))] {
        let mut bench = compacted_follower(MAJORITY, 3, &epochs, 3);
        assert_eq!(bench.receive(0, snapshot(3, &[1], 1, 1)).send, [to(0, answer)]);
        assert_eq!(bench.positions(), (3, 3));
    }
}

#[test]
fn a_snapshot_replaces_a_longer_diverged_log_that_is_compacted() {
    let mut bench = compacted_follower(MAJORITY, 3, &[1, 1, 1], 3);
    bench.receive(0, snapshot(3, &[1, 3], 0, 0));
    assert_eq!(bench.epochs(), [1, 3]);
}

#[test]
fn a_snapshot_replaces_a_longer_diverged_log() {
    let mut bench = Bench::follower(MAJORITY, &[1, 1, 1]);
    let effects = bench.receive(0, snapshot(2, &[1, 2], 0, 0));
    assert_eq!(effects, Effects { persist: bench.synced(), ..says(appended(2, 2)) });
    assert_eq!(bench.epochs(), [1, 2]);
}

/// The client table is part of the store, so it travels with it.
#[test]
fn a_leader_after_a_snapshot_recognises_the_duplicates_in_it() {
    let policy = SingleLeader { ack: AckRule::Asynchronous, ..MAJORITY };
    let mut bench = Bench::start(policy, 1);
    bench.receive(0, snapshot(1, &[1, 1], 2, 2));
    bench.fire(Timer::Suspect);
    bench.receive(2, vote(2, true));
    assert_eq!(bench.epochs(), [2]);
    assert_eq!(bench.write(2).reply, [done(2, 2)]);
    assert_eq!(bench.epochs(), [2]);
}
