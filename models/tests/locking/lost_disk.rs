//! Tests of how a replica recovers after its disk has lost grants, votes and decisions.

use super::bench::{Inspect, add, lock, sent, transaction};
use holdfast_contract::bench::Network;
use holdfast_contract::vocabulary::{Key, Operation, Outcome, Refusal, Value};
use holdfast_locking::{Durable, Locking, Message, Timer};

const NONCE: u64 = 7;

fn is_decision(message: &Message) -> bool {
    matches!(message, Message::Decided { .. })
}

/// Replica `coordinator` has committed an addition. Only replica 1 has heard the decision.
fn committed(coordinator: u8) -> Network<Locking> {
    let mut network = Network::start(Locking::wait_die(3));
    network.ask(coordinator, 1, 1, add(5));
    network.deliver_if(|_, to, message| to == 1 || !is_decision(message));
    network.in_flight.clear();
    assert_eq!(network.heard(), [(1, Outcome::Counted(5))]);
    network
}

/// The replicas repeat their messages in this order, twice. Returns the number at each.
fn at_rest(mut network: Network<Locking>, order: [u8; 3]) -> Vec<Option<i64>> {
    for me in order.repeat(2) {
        network.fire(me, Timer::Repeat);
        network.deliver();
    }
    network.replicas.iter().map(|replica| replica.number()).collect()
}

#[test]
fn a_coordinator_commits_again_what_each_other_replica_has_prepared_or_applied() {
    let mut network = committed(0);
    network.forget(0, &Durable::default(), NONCE);
    network.deliver_if(|_, _, message| !is_decision(message));
    network.in_flight.clear();
    assert_eq!(at_rest(network, [2, 1, 0]), [Some(5); 3]);
}

#[test]
fn a_commit_survives_if_only_a_prepared_replica_keeps_its_disk() {
    let mut network = committed(0);
    let disk = network.replicas[0].durable.clone();
    network.forget(1, &Durable::default(), NONCE);
    network.in_flight.clear();
    network.forget(0, &disk, NONCE);
    network.deliver();
    assert_eq!(at_rest(network, [1, 2, 0]), [Some(5); 3]);
}

#[test]
fn a_recovering_replica_takes_a_key_from_a_peer_that_has_heard_the_decision() {
    let mut network = committed(2);
    network.forget(1, &Durable::default(), NONCE);
    network.deliver();
    assert_eq!(network.replicas[1].number(), Some(5), "replica 0 is only prepared");
    assert_eq!(at_rest(network, [2, 1, 0]), [Some(5); 3]);
}

#[test]
fn a_commit_survives_if_its_coordinator_recovers_while_another_replica_has_an_outdated_state() {
    let orders = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
    for [coordinator, intact, copier] in orders {
        for is_copier_first in [false, true] {
            let mut network = Network::start(Locking::wait_die(3));
            network.ask(coordinator, 1, 1, add(5));
            network.deliver_if(|_, _, message| !is_decision(message));
            network.forget(copier, &Durable::default(), NONCE);
            network.deliver_if(|from, _, message| {
                from != coordinator || matches!(message, Message::Disregarded(_))
            });
            network.deliver_if(|_, to, _| to == intact);
            network.in_flight.clear();
            network.forget(coordinator, &Durable::default(), NONCE);
            if is_copier_first {
                network.fire(copier, Timer::Repeat);
            }
            network.deliver_if(|_, _, message| !matches!(message, Message::Recovered(..)));
            for me in [0, 1, 2] {
                network.deliver();
                network.fire(me, Timer::Repeat);
            }
            assert_eq!(at_rest(network, [0, 1, 2]), [Some(5); 3], "{coordinator}, {copier}");
        }
    }
}

#[test]
fn a_recovered_coordinator_reuses_no_name() {
    let mut network = committed(1);
    network.forget(1, &Durable::default(), NONCE);
    network.deliver();
    let effects = network.replicas[1].ask(1, 2, add(1));
    assert_eq!(sent(&effects).first(), Some(&(0, lock(transaction(2, 1)))));
}

#[test]
fn a_replica_in_doubt_refuses_requests_and_asks_again() {
    let mut network = committed(0);
    network.forget(1, &Durable::default(), NONCE);
    network.in_flight.clear();
    network.ask(1, 2, 1, add(1));
    assert_eq!(network.heard(), [(2, Outcome::Refused(Refusal::Behind))]);
    network.fire(1, Timer::Repeat);
    network.deliver();
    assert_eq!(network.replicas[1].durable.recovering, None);
}

#[test]
fn an_update_that_all_others_are_prepared_for_is_not_refused() {
    let mut network = Network::start(Locking::wait_die(3));
    network.ask(2, 1, 1, add(5));
    network.deliver_if(|_, _, message| !matches!(message, Message::Prepared(_)));
    for forgetful in [1, 2] {
        network.in_flight.clear();
        network.forget(forgetful, &Durable::default(), NONCE);
        network.deliver_if(|_, _, message| !is_decision(message));
    }
    assert_eq!(network.heard(), [(1, Outcome::Indeterminate)]);
    assert_eq!(at_rest(network, [0, 1, 2]), [None; 3]);
}

