//! Tests of deletions: when tombstones are stored, and when they are dropped.

use super::bench::{
    Bench, delete, held, quorums, read, receivers, register, replies, tag, version, write, x,
};
use holdfast_contract::vocabulary::Outcome;
use holdfast_leaderless::{Cell, Deletion, Leaderless, Message, Register, Timer, Versions};

fn deleted(deletion: Deletion) -> (Bench, super::bench::Effects) {
    let mut bench = Bench::start(Leaderless { deletion, ..quorums(1, 1, 3) }, 0);
    bench.ask(1, 1, write("1"));
    let effects = bench.ask(1, 2, delete());
    assert_eq!(replies(&effects), [(1, Outcome::Done)]);
    assert_eq!(replies(&bench.ask(1, 3, read())), [(1, Outcome::Found(None))]);
    (bench, effects)
}

fn stored_tombstone() -> Message {
    let mut version = version(2, 1, 0);
    version.author.request.0 = 2;
    Message::Stored { tag: tag(1, 2), versions: vec![version] }
}

#[test]
fn a_tombstone_is_kept_by_default() {
    let (mut bench, _) = deleted(Deletion::Tombstone);
    bench.fire(Timer::Reap);
    bench.receive(1, stored_tombstone());
    bench.receive(2, stored_tombstone());
    assert!(held(&bench).is_some());
}

#[test]
fn a_tombstone_is_dropped_once_every_home_has_stored_it() {
    let (mut bench, _) = deleted(Deletion::ReapedEverywhere);
    assert!(bench.receive(1, stored_tombstone()).is_empty());
    assert!(held(&bench).is_some());
    let effects = bench.receive(2, stored_tombstone());
    assert_eq!(receivers(&effects), [1, 2]);
    assert_eq!(held(&bench), None);
}

#[test]
fn only_the_tombstone_of_that_version_is_dropped() {
    let (mut bench, _) = deleted(Deletion::ReapedEverywhere);
    let key = x();
    assert!(bench.receive(1, Message::Reap { key, version: version(1, 1, 0) }).is_empty());
    assert!(held(&bench).is_some());
}

#[test]
fn a_tombstone_expires_where_the_policy_says_so() {
    let (mut bench, effects) = deleted(Deletion::ReapedAfterAWhile);
    assert!(effects.arm.contains(&Timer::Reap));
    assert!(bench.restart().arm.contains(&Timer::Reap));
    bench.fire(Timer::Reap);
    assert_eq!(held(&bench), None);
}

#[test]
fn a_sibling_stays_when_the_tombstone_beside_it_is_dropped() {
    let mut bench =
        Bench::start(Leaderless { versions: Versions::Siblings, ..quorums(1, 1, 3) }, 0);
    let (deleted, sibling) = (version(1, 1, 1), register(version(1, 2, 2), "2"));
    for register in [Register::of(Cell { version: deleted, value: None }), sibling.clone()] {
        bench.receive(1, Message::Repair { key: x(), register });
    }
    bench.receive(1, Message::Reap { key: x(), version: deleted });
    assert_eq!(held(&bench), Some(&sibling));
}
