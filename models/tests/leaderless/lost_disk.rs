//! Tests of the recovery of a replica whose disk has lost registers and Paxos promises.

use super::bench::{Bench, delete, held, quorums, tag};
use holdfast_contract::bench::Network;
use holdfast_contract::vocabulary::Operation;
use holdfast_leaderless::{Agreement, Deletion, Durable, Leaderless, Message, Timer};

const NONCE: u64 = 7;

/// Three keys, of which a message carries one. The disk of replica 1 has forgotten them.
fn forgotten() -> Network<Leaderless> {
    let agreement = Agreement::Everything;
    let mut network = Network::start(Leaderless { agreement, batch: 1, ..Leaderless::majority(3) });
    for (request, key) in (1..).zip(["a", "b", "c"]) {
        network.ask(0, 1, request, Operation::Write { key: key.into(), value: key.into() });
        network.deliver();
    }
    network.forget(1, &Durable::default(), NONCE);
    network
}

#[test]
fn a_replica_recovers_registers_and_promises_range_by_range() {
    let mut network = forgotten();
    network.deliver_if(|_, _, message| {
        let Message::Recovered { promised, .. } = message else { return true };
        assert_eq!(promised.len(), 1, "the promises of one range");
        true
    });
    let [other, recovered] = [0, 1].map(|id| &network.replicas[id].durable);
    assert_eq!(recovered.recovering, None);
    assert_eq!((&recovered.registers, &recovered.promised), (&other.registers, &other.promised));
}

#[test]
fn a_replica_in_doubt_asks_again() {
    let mut network = forgotten();
    network.in_flight.clear();
    assert!(network.replicas[1].armed.contains(&Timer::Resend));
    network.fire(1, Timer::Resend);
    network.deliver();
    assert_eq!(network.replicas[1].durable.recovering, None);
}

/// Its tags and ballots then differ from those that it has forgotten.
#[test]
fn a_replica_in_doubt_begins_a_later_incarnation() {
    assert!(forgotten().replicas[1].durable.incarnation >= NONCE);
}

#[test]
fn a_tombstone_is_kept_if_a_home_may_have_forgotten_it() {
    let deletion = Deletion::ReapedEverywhere;
    let mut bench = Bench::start(Leaderless { deletion, ..quorums(1, 1, 3) }, 0);
    bench.ask(1, 1, delete());
    let versions = held(&bench).expect("the tombstone").versions();
    let stored = Message::Stored { tag: tag(1, 1), versions };
    bench.receive(1, stored.clone());
    bench.receive(1, Message::Disregard(NONCE));
    bench.receive(2, stored);
    assert!(held(&bench).is_some());
}
