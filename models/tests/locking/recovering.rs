//! Tests of how a replica resends messages, asks for missing decisions, and reacts to a coordinator
//! that seems to be down.

use super::bench::{Bench, Inspect, add, decided, granted, key, lock, prepare, sent, transaction};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_locking::{Locking, Message, Timer, Transaction};

const OURS: Transaction = transaction(1, 0);
const THEIRS: Transaction = transaction(1, 1);

fn zero() -> Bench {
    Bench::start(Locking::wait_die(2), 0)
}

#[test]
fn a_transaction_unknown_to_its_coordinator_was_aborted() {
    let inquiry = || Message::Inquire(OURS, key());
    let mut zero = zero();
    zero.ask(1, 1, add(2));
    assert!(sent(&zero.receive(1, inquiry())).is_empty(), "it is not decided");
    zero.restart();
    assert_eq!(sent(&zero.receive(1, inquiry())), [(1, decided(OURS, false))]);
}

#[test]
fn a_commit_is_sent_again_after_a_crash() {
    let mut zero = zero();
    zero.ask(1, 1, add(2));
    zero.receive(1, granted(OURS, 1));
    zero.receive(1, Message::Prepared(OURS));
    zero.restart();
    let answer = sent(&zero.receive(1, Message::Inquire(OURS, key())));
    assert_eq!(answer, [(1, decided(OURS, true))]);
}

#[test]
fn no_transaction_reuses_a_name_from_before_a_crash() {
    let mut zero = zero();
    zero.ask(1, 1, add(2));
    zero.restart();
    assert_eq!(sent(&zero.ask(1, 2, add(2))), [(1, lock(transaction(2, 0)))]);
}

#[test]
fn an_own_lock_that_outlived_its_transaction_is_released() {
    let mut zero = zero();
    zero.ask(1, 1, add(2));
    zero.replica.pending.clear();
    zero.fire(Timer::Repeat);
    assert!(zero.replica.locks.is_empty());
}

#[test]
fn suspicion_releases_locks_but_not_prepared_transactions() {
    let mut zero = zero();
    zero.receive(1, lock(THEIRS));
    zero.fire(Timer::Silence(ReplicaId(1)));
    assert!(zero.replica.locks.is_empty());
    let again = sent(&zero.receive(1, lock(THEIRS)));
    assert_eq!(again, [(1, Message::Refused(THEIRS))], "no transaction gets a key twice");
    let next = transaction(2, 1);
    zero.receive(1, lock(next));
    zero.receive(1, prepare(next, 2, 5));
    let effects = zero.fire(Timer::Silence(ReplicaId(1)));
    assert!(zero.is_prepared());
    assert!(effects.arm.contains(&Timer::Silence(ReplicaId(1))));
}

#[test]
fn answers_about_decided_transactions_are_obsolete() {
    let mut zero = zero();
    let is_obsolete = |zero: &Bench, message: Message| {
        zero.protocol.is_obsolete(&message, ReplicaId(1), &zero.replica)
    };
    zero.ask(1, 1, add(2));
    assert!(!is_obsolete(&zero, granted(OURS, 1)));
    zero.receive(1, granted(OURS, 1));
    zero.receive(1, Message::Prepared(OURS));
    assert!(is_obsolete(&zero, granted(OURS, 1)));
    assert!(!is_obsolete(&zero, Message::Applied(OURS)));
    zero.receive(1, Message::Applied(OURS));
    assert!(is_obsolete(&zero, Message::Applied(OURS)));
    assert!(!is_obsolete(&zero, Message::Inquire(OURS, key())));
}
