//! State of replicas, and what they persist.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use holdfast_contract::encoding::last_field;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Map, Outcome, ReplicaId, ReplicaSet, Request, RequestId, Timestamp,
    Value,
};

/// State of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// The transactions that it coordinates and has not decided.
    pub pending: BTreeMap<Transaction, Pending>,
    /// The replicas that have applied each of its decisions.
    pub heard: BTreeMap<Transaction, ReplicaSet>,
    /// The keys that are locked here by transactions that are not prepared.
    pub locks: BTreeMap<Key, Lock>,
    /// The transactions that wait here for each key.
    pub waiting: BTreeMap<Key, BTreeSet<Transaction>>,
    /// Progress of its recovery, while it is in doubt.
    pub recovery: Recovery,
}

/// Progress of the recovery of a replica in doubt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// The replicas that no longer count its earlier votes.
    pub disregarding: ReplicaSet,
    /// The states that others have sent since all of them disregard those votes.
    pub told: BTreeMap<ReplicaId, Told>,
}

/// Durable state of a replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The latest time that it has given to a transaction or seen on one.
    pub time: u64,
    /// Content of each key.
    pub cells: Map<Key, Cell>,
    /// The transaction that is prepared at each key.
    pub prepared: Map<Key, Prepared>,
    /// The last applied update of each client, and its result.
    pub answered: Map<ClientId, Answered>,
    /// The transactions that it has committed and that some replica has not applied, with their keys.
    pub decided: Map<Transaction, Key>,
    /// The nonce of its recovery, while it is in doubt whether its disk has forgotten promises or decisions.
    #[serde(deserialize_with = "last_field")]
    pub doubt: Option<u64>,
}

/// Content of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cell {
    /// Its value.
    pub value: Option<Value>,
    /// How often the key was locked here: the source of fencing tokens.
    pub grants: u64,
    /// The youngest transaction of each coordinator that the key was granted to, by its time. None is
    /// granted a key twice, so that late and duplicate requests start nothing.
    pub granted: BTreeMap<ReplicaId, u64>,
}

/// A promise to apply a change if it is committed, and to lock the key for no other transaction before.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Prepared {
    /// The transaction.
    pub transaction: Transaction,
    /// The change.
    pub change: Change,
}

/// The effect of an update.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Change {
    /// The new value; `None` if the key will be empty.
    pub value: Option<Value>,
    /// The client's request.
    pub author: Author,
    /// The reply.
    pub outcome: Outcome,
}

/// The last update of one client, and its result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The request.
    pub request: RequestId,
    /// Its result.
    pub outcome: Outcome,
}

/// One update under way. Transactions are ordered from older to younger; no two are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// When it began, by a logical clock.
    pub time: u64,
    /// Its coordinator.
    pub coordinator: ReplicaId,
}

/// A transaction that its coordinator has not decided.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The client.
    pub client: ClientId,
    /// Its request.
    pub request: Request,
    /// The replicas that have locked the key for it, with their fencing tokens.
    pub granted: BTreeMap<ReplicaId, u64>,
    /// Its effect: known once all replicas have locked the key.
    pub change: Option<Change>,
    /// The replicas that are prepared.
    pub prepared: ReplicaSet,
}

/// A lock on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// The transaction that holds it.
    pub holder: Transaction,
    /// Fencing token: the number of this grant at this replica.
    pub grant: u64,
    /// The time from which another transaction may take it over.
    pub until: Option<Timestamp>,
}

/// Timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Time to repeat messages that may have been lost.
    Repeat,
    /// Silence timeout: nothing was heard from this replica for too long.
    Silence(ReplicaId),
}

impl Durable {
    /// The content of `key`.
    #[must_use]
    pub fn cell(&self, key: &Key) -> Cell {
        self.cells.get(key).cloned().unwrap_or_default()
    }

    /// Whether it is prepared for `transaction` at `key`.
    #[must_use]
    pub fn is_prepared(&self, transaction: Transaction, key: &Key) -> bool {
        self.prepared.get(key).is_some_and(|prepared| prepared.transaction == transaction)
    }

    /// Records the last update of a client. Decisions about two keys may arrive in any order.
    pub(crate) fn note(&mut self, author: Author, outcome: Outcome) {
        let Author { client, request } = author;
        if self.answered.get(&client).is_none_or(|last| last.request < request) {
            self.answered.insert(client, Answered { request, outcome });
        }
    }
}

impl fmt::Display for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction {} of {}", self.time, self.coordinator)
    }
}

/// State of a replica, as it is sent to one in doubt.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// Whether the sender is in doubt, too.
    pub is_in_doubt: bool,
    /// The latest time that it has given to a transaction or seen on one.
    pub time: u64,
    /// Content of each key.
    pub cells: Map<Key, Cell>,
    /// The transaction that is prepared at each key.
    pub prepared: Map<Key, Prepared>,
    /// The last applied update of each client.
    pub answered: Map<ClientId, Answered>,
}
