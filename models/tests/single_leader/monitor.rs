//! These tests cover the second monitor, which appoints leaders from its own copy of the registry.

use super::bench::{Bench, IN_SYNC};
use super::messages::{read, refused};
use holdfast_contract::vocabulary::{Epoch, Refusal, ReplicaId, ReplicaSet};
use holdfast_single_leader::{Message, Monitors, Participant, Registry, SingleLeader, Timer};

const TWO: SingleLeader = SingleLeader { monitors: Monitors::Two, ..IN_SYNC };

const CONTROLLER: u8 = 3;
const MONITOR: u8 = 4;

fn announced(effects: &super::bench::Effects, to: u8) -> Option<Registry> {
    let (_, message) = effects.send.iter().find(|(receiver, _)| receiver.0 == to)?;
    let Message::Announce(registry) = message else { return None };
    Some(registry.clone())
}

#[test]
fn a_monitor_that_has_seen_an_older_registry_is_refused_and_looks_again() {
    let mut controller = Bench::start(TWO, CONTROLLER);
    let mut monitor = Bench::start(TWO, MONITOR);
    let current = controller.fire(Timer::Appoint(ReplicaId(1)));
    let late = monitor.fire(Timer::Appoint(ReplicaId(2)));
    let late = announced(&late, CONTROLLER).expect("it asks the controller");
    assert_eq!((late.version, late.epoch, late.leader), (1, Epoch(2), Some(ReplicaId(2))));
    assert_eq!(controller.receive(MONITOR, Message::Announce(late)).send, []);

    let current = announced(&current, MONITOR).expect("monitors are told");
    monitor.receive(CONTROLLER, Message::Announce(current));
    let next = monitor.fire(Timer::Appoint(ReplicaId(2)));
    let next = announced(&next, CONTROLLER).expect("it asks the controller");
    controller.receive(MONITOR, Message::Announce(next));
    let Participant::Controller(of) = &controller.replica else { panic!("it is the controller") };
    assert_eq!((of.registry.epoch, of.registry.leader), (Epoch(3), Some(ReplicaId(2))));
    assert_eq!(of.registry.in_sync, ReplicaSet::of(&[2]));
}

#[test]
fn a_monitor_keeps_the_latest_registry_and_proposes_only_changes() {
    let mut controller = Bench::start(TWO, CONTROLLER);
    let mut monitor = Bench::start(TWO, MONITOR);
    let first = announced(&controller.fire(Timer::Heartbeat), MONITOR);
    let second = announced(&controller.fire(Timer::Appoint(ReplicaId(1))), MONITOR);
    for registry in [second, first].into_iter().flatten() {
        monitor.receive(CONTROLLER, Message::Announce(registry));
    }
    assert_eq!(monitor.fire(Timer::Appoint(ReplicaId(1))).send, [], "it leads already");
}

#[test]
fn the_controller_and_the_monitor_refer_clients_to_the_leader() {
    let refusal = Refusal::NotLeader { leader: Some(ReplicaId(0)) };
    for me in [CONTROLLER, MONITOR] {
        assert_eq!(Bench::start(TWO, me).ask(1, 5, read()).reply, [refused(5, refusal)]);
    }
}
