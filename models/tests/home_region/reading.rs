//! Tests of how a region answers reads.

use super::bench::{Bench, add, made, read, replicated};
use holdfast_contract::vocabulary::{Outcome, Refusal, Value};
use holdfast_home_region::{HomeRegion, Message, ReadRule};

const BEHIND: Outcome = Outcome::Refused(Refusal::Behind);

fn reading(read: ReadRule) -> HomeRegion {
    HomeRegion { read, ..HomeRegion::fixed(2) }
}

fn found(number: i64) -> Outcome {
    Outcome::Found(Some(Value::from(number)))
}

#[test]
fn a_copy_is_read_unless_the_session_has_seen_more() {
    let mut home = Bench::start(reading(ReadRule::Copy), 0);
    home.ask(1, 1, add("y", 2));
    let mut copy = Bench::start(reading(ReadRule::Copy), 1);
    assert_eq!(read(&mut copy, "y", 0), Outcome::Found(None));
    assert_eq!(read(&mut copy, "y", 1), BEHIND);
    copy.receive(0, replicated(&made(&home)));
    assert_eq!(read(&mut copy, "y", 1), found(2));
    assert_eq!(read(&mut copy, "x", 5), Outcome::Found(None), "it is the home of x");
}

#[test]
fn a_snapshot_shows_every_key_as_it_was_at_one_moment() {
    let mut home = Bench::start(reading(ReadRule::Snapshot), 0);
    home.ask(1, 1, add("y", 2));
    let mut copy = Bench::start(reading(ReadRule::Snapshot), 1);
    copy.receive(0, replicated(&made(&home)));
    copy.ask(1, 2, add("x", 4));
    assert_eq!(read(&mut copy, "y", 0), found(2));
    assert_eq!(
        read(&mut copy, "x", 0),
        Outcome::Found(None),
        "the other region may still write earlier"
    );
    assert_eq!(read(&mut copy, "x", 2), BEHIND);
    copy.receive(0, Message::Have { applied: 1, made: 1, time: 2 });
    assert_eq!(read(&mut copy, "x", 2), found(4));
}
