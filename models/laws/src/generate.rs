//! Property-test strategies for the types that all protocols share.
//!
//! Most generated values come from a small range, so that two inputs often refer to the same key,
//! position or replica. The remaining values are at the limits of their types.

use std::fmt::Debug;

use holdfast_contract::protocol::Choices;
use holdfast_contract::recovery::{Attempt, RecoveryMessage, Round};
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Dot, Edit, Executed, Key, LogPosition, Only, Operation, Outcome,
    Place, ReplicaId, Request, RequestId, RequestOptions, Timed, Token, Until, Value,
};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

/// Numbers that count something: times, positions, versions.
pub fn numbers() -> impl Strategy<Value = u64> {
    prop_oneof![14 => 0..5_u64, 1 => Just(u64::MAX - 1), 1 => Just(u64::MAX)]
}

/// Positions in a log.
pub fn positions() -> impl Strategy<Value = LogPosition> {
    numbers().prop_map(LogPosition)
}

/// Replicas, also such as no configuration and no [set](holdfast_contract::vocabulary::ReplicaSet)
/// can hold.
pub fn replicas() -> impl Strategy<Value = ReplicaId> {
    prop_oneof![12 => 0..4_u8, 1 => 4..16_u8, 1 => Just(16), 1 => Just(u8::MAX)].prop_map(ReplicaId)
}

/// Clients.
pub fn clients() -> impl Strategy<Value = ClientId> {
    (0..3_u64).prop_map(ClientId)
}

/// Requests of clients, by name.
pub fn authors() -> impl Strategy<Value = Author> {
    (clients(), numbers())
        .prop_map(|(client, request)| Author { client, request: RequestId(request) })
}

/// Names of updates.
pub fn dots() -> impl Strategy<Value = Dot> {
    (0..4_u8, numbers()).prop_map(|(replica, counter)| Dot { replica: ReplicaId(replica), counter })
}

/// Causal contexts.
pub fn contexts() -> impl Strategy<Value = Context> {
    vec(dots(), 0..4).prop_map(|dots| dots.into_iter().collect())
}

/// Keys.
pub fn keys() -> impl Strategy<Value = Key> {
    prop_oneof![3 => Just("x"), 2 => Just("y"), 1 => Just("z")].prop_map(Key::from)
}

/// Values: numbers, and one that is none.
pub fn values() -> impl Strategy<Value = Value> {
    let number = prop_oneof![0..3_i64, Just(i64::MIN), Just(i64::MAX)].prop_map(Value::from);
    prop_oneof![6 => number, 1 => Just(Value::from("many"))]
}

/// What an update leaves at a key: a value or nothing.
pub fn contents() -> impl Strategy<Value = Option<Value>> {
    option::of(values())
}

/// Changes of sets and texts.
pub fn edits() -> impl Strategy<Value = Edit> {
    let places = || prop_oneof![0..4_u32, Just(u32::MAX)].prop_map(Place);
    prop_oneof![
        values().prop_map(Edit::Include),
        values().prop_map(Edit::Exclude),
        (places(), values()).prop_map(|(place, element)| Edit::Insert { place, element }),
        places().prop_map(|place| Edit::Erase { place }),
    ]
}

/// Executed transactions.
pub fn executed() -> impl Strategy<Value = Executed> {
    let (compared, writes) = (vec(keys(), 0..3), vec((keys(), contents()), 0..3));
    (positions(), compared, vec((keys(), positions()), 0..3), writes).prop_map(
        |(snapshot, compared, unchanged, writes)| {
            let outcome = Outcome::Done;
            Executed { snapshot, compared, unchanged, writes, outcome }
        },
    )
}

/// Operations of every kind.
pub fn operations() -> impl Strategy<Value = Operation> {
    let transaction =
        (vec(keys(), 0..3), vec((keys(), contents()), 0..3), vec((keys(), positions()), 0..2));
    let amounts = select(vec![i64::MIN, -1, 0, 1, 2, i64::MAX]);
    prop_oneof![
        2 => keys().prop_map(|key| Operation::Read { key }),
        2 => (keys(), values()).prop_map(|(key, value)| Operation::Write { key, value }),
        1 => keys().prop_map(|key| Operation::Delete { key }),
        2 => (keys(), amounts).prop_map(|(key, amount)| Operation::Add { key, amount }),
        1 => (keys(), contents(), values())
            .prop_map(|(key, expected, value)| Operation::CompareAndSet { key, expected, value }),
        1 => keys().prop_map(|key| Operation::Take { key }),
        1 => Just(Operation::Clear),
        2 => (keys(), edits()).prop_map(|(key, edit)| Operation::Edit { key, edit }),
        2 => transaction.prop_map(|(reads, writes, unchanged)| Operation::Transact {
            reads,
            writes,
            unchanged
        }),
        1 => executed().prop_map(|executed| Operation::Certify(Box::new(executed))),
        1 => replicas().prop_map(Operation::AddReplica),
        1 => replicas().prop_map(Operation::RemoveReplica),
        1 => prop_oneof![values().prop_map(Operation::Custom), timed().prop_map(Timed::operation)],
    ]
}

fn timed() -> impl Strategy<Value = Timed> {
    let until =
        prop_oneof![Just(Until::Never), Just(Until::Kept), (0..3_u64).prop_map(Until::After)];
    let only = prop_oneof![Just(Only::Always), Just(Only::IfAbsent), Just(Only::IfLater)];
    (keys(), option::of(values()), until, only, any::<bool>())
        .prop_map(|(key, value, until, only, tells)| Timed { key, value, until, only, tells })
}

/// Requests, with tokens and terms that a session may have got elsewhere.
pub fn requests() -> impl Strategy<Value = Request> {
    let quorums = || option::weighted(0.1, 0..5_u8);
    let terms =
        (quorums(), quorums(), option::weighted(0.2, contexts()), proptest::bool::weighted(0.05))
            .prop_map(|(write_quorum, read_quorum, context, forced)| RequestOptions {
                write_quorum,
                read_quorum,
                context,
                forced,
            });
    (numbers(), positions(), operations(), terms).prop_map(|(id, token, operation, terms)| {
        Request { id: RequestId(id), token: Token(token), operation, terms }
    })
}

/// One of the values of a policy.
pub fn choice<T: Choices + Debug>() -> impl Strategy<Value = T> {
    select(T::CHOICES).prop_map(|(_, value)| value)
}

/// Every message of the recovery in three rounds, with any of these `states`.
pub fn recovery_messages<S: Clone + Debug>(
    states: impl Strategy<Value = S>,
) -> impl Strategy<Value = RecoveryMessage<S>> {
    let attempts =
        (numbers(), 0..3_u64).prop_map(|(nonce, proposals)| Attempt { nonce, proposals });
    let rounds = prop_oneof![
        Just(Round::Announce),
        numbers().prop_map(Round::Propose),
        Just(Round::Confirm)
    ];
    (0..6, attempts, rounds, numbers(), states).prop_map(|(kind, attempt, round, number, state)| {
        match kind {
            0 => RecoveryMessage::Announce(attempt),
            1 => RecoveryMessage::Offer(attempt, state),
            2 => RecoveryMessage::Announcing(attempt, number),
            3 => RecoveryMessage::Share(attempt, round, state),
            4 => RecoveryMessage::Stored(attempt, round),
            _ => RecoveryMessage::Lacking(attempt, round, state),
        }
    })
}
