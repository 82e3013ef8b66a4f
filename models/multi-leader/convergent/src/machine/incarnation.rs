//! Detects a client's causal context that contains updates which a recovery has given up.
//!
//! A recovered replica gives the ids of those updates to new ones. No replica refers to the old
//! meaning any more, but a client's context may, and its write would replace the new updates. So
//! each recovery records the first dot of the replica's new *incarnation*.
//!
//! The client protocol has no field for incarnations. A context that goes to a client therefore has
//! a *marker* for each of them: a dot that no update reaches. Replicas exchange no markers.

use serde::{Deserialize, Serialize};

use crate::{Convergent, Durable};
use holdfast_contract::vocabulary::{Context, Dot, ReplicaId};

/// The counter of a marker is this number plus the generation of its incarnation.
const MARKERS: u64 = 1 << 47;

/// The life of a replica after one of its recoveries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Incarnation {
    /// The replica that has recovered.
    pub replica: ReplicaId,
    /// The generation that the recovery has begun.
    pub generation: u64,
    /// The lowest counter that may also name an update of an earlier incarnation.
    pub first: u64,
}

impl Incarnation {
    const fn marker(&self) -> Dot {
        Dot { replica: self.replica, counter: MARKERS.saturating_add(self.generation) }
    }
}

impl Convergent {
    /// Whether a replica whose updates a client has seen in `earlier` has recovered before `later`.
    /// An id may then name one update in the first context, and another in the second.
    #[must_use]
    pub fn has_recovered_between(earlier: &Context, later: &Context) -> bool {
        let markers = later.split_at(MARKERS).1;
        unmarked(earlier).replicas().any(|replica| {
            let counter = markers.latest(replica);
            (MARKERS..2 * MARKERS).contains(&counter) && !earlier.contains(Dot { replica, counter })
        })
    }
}

/// The updates in a client's `context`.
pub(crate) fn unmarked(context: &Context) -> Context {
    context.split_at(MARKERS).0
}

impl Durable {
    /// The context for a client that has seen these `updates`.
    pub(crate) fn marked(&self, mut updates: Context) -> Context {
        if !updates.is_empty() {
            self.incarnations.iter().for_each(|it| updates.insert(it.marker()));
        }
        updates
    }

    /// Whether a client's `context` may contain an update that a recovery has given up since.
    pub(crate) fn is_outdated(&self, context: &Context) -> bool {
        let is_reused = |it: &Incarnation| it.first <= unmarked(context).latest(it.replica);
        self.incarnations.iter().any(|it| !context.contains(it.marker()) && is_reused(it))
    }
}