#[test]
fn a_coordinator_aborts_what_another_replica_has_neither_prepared_nor_applied() {
    let mut network = Network::start(Locking::wait_die(3));
    network.ask(0, 1, 1, add(5));
    network.deliver_if(|_, to, message| to == 1 || !matches!(message, Message::Prepare { .. }));
    network.in_flight.clear();
    network.forget(0, &Durable::default(), NONCE);
    network.deliver_if(|_, _, message| !is_decision(message));
    network.in_flight.clear();
    assert_eq!(at_rest(network, [1, 2, 0]), [None; 3]);
}

#[test]
fn a_recovered_replica_has_the_later_answer_of_each_client() {
    let mut network = committed(0);
    let copy = network.replicas[1].durable.clone();
    network.fire(0, Timer::Repeat);
    network.deliver();
    network.ask(0, 1, 2, add(1));
    network.deliver();
    network.forget(1, &copy, NONCE);
    network.deliver();
    assert_eq!(network.replicas[1].durable.answered, network.replicas[0].durable.answered);
}

#[test]
fn states_count_only_after_all_others_have_disregarded_the_old_promises() {
    let mut network = committed(0);
    network.forget(1, &Durable::default(), NONCE);
    for other in [0, 2] {
        let told = network.replicas[usize::from(other)].receive(1, Message::Recover(NONCE));
        network.replicas[1].receive(other, told.send[0].1.clone());
    }
    assert_eq!(network.replicas[1].durable.recovering, Some(NONCE));
}

/// All replicas return from these disks at once.
fn all_return(disks: [&Durable; 3]) -> Network<Locking> {
    let mut network = Network::start(Locking::wait_die(3));
    (0..).zip(disks).for_each(|(me, disk)| network.forget(me, disk, NONCE));
    for me in 0..3 {
        network.fire(me, Timer::Repeat);
        network.deliver();
    }
    network
}

fn restored(disks: [&Durable; 3]) -> Vec<Option<i64>> {
    at_rest(all_return(disks), [0, 1, 2])
}

#[test]
fn where_all_are_in_doubt_all_take_the_latest_disk_wherever_it_is() {
    for latest in 0..3 {
        let mut network = Network::start(Locking::wait_die(3));
        network.ask(0, 1, 1, add(5));
        network.deliver();
        let (older, blank) =
            (network.replicas[(latest + 1) % 3].durable.clone(), Durable::default());
        network.ask(0, 1, 2, add(1));
        network.deliver();
        let newest = network.replicas[latest].durable.clone();
        let mut disks = [&newest, &older, &blank];
        disks.rotate_right(latest);
        assert_eq!(restored(disks), [Some(6); 3]);
    }
}

#[test]
fn where_all_are_in_doubt_a_prepared_update_counts() {
    let blank = Durable::default();
    let disk = |me: usize| committed(0).replicas[me].durable.clone();
    let (applied, prepared) = (disk(1), disk(2));
    assert_eq!(restored([&blank, &applied, &prepared]), [Some(5); 3]);
    assert_eq!(restored([&prepared, &prepared, &prepared]), [Some(5); 3]);
    assert_eq!(restored([&blank, &blank, &prepared]), [Some(5); 3]);
}

#[test]
fn a_disk_with_an_update_is_later_than_one_that_has_only_locked_its_key() {
    let mut locked = Network::start(Locking::wait_die(3));
    locked.replicas[2].receive(0, lock(transaction(1, 0)));
    let (network, blank) = (committed(0), Durable::default());
    let applied = network.replicas[1].durable.clone();
    assert_eq!(restored([&blank, &applied, &locked.replicas[2].durable]), [Some(5); 3]);
}

#[test]
fn a_disk_that_has_missed_a_decision_is_the_latest_if_it_has_a_later_update() {
    let mut network = committed(0);
    let other = Key::from("m");
    network.ask(0, 2, 1, Operation::Add { key: other.clone(), amount: 1 });
    network.deliver_if(|_, _, message| matches!(message, Message::Lock(..)));
    let earlier = network.replicas[1].durable.clone();
    network.deliver();
    let network = all_return([&Durable::default(), &network.replicas[2].durable, &earlier]);
    for replica in &network.replicas {
        assert_eq!(replica.number(), Some(5));
        assert_eq!(replica.durable.cell(&other).value, Some(Value::from(1)));
    }
}

#[test]
fn a_prepared_update_that_counts_is_answered_from_then_on() {
    let mut network = Network::start(Locking::wait_die(3));
    network.ask(0, 1, 1, add(5));
    network.deliver();
    let before = network.replicas[1].durable.clone();
    // The value stays, so it does not show that the update was applied.
    network.ask(0, 1, 2, add(0));
    network.deliver_if(|_, _, message| !is_decision(message));
    let (decided, prepared) = (&network.replicas[0].durable, &network.replicas[2].durable);
    let answered = |disks| all_return(disks).replicas[0].durable.answered.clone();
    assert_eq!(answered([&before, &before, prepared]), decided.answered);
    assert_eq!(answered([prepared; 3]), decided.answered);
}

#[test]
fn an_older_copy_does_not_abort_what_the_whole_replicas_have_prepared() {
    let mut network = committed(0);
    for forgetful in [0, 1] {
        network.forget(forgetful, &Durable::default(), NONCE);
    }
    network.deliver();
    assert_eq!(at_rest(network, [0, 1, 2]), [Some(5); 3]);
}
