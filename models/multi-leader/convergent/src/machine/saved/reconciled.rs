//! Decides whether a recovery has made the replicas equal, although some hold different updates under one id.

use crate::machine::set::Memory;
use crate::{Convergent, Replica, Told};
use holdfast_contract::vocabulary::ReplicaId;

impl Convergent {
    /// Whether `peer`, which has sent this `state`, has the `recovered` data once it has merged them.
    ///
    /// That is always so if ids are unique. With reused ids, two versions can supersede each other, and each replica keeps its own.
    /// A later update of the peer can have the same effect, so the answer is no if one is known.
    #[must_use]
    pub fn reconciles(&self, recovered: &Replica, peer: ReplicaId, state: &Told) -> bool {
        let (own, memory) =
            (&recovered.durable, Memory { delivered: &state.delivered, removed: &state.removed });
        recovered.waiting.is_empty()
            && own.seen.latest(peer) <= state.delivered.latest(peer)
            && state.cells.differing(&own.cells).into_iter().all(|(key, cell)| {
                let mut merged = state.cells.get(key).cloned().unwrap_or_default();
                merged.merge(self, memory, cell, own.memory());
                merged == *cell
            })
    }
}
