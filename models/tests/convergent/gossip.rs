//! Tests of gossip, which retransmits updates that may have been lost.

use super::bench::{Bench, Inspect, Updates, add, receivers, started};
use holdfast_convergent::{Convergent, Delivery, Message, Propagation, Timer, Topology};

/// An update whose predecessors are lacking too would only wait for them, and take up their place
/// for ever.
#[test]
fn of_more_than_one_batch_applicable_updates_are_sent_first() {
    let policy = Convergent { batch: 1, ..Convergent::keeping_all(3) };
    let [mut zero, mut one, mut two] = started(policy);
    let cause = two.write(1, 1);
    zero.hear(2, &[&cause]);
    for request in 2..=5 {
        zero.write(1, request);
    }
    for rounds in 0.. {
        assert!(rounds < 6, "replica 1 has only {:?}", one.applied());
        let Some((_, have)) = one.fire(Timer::Gossip).send.first().cloned() else {
            panic!("it asks")
        };
        let tells = zero.receive(1, have);
        let Some((_, told)) = tells.send.first() else { break };
        one.receive(0, told.clone());
    }
    assert_eq!(one.applied(), zero.applied());
}

#[test]
fn updates_that_all_replicas_have_are_dropped() {
    let mut zero = Bench::start(Convergent::keeping_all(3), 0);
    let event = zero.write(1, 1);
    let have = || Message::Have([event.dot].into_iter().collect());
    assert!(zero.receive(1, have()).persist.is_none());
    assert_eq!(zero.applied().len(), 1, "replica 2 may lack it");
    assert!(zero.receive(2, have()).persist.is_some());
    assert_eq!(zero.applied().len(), 0);
    assert_eq!(zero.value(), Some(1), "only the telling ends");
}

#[test]
fn in_a_ring_a_replica_asks_its_predecessor() {
    let policy = Convergent { topology: Topology::Ring, ..Convergent::keeping_all(3) };
    let mut one = Bench::start(policy, 1);
    assert_eq!(receivers(&one.fire(Timer::Gossip)), [0]);
    let event = one.write(1, 1);
    let tells = one.receive(0, Message::Have(Default::default()));
    assert!(tells.is_empty(), "replica 0 hears from replica 2");
    assert_eq!(one.applied(), [event.dot]);
}

#[test]
fn states_are_sent_in_full() {
    let policy = Convergent { propagation: Propagation::States, ..Convergent::keeping_all(2) };
    let [mut zero, mut one] = started(policy);
    zero.ask(1, 1, add(3));
    let tells = zero.fire(Timer::Gossip);
    let [(_, state)] = &tells.send[..] else { panic!("{tells:?}") };
    one.ask(2, 1, add(4));
    one.receive(0, state.clone());
    assert_eq!(one.value(), Some(7));
    let before = one.replica.clone();
    assert!(one.receive(0, state.clone()).is_empty(), "it knows that");
    assert_eq!(one.replica, before);
    assert!(one.applied().is_empty(), "there is nothing to tell one by one");
}

#[test]
fn a_state_is_relayed_only_to_a_neighbour_that_can_get_an_update_in_no_other_way() {
    for (topology, delivery, expected) in [
        (Topology::Ring, Delivery::Causal, 1),
        (Topology::AllToAll, Delivery::Causal, 0),
        (Topology::Ring, Delivery::Any, 0),
    ] {
        let policy = Convergent { topology, delivery, ..Convergent::keeping_all(3) };
        let [mut zero, mut one] = started(policy);
        let have = Message::Have(Default::default());
        assert!(one.receive(2, have.clone()).send.is_empty());
        zero.write(1, 1);
        one.receive(0, Message::Relay(zero.durable.told()));
        assert_eq!(one.receive(2, have).send.len(), expected, "{topology:?}");
    }
}
