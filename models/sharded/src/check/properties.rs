//! Defines the invariants and liveness properties of the shards' state.

use crate::machine::part::Part;
use crate::{Coordinated, Durable, Replica, Sharded};
use holdfast_cluster::consistency::OperationId;
use holdfast_cluster::{Subject, View, common_properties, judging, properties};
use holdfast_contract::vocabulary::{Author, Key, Value};

common_properties! { for Sharded; EVERY_REQUEST_IS_ANSWERED }

properties! { for Sharded;

    /// Every shard applies a transaction at the same time.
    pub const ONE_TIME_A_TRANSACTION = invariant("one-time-a-transaction", |view| {
        let decided = || remembered(view).flat_map(|durable| durable.coordinated.iter());
        let mut keys = remembered(view).flat_map(|durable| durable.versions.iter());
        keys.all(|(key, versions)| {
            versions.iter().all(|(applied, value)| {
                decided().any(|(author, update)| {
                    matches!(update, Coordinated::Committed { at, .. } if at == applied)
                        && writes(view, *author).contains(&(key.clone(), value.clone()))
                })
            })
        })
    }).with_subject(Subject::Transactions);

    /// Every write of an acknowledged transaction is applied, or its shard is prepared to apply it.
    pub const NO_PART_IS_LOST = invariant("no-part-is-lost", |view| {
        view.history().acknowledged_updates().all(|(id, _)| {
            let author = Author { client: id.client(), request: id.request() };
            writes(view, author).iter().all(|write| {
                remembered(view).any(|durable| holds(durable, author, write))
            })
        })
    }).with_subject(Subject::Loss);

    /// Every prepared transaction is decided eventually.
    pub const NOTHING_STAYS_PREPARED = eventually("nothing-stays-prepared", is_free);
}

/// Durable state of every shard, also of those that are down.
fn remembered<'a>(view: &View<'a, Sharded>) -> impl Iterator<Item = &'a Durable> {
    let of = |id| judging::remembered(view, id, |replica: &Replica| &replica.durable);
    view.ids().filter_map(of).collect::<Vec<_>>().into_iter()
}

/// The writes that a client has asked for in one request.
fn writes(view: &View<'_, Sharded>, author: Author) -> Vec<(Key, Option<Value>)> {
    let asked = view.history().get(OperationId::of(author.client, author.request));
    asked.and_then(|record| Part::of(&record.operation)).unwrap_or_default().writes
}

/// Whether a write of `author` is applied or prepared. An equal write of another client does not
/// count.
fn holds(durable: &Durable, author: Author, write: &(Key, Option<Value>)) -> bool {
    let (key, value) = write;
    let is_decided = durable.decided.get(&author.client) >= Some(&author.request);
    let mut versions = durable.versions.get(key).into_iter().flat_map(|it| it.values());
    is_decided && versions.any(|held| held == value)
        || durable
            .prepared
            .iter()
            .any(|(id, it)| id.author == author && it.part.writes.contains(write))
}

/// Whether no running shard has a prepared transaction.
pub(crate) fn is_free(view: &View<'_, Sharded>) -> bool {
    view.running().all(|(_, replica)| replica.durable.prepared.is_empty())
}
