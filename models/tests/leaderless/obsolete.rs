//! Tests of which messages count as obsolete, meaning that their receiver will never act on them,
//! and which only appear to be obsolete.

use super::bench::{Bench, quorums, read, register, tag, version, write, x};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_leaderless::{Deletion, Leaderless, Message, Register, TieBreak};

fn is_obsolete(bench: &Bench, from: u8, message: &Message) -> bool {
    bench.protocol.is_obsolete(message, ReplicaId(from), &bench.replica)
}

fn answer() -> Message {
    Message::Answer { tag: tag(1, 1), register: Register::default() }
}

fn stored() -> Message {
    Message::Stored { tag: tag(1, 1), versions: vec![version(1, 1, 0)] }
}

#[test]
fn an_answer_is_obsolete_once_it_is_counted_or_not_needed() {
    let mut bench = Bench::start(quorums(3, 3, 3), 0);
    assert!(!is_obsolete(&bench, 1, &answer()), "it may be asked for yet");
    bench.ask(1, 1, read());
    assert!(!is_obsolete(&bench, 1, &answer()));
    bench.receive(1, answer());
    assert!(is_obsolete(&bench, 1, &answer()));
    assert!(!is_obsolete(&bench, 2, &answer()));
    bench.receive(2, answer());
    assert!(is_obsolete(&bench, 2, &answer()));
}

#[test]
fn an_acknowledgement_is_obsolete_only_once_its_request_is_answered() {
    let mut bench = Bench::start(quorums(3, 3, 3), 0);
    bench.ask(1, 1, write("1"));
    assert!(!is_obsolete(&bench, 1, &stored()));
    bench.receive(1, stored());
    assert!(!is_obsolete(&bench, 1, &stored()), "a recovery may discount the first copy");
    bench.receive(2, stored());
    assert!(is_obsolete(&bench, 2, &stored()));
}

#[test]
fn an_acknowledgement_that_may_reap_a_tombstone_is_not_obsolete() {
    let policy = Leaderless { deletion: Deletion::ReapedEverywhere, ..quorums(1, 1, 3) };
    let mut bench = Bench::start(policy, 0);
    bench.ask(1, 1, super::bench::delete());
    assert!(!is_obsolete(&bench, 1, &stored()));
}

#[test]
fn an_answer_to_a_question_from_before_a_restart_is_obsolete() {
    let mut bench = Bench::start(quorums(3, 3, 3), 0);
    bench.ask(1, 1, read());
    bench.restart();
    assert!(is_obsolete(&bench, 1, &answer()));
    assert!(is_obsolete(&bench, 1, &stored()));
}

#[test]
fn a_repair_is_obsolete_to_a_home_that_holds_as_much() {
    let mut bench = Bench::start(quorums(1, 1, 2), 0);
    let repair = |time| Message::Repair { key: x(), register: register(version(time, 1, 0), "1") };
    bench.receive(1, repair(2));
    assert!(is_obsolete(&bench, 1, &repair(1)));
    assert!(is_obsolete(&bench, 1, &repair(2)));
    assert!(!is_obsolete(&bench, 1, &repair(3)));
    let forgetful = Leaderless { deletion: Deletion::Erased, ..quorums(1, 1, 2) };
    let mut bench = Bench::start(forgetful, 0);
    bench.receive(1, repair(2));
    assert!(!is_obsolete(&bench, 1, &repair(1)), "it may be erased and come back");
    let mut bench = Bench::start(Leaderless { ties: TieBreak::Arrival, ..quorums(1, 1, 2) }, 0);
    bench.receive(1, repair(2));
    assert!(!is_obsolete(&bench, 1, &repair(2)), "it may win a tie against a later rival");
}
