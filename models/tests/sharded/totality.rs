//! Tests that the state machine obeys the general laws of the `Protocol` trait, for any
//! configuration and any inputs.

use holdfast_laws::Laws;
use holdfast_laws::generate::{authors, choice, contents, keys, numbers};
use proptest::collection::{btree_map, vec};
use proptest::option;
use proptest::prelude::*;

use holdfast_contract::vocabulary::{Outcome, Refusal, Timestamp};
use holdfast_sharded::{Found, Message, Part, Read, Sharded, Stamp, Timer};

fn stamps() -> impl Strategy<Value = Stamp> {
    (numbers(), numbers()).prop_map(|(time, count)| Stamp { time: Timestamp(time), count })
}

fn found() -> impl Strategy<Value = Found> {
    btree_map(keys(), contents(), 0..3)
}

fn laws() -> Laws<Sharded> {
    Laws::new(configurations(), messages(), Just(Timer::Repeat))
}

fn configurations() -> impl Strategy<Value = Sharded> {
    (1..4_u8, choice(), choice(), 0..2_u64).prop_map(|(replicas, commit, read, uncertainty)| {
        Sharded { commit, read, uncertainty, ..Sharded::one_time(replicas) }
    })
}

fn messages() -> impl Strategy<Value = Message> {
    let part = (vec(keys(), 0..3), vec((keys(), contents()), 0..3))
        .prop_map(|(reads, writes)| Part { reads, writes });
    let read = (authors(), vec(keys(), 0..3), stamps(), numbers());
    prop_oneof![
        (authors(), part).prop_map(|(author, part)| Message::Prepare(author, part)),
        (authors(), stamps(), found()).prop_map(|(author, stamp, found)| Message::Prepared {
            author,
            stamp,
            found
        }),
        (authors(), refusals()).prop_map(|(author, outcome)| Message::Refused(author, outcome)),
        (authors(), option::of(stamps())).prop_map(|(author, at)| Message::Decided(author, at)),
        read.prop_map(|(author, keys, at, until)| {
            Message::Read(Read { author, keys, at, until: Timestamp(until) })
        }),
        (authors(), stamps(), found()).prop_map(|(author, at, found)| Message::Found {
            author,
            at,
            found
        }),
    ]
}

fn refusals() -> impl Strategy<Value = Outcome> {
    prop_oneof![Just(Outcome::Indeterminate), Just(Outcome::Refused(Refusal::Locked))]
}

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}
