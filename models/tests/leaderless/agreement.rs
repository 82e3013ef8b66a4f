//! Tests of Paxos: promises, proposals, and values that were accepted under earlier ballots.

use super::bench::{Bench, held, register, replies, tag, version, write, x};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId, Value, Version};
use holdfast_leaderless::{Agreement, Leaderless, Message};

const AGREEING: Leaderless =
    Leaderless { agreement: Agreement::Everything, ..Leaderless::majority(3) };

fn prepare(ballot: Version) -> Message {
    Message::Prepare { tag: tag(9, 1), key: x(), ballot }
}

fn propose(ballot: Version, value: &str) -> Message {
    Message::Propose { tag: tag(9, 1), key: x(), register: register(ballot, value) }
}

fn is_preempted(effects: &super::bench::Effects) -> bool {
    matches!(effects.send[..], [(_, Message::Preempted { .. })])
}

/// The time of the ballot that is prepared.
fn ballot_of(effects: &super::bench::Effects) -> u64 {
    match &effects.send[..] {
        [(_, Message::Prepare { ballot, .. }), ..] => ballot.time,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_home_that_has_promised_ignores_lower_ballots() {
    let mut bench = Bench::start(AGREEING, 1);
    bench.receive(2, prepare(version(5, 9, 2)));
    assert!(is_preempted(&bench.receive(0, prepare(version(4, 9, 0)))));
    assert!(is_preempted(&bench.receive(0, propose(version(4, 9, 0), "1"))));
    assert!(is_preempted(&bench.receive(0, propose(version(5, 9, 0), "1"))), "origins break ties");
    assert_eq!(held(&bench), None);
    assert!(!is_preempted(&bench.receive(2, propose(version(5, 9, 2), "2"))));
    assert!(held(&bench).is_some());
}

#[test]
fn a_promise_survives_a_restart() {
    let mut bench = Bench::start(AGREEING, 1);
    bench.receive(2, prepare(version(5, 9, 2)));
    bench.restart();
    assert!(is_preempted(&bench.receive(0, prepare(version(4, 9, 0)))));
}

#[test]
fn a_promise_of_an_earlier_ballot_counts_for_nothing() {
    let mut bench = Bench::start(AGREEING, 0);
    bench.ask(1, 1, Operation::Add { key: x(), amount: 1 });
    let promise = |ballot, time, value| {
        let register = register(version(time, 7, 2), value);
        Message::Promise { tag: tag(1, 1), ballot, register }
    };
    let (earlier, later) = (version(1, 1, 0), version(6, 1, 0));
    let again = bench.receive(2, promise(earlier, 5, "41"));
    assert_eq!(ballot_of(&again), later.time, "it has found something above its ballot");
    let late = bench.receive(1, promise(earlier, 0, "40"));
    assert!(late.is_empty(), "replica 1 may have accepted something since");
    let effects = bench.receive(1, promise(later, 5, "41"));
    let proposal = Message::Propose { tag: tag(1, 1), key: x(), register: register(later, "42") };
    assert_eq!(effects.send, [(ReplicaId(1), proposal.clone()), (ReplicaId(2), proposal)]);
}

#[test]
fn a_read_proposes_what_it_finds() {
    let mut bench = Bench::start(AGREEING, 0);
    // Without a copy of the key, the coordinator would first ask whether any replica has one.
    bench.receive(1, propose(version(0, 6, 1), "40"));
    bench.ask(1, 1, super::bench::read());
    let found = register(version(0, 7, 2), "41");
    let ballot = version(1, 1, 0);
    let effects = bench.receive(2, Message::Promise { tag: tag(1, 1), ballot, register: found });
    let Some((_, Message::Propose { register, .. })) = effects.send.first() else {
        panic!("nothing is proposed");
    };
    assert_eq!(register.values(), [Value::from("41")]);
    let author = register.latest().map(|cell| cell.version.author.client.0);
    assert_eq!(author, Some(7), "whose update it is stays known");
}

#[test]
fn a_proposer_preempted_before_it_proposes_has_changed_nothing() {
    let mut bench = Bench::start(AGREEING, 0);
    bench.ask(1, 1, write("1"));
    let (ballot, promised) = (version(1, 1, 0), version(8, 9, 2));
    let effects = bench.receive(1, Message::Preempted { tag: tag(1, 1), ballot, promised });
    assert_eq!(replies(&effects), [(1, Outcome::Refused(Refusal::Unavailable))]);
    assert_eq!(ballot_of(&bench.ask(1, 2, write("1"))), 9, "it has heard of a higher ballot");
}

#[test]
fn a_ballot_is_not_used_twice() {
    let mut bench = Bench::start(Leaderless { replicas: 4, ..AGREEING }, 2);
    let first = ballot_of(&bench.ask(1, 1, write("1")));
    bench.restart();
    assert!(ballot_of(&bench.ask(1, 1, write("1"))) > first);
}

/// A disk may have forgotten the time of the earlier ballot.
#[test]
fn a_ballot_names_the_incarnation_of_its_proposer() {
    let mut bench = Bench::start(AGREEING, 0);
    bench.restart();
    let effects = bench.ask(1, 1, write("1"));
    assert!(matches!(effects.send[0].1, Message::Prepare { ballot: Version { tick: 1, .. }, .. }));
}

/// Homes could keep that write, and drop the proposal.
#[test]
fn a_proposer_prepares_again_above_a_plain_write_of_the_same_rank() {
    let mut bench = Bench::start(AGREEING, 0);
    bench.ask(1, 1, write("1"));
    let (ballot, register) = (version(1, 1, 0), register(version(1, 7, 0), "41"));
    let effects = bench.receive(2, Message::Promise { tag: tag(1, 1), ballot, register });
    assert_eq!(ballot_of(&effects), 2);
}
