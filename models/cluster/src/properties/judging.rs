//! Predicates about the replicas' states and about the clients' requests and replies. Several
//! protocols build their properties from these predicates.

use std::collections::BTreeSet;

use crate::properties::answers::is_special;
use crate::{View, expect_that};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Key, Operation, Outcome, ReplicaId, StateMachine, Timed, Until, Value,
};
use holdfast_reference::consistency::{History, Record};

/// A protocol whose replicas each hold all of their durable state, and may be recovering.
pub trait Remembering: Protocol {
    /// The durable state of a running replica.
    fn durable(replica: &Self::Replica) -> &Self::Durable;

    /// Whether a replica is recovering, because its disk may have lost synced data.
    fn is_recovering(replica: &Self::Replica) -> bool;
}

/// A protocol whose replicas converge.
pub trait Converging: Protocol {
    /// Whether all running replicas hold the same.
    fn has_converged(view: &View<'_, Self>) -> bool;
}

/// Every pair of running replicas, once.
pub fn pairs<'a, P: Protocol>(
    view: &'a View<'_, P>,
) -> impl Iterator<Item = (&'a P::Replica, &'a P::Replica)> {
    view.running().flat_map(move |(id, left)| {
        view.running().filter(move |(other, _)| *other > id).map(move |(_, right)| (left, right))
    })
}

/// Durable state of a replica, also of one that is down; `durable` selects it from the running one.
pub fn remembered<'a, P: Protocol>(
    view: &View<'a, P>,
    id: ReplicaId,
    durable: impl Fn(&'a P::Replica) -> &'a P::Durable,
) -> Option<&'a P::Durable> {
    match view.replica(id) {
        Some(replica) => Some(durable(replica)),
        None => view.disk(id).written.as_deref(),
    }
}

/// The same, where the protocol selects it.
pub fn durable_of<'a, P: Remembering>(view: &View<'a, P>, id: ReplicaId) -> Option<&'a P::Durable> {
    remembered(view, id, P::durable)
}

/// Durable state of every replica, also of those that are down.
pub fn durables<'a, P: Remembering>(
    view: &View<'a, P>,
) -> impl Iterator<Item = (ReplicaId, &'a P::Durable)> {
    view.ids().filter_map(|id| Some((id, durable_of(view, id)?)))
}

/// Whether every running replica has finished its recovery. The report of a violation names one
/// that has not.
#[track_caller]
pub fn none_is_recovering<P: Remembering>(view: &View<'_, P>) -> bool {
    match view.running().find(|(_, replica)| P::is_recovering(replica)) {
        Some((id, _)) => expect_that(false, format_args!("{id} finishes its recovery")),
        None => true,
    }
}

/// The beginning or end of a recovery, as a change of a replica. `what` is what its disk may have
/// forgotten.
pub fn recovery_change<P: Remembering>(
    before: Option<&P::Replica>,
    after: &P::Replica,
    what: &str,
) -> Vec<String> {
    match (before.is_some_and(P::is_recovering), P::is_recovering(after)) {
        (false, true) => vec![format!("is recovering: its disk may have lost {what}")],
        (true, false) => vec!["has finished its recovery".to_owned()],
        (false, false) | (true, true) => Vec::new(),
    }
}

/// The requests of all clients, with their answers.
pub fn records<'a, P: Protocol>(
    view: &View<'a, P>,
) -> impl Iterator<Item = &'a Record> + use<'a, P> {
    view.history().operations().map(|(_, record)| record)
}

/// The answers that clients have heard.
pub fn outcomes<'a, P: Protocol>(
    view: &View<'a, P>,
) -> impl Iterator<Item = &'a Outcome> + use<'a, P> {
    records(view).filter_map(Record::outcome)
}

/// Whether some client has heard this answer.
pub fn was_answered<P: Protocol>(view: &View<'_, P>, outcome: &Outcome) -> bool {
    outcomes(view).any(|heard| heard == outcome)
}

/// The number in a register: zero if it holds none.
pub fn counted(value: Option<&Value>) -> i128 {
    value.and_then(Value::as_number).map_or(0, i128::from)
}

/// The keys of clients' requests, without the registers of TTLs, clocks and databases.
pub fn keys<'a, P: Protocol>(view: &View<'a, P>) -> impl Iterator<Item = &'a Key> + use<'a, P> {
    let names = records(view).flat_map(|record| record.operation.keys());
    names.filter(|name| !is_special(name)).collect::<BTreeSet<_>>().into_iter()
}

/// The sum of all additions at `key` that were acknowledged.
pub fn acknowledged_total<P: Protocol>(view: &View<'_, P>, key: &Key) -> i128 {
    let acknowledged = view.history().acknowledged_updates();
    acknowledged.map(|(_, record)| addition(&record.operation, key)).sum()
}

/// The largest possible sum of the requested additions at `key`.
pub fn asked_at_most<P: Protocol>(view: &View<'_, P>, key: &Key) -> i128 {
    records(view).map(|record| addition(&record.operation, key).max(0)).sum()
}

