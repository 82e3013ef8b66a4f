//! Shows the replicas' data to the three invariants.

use super::recovering::Side;
use crate::{ReadRule, SingleLeader};
use holdfast_cluster::View;
use holdfast_cluster::invariants::Replicated;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId};

impl Replicated for SingleLeader {
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Side::new(view.protocol(), view.ids().collect(), |id| view.replica(id)).copy(replica, key)
    }

    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome> {
        let Some(durable) = durable.durable() else { return Vec::new() };
        let mut store = durable.snapshot.clone();
        let entries = durable.log.iter().filter(|(at, _)| *at > durable.snapshot.applied.position);
        entries.for_each(|(_, entry)| store.apply(entry));
        Vec::from_iter((store.written(key).0 > 0).then(|| Outcome::Found(store.read(key).cloned())))
    }

    fn has_read_quorums(&self) -> bool {
        match self.read {
            ReadRule::ReadIndex => true,
            ReadRule::Lease { .. }
            | ReadRule::LeaderLocal
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => false,
        }
    }
}
