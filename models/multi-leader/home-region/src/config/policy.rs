//! The settings of the protocol. Each design decision is a separate value, so that scenarios can
//! compare two configurations that differ in only one decision.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// The configuration of the home-region protocol, in which each key has one region, its home, that
/// accepts its updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct HomeRegion {
    /// The number of regions. Each region is one replica.
    pub replicas: u8,
    /// Whether a key's home moves to the region from which the key is updated.
    pub homing: Homing,
    /// What happens to updates of a key whose home does not respond.
    pub disaster: Disaster,
    /// Which version of a key a read returns.
    pub read: ReadRule,
    /// The maximum number of log entries in one message.
    pub batch: u16,
    /// The safeguards that are switched on. Only scenarios switch any off; a node always has all of
    /// them.
    pub safeguards: Safeguards,
}

impl HomeRegion {
    /// The base configuration, which scenarios modify: homes never move, reads return the local
    /// copy, and no region takes over from a silent one.
    #[must_use]
    pub const fn fixed(replicas: u8) -> Self {
        Self {
            replicas,
            homing: Homing::Fixed,
            disaster: Disaster::Wait,
            read: ReadRule::Copy,
            batch: 64,
            safeguards: Safeguards::ALL,
        }
    }

    /// The ids of all regions.
    pub fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// The ids of all regions but `me`.
    pub fn others(&self, me: ReplicaId) -> impl Iterator<Item = ReplicaId> + use<> {
        self.ids().filter(move |id| *id != me)
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Whether a key's home moves to the region from which the key is updated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Homing {
    /// Every key stays at its first home.
    Fixed,
    /// After the home has executed a forwarded update, it hands the key over to the region that the
    /// client contacted.
    FollowsWriters,
}

/// What happens to updates of a key whose home does not respond.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Disaster {
    /// The key cannot be updated until its home is back.
    Wait,
    /// If a region receives an update of the key while it suspects that the home has failed, it
    /// makes itself the home.
    TakeOver,
}

/// Which version of a key a read returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// The latest version that the contacted region has, which may be stale.
    Copy,
    /// The version in a consistent snapshot: all keys are read as of one time, up to which the
    /// region has applied every update.
    Snapshot,
    /// The latest version at the key's home. Other regions forward the read there.
    Home,
}
