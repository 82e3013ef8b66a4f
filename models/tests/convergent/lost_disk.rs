//! Tests of the recovery of a replica whose disk has lost updates.

use super::bench::{Bench, Inspect, Updates, add, key, made, started};
use holdfast_contract::bench::Network;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::recovery::{Attempt, RecoveryMessage, Round};
use holdfast_contract::vocabulary::{Author, ClientId, Outcome, Refusal, ReplicaId, RequestId};
use holdfast_convergent::{
    Convergent, CounterRule, Delivery, Durable, Limit, Message, Propagation, Timer, Want,
};

const NONCE: u64 = 7;

const ANNOUNCEMENT: Message = Message::Recovery(RecoveryMessage::Announce(Attempt::first(NONCE)));

const THREE: Convergent = Convergent::keeping_all(3);

/// Replica 0 has forgotten its addition, and only replica 1 has it.
fn forgotten() -> Network<Convergent> {
    let mut network = Network::start(THREE);
    network.ask(0, 1, 1, add(5));
    network.deliver_if(|_, to, _| to == 1);
    network.in_flight.clear();
    network.heard();
    network.forget(0, &Durable::default(), NONCE);
    network
}

#[test]
fn a_replica_merges_the_states_of_all_others_and_shares_the_result() {
    let mut network = forgotten();
    network.deliver();
    assert!(network.replicas.iter().all(|replica| replica.value() == Some(5)));
    assert_eq!(made(&network.replicas[0].ask(1, 2, add(1))).dot.counter, 2, "no name is reused");
}

#[test]
fn a_replica_in_doubt_refuses_requests_and_asks_again() {
    let mut network = forgotten();
    network.in_flight.clear();
    network.ask(0, 2, 1, add(1));
    assert_eq!(network.heard(), [(2, Outcome::Refused(Refusal::Behind))]);
    network.fire(0, Timer::Gossip);
    network.deliver();
    assert_eq!(network.replicas[0].durable.recovering, None);
}

#[test]
fn an_only_replica_never_recovers() {
    assert_eq!(Convergent::keeping_all(1).doubting(&Durable::default(), true, NONCE), None);
}

#[test]
fn a_whole_disk_is_not_doubted() {
    assert_eq!(THREE.doubting(&Durable::default(), false, NONCE), None);
}

#[test]
fn an_update_is_kept_for_a_replica_that_may_have_forgotten_it() {
    let mut one = Bench::start(THREE, 1);
    let event = one.write(1, 1);
    let have = || Message::Have([event.dot].into_iter().collect());
    one.receive(0, have());
    one.receive(0, ANNOUNCEMENT);
    assert!(!one.known.contains_key(&ReplicaId(0)));
    one.receive(2, have());
    assert_eq!(one.applied(), [event.dot]);
}

#[test]
fn waiting_updates_are_dropped_when_a_replica_recovers() {
    let second = |me| {
        let mut replica = Bench::start(THREE, me);
        replica.write(me.into(), 1);
        replica.write(me.into(), 2)
    };
    let (mut one, doubted, other) = (Bench::start(THREE, 1), second(0), second(2));
    one.hear(0, &[&doubted]);
    one.hear(2, &[&other]);
    assert_eq!(one.waiting.len(), 2);
    one.receive(0, ANNOUNCEMENT);
    assert!(one.waiting.is_empty(), "the other update may depend on an id that is reused");
}

#[test]
fn a_waiting_update_counts_once_if_a_shared_state_brings_its_predecessor() {
    let policy = Convergent { counter: CounterRule::Additions, ..THREE };
    let [mut zero, mut one] = started(policy);
    zero.ask(1, 1, add(1));
    let told = zero.durable.told();
    let second = made(&zero.ask(1, 2, add(2)));
    one.hear(0, &[&second]);
    one.receive(2, Message::Relay(told));
    one.hear(0, &[&second]);
    assert_eq!(one.value(), Some(3));
}

#[test]
fn a_duplicate_of_a_state_does_not_say_that_its_sender_has_the_shared_one() {
    let mut network = forgotten();
    network.deliver_if(|_, to, _| to != 0);
    let states = network.in_flight.clone();
    network.in_flight.extend(states);
    network.deliver_if(|_, to, _| to == 0);
    let recovery = network.replicas[0].recovery;
    assert!(matches!(recovery.round, Round::Propose(_)) && recovery.answered.is_empty());
}

#[test]
fn recovery_needs_states_without_gaps_that_may_be_merged_twice() {
    let unordered = Convergent { delivery: Delivery::Any, ..THREE };
    assert!(!unordered.can_recover());
    assert!(Convergent { propagation: Propagation::States, ..unordered }.can_recover());
    assert!(!Convergent { counter: CounterRule::SumOfTotals, ..THREE }.can_recover());
}

#[test]
fn an_update_that_moves_on_between_two_answers_is_recovered_although_a_second_disk_forgets() {
    let mut network = forgotten();
    network.deliver_if(|from, to, _| from == 2 || to == 2);
    network.in_flight.clear();
    network.fire(2, Timer::Gossip);
    network.deliver_if(|from, to, _| from != 0 && to != 0);
    network.forget(1, &Durable::default(), NONCE);
    network.in_flight.clear();
    for id in [0, 1, 0, 1, 0] {
        network.fire(id, Timer::Gossip);
        network.deliver_if(|_, _, message| !matches!(message, Message::Have(_)));
    }
    assert_eq!(made(&network.replicas[0].ask(1, 2, add(1))).dot.counter, 2, "no name is reused");
}

#[test]
fn a_replica_in_doubt_gives_no_rights() {
    let policy = Convergent { limit: Limit::Escrow, ..THREE };
    let mut bench = Bench::start(policy, 0);
    bench.ask(1, 1, add(5));
    let disk = policy.doubting(&bench.durable, true, NONCE);
    let author = Author { client: ClientId(2), request: RequestId(1) };
    let want = Message::Want(Want { key: key(), lacking: 1, given: 0, author });
    assert!(Bench::boot(policy, 0, disk, 0).0.receive(1, want.clone()).is_empty());
    assert!(!bench.receive(1, want).is_empty());
}
