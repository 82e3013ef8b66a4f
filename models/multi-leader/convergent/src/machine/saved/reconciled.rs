//! Decides whether a recovery has made the replicas equal, although some hold different updates
//! under one id.

use crate::machine::set::Memory;
use crate::{Convergent, Replica, Told};
use holdfast_contract::vocabulary::ReplicaId;

impl Convergent {
    /// Whether `peer`, which has sent this `state`, at most lags behind the `recovered` replica:
    /// merging that replica's data would leave the peer with exactly that data.
    ///
    /// With reused ids, two versions can supersede each other, and each replica then keeps its own.
    #[must_use]
    pub fn reconciles(&self, recovered: &Replica, _peer: ReplicaId, state: &Told) -> bool {
        let (own, memory) =
            (&recovered.durable, Memory { delivered: &state.delivered, removed: &state.removed });
        state.cells.differences(&own.cells).all(|(key, cell)| {
            let (cell, mut merged) = (
                cell.cloned().unwrap_or_default(),
                state.cells.get(key).cloned().unwrap_or_default(),
            );
            merged.merge(self, memory, &cell, own.memory());
            merged == cell
        })
    }
}
