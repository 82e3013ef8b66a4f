//! Tests of writes: which replicas store a write, which of them the coordinator waits for, and what
//! is persisted.

use super::bench::{Bench, on, quorums, register, replies, tag, version, write};
use holdfast_contract::vocabulary::{Outcome, RequestOptions};
use holdfast_leaderless::{Leaderless, Message, Timer, Versions};

#[test]
fn a_replica_that_is_no_home_stores_nothing() {
    let policy = Leaderless { replicas: 4, ..quorums(2, 2, 3) };
    let key = holdfast_contract::vocabulary::Key::from("z");
    let mut bench = Bench::start(policy, 3);
    let register = register(version(1, 1, 0), "1");
    assert!(bench.receive(0, Message::Store { tag: tag(1, 1), key, register }).is_empty());
}

#[test]
fn an_acknowledgement_of_another_version_counts_for_nothing() {
    let mut bench = Bench::start(quorums(2, 2, 3), 0);
    bench.ask(1, 1, write("1"));
    let versions = vec![version(7, 1, 0)];
    assert!(bench.receive(1, Message::Stored { tag: tag(1, 1), versions }).is_empty());
}

#[test]
fn a_client_may_ask_for_a_larger_write_quorum() {
    let mut bench = Bench::start(quorums(1, 1, 3), 0);
    let terms = RequestOptions { write_quorum: Some(2), ..RequestOptions::default() };
    assert!(bench.request(1, on(terms, 1, write("1"))).reply.is_empty(), "one has stored it");
    let versions = vec![version(1, 1, 0)];
    let effects = bench.receive(1, Message::Stored { tag: tag(1, 1), versions });
    assert_eq!(replies(&effects), [(1, Outcome::Done)]);
}

#[test]
fn commit_wait_delays_the_acknowledgement_until_the_clock_has_passed() {
    let versions = Versions::CommitWait { uncertainty: 1 };
    let mut bench = Bench::start(Leaderless { versions, ..quorums(1, 1, 1) }, 0);
    bench.now.0 = 5;
    assert_eq!(bench.ask(1, 1, write("1")).arm.last(), Some(&Timer::CommitWait));
    bench.now.0 = 6;
    assert!(bench.fire(Timer::CommitWait).reply.is_empty(), "another clock may read 5");
    bench.now.0 = 7;
    assert_eq!(replies(&bench.fire(Timer::CommitWait)), [(1, Outcome::Done)]);
}
