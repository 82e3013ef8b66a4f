//! Topologies: which replicas send to which.

use crate::{Convergent, Topology};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// The hub of a star.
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

    /// The replicas that `me` forwards an update to, which `maker` made and `from` sent.
    #[must_use]
    pub fn passes_on(&self, me: ReplicaId, from: ReplicaId, maker: ReplicaId) -> ReplicaSet {
        match self.topology {
            // Every replica receives it from its maker.
            Topology::AllToAll => ReplicaSet::EMPTY,
            Topology::Ring | Topology::Star => self.neighbours(me).without(from).without(maker),
        }
    }
}
