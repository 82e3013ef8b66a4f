//! Decides whether a recovery has made the replicas equal, although some hold different updates under one id.

use crate::machine::set::Memory;
use crate::{Convergent, Durable, Told};

impl Convergent {
    /// Whether a replica with the state `peer` has the `recovered` data once it has merged them.
    ///
    /// That is always so if ids are unique. With reused ids, two versions can supersede each other, and each replica keeps its own.
    #[must_use]
    pub fn reconciles(&self, recovered: &Durable, peer: &Told) -> bool {
        let memory = Memory { delivered: &peer.delivered, removed: &peer.removed };
        peer.cells.differing(&recovered.cells).into_iter().all(|(key, cell)| {
            let mut merged = peer.cells.get(key).cloned().unwrap_or_default();
            merged.merge(self, memory, cell, recovered.memory());
            merged == *cell
        })
    }
}
