//! Tests how proposals, reported restarts and appointments change the controller's registry.

use super::bench::{Bench, Effects, Inspect};
use super::messages::{propose, to};
use holdfast_contract::vocabulary::{Epoch, ReplicaId, ReplicaSet};
use holdfast_single_leader::{AckRule, Election, Message, Registry, SingleLeader, Timer};

const IN_SYNC: SingleLeader =
    SingleLeader { ack: AckRule::InSync { at_least: 2 }, ..super::bench::IN_SYNC };

const UNCLEAN: SingleLeader =
    SingleLeader { election: Election::Appointed { unclean: true }, ..IN_SYNC };

const fn appoint(replica: u8) -> Timer {
    Timer::Appoint(ReplicaId(replica))
}

fn controller() -> Bench {
    Bench::start(IN_SYNC, 3)
}

/// The controller once the leader has dropped the others, as given, one after the other.
fn controller_without(dropped: &[&[u8]]) -> Bench {
    let mut bench = controller();
    for (in_sync, version) in dropped.iter().zip(0..) {
        bench.receive(0, propose(version, in_sync));
    }
    bench
}

fn registry(bench: &Bench) -> &Registry {
    &bench.controller().registry
}

/// The in-sync set, and the replicas that are eligible without being in sync.
fn sets(bench: &Bench) -> (ReplicaSet, ReplicaSet) {
    (registry(bench).in_sync, registry(bench).eligible)
}

/// Effects that persist the registry and announce it to every replica.
fn announces(bench: &Bench) -> Effects {
    let message = Message::Announce(registry(bench).clone());
    Effects {
        persist: bench.synced(),
        send: (0..3).map(|replica| to(replica, message.clone())).collect(),
        ..Effects::none()
    }
}

/// Kafka, KIP-497: the version must be the latest.
#[test]
fn a_proposal_against_an_older_version_is_ignored() {
    let mut bench = controller();
    bench.receive(0, propose(0, &[0, 1]));
    let before = bench.replica.clone();
    for version in [0, 2] {
        assert_eq!(bench.receive(0, propose(version, &[0, 2])), Effects::none());
    }
    assert_eq!(bench.replica, before);
}

#[test]
fn a_proposal_of_a_deposed_leader_is_ignored() {
    let mut bench = controller();
    bench.fire(appoint(1));
    assert_eq!(bench.receive(0, propose(0, &[0])), Effects::none());
}

/// Kafka, KIP-966: a replica that leaves once too few remain holds all that is acknowledged.
#[test]
fn a_replica_that_leaves_while_nothing_can_be_acknowledged_stays_eligible() {
    let of = ReplicaSet::of;
    assert_eq!(sets(&controller_without(&[&[0, 1]])), (of(&[0, 1]), of(&[])));
    assert_eq!(sets(&controller_without(&[&[0, 1], &[0]])), (of(&[0]), of(&[1])));
    assert_eq!(sets(&controller_without(&[&[0]])), (of(&[0]), of(&[1, 2])));
}

/// Kafka, KIP-966: the eligible set is emptied once the in-sync set is large enough.
#[test]
fn no_replica_stays_eligible_once_enough_are_in_sync() {
    let bench = controller_without(&[&[0, 1], &[0], &[0, 2]]);
    assert_eq!(sets(&bench), (ReplicaSet::of(&[0, 2]), ReplicaSet::EMPTY));
}

#[test]
fn a_deposed_leader_stays_eligible_if_nothing_can_be_acknowledged_without_it() {
    let mut bench = controller_without(&[&[0, 1]]);
    bench.fire(appoint(1));
    assert_eq!(sets(&bench), (ReplicaSet::of(&[1]), ReplicaSet::of(&[0])));
}

#[test]
fn an_eligible_replica_may_be_appointed() {
    let mut bench = controller_without(&[&[0, 1], &[0]]);
    bench.fire(appoint(1));
    assert_eq!(registry(&bench).leader, Some(ReplicaId(1)));
    assert_eq!(sets(&bench), (ReplicaSet::of(&[1]), ReplicaSet::of(&[0])));
}

