//! Tests of the lock table: which transaction gets a key, and which transactions wait.

use super::bench::{Bench, decided, granted, lock, prepare, sent, transaction};
use holdfast_contract::vocabulary::Timestamp;
use holdfast_locking::{Conflict, LockLife, Locking, Message};

fn start(conflict: Conflict) -> Bench {
    Bench::start(Locking { conflict, ..Locking::wait_die(3) }, 0)
}

/// The same, where a lock expires after two ticks.
fn expiring(conflict: Conflict) -> Bench {
    Bench::start(Locking { life: LockLife::Ticks(2), conflict, ..Locking::wait_die(3) }, 0)
}

#[test]
fn each_grant_of_a_key_has_a_higher_fencing_token() {
    let mut zero = start(Conflict::Die);
    let (first, second) = (transaction(1, 1), transaction(2, 1));
    assert_eq!(sent(&zero.receive(1, lock(first))), [(1, granted(first, 1))]);
    assert_eq!(sent(&zero.receive(1, lock(first))), [(1, granted(first, 1))], "the same again");
    zero.receive(1, decided(first, false));
    assert_eq!(sent(&zero.receive(1, lock(second))), [(1, granted(second, 2))]);
    zero.restart();
    let third = transaction(3, 1);
    assert_eq!(sent(&zero.receive(1, lock(third))), [(1, granted(third, 3))], "also then");
}

#[test]
fn a_transaction_that_finds_a_key_locked_waits_or_is_aborted() {
    let (older, holder, younger) = (transaction(1, 2), transaction(2, 1), transaction(3, 2));
    for (conflict, older_dies, younger_dies) in [
        (Conflict::Wait, false, false),
        (Conflict::WaitDie, false, true),
        (Conflict::Die, true, true),
    ] {
        let mut zero = start(conflict);
        zero.receive(1, lock(holder));
        for (other, dies) in [(older, older_dies), (younger, younger_dies)] {
            let refused = sent(&zero.receive(2, lock(other))) == [(2, Message::Refused(other))];
            assert_eq!(refused, dies, "{conflict:?} {other}");
        }
    }
}

#[test]
fn the_oldest_waiting_transaction_is_next_and_the_others_wait_for_it() {
    let [first, second, holder] = [(1, 2), (2, 2), (3, 1)].map(|(time, of)| transaction(time, of));
    let mut zero = start(Conflict::Wait);
    for of in [holder, second, first] {
        zero.receive(of.coordinator.0, lock(of));
    }
    assert_eq!(sent(&zero.receive(1, decided(holder, false))), [(2, granted(first, 2))]);
    assert_eq!(sent(&zero.receive(2, decided(first, false))), [(2, granted(second, 3))]);
}

#[test]
fn a_younger_waiting_transaction_is_aborted_when_an_older_one_gets_the_key() {
    let [first, second, holder] = [(1, 2), (2, 2), (3, 1)].map(|(time, of)| transaction(time, of));
    let mut zero = start(Conflict::WaitDie);
    for of in [holder, second, first] {
        zero.receive(of.coordinator.0, lock(of));
    }
    let passed_on = sent(&zero.receive(1, decided(holder, false)));
    assert_eq!(passed_on, [(2, granted(first, 2)), (2, Message::Refused(second))]);
}

#[test]
fn an_expired_lock_is_granted_to_the_next_transaction_that_asks() {
    let mut zero = expiring(Conflict::Die);
    let (first, second) = (transaction(1, 1), transaction(1, 2));
    zero.receive(1, lock(first));
    zero.now = Timestamp(1);
    assert_eq!(sent(&zero.receive(2, lock(second))), [(2, Message::Refused(second))]);
    zero.now = Timestamp(2);
    assert_eq!(sent(&zero.receive(2, lock(second))), [(2, granted(second, 2))]);
    let refused = sent(&zero.receive(1, prepare(first, 1, 5)));
    assert_eq!(refused, [(1, Message::Refused(first))], "its token is an old one");
}

#[test]
fn an_expired_lock_that_nobody_took_is_still_its_holders() {
    let mut zero = expiring(Conflict::WaitDie);
    let holder = transaction(1, 1);
    zero.receive(1, lock(holder));
    zero.now = Timestamp(9);
    assert_eq!(sent(&zero.receive(1, lock(holder))), [(1, granted(holder, 1))]);
    assert_eq!(sent(&zero.receive(1, prepare(holder, 1, 5))), [(1, Message::Prepared(holder))]);
}

#[test]
fn a_prepared_transaction_does_not_expire() {
    let mut zero = expiring(Conflict::Die);
    let (first, second) = (transaction(1, 1), transaction(1, 2));
    zero.receive(1, lock(first));
    zero.receive(1, prepare(first, 1, 5));
    zero.now = Timestamp(9);
    assert_eq!(sent(&zero.receive(2, lock(second))), [(2, Message::Refused(second))]);
}

#[test]
fn a_waiting_transaction_that_is_granted_an_expired_lock_leaves_the_queue() {
    let mut zero = expiring(Conflict::Wait);
    let (first, second) = (transaction(1, 1), transaction(1, 2));
    zero.receive(1, lock(first));
    assert!(sent(&zero.receive(2, lock(second))).is_empty(), "it waits");
    zero.now = Timestamp(2);
    assert_eq!(sent(&zero.receive(2, lock(second))), [(2, granted(second, 2))]);
    assert!(zero.replica.waiting.is_empty());
    assert!(sent(&zero.receive(2, decided(second, false))).is_empty(), "it is over");
    assert!(zero.replica.locks.is_empty());
}

#[test]
fn the_oldest_waiting_transaction_gets_an_expired_lock() {
    let mut zero = expiring(Conflict::Wait);
    let (holder, older, younger) = (transaction(1, 1), transaction(1, 2), transaction(2, 2));
    zero.receive(1, lock(holder));
    zero.receive(2, lock(older));
    zero.now = Timestamp(2);
    assert_eq!(sent(&zero.receive(2, lock(younger))), [(2, granted(older, 2))]);
    assert_eq!(sent(&zero.receive(2, decided(older, false))), [(2, granted(younger, 3))]);
}

#[test]
fn younger_transactions_do_not_wait_for_an_older_one_that_gets_an_expired_lock() {
    let mut zero = expiring(Conflict::WaitDie);
    let [first, second, holder] = [(1, 2), (2, 2), (3, 1)].map(|(time, of)| transaction(time, of));
    zero.receive(1, lock(holder));
    zero.receive(2, lock(second));
    zero.now = Timestamp(2);
    let passed_on = sent(&zero.receive(2, lock(first)));
    assert_eq!(passed_on, [(2, granted(first, 2)), (2, Message::Refused(second))]);
}

#[test]
fn a_queue_is_dropped_with_its_last_transaction() {
    let mut zero = start(Conflict::Wait);
    zero.receive(1, lock(transaction(1, 1)));
    zero.receive(2, lock(transaction(1, 2)));
    zero.receive(2, decided(transaction(1, 2), false));
    assert!(zero.waiting.is_empty());
}
