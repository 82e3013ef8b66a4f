//! Tests of reads: collecting answers, merging them, and read repair.

use super::bench::{Bench, held, quorums, read, receivers, register, replies, tag, version, x};
use holdfast_contract::vocabulary::{Operation, Outcome, Value};
use holdfast_leaderless::{Leaderless, Message, WriteBack};

fn found(value: &str) -> Outcome {
    Outcome::Found(Some(Value::from(value)))
}

/// A coordinator that holds nothing, and has been answered by one that does.
fn answered(write_back: WriteBack) -> (Bench, super::bench::Effects) {
    let mut bench = Bench::start(Leaderless { write_back, ..quorums(2, 2, 3) }, 0);
    assert_eq!(receivers(&bench.ask(1, 1, read())), [1, 2]);
    let register = register(version(1, 2, 1), "1");
    let effects = bench.receive(1, Message::Answer { tag: tag(1, 1), register });
    (bench, effects)
}

#[test]
fn a_write_quorum_holds_the_value_before_the_reply() {
    for write_back in [WriteBack::WriteQuorum, WriteBack::UnlessUnanimous] {
        let (mut bench, effects) = answered(write_back);
        assert!(effects.reply.is_empty());
        assert_eq!(receivers(&effects), [1, 2]);
        let versions = vec![version(1, 2, 1)];
        let effects = bench.receive(2, Message::Stored { tag: tag(1, 1), versions });
        assert_eq!(replies(&effects), [(1, found("1"))]);
    }
}

/// A tombstone could replace a concurrent write that no client has taken.
#[test]
fn a_take_that_finds_nothing_writes_nothing() {
    let mut bench = Bench::start(quorums(1, 1, 3), 0);
    assert_eq!(bench.outcome(1, 1, Operation::Take { key: x() }), Outcome::Found(None));
    assert_eq!(held(&bench), None);
}
