//! Tests that the state machine meets the general requirements of the `Protocol` trait, for any
//! configuration and any inputs.

use holdfast_laws::Laws;
use holdfast_laws::generate::{authors, choice, contents, keys, numbers, replicas};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;

use holdfast_contract::vocabulary::{Map, Outcome};
use holdfast_locking::{
    Cell, Change, LockLife, Locking, Message, Prepared, Timer, Told, Transaction,
};

fn transactions() -> impl Strategy<Value = Transaction> {
    (numbers(), replicas()).prop_map(|(time, coordinator)| Transaction { time, coordinator })
}

fn changes() -> impl Strategy<Value = Change> {
    (contents(), authors()).prop_map(|(value, author)| Change {
        value,
        author,
        outcome: Outcome::Done,
    })
}

fn states() -> impl Strategy<Value = Told> {
    let held = vec((keys(), contents(), option::of((transactions(), changes()))), 0..3);
    (any::<bool>(), numbers(), held).prop_map(|(is_recovering, time, held)| {
        let (mut cells, mut prepared) = (Map::default(), Map::default());
        for (key, value, promise) in held {
            cells.insert(key.clone(), Cell { value, ..Cell::default() });
            prepared
                .set(key, promise.map(|(transaction, change)| Prepared { transaction, change }));
        }
        Told { is_recovering, time, cells, prepared, answered: Map::default() }
    })
}

fn laws() -> Laws<Locking> {
    Laws::new(configurations(), messages(), timers())
}

fn configurations() -> impl Strategy<Value = Locking> {
    let life = prop_oneof![Just(LockLife::UntilReleased), Just(LockLife::Ticks(1))];
    (1..4_u8, choice(), life, choice()).prop_map(|(replicas, conflict, life, read)| Locking {
        conflict,
        life,
        read,
        ..Locking::wait_die(replicas)
    })
}

fn messages() -> impl Strategy<Value = Message> {
    let prepare = (transactions(), keys(), numbers(), changes());
    prop_oneof![
        (transactions(), 0..4_u64, keys()).prop_map(|(transaction, earlier, key)| {
            let since = transaction.time.saturating_sub(earlier);
            Message::Lock(holdfast_locking::Claim { since, transaction }, key)
        }),
        (transactions(), numbers())
            .prop_map(|(transaction, grant)| Message::Granted { transaction, grant }),
        prepare.prop_map(|(transaction, key, grant, change)| {
            Message::Prepare { transaction, key, grant, change }
        }),
        transactions().prop_map(Message::Prepared),
        transactions().prop_map(Message::Refused),
        (transactions(), keys(), any::<bool>()).prop_map(|(transaction, key, commit)| {
            Message::Decided { transaction, key, commit }
        }),
        transactions().prop_map(Message::Applied),
        (transactions(), keys()).prop_map(|(of, key)| Message::Inquire(of, key)),
        numbers().prop_map(Message::Disregard),
        numbers().prop_map(Message::Disregarded),
        numbers().prop_map(Message::Recover),
        (numbers(), states()).prop_map(|(nonce, told)| Message::Recovered(nonce, told)),
    ]
}

fn timers() -> impl Strategy<Value = Timer> {
    prop_oneof![Just(Timer::Repeat), replicas().prop_map(Timer::Silence)]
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
fn messages_of_no_other_replica_are_ignored() {
    laws().strangers_are_ignored(|bench| vec![bench.protocol.replicas, bench.me.0]);
}

#[test]
fn an_only_replica_never_recovers() {
    laws().an_only_replica_never_recovers();
}

#[test]
fn obsolete_messages_stay_obsolete() {
    laws().obsolete_messages_stay_obsolete(laws().lives(), |message, bench| {
        match message {
            // No replica answers a transaction before it has begun.
            Message::Granted { transaction, .. }
            | Message::Prepared(transaction)
            | Message::Refused(transaction)
            | Message::Applied(transaction) => {
                let latest = bench.disk.as_ref().map_or(0, |disk| disk.time);
                transaction.coordinator != bench.me || transaction.time <= latest
            }
            Message::Lock(..)
            | Message::Prepare { .. }
            | Message::Decided { .. }
            | Message::Inquire(..)
            | Message::Disregard(_)
            | Message::Disregarded(_)
            | Message::Recover(_)
            | Message::Recovered(..) => true,
        }
    });
}
