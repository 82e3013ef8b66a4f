//! Tests that the state machine obeys the general rules that every protocol must obey, for any
//! configuration and any inputs.

use super::generate::laws;
use holdfast_laws::{Event, Life, happen};
use proptest::prelude::*;

use super::bench::{Bench, candidate};
use super::messages::{append, log_id, vote};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Epoch, ReplicaId, ReplicaSet};
use holdfast_single_leader::{Election, Message, Participant, Persistence, SingleLeader, Timer};

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}

#[test]
fn messages_of_no_replica_are_ignored() {
    laws().strangers_are_ignored(|bench| {
        vec![holdfast_contract::protocol::Protocol::replicas(&bench.protocol)]
    });
}

/// The epoch that a replica is in, or that of the controller's latest appointment.
fn epoch(bench: &Bench) -> Epoch {
    match &bench.replica {
        Participant::Replica(replica) | Participant::Witness(replica) => replica.durable.epoch,
        Participant::Monitor(_) => Epoch::default(),
        Participant::Controller(controller) => controller.registry.epoch,
    }
}

proptest! {
    #[test]
    fn epochs_only_grow_where_they_are_kept(life in laws().lives()) {
        let persistence = match life.protocol.persistence {
            Persistence::LogOnly | Persistence::Nothing => Persistence::BeforeAck,
            kept @ (Persistence::BeforeAck
            | Persistence::WhileSending
            | Persistence::InParallel
            | Persistence::Lazy
            | Persistence::EpochOnly) => kept,
        };
        let mut bench = Bench::start(SingleLeader { persistence, ..life.protocol }, life.me);
        for event in life.events {
            let before = epoch(&bench);
            happen(&mut bench, event);
            prop_assert!(before <= epoch(&bench));
        }
    }
}

#[test]
fn obsolete_messages_stay_obsolete() {
    let lives = laws().lives().prop_map(|life: Life<SingleLeader>| {
        // Settings refuse 0, with which every acknowledgement would compact an empty log.
        let compact_after = life.protocol.compact_after.map(|entries| entries.max(1));
        let persistence = Persistence::BeforeAck;
        let protocol = SingleLeader { persistence, compact_after, ..life.protocol };
        let may_happen = |event: &Event<_>| protocol.controller().is_some() || !appoints(event);
        Life { protocol, events: life.events.into_iter().filter(may_happen).collect(), ..life }
    });
    laws().obsolete_messages_stay_obsolete(lives, |_, _| true);
}

/// Announcements come only where there is a controller.
fn appoints(event: &Event<SingleLeader>) -> bool {
    match event {
        Event::Input(Input::Message { message, .. }) => matches!(message, Message::Announce(_)),
        Event::Input(_) | Event::Clock(_) | Event::Restart => false,
    }
}

#[test]
fn the_vote_of_a_replica_that_no_set_can_hold_is_survived() {
    let mut bench = candidate(SingleLeader::majority(3), &[1]);
    bench.receive(ReplicaSet::CAPACITY, vote(2, true));
}

#[test]
fn the_appointment_of_a_replica_that_no_set_can_hold_is_survived() {
    let election = Election::Appointed { unclean: true };
    let mut bench = Bench::start(SingleLeader { election, ..SingleLeader::majority(3) }, 3);
    bench.fire(Timer::Appoint(ReplicaId(ReplicaSet::CAPACITY)));
}

#[test]
fn the_last_epoch_is_survived() {
    let mut bench = Bench::start(SingleLeader::majority(3), 1);
    bench.receive(0, append(u64::MAX, log_id(0, 0), &[], 0));
    bench.fire(Timer::Suspect);
}
