//! Defines the state of a replica: its data, the requests that it coordinates, and the part that it
//! persists.
//!
//! In identifiers, the *homes* of a key are the n replicas that store the key.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Key, Map, Operation, Outcome, ReplicaId, ReplicaSet, Reply,
    RequestOptions, Timestamp, Value, Version,
};

/// One version of a key, with its value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cell {
    /// The version that the update's coordinator assigned.
    pub version: Version,
    /// The value. `None` is a tombstone, which records a deletion.
    pub value: Option<Value>,
}

/// What a replica stores for one key: the newest version with its value (a cell), or all concurrent
/// cells if siblings are kept.
///
/// With siblings, each update has an id (a dot), which consists of its coordinator and a counter.
/// `seen` contains the ids of all current cells, and of the cells that have been replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Register {
    /// The key's versions with their values, sorted by version. There is at most one, unless
    /// siblings are kept.
    pub cells: Vec<Cell>,
    /// The causal context: the ids (dots) of the updates in `cells`, and of all updates that they
    /// replaced. It is empty unless siblings are kept.
    pub seen: Context,
}

/// Identifies a hint, which is an update that a fallback replica keeps for an unreachable replica
/// of the key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Hint {
    /// The replica that the update is meant for.
    pub owner: ReplicaId,
    /// The key that was updated.
    pub key: Key,
}

/// The cluster's members, with a version number. With the setting `membership one-by-one`, each
/// member stores all keys.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Homes {
    /// The number of membership changes so far. Of two memberships, the one with the higher number
    /// is newer.
    pub changes: u64,
    /// The members. The set is empty if the configuration fixes the replicas of each key.
    pub members: ReplicaSet,
}

/// A batch of consecutive keys with their values and versions. Replicas transfer data in such
/// batches during a recovery or a membership change.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Piece {
    /// The keys in ascending order, each with its value and version.
    pub registers: Vec<(Key, Register)>,
    /// The last key of the range, or `None` if the range extends to the end of the key space.
    pub last: Option<Key>,
}

/// The part of a replica's state that is on disk and survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The register of each key that this replica stores.
    pub registers: Map<Key, Register>,
    /// The updates that this replica keeps, as a fallback replica, for replicas that did not answer
    /// (hinted handoff).
    pub hints: Map<Hint, Register>,
    /// For each key, the counter of the last dot that this replica has issued since its last loss
    /// of data. Used only with siblings.
    pub issued: Map<Key, u64>,
    /// The counter after which this replica's dots continue since its last loss of data. Each
    /// incarnation so has dots of its own, even if no disk has the lost ones.
    pub dot_base: u64,
    /// For each key, the highest Paxos ballot that this replica has promised.
    pub promised: Map<Key, Version>,
    /// The highest (time, counter) of the hybrid logical clock that this replica has issued or
    /// seen. Paxos uses the time to choose ballots.
    pub clock: (u64, u64),
    /// A counter that grows with each restart of this replica.
    pub incarnation: u64,
    /// The newest membership that this replica knows.
    pub homes: Homes,
    /// The previous members, while the data transfer of a membership change is unfinished. Only
    /// replica 0, which manages the membership, sets this field.
    pub unsettled: Option<ReplicaSet>,
    /// The nonce of the current recovery, or none if the replica is not recovering. A replica
    /// recovers if its disk may have lost data or Paxos promises.
    #[serde(rename = "doubt")]
    pub recovering: Option<u64>,
}

/// The whole state of a replica. A crash loses everything except `durable`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The state that is on disk.
    pub durable: Durable,
    /// The unfinished requests that this replica coordinates.
    pub pending: BTreeMap<Author, Pending>,
    /// The last reply to each client, which is sent again if the client repeats its request.
    pub answered: BTreeMap<ClientId, Reply>,
    /// For each client and key, the causal context of the values that the client has read or
    /// written here. Used only with siblings.
    pub shown: BTreeMap<(ClientId, Key), Context>,
    /// The deletions that this replica coordinated, and whose tombstones some replicas have yet to
    /// store. Used only with the setting `deletion reaped-everywhere`.
    pub reaping: BTreeMap<Key, Reaping>,
    /// The acknowledged updates that some replicas of the key have yet to store. If those replicas
    /// do not answer in time, the coordinator sends hints to fallback replicas.
    pub owed: BTreeMap<Author, Owed>,
    /// The last key of the previous anti-entropy round. The next round starts after it, or at the
    /// first key if it is empty.
    pub compared: Option<Key>,
    /// How far the current recovery has come.
    pub recovery: Recovery,
}

/// The progress of a replica that is recovering from a loss of synced data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// The replicas that have confirmed that they no longer count this replica's earlier
    /// acknowledgements.
    pub disregarding: ReplicaSet,
    /// The range that is being copied starts after this key, or at the first key if this is `None`.
    pub after: Option<Key>,
    /// The batch of keys that each other replica has sent for the current range.
    pub pieces: BTreeMap<ReplicaId, Piece>,
}

