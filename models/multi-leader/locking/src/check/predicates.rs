//! Helper predicates over the replicas' states, from which the checked properties and reachability
//! checks are built.

use crate::machine::state::{Durable, Transaction};
use crate::{Locking, Replica};
use holdfast_cluster::consistency::{History, OperationId, Record};
use holdfast_cluster::judging::{Converging, Remembering, counted, pairs};
use holdfast_cluster::{View, probe};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, ReplicaId, Request, RequestId, Value,
};

pub(crate) type Moment<'a> = View<'a, Locking>;

impl Remembering for Locking {
    fn durable(replica: &Replica) -> &Durable {
        &replica.durable
    }

    fn is_recovering(replica: &Replica) -> bool {
        replica.durable.recovering.is_some()
    }
}

/// The transaction that holds `key` at a replica, prepared or by a lock.
pub(crate) fn holder(replica: &Replica, key: &Key) -> Option<Transaction> {
    let promised = replica.durable.prepared.get(key).map(|promise| promise.transaction);
    promised.or_else(|| replica.locks.get(key).map(|lock| lock.holder))
}

/// The transactions that a replica coordinates, and those that hold a lock there or wait for one.
pub(crate) fn names(replica: &Replica) -> impl Iterator<Item = Transaction> {
    let holders = replica.locks.values().map(|lock| lock.holder);
    let waiting = replica.waiting.values().flatten().map(|claim| &claim.transaction);
    replica.pending.keys().chain(waiting).copied().chain(holders)
}

/// Whether the coordinator of `transaction` will not reuse its name, not even after a crash.
pub(crate) fn is_on_disk(view: &Moment<'_>, transaction: Transaction) -> bool {
    let disk = view.disk(transaction.coordinator);
    disk.synced.as_deref().is_some_and(|kept| transaction.time <= kept.time)
}

/// Whether no transaction holds a key anywhere, or waits for one.
pub(crate) fn is_free(view: &Moment<'_>) -> bool {
    view.running().all(|(_, replica)| {
        replica.locks.is_empty()
            && replica.waiting.is_empty()
            && replica.durable.prepared.is_empty()
    })
}

impl Converging for Locking {
    fn has_converged(view: &Moment<'_>) -> bool {
        let shown = |replica: &Replica| {
            let cells = replica.durable.cells.iter();
            let values = cells.filter_map(|(key, cell)| Some((key.clone(), cell.value.clone()?)));
            values.collect::<Vec<_>>()
        };
        pairs(view).all(|(left, right)| shown(left) == shown(right))
    }
}

/// The number at `key`.
pub(crate) fn number(durable: &Durable, key: &Key) -> i128 {
    counted(durable.cell(key).value.as_ref())
}

/// The number that `key` will hold if the transaction that is prepared for it commits.
pub(crate) fn promised(durable: &Durable, key: &Key) -> Option<i128> {
    let prepared = durable.prepared.get(key)?;
    Some(counted(prepared.change.value.as_ref()))
}

/// Whether a replica is prepared for an acknowledged update, or has applied it.
pub(crate) fn has_update(
    history: &History,
    durable: &Durable,
    (id, update): (OperationId, &Record),
) -> bool {
    let author = Author { client: id.client(), request: id.request() };
    let prepared =
        update.operation.key().and_then(|key| durable.prepared.get(key)).map(|it| &it.change);
    prepared.is_some_and(|it| it.author == author && may_leave(update, it.value.as_ref()))
        || has_applied(history, durable, (id, update))
}

/// Whether `replica` would now answer a read of the key of `operation`. One replica is a read
/// quorum.
pub(crate) fn answers_a_read(
    view: &Moment<'_>,
    id: ReplicaId,
    replica: &Replica,
    operation: &Operation,
) -> bool {
    let Some(key) = operation.key().cloned() else { return false };
    let request = Request::new(RequestId(1), Operation::Read { key });
    let read = Input::Request { from: ClientId(u64::MAX), request };
    let effects = probe(view.protocol(), (id, view.clock(id)), &mut replica.clone(), read);
    effects.reply.iter().any(|(_, it)| matches!(it.outcome, Outcome::Found(_)))
}

/// Whether a replica has applied an acknowledged update. The key then has the value of that update,
/// or of another one that may have come later.
pub(crate) fn has_applied(
    history: &History,
    durable: &Durable,
    (id, update): (OperationId, &Record),
) -> bool {
    let Some(key) = update.operation.key().filter(|_| !update.changed_nothing()) else {
        return true;
    };
    let value = durable.cells.get(key).and_then(|cell| cell.value.as_ref());
    durable.answered.get(&id.client()).is_some_and(|last| last.request >= id.request())
        && history.operations().any(|(_, other)| {
            let is_earlier = other.is_acknowledged() && other.precedes(update);
            other.operation.key() == Some(key) && !is_earlier && may_leave(other, value)
        })
}

/// Whether `update` may have left `value` at its key, as far as its client knows.
fn may_leave(update: &Record, value: Option<&Value>) -> bool {
    match (&update.operation, update.outcome()) {
        _ if update.changed_nothing() => false,
        (
            Operation::Write { value: written, .. }
            | Operation::CompareAndSet { value: written, .. },
            _,
        ) => value == Some(written),
        (Operation::Delete { .. } | Operation::Take { .. }, _) => value.is_none(),
        (Operation::Add { .. }, Some(Outcome::Counted(sum))) => counted(value) == i128::from(*sum),
        (operation, _) => operation.is_update() && value.is_some(),
    }
}