#[test]
fn a_replica_neither_in_sync_nor_eligible_is_not_appointed() {
    let mut bench = controller_without(&[&[0, 1], &[0]]);
    let effects = bench.fire(appoint(2));
    assert_eq!(effects, Effects { arm: vec![appoint(2)], ..Effects::none() });
    assert_eq!(registry(&bench).leader, Some(ReplicaId(0)));
}

#[test]
fn a_leader_is_not_appointed_to_replace_itself() {
    for policy in [IN_SYNC, UNCLEAN] {
        let mut bench = Bench::start(policy, 3);
        let effects = bench.fire(appoint(0));
        assert_eq!(effects, Effects { arm: vec![appoint(0)], ..Effects::none() });
    }
}

/// Kafka, `unclean.leader.election.enable`.
#[test]
fn an_unclean_appointment_makes_the_new_leaders_log_the_truth() {
    let mut bench = Bench::start(UNCLEAN, 3);
    bench.receive(0, propose(0, &[0]));
    assert_eq!(sets(&bench), (ReplicaSet::of(&[0]), ReplicaSet::of(&[1, 2])));
    bench.receive(1, Message::Register { incarnation: 1, unclean: true });
    let effects = bench.fire(appoint(1));
    assert_eq!(effects, Effects { arm: vec![appoint(1)], ..announces(&bench) });
    assert_eq!(registry(&bench).leader, Some(ReplicaId(1)));
    assert_eq!(sets(&bench), (ReplicaSet::of(&[1]), ReplicaSet::EMPTY));
}

#[test]
fn a_restart_is_registered_once() {
    let mut bench = controller();
    bench.receive(1, Message::Register { incarnation: 2, unclean: true });
    for incarnation in 0..=2 {
        let late = Message::Register { incarnation, unclean: true };
        assert_eq!(bench.receive(1, late), Effects::none());
    }
}

/// Kafka, KIP-966: after an unclean shutdown a broker is neither in sync nor eligible.
#[test]
fn a_replica_that_may_have_lost_entries_is_neither_in_sync_nor_eligible() {
    let mut bench = controller_without(&[&[0, 1], &[0]]);
    bench.receive(1, Message::Register { incarnation: 1, unclean: true });
    assert_eq!(sets(&bench), (ReplicaSet::of(&[0]), ReplicaSet::EMPTY));
    let mut bench = controller();
    bench.receive(1, Message::Register { incarnation: 1, unclean: true });
    assert_eq!(sets(&bench), (ReplicaSet::of(&[0, 2]), ReplicaSet::EMPTY));
}

#[test]
fn a_leader_that_may_have_lost_entries_is_replaced() {
    let mut bench = controller();
    bench.receive(0, Message::Register { incarnation: 1, unclean: true });
    assert_eq!(registry(&bench).epoch, Epoch(2));
    assert_eq!(registry(&bench).leader, None);
    assert_eq!(sets(&bench), (ReplicaSet::of(&[1, 2]), ReplicaSet::EMPTY));
    bench.fire(appoint(1));
    assert_eq!(sets(&bench), (ReplicaSet::of(&[1, 2]), ReplicaSet::EMPTY));
    assert_eq!(registry(&bench).leader, Some(ReplicaId(1)));
}

/// A replica that was appointed just before a crash hears of it, and so does one that missed an
/// announcement.
#[test]
fn every_heartbeat_repeats_the_last_decision_even_after_a_crash() {
    let mut bench = controller();
    bench.fire(appoint(1));
    let message = Message::Announce(registry(&bench).clone());
    let effects = bench.restart();
    assert!(effects.arm.contains(&Timer::Heartbeat));
    let effects = bench.fire(Timer::Heartbeat);
    assert_eq!(effects.send, (0..3).map(|id| to(id, message.clone())).collect::<Vec<_>>());
    assert_eq!((effects.persist, effects.arm), (None, vec![Timer::Heartbeat]));
}
