//! State of replicas: registers, requests under way, and what is persisted.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use holdfast_contract::encoding::last_field;
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Key, Map, Operation, Outcome, ReplicaId, ReplicaSet, Reply, Terms,
    Timestamp, Value, Version,
};

/// One version of a register with its value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cell {
    /// Its version.
    pub version: Version,
    /// The value; `None` is a tombstone.
    pub value: Option<Value>,
}

/// The versions at one key.
///
/// At most one cell, unless siblings are kept. Every cell's dot is in `seen`. The reverse does not hold: most
/// dots in `seen` belong to cells that have been replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Register {
    /// Concurrent values, by version.
    pub cells: Vec<Cell>,
    /// Causal context: the updates that led here, cells included. Empty unless siblings are kept.
    pub seen: Context,
}

/// Key of a hint: the home that an update is kept for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Hint {
    /// The home that it is meant for.
    pub owner: ReplicaId,
    /// Where it belongs.
    pub key: Key,
}

/// The current set of homes, where it may change.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Homes {
    /// How many changes led to them.
    pub changes: u64,
    /// The replicas. Empty where homes are configured.
    pub members: ReplicaSet,
}

/// Registers of a replica in a range of keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Piece {
    /// Registers, by key.
    pub registers: Vec<(Key, Register)>,
    /// The last key of the range; `None` is to the end.
    pub last: Option<Key>,
}

/// Durable state of a replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The registers that it is a home of.
    pub registers: Map<Key, Register>,
    /// Hints for homes that did not answer.
    pub hints: Map<Hint, Register>,
    /// Counter of the dots issued for each register.
    pub issued: Map<Key, u64>,
    /// The highest ballot that it has promised for each register.
    pub promised: Map<Key, Version>,
    /// The highest time of a hybrid clock that it has issued or seen, and its counter.
    pub clock: (u64, u64),
    /// How often it has restarted.
    pub incarnation: u64,
    /// The latest homes that it knows of.
    pub homes: Homes,
    /// The homes before a change that is not settled yet. Kept by the keeper of the list alone.
    pub unsettled: Option<ReplicaSet>,
    /// The nonce of its recovery, while it is in doubt whether its disk has forgotten registers or promises.
    #[serde(deserialize_with = "last_field")]
    pub doubt: Option<u64>,
}

/// State of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// The requests that it coordinates.
    pub pending: BTreeMap<Author, Pending>,
    /// The last answer that it gave to each client: one that lost it may ask once more.
    pub answered: BTreeMap<ClientId, Reply>,
    /// The causal context that each client has been shown of each register, where siblings are kept.
    pub shown: BTreeMap<(ClientId, Key), Context>,
    /// Deletions that it coordinated, and the homes that have stored them, until all have.
    pub reaping: BTreeMap<Key, Reaping>,
    /// Updates that were acknowledged before every home had stored them, until stand-ins keep them for
    /// the rest.
    pub owed: BTreeMap<Author, Owed>,
    /// The key after which the next comparison begins; from the first on if there is none.
    pub compared: Option<Key>,
    /// Progress of its recovery, while it is in doubt.
    pub recovery: Recovery,
}

/// Progress of the recovery of a replica in doubt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// The replicas that no longer count on what it said before.
    pub disregarding: ReplicaSet,
    /// The key after which the present range begins.
    pub after: Option<Key>,
    /// What others hold in that range.
    pub pieces: BTreeMap<ReplicaId, Piece>,
}

/// A request that a replica coordinates.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The operation.
    pub operation: Operation,
    /// Its quorums and causal context. The context grows by what the client is about to see.
    pub terms: Terms,
    /// When it began, if requests are timed one by one.
    pub since: Option<Timestamp>,
    /// Its progress.
    pub stage: Stage,
}

/// Stage of a request: the answers that its coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// Answers to a question: what do you hold?
    Asking {
        /// The answers so far.
        answers: BTreeMap<ReplicaId, Register>,
    },
    /// Acknowledgements that something is stored.
    Storing {
        /// The versions to store.
        register: Register,
        /// Homes that have stored it.
        holders: ReplicaSet,
        /// Homes that a stand-in keeps it for.
        hinted: ReplicaSet,
        /// The homes that have to store it.
        wanted: Wanted,
        /// The reply to the client after that.
        outcome: Outcome,
    },
    /// Promises to ignore lower ballots.
    Preparing {
        /// The ballot.
        ballot: Version,
        /// The homes that have promised, and what they had accepted.
        promises: BTreeMap<ReplicaId, Register>,
    },
    /// Acknowledgements that a proposal is accepted.
    Accepting {
        /// The proposal: one cell, whose version is the ballot.
        register: Register,
        /// The homes that have accepted.
        accepted: ReplicaSet,
        /// The reply to the client after that.
        outcome: Outcome,
    },
    /// The registers of homes before a change, in a range of keys.
    Gathering {
        /// After this key; `None` is from the first on.
        after: Option<Key>,
        /// The answers so far.
        pieces: BTreeMap<ReplicaId, Piece>,
    },
    /// Acknowledgements that homes after a change hold that, too.
    Settling {
        /// The merged registers of the old homes.
        piece: Piece,
        /// The homes that hold it.
        holders: ReplicaSet,
    },
}

/// The homes that have to store an update before the client is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Wanted {
    /// This many homes.
    Homes(u8),
    /// These.
    All(ReplicaSet),
}

/// An acknowledged update that some homes have not stored.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Owed {
    /// Where it belongs.
    pub key: Key,
    /// The versions to store.
    pub register: Register,
    /// The homes that have not acknowledged it.
    pub homes: ReplicaSet,
    /// When it was sent, if requests are timed one by one.
    pub since: Option<Timestamp>,
}

/// A deletion that some homes have not stored yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reaping {
    /// The tombstone's version.
    pub version: Version,
    /// The versions to store: the tombstone, and what it replaces.
    pub register: Register,
    /// The homes that have stored it.
    pub holders: ReplicaSet,
}

/// Correlation id of a question and its answers. After a coordinator's restart, no question has the tag of an
/// earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Tag {
    /// The request.
    pub author: Author,
    /// How often the coordinator had restarted.
    pub incarnation: u64,
    /// The homes that are asked, where they may change.
    pub homes: Homes,
}

/// Timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// A coordinator repeats messages to homes that have not answered.
    Resend,
    /// A coordinator has waited long enough for homes, and turns to stand-ins.
    Fallback,
    /// A coordinator gives up waiting.
    Deadline,
    /// A coordinator checks whether its clock has passed the version that it waits for.
    CommitWait,
    /// A stand-in offers hints to their homes.
    Handoff,
    /// Hints expire.
    ExpireHints,
    /// A replica compares the next range of keys.
    Compare,
    /// Tombstones expire.
    Reap,
}
