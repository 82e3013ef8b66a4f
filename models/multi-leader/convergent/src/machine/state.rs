//! State of replicas, and what they persist.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Cell, Event};
use holdfast_contract::encoding::last_field;
use holdfast_contract::vocabulary::{
    ClientId, Context, Dot, Key, Map, Outcome, ReplicaId, ReplicaSet, RequestId,
};

/// State of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// Updates that have arrived before their predecessors.
    pub waiting: BTreeMap<Dot, Event>,
    /// The updates that other replicas said they have.
    pub known: BTreeMap<ReplicaId, Context>,
    /// Progress of its recovery, while it is in doubt.
    pub recovery: Recovery,
}

/// Progress of the recovery of a replica in doubt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// Whether all others have sent their states, so that it shares the result.
    pub is_sharing: bool,
    /// The replicas that have answered in this phase.
    pub answered: ReplicaSet,
}

/// Durable state of a replica.
///
/// `delivered` holds the dot of every update that `cells` show, and `seen` all of those.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// How many updates it has taken. Its next dot comes after that.
    pub taken: u64,
    /// The latest time it has given to an update or seen on one.
    pub time: u64,
    /// Causal context: the updates it has applied.
    pub delivered: Context,
    /// The updates it has applied, and all that those had seen. This exceeds `delivered` where updates
    /// are applied as they arrive.
    pub seen: Context,
    /// Content of each key.
    pub cells: Map<Key, Cell>,
    /// Tombstones of sets, as far as the rule keeps them: additions that were removed, each with the
    /// first of its removals in the order of names.
    pub removed: Map<Dot, Dot>,
    /// The last applied update of each client, and its result.
    pub answered: Map<ClientId, Answered>,
    /// Applied updates that some neighbour may still lack.
    pub events: Map<Dot, Event>,
    /// The nonce of its recovery, while it is in doubt whether its disk has forgotten updates.
    #[serde(deserialize_with = "last_field")]
    pub doubt: Option<u64>,
}

/// The last update of one client, and its result at the replica that accepted it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The request.
    pub request: RequestId,
    /// Its result.
    pub outcome: Outcome,
    /// The name of the update; none if it changed nothing.
    pub dot: Option<Dot>,
}

/// Timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Gossip: time to repeat messages that may have been lost.
    Gossip,
}
