//! Shows the replicas' data to the three invariants.

use crate::{HomeRegion, ReadRule};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for HomeRegion {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Some(Self::on_disk(&view.replica(replica)?.durable, key))
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let latest = durable.records.get(key).and_then(|it| it.latest());
        Vec::from_iter(latest.map(|(_, value)| Outcome::Found(value.clone())))
    }

    fn has_read_quorums(&self) -> bool {
        self.read == ReadRule::Home
    }
}
