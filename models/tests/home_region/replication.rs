//! Tests of log replication between regions.

use super::bench::{Bench, add, made, number, replicated};
use holdfast_contract::bench::Network;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_home_region::{Durable, Entry, HomeRegion, Message, Timer};

const fn have(applied: u64, made: u64, time: u64) -> Message {
    Message::Have { applied, made, time }
}

/// Region 0 of two, with three decisions.
fn home() -> Bench {
    let mut home = Bench::start(HomeRegion::fixed(2), 0);
    for request in 1..=3 {
        home.ask(1, request, add("y", 1));
    }
    home
}

#[test]
fn entries_are_applied_in_order_and_once() {
    let entries = made(&home());
    let mut copy = Bench::start(HomeRegion::fixed(2), 1);
    copy.receive(0, replicated(&entries[1..]));
    assert_eq!(number(&copy, "y"), None, "the first is missing");
    copy.receive(0, replicated(&entries[..2]));
    assert_eq!(number(&copy, "y"), Some(2));
    assert!(copy.receive(0, replicated(&entries[..1])).is_empty());
    copy.receive(0, replicated(&entries));
    assert_eq!((number(&copy, "y"), copy.replica.durable.applied(ReplicaId(0))), (Some(3), 3));
}

#[test]
fn the_entry_with_the_highest_number_is_applied_once() {
    let mut copy = Bench::start(HomeRegion::fixed(2), 1);
    copy.replica.durable.applied.insert(ReplicaId(0), u64::MAX - 1);
    let last = |entry: &Entry| replicated(&[Entry { number: u64::MAX, ..entry.clone() }]);
    let entries = made(&home());
    copy.receive(0, last(&entries[0]));
    assert!(copy.receive(0, last(&entries[1])).is_empty());
    assert_eq!(number(&copy, "y"), Some(1));
}

#[test]
fn a_region_that_was_away_asks_on_while_there_are_more_entries() {
    let policy = HomeRegion { batch: 2, ..HomeRegion::fixed(2) };
    let (mut home, mut copy) = (Bench::start(policy, 0), Bench::start(policy, 1));
    for request in 1..=5 {
        home.ask(1, request, add("y", 1));
    }
    let mut asks = copy.fire(Timer::Gossip).send;
    let mut asked = 0;
    while let Some((_, have)) = asks.pop() {
        asked += 1;
        let tells = home.receive(1, have);
        let Some((_, told)) = tells.send.first() else { break };
        asks = copy.receive(0, told.clone()).send;
    }
    assert_eq!((asked, number(&copy, "y")), (3, Some(5)), "and the last message was not full");
    assert!(copy.receive(0, replicated(&made(&home))).send.is_empty(), "it knows them");
}

#[test]
fn entries_that_all_regions_have_are_dropped() {
    let mut home = Bench::start(HomeRegion::fixed(3), 1);
    home.ask(1, 1, add("y", 1));
    home.ask(1, 2, add("y", 1));
    home.receive(0, have(2, 0, 0));
    assert_eq!(made(&home).len(), 2, "one has not been heard");
    home.receive(2, have(1, 0, 0));
    assert_eq!(made(&home).len(), 1);
}

#[test]
fn stable_time_advances_only_when_all_earlier_entries_have_arrived() {
    let entries = made(&home());
    let mut copy = Bench::start(HomeRegion::fixed(2), 1);
    copy.ask(1, 9, add("x", 1));
    let stable = |copy: &Bench| copy.replica.durable.stable(&copy.protocol, copy.me);
    copy.receive(0, have(0, 3, 3));
    assert_eq!(stable(&copy), 0, "it lacks three entries");
    copy.receive(0, replicated(&entries));
    assert_eq!(stable(&copy), 3);
    copy.ask(1, 10, add("x", 1));
    assert_eq!(stable(&copy), 3, "the other may still make something earlier");
    copy.receive(0, have(0, 3, 9));
    assert_eq!(stable(&copy), 9, "and this region has moved its own clock there");
}

#[test]
fn only_entries_that_were_applied_are_obsolete() {
    let entries = made(&home());
    let mut copy = Bench::start(HomeRegion::fixed(2), 1);
    copy.receive(0, replicated(&entries[..2]));
    let is_obsolete = |entries: &[_]| {
        let message = Message::Entries(entries.to_vec());
        copy.protocol.is_obsolete(&message, ReplicaId(0), &copy.replica)
    };
    assert!(is_obsolete(&entries[..2]));
    assert!(!is_obsolete(&entries));
}

#[test]
fn a_region_in_doubt_asks_again() {
    let mut network = Network::start(HomeRegion::fixed(2));
    network.forget(0, &Durable::default(), 7);
    network.in_flight.clear();
    network.fire(0, Timer::Gossip);
    network.deliver();
    assert_eq!(network.replicas[0].durable.recovering, None);
}

#[test]
fn a_region_alone_keeps_no_entries_and_no_replaced_versions() {
    let mut alone = Bench::start(HomeRegion::fixed(1), 0);
    for request in 1..=3 {
        alone.ask(1, request, add("y", 1));
    }
    let versions = alone.durable.records.iter().map(|(_, record)| record.versions.len());
    assert_eq!((alone.durable.entries.len(), versions.sum()), (0, 1));
}
