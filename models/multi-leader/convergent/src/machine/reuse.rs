//! Detects a client's causal context that contains updates which a recovery has given up.
//!
//! A recovered replica gives the ids of its lost updates to new ones. A context from before the
//! recovery would seem to have seen these new updates, and its write would replace them.
//!
//! So each recovery records the first id that its replica may reuse. Like the generations, the
//! record is a tombstone in `removed`. Its key is a *marker*: a dot of that replica which no update
//! reaches. A context that a replica gives to a client includes the markers, and so shows which
//! recoveries came before it.

use super::generation::Generation;
use crate::{Convergent, Durable};
use holdfast_contract::vocabulary::{Context, Dot, ReplicaId, ReplicaSet};

/// The counter of a marker is this number plus the generation of its recovery.
const MARKERS: u64 = 1 << 47;

impl Convergent {
    /// Whether a replica whose updates a client has seen in `earlier` has recovered before `later`.
    /// An id may then name one update in the first context, and another in the second.
    #[must_use]
    pub fn has_recovered_between(earlier: &Context, later: &Context) -> bool {
        let markers = later.split_at(MARKERS).1;
        unmarked(earlier).replicas().any(|replica| {
            let counter = markers.latest(replica);
            counter > 0 && !earlier.contains(Dot { replica, counter })
        })
    }
}

/// The updates in a client's `context`.
pub(crate) fn unmarked(context: &Context) -> Context {
    context.split_at(MARKERS).0
}

/// Whether this key of `removed` is a marker.
pub(crate) fn is_marker(addition: Dot) -> bool {
    (MARKERS..Generation::Proposed.addition().counter).contains(&addition.counter)
}

impl Durable {
    /// Records that `me` may reuse its ids from the next one on, in the new `generation`.
    pub(crate) fn record_reuse(&mut self, me: ReplicaId, generation: u64) {
        self.record_reuse_from(self.delivered.next(me), generation);
    }

    /// Records that the ids of a replica from `first` on may each name two updates.
    pub(crate) fn record_reuse_from(&mut self, first: Dot, generation: u64) {
        let last = Generation::Proposed.addition().counter - 1;
        let counter = MARKERS.saturating_add(generation).min(last);
        self.removed.insert(Dot { counter, ..first }, first);
    }

    /// The context for a client that has seen these `updates`.
    pub(crate) fn marked(&self, mut updates: Context) -> Context {
        if !updates.is_empty() {
            self.reuses().for_each(|(marker, _)| updates.insert(marker));
        }
        updates
    }

    /// Whether a client's `context` may contain an update that a recovery has given up since.
    pub(crate) fn is_outdated(&self, context: &Context) -> bool {
        let is_reused = |first: Dot| first.counter <= unmarked(context).latest(first.replica);
        self.reuses().any(|(marker, first)| !context.contains(marker) && is_reused(first))
    }

    /// The marker and the first reusable id of each recovery.
    pub(crate) fn reuses(&self) -> impl Iterator<Item = (Dot, Dot)> {
        let replicas = if self.removed.is_empty() { 0 } else { ReplicaSet::CAPACITY };
        ReplicaSet::first(replicas).iter().flat_map(|replica| {
            let later = self.removed.after(Some(&Dot { replica, counter: MARKERS - 1 }));
            let own = later.take_while(move |(it, _)| it.replica == replica && is_marker(**it));
            own.map(|(marker, first)| (*marker, *first))
        })
    }
}
