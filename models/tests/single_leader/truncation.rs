//! Tests what a follower does with entries that the leader does not have.

use super::bench::{Bench, Effects, Inspect, compacted_follower, says};
use super::messages::{
    add, append, appended, asked, found, log_id, not_appended, opened, read, written,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_single_leader::{AckMeans, ReadRule, SingleLeader, Truncation, Visibility};

const fn truncating(truncation: Truncation) -> SingleLeader {
    SingleLeader { truncation, ..SingleLeader::majority(3) }
}

/// Raft, §5.3: the follower drops what conflicts with the leader's entries, and all that follows.
#[test]
fn conflicting_entries_are_truncated_with_all_that_follow() {
    for truncation in [Truncation::EpochAndPosition, Truncation::HighWatermark] {
        let policy = truncating(truncation);
        let mut bench = Bench::start(policy, 1);
        let tail = [written(1, 1), written(1, 2), written(1, 3)];
        bench.receive(0, append(1, log_id(0, 0), &tail, 0));
        let effects = bench.receive(0, append(3, log_id(1, 1), &[opened(3)], 0));
        assert_eq!(effects, Effects { persist: bench.synced(), ..says(appended(3, 2)) });
        assert_eq!(bench.epochs(), [1, 3], "{truncation:?}");
    }
}

#[test]
fn readers_no_longer_see_truncated_entries() {
    let policy = SingleLeader {
        visibility: Visibility::Appended,
        read: ReadRule::FollowerLocal,
        ..truncating(Truncation::EpochAndPosition)
    };
    let mut bench = Bench::start(policy, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2)], 0));
    bench.receive(0, append(2, log_id(1, 1), &[opened(2)], 0));
    assert_eq!(bench.positions(), (0, 2));
    assert_eq!(bench.ask(2, 1, read()).reply, [found(2, 1, Some(1), 2)]);
}

#[test]
fn members_follow_the_truncated_log() {
    let policy = SingleLeader { replicas: 4, ..truncating(Truncation::EpochAndPosition) };
    let mut bench = Bench::start(policy, 1);
    let grows = asked(1, 1, 1, add(3));
    bench.receive(0, append(1, log_id(0, 0), &[grows], 0));
    assert_eq!(bench.replica().members, ReplicaSet::first(4));
    bench.receive(0, append(2, log_id(0, 0), &[opened(2)], 0));
    assert_eq!(bench.replica().members, ReplicaSet::first(3));
}

#[test]
fn a_mismatch_before_the_base_resumes_at_the_base() {
    let policy = truncating(Truncation::EpochAndPosition);
    let mut bench = compacted_follower(policy, 3, &[1, 2, 2, 2], 2);
    let effects = bench.receive(0, append(3, log_id(1, 4), &[], 0));
    assert_eq!(effects, says(not_appended(3, Some(2))));
}

#[test]
fn the_acknowledgement_policy_decides_whether_a_truncation_is_synced() {
    let sync = |ack_means| {
        let policy = SingleLeader { ack_means, ..truncating(Truncation::EpochAndPosition) };
        let mut bench = Bench::start(policy, 1);
        bench.receive(0, append(3, log_id(0, 0), &[written(1, 1)], 0));
        bench.receive(0, append(3, log_id(0, 0), &[opened(3)], 0)).persist.map(|kept| kept.sync)
    };
    assert_eq!(sync(AckMeans::Received), Some(SyncPolicy::Lazy));
    assert_eq!(sync(AckMeans::Flushed), Some(SyncPolicy::BeforeRelease));
}

#[test]
fn a_truncation_shows_readers_no_uncommitted_entry() {
    let mut bench = Bench::start(SingleLeader::majority(3), 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2)], 0));
    bench.receive(2, append(2, log_id(1, 1), &[opened(2)], 0));
    assert_eq!((bench.epochs(), bench.positions()), (vec![1, 2], (0, 0)));
}

#[test]
fn a_truncation_hides_from_readers_only_the_dropped_entries() {
    let visibility = Visibility::Appended;
    let policy = SingleLeader { visibility, ..truncating(Truncation::HighWatermark) };
    let mut bench = Bench::start(policy, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2)], 1));
    bench.receive(2, append(2, log_id(2, 2), &[], 0));
    assert_eq!((bench.epochs(), bench.positions()), (vec![1], (1, 1)));
}
