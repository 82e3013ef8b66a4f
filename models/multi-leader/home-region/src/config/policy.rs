//! The configuration: one rule for each decision. Rules are values, so that two configurations can differ in a
//! single rule.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// Regions, each of which is the home of some keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct HomeRegion {
    /// How many regions there are.
    pub replicas: u8,
    /// Whether a home moves to where its writers are.
    pub homing: Homing,
    /// Treatment of keys whose home does not answer.
    pub disaster: Disaster,
    /// Read rule: which version readers see.
    pub read: ReadRule,
    /// How many entries one message carries at most.
    pub batch: u16,
    /// The safeguards that are on. A node has all of them.
    pub safeguards: Safeguards,
}

impl HomeRegion {
    /// Homes stay where they are, readers see the copy of the region that they ask, and no region takes
    /// over. Scenarios say how they differ.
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

/// Whether a home moves to where its writers are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Homing {
    /// It does not.
    Fixed,
    /// It moves to a region that forwards an update, once the old home has applied that update.
    FollowsWriters,
}

/// Treatment of keys whose home does not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Disaster {
    /// Its updates wait until the home is back.
    Wait,
    /// A region that suspects the home, and is asked for an update, makes itself the home.
    TakeOver,
}

/// Read rule: which version readers see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// The latest version in the region that they ask.
    Copy,
    /// A consistent snapshot: every key as of one moment, up to which the region has everything.
    Snapshot,
    /// The version at the home of the key.
    Home,
}
