//! These tests cover log replication at a follower: how it extends its log, and from which leader
//! it accepts entries.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles, candidate, compacted_follower, says};
use super::messages::{append, appended, log_id, opened, written};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_single_leader::{AckMeans, Election, Role, SingleLeader};

/// PostgreSQL, `synchronous_commit`: `remote_write` against `on`.
#[test]
fn the_acknowledgement_policy_decides_whether_entries_are_synced() {
    let sync = |ack_means| {
        let mut bench = Bench::start(SingleLeader { ack_means, ..MAJORITY }, 1);
        let effects = bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
        effects.persist.map(|persist| persist.sync)
    };
    assert_eq!(sync(AckMeans::Received), Some(SyncPolicy::Lazy));
    assert_eq!(sync(AckMeans::Flushed), Some(SyncPolicy::BeforeRelease));
    assert_eq!(sync(AckMeans::Applied), Some(SyncPolicy::BeforeRelease));
}

#[test]
fn a_newer_epoch_is_synced_even_with_entries_that_need_not_be() {
    let policy = SingleLeader { ack_means: AckMeans::Received, ..MAJORITY };
    let mut bench = Bench::start(policy, 1);
    let effects = bench.receive(2, append(2, log_id(0, 0), &[opened(2)], 0));
    assert_eq!(effects.persist, bench.synced());
}

/// Raft, §5.3: what follows the entries of a message stays unless one of them conflicts.
#[test]
fn a_late_shorter_message_does_not_truncate_the_log() {
    let mut bench = Bench::follower(MAJORITY, &[1, 1, 1]);
    let effects = bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
    assert_eq!(effects, says(appended(1, 1)));
    assert_eq!(bench.epochs(), [1, 1, 1]);
}

#[test]
fn entries_before_the_base_are_known_to_agree() {
    let mut bench = compacted_follower(MAJORITY, 1, &[1, 1], 2);
    let late = append(1, log_id(0, 0), &[written(1, 1)], 0);
    assert_eq!(bench.receive(0, late), says(appended(1, 1)));
    let entries = [written(1, 1), written(1, 2), written(1, 3)];
    let effects = bench.receive(0, append(1, log_id(0, 0), &entries, 0));
    assert_eq!(effects, Effects { persist: bench.synced(), ..says(appended(1, 3)) });
    assert_eq!(bench.epochs(), [1]);
}

/// Raft, Figure 2, AppendEntries 5: the minimum of leaderCommit and the last new entry.
#[test]
fn the_commit_index_is_bounded_by_the_last_entry_of_the_message() {
    let mut bench = Bench::follower(MAJORITY, &[1, 1, 1]);
    bench.receive(0, append(2, log_id(1, 1), &[], 3));
    assert_eq!(bench.positions(), (1, 1));
    bench.receive(0, append(2, log_id(1, 1), &[written(1, 2)], 3));
    assert_eq!(bench.positions(), (2, 2));
}

#[test]
fn the_commit_index_does_not_decrease() {
    let mut bench = Bench::follower(MAJORITY, &[1, 1]);
    bench.receive(0, append(1, log_id(1, 2), &[], 2));
    bench.receive(0, append(1, log_id(1, 2), &[], 1));
    assert_eq!(bench.positions(), (2, 2));
}

/// Where elections need no promises, two replicas may lead one epoch.
#[test]
fn two_leaders_of_one_epoch_do_not_follow_each_other() {
    let policy = SingleLeader { election: Election::Anyone, ..MAJORITY };
    let mut bench = candidate(policy, &[1]);
    assert_eq!(bench.receive(2, append(2, log_id(1, 1), &[opened(2)], 0)), Effects::none());
    assert!(matches!(bench.replica().role, Role::Leader(_)));
}