/// An unfinished request at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The client's operation.
    pub operation: Operation,
    /// The request's options: any quorum sizes that override the configured ones, and its causal
    /// context. The coordinator extends this context with the versions that the client reads or
    /// writes, and returns it in the reply.
    pub terms: RequestOptions,
    /// The time at which the request arrived. It is `None` if the configuration has no timeouts per
    /// request (`patience`).
    pub since: Option<Timestamp>,
    /// The phase that the request is in.
    pub stage: Stage,
}

/// The phase of a request, with the answers that the coordinator has collected in that phase.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The query phase: the coordinator waits until a read quorum has sent its values and versions.
    Asking {
        /// The value and version that each replica has answered with so far.
        answers: BTreeMap<ReplicaId, Register>,
    },
    /// The store phase: the coordinator waits until enough replicas have stored a versioned value.
    Storing {
        /// The value to store, with its version.
        register: Register,
        /// The replicas of the key that have stored the value.
        holders: ReplicaSet,
        /// The fallback replicas that keep the value as a hint, and the replicas of the key for
        /// which they keep it.
        hinted: ReplicaSet,
        /// How many replicas, or which ones, must store the value.
        wanted: Wanted,
        /// The outcome that the client gets when this phase ends.
        outcome: Outcome,
    },
    /// Phase 1 of Paxos: the coordinator waits for promises to reject lower ballots.
    Preparing {
        /// The coordinator's ballot.
        ballot: Version,
        /// The replicas that have promised, each with the value that it had accepted before.
        promises: BTreeMap<ReplicaId, Register>,
    },
    /// Phase 2 of Paxos: the coordinator waits until enough replicas have accepted its proposal.
    Accepting {
        /// The proposed value. Its version is the ballot.
        register: Register,
        /// The replicas that have accepted the proposal.
        accepted: ReplicaSet,
        /// The outcome that the client gets when this phase ends.
        outcome: Outcome,
    },
    /// A membership change waits for the old members to send their data in one range of keys.
    Gathering {
        /// The range starts after this key, or at the first key if this is `None`.
        after: Option<Key>,
        /// The batch of keys that each replica has sent so far.
        pieces: BTreeMap<ReplicaId, Piece>,
    },
    /// A membership change waits for the new members to store the data of one range of keys.
    Settling {
        /// The old members' merged data for this range.
        piece: Piece,
        /// The new members that have stored this range.
        holders: ReplicaSet,
    },
}

/// How many replicas, or which ones, must store a value before the coordinator replies to the
/// client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Wanted {
    /// At least this many replicas of the key, no matter which ones.
    Homes(u8),
    /// Every replica in this set.
    All(ReplicaSet),
}

/// An acknowledged update that some replicas of the key have yet to store, so that they may need
/// hints.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Owed {
    /// The key that was updated.
    pub key: Key,
    /// The value to store, with its version.
    pub register: Register,
    /// The replicas of the key that have not acknowledged the update.
    pub homes: ReplicaSet,
    /// The time at which the request arrived. It is `None` if the configuration has no timeouts per
    /// request (`patience`).
    pub since: Option<Timestamp>,
}

/// A deletion whose tombstone can be garbage-collected once all replicas of the key have stored it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reaping {
    /// The tombstone's version.
    pub version: Version,
    /// What the replicas have to store: the tombstone, with the causal context of the values that
    /// it replaces.
    pub register: Register,
    /// The replicas that have stored the tombstone.
    pub holders: ReplicaSet,
}

/// The correlation id that matches answers to a coordinator's messages. It includes the
/// coordinator's incarnation, so no tag is reused after a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Tag {
    /// The id of the client's request.
    pub author: Author,
    /// The coordinator's incarnation, which grows with each restart.
    pub incarnation: u64,
    /// The membership that the coordinator uses. It matters only if the membership can change.
    pub homes: Homes,
}

/// The timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The coordinator resends its messages to the replicas that have not answered.
    Resend,
    /// The coordinator turns to fallback replicas in place of the key's replicas that have not
    /// answered in time.
    Fallback,
    /// The coordinator ends the requests that have timed out.
    Deadline,
    /// The coordinator checks whether it can reply to writes whose replies it has delayed. Such a
    /// *commit wait* lasts until every clock has passed the write's timestamp.
    CommitWait,
    /// A fallback replica sends its hints to the replicas that they are meant for.
    Handoff,
    /// A fallback replica drops its hints, because they have expired.
    ExpireHints,
    /// The replica starts a round of anti-entropy for the next range of keys.
    Compare,
    /// The replica drops its tombstones, because they have expired.
    Reap,
}
