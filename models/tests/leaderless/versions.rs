//! Tests of how updates get their versions.

use super::bench::{Bench, author, held, on, quorums, read, register, replies, version, write, x};
use holdfast_contract::vocabulary::{
    Context, Dot, Outcome, ReplicaId, RequestOptions, Timestamp, Value, Version,
};
use holdfast_leaderless::{Leaderless, Message, Register, Versions};

fn alone(versions: Versions) -> Bench {
    Bench::start(Leaderless { versions, ..quorums(1, 1, 1) }, 0)
}

fn last(bench: &Bench) -> Option<Version> {
    held(bench).and_then(Register::latest).map(|cell| cell.version)
}

fn issued(time: u64, tick: u64, request: u64) -> Option<Version> {
    Some(Version { time, tick, author: author(1, request), origin: ReplicaId(0) })
}

#[test]
fn versions_from_a_query_differ_before_and_after_a_restart() {
    let mut bench = alone(Versions::Query);
    bench.ask(1, 1, write("1"));
    assert_eq!(last(&bench), issued(1, 0, 1));
    bench.restart();
    bench.ask(1, 2, write("2"));
    assert_eq!(last(&bench), issued(2, 1, 2));
}

#[test]
fn a_hybrid_clock_never_goes_back() {
    let mut bench = alone(Versions::HybridClock);
    bench.now = Timestamp(5);
    bench.ask(1, 1, write("1"));
    bench.now = Timestamp(3);
    bench.ask(1, 2, write("2"));
    assert_eq!(last(&bench), issued(5, 1, 2));
    bench.now = Timestamp(9);
    bench.ask(1, 3, write("3"));
    assert_eq!(last(&bench), issued(9, 0, 3));
}

#[test]
fn a_hybrid_clock_is_ahead_of_every_version_that_it_has_seen() {
    let versions = Versions::HybridClock;
    let mut bench = Bench::start(Leaderless { versions, ..quorums(1, 1, 2) }, 0);
    let seen = register(version(7, 2, 1), "7");
    bench.receive(1, Message::Repair { key: x(), register: seen });
    bench.ask(1, 1, write("1"));
    assert_eq!(last(&bench), issued(7, 1, 1));
}

#[test]
fn siblings_are_kept_until_a_client_that_has_seen_both_writes() {
    let mut bench = alone(Versions::Siblings);
    bench.ask(1, 1, write("1"));
    bench.ask(2, 1, write("2"));
    let both = vec![Value::from("1"), Value::from("2")];
    assert_eq!(replies(&bench.ask(1, 2, read())), [(1, Outcome::Siblings(both))]);
    bench.ask(1, 3, write("3"));
    let one = Outcome::Found(Some(Value::from("3")));
    assert_eq!(replies(&bench.ask(2, 2, read())), [(2, one)]);
}

#[test]
fn a_dot_is_not_issued_twice() {
    let mut bench = alone(Versions::Siblings);
    bench.ask(1, 1, write("1"));
    bench.restart();
    bench.ask(2, 1, write("2"));
    assert_eq!(held(&bench).map(|register| register.cells.len()), Some(2));
}

#[test]
fn an_update_gets_a_dot_beyond_any_context_that_its_client_claims() {
    let mut bench = alone(Versions::Siblings);
    let mut context = Context::default();
    (1..=57).for_each(|counter| context.insert(Dot { replica: ReplicaId(0), counter }));
    context.insert(Dot { replica: ReplicaId(0), counter: 90 });
    bench.request(
        1,
        on(RequestOptions { context: Some(context), ..RequestOptions::default() }, 1, write("1")),
    );
    assert_eq!(replies(&bench.ask(1, 2, read())), [(1, Outcome::Found(Some(Value::from("1"))))]);
    bench.ask(2, 1, write("2"));
    let found = Outcome::Siblings(vec![Value::from("1"), Value::from("2")]);
    assert_eq!(replies(&bench.ask(1, 3, read())), [(1, found)]);
}

#[test]
fn a_clients_read_quorum_does_not_affect_the_version_of_its_updates() {
    let policy = Leaderless { versions: Versions::Query, ..quorums(2, 2, 3) };
    let mut bench = Bench::start(policy, 0);
    let terms = RequestOptions { read_quorum: Some(1), ..RequestOptions::default() };
    bench.request(1, on(terms.clone(), 1, read()));
    assert!(!bench.replica.pending.contains_key(&author(1, 1)), "it needs no other home");
    bench.request(1, on(terms, 2, write("1")));
    assert_eq!(last(&bench), None, "another home may hold something later");
}
