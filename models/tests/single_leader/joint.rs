//! These tests cover joint consensus.

use super::bench::{Bench, Inspect, Roles};
use super::messages::{add, append, appended, asked, at, log_id, opened, remove, vote};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_single_leader::{Changing, SingleLeader, Timer};

const JOINTLY: SingleLeader = SingleLeader {
    members: ReplicaSet::first(3),
    changing: Changing::Jointly,
    ..SingleLeader::majority(5)
};

/// A leader of three members that was asked by two operators to add replicas 3 and 4.
fn growing() -> Bench {
    let mut bench = Bench::leader(JOINTLY, 0);
    for added in [3, 4] {
        assert_eq!(bench.ask(added.into(), 1, add(added)).reply, []);
    }
    bench
}

/// Ongaro, §4.3.
#[test]
fn a_joint_change_needs_both_majorities_and_ends_with_an_entry_of_its_own() {
    let mut bench = growing();
    bench.receive(3, appended(1, 2));
    bench.receive(4, appended(1, 2));
    assert_eq!(bench.replica().commit_position, at(0), "1 of 3 old members has it");
    assert_eq!(bench.receive(1, appended(1, 2)).reply, []);
    assert_eq!(bench.replica().commit_position, at(2));
    assert_eq!(bench.replica().durable.log.last_position(), at(3));
    assert_eq!(bench.ask(3, 1, add(3)).reply, [], "the old members may not go yet");
    bench.receive(3, appended(1, 3));
    let answered = bench.receive(4, appended(1, 3)).reply;
    assert_eq!(answered.len(), 2, "the new members end the change: {answered:?}");
}

/// etcd counts a change once it is applied.
#[test]
fn a_change_counts_once_committed() {
    let changing = Changing::JointlyOnceCommitted;
    let mut bench = Bench::start(SingleLeader { changing, ..JOINTLY }, 0);
    bench.ask(1, 1, add(3));
    bench.write(1);
    bench.receive(1, appended(1, 1));
    assert_eq!(bench.replica().commit_position, at(1), "two of the three old members");
    bench.receive(1, appended(1, 2));
    assert_eq!(bench.replica().commit_position, at(1), "two of the four new members");
    bench.receive(3, appended(1, 2));
    assert_eq!(bench.replica().commit_position, at(2));
}

#[test]
fn a_candidate_in_a_joint_change_needs_both_majorities() {
    let mut bench = growing();
    bench.restart();
    bench.fire(Timer::Suspect);
    for voter in [3, 4] {
        bench.receive(voter, vote(2, true));
    }
    assert_eq!(bench.replica().leader, None);
    bench.receive(2, vote(2, true));
    assert_eq!(bench.replica().leader, Some(ReplicaId(0)));
}

/// A member of three that has heard from the leader that replicas 3 and 4 were added, and that this
/// is committed.
fn informed(policy: SingleLeader) -> Bench {
    let mut bench = Bench::start(policy, 1);
    let added = |client, id| asked(1, client, 1, add(id));
    bench.receive(0, append(1, log_id(0, 0), &[added(1, 3), added(2, 4)], 2));
    assert_eq!(bench.replica().commit_position, at(2));
    bench
}

/// An earlier leader may have added other changes to this one since.
#[test]
fn a_new_leader_ends_a_joint_change_once_it_has_committed_an_entry_of_its_own() {
    let mut bench = informed(JOINTLY);
    bench.fire(Timer::Suspect);
    for voter in [2, 3] {
        bench.receive(voter, vote(2, true));
    }
    assert_eq!(bench.replica().leader, Some(ReplicaId(1)));
    assert_eq!(bench.epochs(), [1, 1, 2]);
    bench.receive(2, appended(2, 3));
    bench.receive(3, appended(2, 3));
    assert_eq!(bench.epochs(), [1, 1, 2, 2]);
}

#[test]
fn a_log_is_not_compacted_up_to_an_entry_in_a_joint_change() {
    let bench = informed(SingleLeader { compact_after: Some(1), ..JOINTLY });
    assert_eq!(bench.replica().durable.log.base(), log_id(0, 0));
}

#[test]
fn the_outgoing_members_of_a_second_change_are_the_result_of_the_first() {
    let mut bench = Bench::start(JOINTLY, 1);
    let added = asked(1, 1, 1, add(3));
    let removed = asked(1, 1, 2, remove(2));
    bench.receive(0, append(1, log_id(0, 0), &[added, opened(1), removed], 2));
    assert_eq!(JOINTLY.outgoing(&bench.replica().durable), ReplicaSet::first(4));
}

#[test]
fn the_first_entry_of_a_new_leader_does_not_prove_that_a_change_is_committed() {
    let policy = SingleLeader { changing: Changing::JointlyOnceCommitted, ..JOINTLY };
    let mut bench = Bench::start(policy, 1);
    let added = asked(1, 1, 1, add(3));
    bench.receive(2, append(2, log_id(0, 0), &[added, opened(2)], 0));
    assert_eq!(policy.voters(bench.replica()), JOINTLY.members);
}
