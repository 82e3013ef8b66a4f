//! Determines to which other replicas a replica sends and forwards updates: all-to-all, in a ring,
//! or in a star.

use crate::{Convergent, Topology};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// The replica at the centre of the star topology.
const HUB: ReplicaId = ReplicaId(0);

impl Convergent {
    /// The replicas that `me` sends its updates to.
    #[must_use]
    pub fn neighbours(&self, me: ReplicaId) -> ReplicaSet {
        let all = ReplicaSet::first(self.replicas);
        let told = match self.topology {
            Topology::AllToAll => all,
            Topology::Ring => ReplicaSet::EMPTY.with(ReplicaId((me.0 + 1) % self.replicas)),
            Topology::Star if me == HUB => all,
            Topology::Star => ReplicaSet::EMPTY.with(HUB),
        };
        told.without(me)
    }

    /// The replicas to which `me` forwards an update. Replica `maker` created the update, and `me`
    /// received it from replica `from`.
    #[must_use]
    pub(crate) fn passes_on(&self, me: ReplicaId, from: ReplicaId, maker: ReplicaId) -> ReplicaSet {
        match self.topology {
            // No forwarding is needed, because the replica that created the update sends it to all
            // others.
            Topology::AllToAll => ReplicaSet::EMPTY,
            Topology::Ring | Topology::Star => self.neighbours(me).without(from).without(maker),
        }
    }
}
