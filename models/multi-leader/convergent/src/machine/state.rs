//! The state of a replica, and the part of it that is stored on disk.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{Cell, Event, Incarnation};
use holdfast_contract::recovery::{Attempt, Generations, Recovery};
use holdfast_contract::vocabulary::{
    ClientId, Context, Dot, Key, Map, Outcome, ReplicaId, RequestId,
};

/// The complete state of a replica. Only `durable` survives a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The part of the state that is stored on disk.
    pub durable: Durable,
    /// Events that arrived early, and wait until the updates that they causally depend on have been
    /// applied.
    pub waiting: BTreeMap<Dot, Event>,
    /// For each other replica, the updates that it has reported as applied.
    pub known: BTreeMap<ReplicaId, Context>,
    /// How far this replica has got with its recovery after a loss of data.
    pub recovery: Recovery,
}

/// The part of a replica's state that is stored on disk.
///
/// Invariant: every update that is visible in the data (`cells`) is recorded as applied
/// (`delivered`), and `delivered` is a subset of `seen`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The number of updates that this replica has created. Its next update gets the sequence
    /// number `taken + 1`.
    pub taken: u64,
    /// A logical clock: the highest timestamp that this replica has assigned to an update or seen
    /// on one.
    pub time: u64,
    /// The dots of all updates that this replica has applied.
    pub delivered: Context,
    /// The dots in `delivered`, and those of all updates that they causally depend on. With causal
    /// delivery the two sets are equal. `seen` can be larger if the replica applies updates before
    /// their dependencies have arrived.
    pub seen: Context,
    /// The data stored at each key.
    pub cells: Map<Key, Cell>,
    /// The tombstones of set elements. Each maps the id of the update that added an element to the
    /// id of the update that removed it. Of several removals, the lowest id is kept. The setting
    /// `set` decides which tombstones are kept.
    pub removed: Map<Dot, Dot>,
    /// The client table: each client's last update request and its outcome, so that a retry is not
    /// executed twice.
    pub answered: Map<ClientId, Answered>,
    /// Applied events that are kept for retransmission, because another replica may not have them
    /// yet.
    pub events: Map<Dot, Event>,
    /// The recoveries of all replicas, with the ids that each may have used again.
    pub incarnations: BTreeSet<Incarnation>,
    /// The generation of this state, and the highest one that a recovery has proposed.
    pub generations: Generations,
    /// The current attempt to recover from a possible loss of data, if there is one.
    #[serde(rename = "doubt")]
    pub recovering: Option<Attempt>,
}

/// An entry of the client table: a client's last update request, and the outcome at the replica
/// that accepted it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The id of the request.
    pub request: RequestId,
    /// The outcome that was sent to the client.
    pub outcome: Outcome,
    /// The dot (the id) of the update, or `None` if the request changed nothing.
    pub dot: Option<Dot>,
}

/// The timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Fires periodically, so that the replica can make up for lost messages (anti-entropy).
    Gossip,
}
