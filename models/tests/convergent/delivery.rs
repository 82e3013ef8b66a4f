//! Tests of how a replica receives and applies the updates of other replicas.

use super::bench::{Bench, Inspect, Updates, add, made, started};
use holdfast_convergent::{Convergent, CounterRule, Delivery, Event, Message};

fn delivering(delivery: Delivery) -> Convergent {
    Convergent { delivery, ..Convergent::keeping_all(3) }
}

/// A first and a second update of replica 0, and one of replica 1 that has seen the first.
fn updates(delivery: Delivery) -> [Event; 3] {
    let [mut zero, mut one] = started(delivering(delivery));
    let first = zero.write(1, 1);
    let second = zero.write(1, 2);
    one.hear(0, &[&first]);
    let answer = one.write(2, 1);
    [first, second, answer]
}

#[test]
fn causal_delivery_waits_for_everything_that_an_update_had_seen() {
    let [first, second, answer] = updates(Delivery::Causal);
    let mut two = Bench::start(delivering(Delivery::Causal), 2);
    two.hear(1, &[&answer]);
    two.hear(0, &[&second]);
    assert_eq!((two.applied().len(), two.replica.waiting.len()), (0, 2));
    let effects = two.hear(0, &[&first]);
    assert_eq!((two.applied().len(), two.replica.waiting.len()), (3, 0));
    assert!(effects.persist.is_some());
}

#[test]
fn only_the_tiny_batches_of_models_shrink_the_buffer_of_waiting_updates() {
    for (batch, waiting) in [(1, 1), (2, 2), (3, 5)] {
        let policy = Convergent { batch, ..delivering(Delivery::Causal) };
        let [mut zero, mut one] = started(policy);
        zero.write(1, 1);
        for request in 2..=6 {
            one.hear(0, &[&zero.write(1, request)]);
        }
        assert_eq!(one.replica.waiting.len(), waiting, "batch {batch}");
    }
}

#[test]
fn fifo_delivery_waits_for_earlier_updates_of_the_same_replica() {
    let [first, second, answer] = updates(Delivery::Fifo);
    let mut two = Bench::start(delivering(Delivery::Fifo), 2);
    two.hear(1, &[&answer]);
    assert_eq!(two.applied(), [answer.dot], "nothing else of replica 1 comes before it");
    two.hear(0, &[&second]);
    assert_eq!(two.applied(), [answer.dot]);
    two.hear(0, &[&first]);
    assert_eq!(two.applied().len(), 3);
}

#[test]
fn a_duplicate_update_changes_nothing() {
    let policy = Convergent { counter: CounterRule::Additions, ..delivering(Delivery::Any) };
    let [mut zero, mut one] = started(policy);
    let event = made(&zero.ask(1, 1, add(4)));
    one.hear(0, &[&event]);
    let before = one.replica.clone();
    let effects = one.hear(0, &[&event, &event]);
    assert!(effects.is_empty());
    assert_eq!(one.replica, before);
}

#[test]
fn messages_of_unknown_replicas_are_ignored() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    let before = zero.replica.clone();
    let effects = zero.receive(7, Message::Have(zero.replica.durable.delivered.clone()));
    assert!(effects.is_empty());
    assert_eq!(zero.replica, before);
}
