//! Defines the invariants and liveness properties of the shards' state.

use crate::machine::part::Part;
use crate::{Coordinated, Durable, Replica, Sharded};
use holdfast_cluster::{View, common_properties, judging, properties};
use holdfast_contract::vocabulary::{Key, Value};

common_properties! { for Sharded; EVERY_REQUEST_IS_ANSWERED }

properties! { for Sharded;

    /// Every shard applies a transaction at the same time.
    pub const ONE_TIME_A_TRANSACTION = invariant("one-time-a-transaction", |view| {
        let decided = || remembered(view).flat_map(|durable| durable.coordinated.iter());
        let mut applied = remembered(view)
            .flat_map(|durable| durable.versions.iter())
            .flat_map(|(_, versions)| versions.keys());
        applied.all(|applied| {
            decided().any(|(_, update)| {
                matches!(update, Coordinated::Committed { at, .. } if at == applied)
            })
        })
    });

    /// Every write of an acknowledged transaction is applied, or its shard is prepared to apply it.
    pub const NO_PART_IS_LOST = invariant("no-part-is-lost", |view| {
        view.history().acknowledged_updates().all(|(_, record)| {
            let whole = Part::of(&record.operation).unwrap_or_default();
            whole.writes.iter().all(|(key, value)| {
                remembered(view).any(|durable| holds(durable, key, value.as_ref()))
            })
        })
    });

    /// Every prepared transaction is decided eventually.
    pub const NOTHING_STAYS_PREPARED = eventually("nothing-stays-prepared", is_free);
}

/// Durable state of every shard, also of those that are down.
fn remembered<'a>(view: &View<'a, Sharded>) -> impl Iterator<Item = &'a Durable> {
    let of = |id| judging::remembered(view, id, |replica: &Replica| &replica.durable);
    view.ids().filter_map(of).collect::<Vec<_>>().into_iter()
}

/// Whether a write is applied or prepared.
fn holds(durable: &Durable, key: &Key, value: Option<&Value>) -> bool {
    let versions = durable.versions.get(key).into_iter().flat_map(|versions| versions.values());
    let prepared = durable.prepared.iter().flat_map(|(_, prepared)| &prepared.part.writes);
    let prepared = prepared.filter(|(written, _)| written == key).map(|(_, value)| value);
    versions.chain(prepared).any(|held| held.as_ref() == value)
}

/// Whether no running shard has a prepared transaction.
pub(crate) fn is_free(view: &View<'_, Sharded>) -> bool {
    view.running().all(|(_, replica)| replica.durable.prepared.is_empty())
}
