//! These tests cover the in-sync set at the leader: when replicas leave and join the set, and how
//! the controller's registry is involved.

use std::collections::BTreeMap;

use super::bench::{Bench, Effects, IN_SYNC, Inspect, Roles, half_heard};
use super::messages::{
    append, appended, appended_after, at, done, log_id, not_appended, opened, propose, refused, to,
    written,
};
use holdfast_contract::vocabulary::{Epoch, Refusal, ReplicaId, ReplicaSet};
use holdfast_single_leader::{AckRule, Message, Registry, Role, SingleLeader, Timer};

const fn evict(follower: u8) -> Timer {
    Timer::Evict(ReplicaId(follower))
}

fn registry(epoch: u64, version: u64, leader: u8, in_sync: &[u8]) -> Registry {
    Registry {
        epoch: Epoch(epoch),
        version,
        leader: Some(ReplicaId(leader)),
        in_sync: ReplicaSet::of(in_sync),
        eligible: ReplicaSet::EMPTY,
        incarnations: BTreeMap::new(),
    }
}

fn announce(epoch: u64, version: u64, leader: u8, in_sync: &[u8]) -> Message {
    Message::Announce(registry(epoch, version, leader, in_sync))
}

/// Replica 0, the first leader, with one update that replicas 1 and 2 hold, and with replica 1
/// dropped from the registry.
fn leader_of_two() -> Bench {
    let mut bench = half_heard(IN_SYNC);
    bench.receive(2, appended(1, 1));
    bench.fire(evict(1));
    bench.receive(3, announce(1, 1, 0, &[0, 2]));
    assert_eq!(bench.leading().in_sync, ReplicaSet::of(&[0, 2]));
    bench
}

/// Kafka, KIP-497: the leader asks the controller to shrink the set, and waits until it has.
#[test]
fn a_leader_waits_for_a_silent_follower_until_the_registry_drops_it() {
    let mut bench = Bench::leader(IN_SYNC, 1);
    bench.receive(2, appended(1, 1));
    let effects = bench.fire(evict(1));
    let send = vec![to(3, propose(0, &[0, 2]))];
    assert_eq!(effects, Effects { send, arm: vec![evict(1)], ..Effects::none() });
    assert_eq!(bench.leading().in_sync, ReplicaSet::first(3));
    assert_eq!(bench.positions(), (0, 0));
}

/// Kafka, KIP-497: the maximal set, with what is proposed, has to hold what is acknowledged.
#[test]
fn a_proposed_follower_is_waited_for_at_once() {
    let mut bench = leader_of_two();
    let effects = bench.receive(1, appended(1, 1));
    let send = vec![to(3, propose(1, &[0, 1, 2]))];
    assert_eq!(effects, Effects { send, arm: vec![evict(1)], ..Effects::none() });
    assert_eq!(bench.leading().in_sync, ReplicaSet::first(3));
    bench.write(2);
    assert!(bench.receive(2, appended(1, 2)).reply.is_empty());
    assert_eq!(bench.receive(1, appended(1, 2)).reply, [done(2, 2)]);
}

#[test]
fn a_follower_that_lacks_acknowledged_entries_is_not_proposed() {
    let mut bench = leader_of_two();
    bench.write(2);
    bench.receive(2, appended(1, 2));
    let effects = bench.receive(1, appended(1, 1));
    assert_eq!(effects, Effects { arm: vec![evict(1)], ..Effects::none() });
    let effects = bench.receive(1, appended(1, 2));
    assert_eq!(effects.send, [to(3, propose(1, &[0, 1, 2]))]);
}

/// Kafka, KIP-320: not before it has reached the start of the leader's epoch.
#[test]
fn a_follower_that_has_not_reached_the_leaders_epoch_is_not_proposed() {
    let mut bench = Bench::start(IN_SYNC, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 1));
    bench.receive(3, announce(2, 1, 1, &[1, 2]));
    assert_eq!(bench.positions(), (1, 1));
    assert_eq!(bench.receive(0, appended(2, 1)).send, []);
    assert_eq!(bench.receive(0, appended(2, 2)).send, [to(3, propose(1, &[0, 1, 2]))]);
}

#[test]
fn an_older_version_of_the_registry_is_ignored() {
    let mut bench = leader_of_two();
    let before = bench.replica.clone();
    assert_eq!(bench.receive(3, announce(1, 0, 0, &[0, 1, 2])), Effects::none());
    assert_eq!(bench.receive(3, announce(1, 1, 0, &[0, 1, 2])), Effects::none());
    assert_eq!(bench.replica, before);
}

