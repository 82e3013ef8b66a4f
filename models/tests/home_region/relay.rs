//! Tests of relaying: when a region stops responding, the other regions pass its last log entries
//! on to each other.

use super::bench::{Bench, add, number};
use holdfast_contract::bench::{Network, receivers};
use holdfast_contract::recovery::{Attempt, RecoveryMessage, Round};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_home_region::{Disaster, Durable, HomeRegion, Message, Timer};

const SILENCE: Timer = Timer::Silence(ReplicaId(2));

/// Region 2 has sent its addition to region 1 only.
fn half_sent() -> Network<HomeRegion> {
    let mut network = Network::start(HomeRegion::fixed(3));
    network.ask(2, 1, 1, add("n", 5));
    network.deliver_if(|_, to, _| to == 1);
    network.in_flight.clear();
    network
}

#[test]
fn a_region_gets_the_entries_of_a_silent_one_from_a_third() {
    let mut network = half_sent();
    network.fire(0, SILENCE);
    network.deliver_if(|_, to, _| to != 2);
    assert_eq!(number(&network.replicas[0], "n"), Some(5));
    assert!(network.replicas[0].suspected.is_empty(), "it does not take over");
    let again = network.replicas[0].fire(SILENCE);
    assert_eq!((receivers(&again), &again.arm), (vec![1], &vec![SILENCE]));
    assert!(network.replicas[1].receive(0, again.send[0].1.clone()).is_empty(), "it has no more");
}

#[test]
fn a_region_in_doubt_relays_nothing() {
    let mut network = half_sent();
    let disk = network.replicas[1].durable.clone();
    network.forget(1, &disk, 7);
    let asked = network.replicas[0].fire(SILENCE).send.remove(0).1;
    assert!(network.replicas[1].receive(0, asked).is_empty());
}

#[test]
fn a_relay_that_lacks_entries_of_its_sender_gets_no_state_back() {
    let mut network = half_sent();
    let told = Durable::default().told();
    let answer = network.replicas[1].receive(2, Message::Relay(told));
    assert_eq!(answer.send, []);
}

#[test]
fn progress_puts_off_the_silence_where_there_is_a_third_region() {
    for (regions, armed) in [(2, vec![]), (3, vec![Timer::Silence(ReplicaId(1))])] {
        let mut region = Bench::start(HomeRegion::fixed(regions), 0);
        assert_eq!(region.receive(1, Message::Have { applied: 0, made: 0, time: 0 }).arm, armed);
    }
}

#[test]
fn two_regions_time_a_silence_only_to_take_over() {
    assert_eq!(Vec::from_iter(Bench::start(HomeRegion::fixed(2), 0).armed), [Timer::Gossip]);
    let policy = HomeRegion { disaster: Disaster::TakeOver, ..HomeRegion::fixed(2) };
    assert_eq!(Bench::start(policy, 0).fire(Timer::Silence(ReplicaId(1))).arm, []);
}

#[test]
fn a_shared_state_that_lacks_entries_of_its_sender_is_not_taken_for_complete() {
    let mut network = half_sent();
    let told = Durable::default().told();
    let shared = Message::Recovery(RecoveryMessage::Share(Attempt::first(7), Round::Confirm, told));
    let answer = network.replicas[1].receive(2, shared).send.remove(0).1;
    let mut whole = network.replicas[1].durable.told();
    whole.closed.insert(network.replicas[1].me, whole.time);
    assert_eq!(
        answer,
        Message::Recovery(RecoveryMessage::Lacking(Attempt::first(7), Round::Confirm, whole))
    );
}
