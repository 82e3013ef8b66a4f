//! Property tests of the laws that every protocol must obey, with random settings and inputs. For
//! example, a handler must accept every input in every state, and must be deterministic.

use holdfast_laws::Laws;
use holdfast_laws::generate::{
    authors, choice, contents, contexts, dots, keys, numbers, recovery_messages, replicas, values,
};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use super::bench::{Bench, Updates};
use holdfast_contract::vocabulary::Outcome;
use holdfast_convergent::spelling::REGISTER_RULES;
use holdfast_convergent::{
    Between, Change, Convergent, Delivery, Event, Message, Stamp, Sum, Timer, Told, Want,
};

fn stamps() -> impl Strategy<Value = Stamp> {
    dots().prop_map(|dot| Stamp { time: dot.counter, replica: dot.replica })
}

fn changes() -> impl Strategy<Value = Change> {
    let between = (option::of(stamps()), option::of(stamps()))
        .prop_map(|(left, right)| Between { left, right });
    prop_oneof![
        contents().prop_map(Change::Write),
        any::<i64>().prop_map(Change::Add),
        (numbers(), numbers()).prop_map(|(plus, minus)| Change::Bring(Sum { plus, minus })),
        values().prop_map(Change::Include),
        (values(), vec(dots(), 0..3))
            .prop_map(|(element, additions)| Change::Exclude { element, additions }),
        (between, values()).prop_map(|(between, element)| Change::Insert { between, element }),
        stamps().prop_map(Change::Erase),
        (replicas(), numbers()).prop_map(|(to, rights)| Change::Give { to, rights }),
    ]
}

fn events() -> impl Strategy<Value = Event> {
    (dots(), contexts(), numbers(), authors(), keys(), changes()).prop_map(
        |(dot, past, time, author, key, change)| {
            let (stamp, outcome) = (Stamp { time, replica: dot.replica }, Outcome::Done);
            Event { dot, past, stamp, author, outcome, key, change }
        },
    )
}

/// The state after some updates under one rule, of a replica that claims to know others.
fn states() -> impl Strategy<Value = Told> {
    (contexts(), numbers(), vec(events(), 0..3), vec((dots(), dots()), 0..3)).prop_map(
        |(delivered, time, events, removed)| {
            let policy = Convergent { delivery: Delivery::Any, ..Convergent::keeping_all(3) };
            let mut source = Bench::start(policy, 0);
            source.hear(1, &events.iter().collect::<Vec<_>>());
            let mut told = Told { delivered, time, ..source.durable.told() };
            removed.into_iter().for_each(|(dot, by)| told.removed.insert(dot, by));
            told
        },
    )
}

fn laws() -> Laws<Convergent> {
    Laws::new(configurations(), messages(), Just(Timer::Gossip))
}

fn configurations() -> impl Strategy<Value = Convergent> {
    let data = (select(REGISTER_RULES), choice(), choice(), choice(), choice(), choice());
    (data, choice(), choice(), choice()).prop_map(|(data, propagation, delivery, topology)| {
        let ((_, register), counter, limit, set, text, collection) = data;
        Convergent {
            register,
            counter,
            limit,
            set,
            text,
            collection,
            propagation,
            delivery,
            topology,
            ..Convergent::keeping_all(3)
        }
    })
}

fn messages() -> impl Strategy<Value = Message> {
    prop_oneof![
        vec(events(), 0..4).prop_map(Message::Events),
        contexts().prop_map(Message::Have),
        (keys(), numbers(), numbers(), authors()).prop_map(|(key, lacking, given, author)| {
            Message::Want(Want { key, lacking, given, author })
        }),
        states().prop_map(Message::State),
        recovery_messages(states()).prop_map(Message::Recovery),
        states().prop_map(Message::Relay),
        states().prop_map(Message::Inspected),
        Just(Message::Inspect),
    ]
}

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}

#[test]
fn messages_of_no_replica_are_ignored() {
    laws().strangers_are_ignored(|bench| vec![bench.protocol.replicas]);
}

#[test]
fn obsolete_messages_stay_obsolete() {
    laws().obsolete_messages_stay_obsolete(laws().lives(), |message, _| {
        match message {
            Message::Events(_)
            | Message::Have(_)
            | Message::Want(_)
            | Message::Recovery(_)
            | Message::Relay(_)
            | Message::Inspect
            | Message::Inspected(_) => true,
            // Those that are made up here claim to know updates that they lack.
            Message::State(_) => false,
        }
    });
}