#[test]
fn an_appointed_leader_takes_over_once() {
    let mut bench = Bench::start(IN_SYNC, 1);
    bench.receive(3, announce(2, 1, 1, &[1, 2]));
    assert_eq!(bench.receive(3, announce(2, 1, 1, &[1, 2])), Effects::none());
    assert_eq!(bench.epochs(), [2]);
}

#[test]
fn an_appointment_that_has_been_replaced_is_ignored() {
    let mut bench = Bench::start(IN_SYNC, 1);
    bench.receive(2, append(3, log_id(0, 0), &[opened(3)], 0));
    assert_eq!(bench.receive(3, announce(2, 1, 1, &[1, 2])), Effects::none());
}

/// The registry does not know yet that this replica has restarted, and appoints it for a log that
/// is lost.
#[test]
fn an_appointment_from_before_a_restart_is_ignored() {
    let mut bench = Bench::start(IN_SYNC, 1);
    bench.restart();
    bench.receive(3, announce(2, 1, 1, &[1, 2]));
    assert_eq!(bench.replica().role, Role::Follower);
    let mut known = registry(2, 2, 1, &[1, 2]);
    known.incarnations.insert(ReplicaId(1), 1);
    bench.receive(3, Message::Announce(known));
    assert!(matches!(bench.replica().role, Role::Leader(_)));
}

/// Kafka, KIP-903: what a broker held before its restart proves nothing after it.
#[test]
fn an_acknowledgement_from_before_a_restart_counts_for_nothing() {
    let mut bench = leader_of_two();
    let mut known = registry(1, 2, 0, &[0, 2]);
    known.incarnations.insert(ReplicaId(2), 1);
    bench.receive(3, Message::Announce(known));
    assert_eq!(bench.leading().matched(ReplicaId(2)), at(0));
    bench.write(2);
    assert_eq!(bench.receive(2, appended(1, 2)), Effects::none());
    assert_eq!(bench.receive(2, not_appended(1, None)), Effects::none());
    assert_eq!(bench.receive(2, appended_after(1, 2, 1)).reply, [done(2, 2)]);
}

#[test]
fn a_followers_new_restart_count_is_accepted() {
    let mut bench = Bench::leader(IN_SYNC, 2);
    bench.receive(1, appended(1, 2));
    bench.receive(1, appended_after(1, 1, 1));
    assert_eq!(bench.leading().matched(ReplicaId(1)), at(1));
    bench.receive(1, appended(1, 2));
    assert_eq!(bench.leading().matched(ReplicaId(1)), at(1));
}

/// Kafka, KIP-966: what is required is counted in the set that the controller has registered.
///
/// Replica 2 is eligible because nothing can be acknowledged without it. The leader proposes to
/// take in replica 1. If the proposal is lost, the controller may appoint replica 2.
#[test]
fn a_proposed_follower_does_not_count_towards_the_required_number() {
    let ack = AckRule::InSync { at_least: 2 };
    let mut bench = Bench::start(SingleLeader { ack, ..IN_SYNC }, 0);
    let alone = Registry { eligible: ReplicaSet::of(&[2]), ..registry(1, 2, 0, &[0]) };
    bench.receive(3, Message::Announce(alone));
    assert_eq!(bench.receive(1, appended(1, 0)).send, [to(3, propose(2, &[0, 1]))]);
    assert_eq!(bench.write(1).reply, [refused(1, Refusal::Unavailable)]);
    bench.receive(3, announce(1, 3, 0, &[0, 1]));
    assert!(bench.write(1).reply.is_empty());
    assert_eq!(bench.receive(1, appended(1, 1)).reply, [done(1, 1)]);
}

#[test]
fn a_proposal_alone_acknowledges_nothing() {
    let ack = AckRule::InSync { at_least: 2 };
    let mut bench = Bench::leader(SingleLeader { ack, ..IN_SYNC }, 1);
    let alone = Registry { eligible: ReplicaSet::of(&[2]), ..registry(1, 2, 0, &[0]) };
    bench.receive(3, Message::Announce(alone));
    assert_eq!(bench.receive(1, appended(1, 1)).send, [to(3, propose(2, &[0, 1]))]);
    assert_eq!(bench.positions(), (0, 0));
    assert_eq!(bench.receive(3, announce(1, 3, 0, &[0, 1])).reply, [done(1, 1)]);
}
