//! Shows the replicas' data to the three invariants.

use super::predicates::side;
use crate::{Certification, SnapshotRule};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};
use holdfast_single_leader::SingleLeader;

impl Replicated for Certification {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        side(view, view.ids().collect()).copy(replica, key)
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        SingleLeader::on_disk(durable, key)
    }

    fn has_read_quorums(&self) -> bool {
        self.snapshot == SnapshotRule::Barrier && self.log.has_read_quorums()
    }
}
