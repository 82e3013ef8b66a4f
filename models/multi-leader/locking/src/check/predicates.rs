//! Helper predicates over the replicas' states, from which the checked properties and reachability checks are built.

use crate::machine::state::{Durable, Transaction};
use crate::{Locking, Replica};
use holdfast_cluster::View;
use holdfast_cluster::judging::{Converging, Remembering, counted, pairs};
use holdfast_contract::vocabulary::Key;

pub(crate) type Moment<'a> = View<'a, Locking>;

impl Remembering for Locking {
    fn durable(replica: &Replica) -> &Durable {
        &replica.durable
    }

    fn is_in_doubt(replica: &Replica) -> bool {
        replica.durable.doubt.is_some()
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
    let waiting = replica.waiting.values().flatten();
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
