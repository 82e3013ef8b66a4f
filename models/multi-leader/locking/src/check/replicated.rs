//! Shows the replicas' data to the three invariants.

use crate::Locking;
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for Locking {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Some(vec![Outcome::Found(view.replica(replica)?.durable.cell(key).value)])
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let applied = durable.cells.get(key).map(|it| &it.value);
        let prepared = durable.prepared.get(key).map(|it| &it.change.value);
        applied.into_iter().chain(prepared).cloned().map(Outcome::Found).collect()
    }

    fn has_read_quorums(&self) -> bool {
        // A write needs all replicas, so each one is a read quorum.
        true
    }
}
