//! These tests cover a leader that waits for its own disk as it waits for a follower.

use super::bench::{Bench, Effects, Inspect, Roles, persistent};
use super::messages::{appended, done};
use holdfast_contract::protocol::Protocol;
use holdfast_single_leader::{
    AckRule, AckTimeout, Persistence, PersistentState, SingleLeader, Timer,
};

const IN_PARALLEL: SingleLeader =
    SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(3) };

/// What the disk of the first leader tells it about its present log.
fn synced(bench: &Bench) -> holdfast_single_leader::Message {
    let durable = PersistentState::Replica(bench.replica().durable.clone());
    bench.protocol.synced(&durable).expect("the leader waits for it")
}

#[test]
fn an_update_waits_for_a_majority_of_disks_and_the_leaders_is_one_of_them() {
    let answered = || Effects { reply: vec![done(1, 1)], ..Effects::none() };
    let mut bench = Bench::leader(IN_PARALLEL, 1);
    assert_eq!(synced(&bench), appended(1, 1));
    assert_eq!(bench.receive(0, appended(1, 1)), Effects::none());
    assert_eq!(bench.receive(2, appended(1, 1)), answered());

    let mut bench = Bench::leader(IN_PARALLEL, 1);
    assert_eq!(bench.receive(1, appended(1, 1)), Effects::none());
    assert_eq!(bench.receive(2, appended(1, 1)), answered(), "two followers are a majority");
}

#[test]
fn a_replica_alone_waits_for_its_disk() {
    let policy = SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(1) };
    let mut bench = Bench::leader(policy, 1);
    assert_eq!(bench.leading().pending.len(), 1);
    let effects = bench.receive(0, appended(1, 1));
    assert_eq!(effects, Effects { reply: vec![done(1, 1)], ..Effects::none() });
}

/// It votes, wins and appends in one step, whose effects wait for the disk anyway.
#[test]
fn a_replica_alone_commits_again_after_a_restart() {
    let policy = SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(1) };
    let persistent = PersistentState::Replica(persistent(&policy, &[1]));
    let (mut bench, _) = Bench::boot(policy, 0, Some(persistent), 0);
    bench.fire(Timer::Suspect);
    assert_eq!(bench.positions(), (2, 2));
}

/// The log may have been truncated since.
#[test]
fn a_disk_that_has_synced_the_log_of_an_earlier_epoch_counts_for_nothing() {
    let mut bench = Bench::elected(IN_PARALLEL, &[1, 1]);
    let epoch = bench.replica().durable.epoch.0;
    bench.write(1);
    assert_eq!(bench.leading().synced.0, 2, "it was elected after that was synced");
    bench.receive(1, appended(epoch - 1, 3));
    assert_eq!(bench.leading().synced.0, 2);
    bench.receive(1, appended(epoch, 3));
    assert_eq!(bench.leading().synced.0, 3);
}

#[test]
fn other_leaders_are_told_nothing_by_their_disks() {
    let bench = Bench::leader(SingleLeader::majority(3), 1);
    let durable = PersistentState::Replica(bench.replica().durable.clone());
    assert_eq!(bench.protocol.synced(&durable), None);
}

#[test]
fn a_degraded_leader_waits_for_followers_again_once_its_disk_has_caught_up_too() {
    let (ack, ack_timeout) = (AckRule::Followers(1), AckTimeout::Degrade);
    let mut bench = Bench::leader(SingleLeader { ack, ack_timeout, ..IN_PARALLEL }, 1);
    bench.fire(Timer::AckTimeout);
    bench.receive(1, appended(1, 1));
    assert!(bench.leading().degraded);
    bench.receive(0, appended(1, 1));
    assert!(!bench.leading().degraded);
}