/// The smallest possible sum of the additions at `key` that includes all acknowledged ones.
pub fn acknowledged_at_least<P: Protocol>(view: &View<'_, P>, key: &Key) -> i128 {
    let open = records(view).filter(|record| !record.is_acknowledged());
    acknowledged_total(view, key) + open.map(|it| addition(&it.operation, key).min(0)).sum::<i128>()
}

/// Whether clients change `key` only by additions, which may be negative.
pub fn is_counter<P: Protocol>(view: &View<'_, P>, key: &Key) -> bool {
    records(view).all(|record| match &record.operation {
        Operation::Add { .. }
        | Operation::Read { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_) => true,
        Operation::Clear | Operation::Certify(_) | Operation::Custom(_) | Operation::Timed(_) => {
            false
        }
        Operation::Transact { writes, .. } => {
            writes.iter().all(|(other, _)| other != key && other.flushes().is_none())
        }
        Operation::Write { key: other, .. }
        | Operation::Delete { key: other }
        | Operation::Take { key: other }
        | Operation::CompareAndSet { key: other, .. }
        | Operation::Edit { key: other, .. } => other != key,
    })
}

fn addition(operation: &Operation, key: &Key) -> i128 {
    match operation {
        Operation::Add { key: other, amount } if other == key => i128::from(*amount),
        Operation::Add { .. }
        | Operation::Read { .. }
        | Operation::Write { .. }
        | Operation::Delete { .. }
        | Operation::CompareAndSet { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => 0,
    }
}

/// Whether `record` read a key and found a value, or found none: `None` if it is no such read.
fn found(record: &Record) -> Option<bool> {
    match (&record.operation, record.outcome()) {
        (Operation::Read { .. }, Some(Outcome::Found(found))) => Some(found.is_some()),
        (_, _) => None,
    }
}

/// Whether `record` may read or change the key that `read` reads.
fn is_about(record: &Record, read: &Record) -> bool {
    let key = read.operation.key();
    match Timed::of(&record.operation) {
        Some(timed) => Some(&timed.key) == key,
        None => {
            matches!(record.operation, Operation::Clear | Operation::Custom(_))
                || record.operation.keys().any(|it| Some(it) == key)
        }
    }
}

/// Whether `gone` found no value at a key that all updates before and during it had written.
#[must_use]
pub(crate) fn is_expired(history: &History, gone: &Record) -> bool {
    let mut updates = history.operations().filter(|(_, record)| record.operation.is_update());
    found(gone) == Some(false)
        && updates.all(|(_, update)| update.precedes(gone) || !is_about(update, gone))
}

/// Whether no read finds a value after another one had found the key expired.
#[must_use]
pub(crate) fn expired_keys_stay_gone(history: &History) -> bool {
    let records = || history.operations().map(|(_, record)| record);
    records().filter(|gone| is_expired(history, gone)).all(|gone| {
        records().all(|later| {
            !gone.precedes(later) || found(later) != Some(true) || !is_about(later, gone)
        })
    })
}

/// Whether every read finds the value after its deadline was extended beyond all ticks of a model.
#[must_use]
pub(crate) fn extended_keys_stay(history: &History) -> bool {
    let records = || history.operations().map(|(_, record)| record);
    let is_extended = |record: &&Record| {
        let until = Timed::of(&record.operation).map(|timed| timed.until);
        let is_long = matches!(until, Some(Until::After(ticks)) if ticks > u8::MAX.into());
        is_long && record.outcome() == Some(&Outcome::Swapped(true))
    };
    records().filter(is_extended).all(|extended| {
        records().all(|read| {
            !extended.precedes(read) || found(read) != Some(false) || !is_about(extended, read)
        })
    })
}

/// The shortest TTL that a client has asked for at the key of `read`, in ticks. It is 0 if a
/// request for one was not acknowledged.
pub(crate) fn shortest_ttl(history: &History, read: &Record) -> Option<u64> {
    let ttl = |(_, record): (_, &Record)| match Timed::of(&record.operation)?.until {
        Until::After(ticks) if record.outcome() == Some(&Outcome::Swapped(true)) => Some(ticks),
        Until::After(_) | Until::Never | Until::Kept | Until::At(_) => Some(0),
    };
    history.operations().filter(|(_, it)| is_about(it, read)).filter_map(ttl).min()
}

/// What a single store makes of `operation` on a register with `value`: the next value, and the
/// outcome.
#[must_use]
pub fn executed(operation: &Operation, value: Option<Value>) -> (Option<Value>, Outcome) {
    let (mut store, key) = (StateMachine::default(), operation.key());
    if let Some((key, value)) = key.cloned().zip(value) {
        store = store.after(&Operation::Write { key, value }).0;
    }
    let (store, outcome) = store.after(operation);
    (key.and_then(|key| store.read(key)).cloned(), outcome)
}
