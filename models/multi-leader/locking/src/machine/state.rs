//! The state of a replica, including the durable part that survives a crash.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use holdfast_contract::encoding::last_field;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Map, Outcome, ReplicaId, ReplicaSet, Request, RequestId, Timestamp,
    Value,
};

/// The state of a replica. Only `durable` survives a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The state that is saved on disk.
    pub durable: Durable,
    /// The transactions that this replica coordinates and has not yet committed or aborted.
    pub pending: BTreeMap<Transaction, Pending>,
    /// For each committed transaction in `decided`, the replicas that have confirmed that they
    /// applied it.
    pub heard: BTreeMap<Transaction, ReplicaSet>,
    /// The lock on each key that is locked at this replica. When a transaction prepares, its lock
    /// is replaced by an entry in `prepared`.
    pub locks: BTreeMap<Key, Lock>,
    /// For each key, the queue of transactions that wait for its lock at this replica.
    pub waiting: BTreeMap<Key, BTreeSet<Claim>>,
    /// For each client whose last update was aborted, that request with its claim's `since`.
    pub aborted: BTreeMap<ClientId, (RequestId, u64)>,
    /// The answers that this replica has collected in its current recovery.
    pub recovery: Recovery,
}

/// The answers that a replica has collected while it recovers from a disk that has lost data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// The replicas that have answered `Disregard`, and therefore no longer rely on this replica's
    /// earlier votes.
    pub disregarding: ReplicaSet,
    /// The state that each other replica has sent in answer to `Recover`.
    pub told: BTreeMap<ReplicaId, Told>,
}

/// The part of a replica's state that is saved on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The replica's Lamport clock: the highest time that it has assigned to a transaction or
    /// received in a `Lock`.
    pub time: u64,
    /// The value of each key, and a record of the locks that were granted on it.
    pub cells: Map<Key, Cell>,
    /// For each key, the transaction that the replica has prepared and whose decision it still
    /// awaits.
    pub prepared: Map<Key, Prepared>,
    /// The last applied update of each client with its outcome, so that a retried request is not
    /// executed twice.
    pub answered: Map<ClientId, Answered>,
    /// The commit records: the transactions, with their keys, that this replica has committed as
    /// coordinator and that some replica may not have applied yet.
    pub decided: Map<Transaction, Key>,
    /// The nonce of the current recovery, or none if the replica is not recovering. It is `None` in
    /// normal operation.
    #[serde(deserialize_with = "last_field")]
    #[serde(rename = "doubt")]
    pub recovering: Option<u64>,
}

/// What a replica stores for one key: the value, and a record of the locks that it has granted on
/// the key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cell {
    /// The key's value, or `None` if the key was never written or was deleted.
    pub value: Option<Value>,
    /// How often this replica has granted the key's lock. Each grant takes the next number as its
    /// fencing token.
    pub grants: u64,
    /// For each coordinator, the Lamport time of its youngest transaction that was granted this
    /// key's lock. The coordinator's transactions up to that time are not granted the lock again,
    /// so a delayed or duplicated `Lock` cannot lock it.
    pub granted: BTreeMap<ReplicaId, u64>,
}

/// A participant's vote to commit, as it is saved on disk. The participant must apply the change if
/// the transaction commits, and must not lock the key for another transaction until it knows the
/// decision.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Prepared {
    /// The transaction that is prepared.
    pub transaction: Transaction,
    /// The change to apply if the transaction commits.
    pub change: Change,
}

/// The effect that an update has if it commits: the key's new value, and the outcome for the
/// client's request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Change {
    /// The key's new value, or `None` if the key will have no value.
    pub value: Option<Value>,
    /// The client and the request number of the update.
    pub author: Author,
    /// The outcome that the client is sent.
    pub outcome: Outcome,
}

/// The last applied update of one client. A retry of that request is answered with the recorded
/// outcome.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answered {
    /// The number of the request.
    pub request: RequestId,
    /// The outcome of the request.
    pub outcome: Outcome,
}

/// The id of a transaction, which is one attempt to perform an update. Ids are unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The coordinator's Lamport time when the transaction began.
    pub time: u64,
    /// The replica that coordinates the transaction. Its id breaks ties between equal times.
    pub coordinator: ReplicaId,
}

/// A transaction with its age, which decides conflicts. A lower claim is older.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Claim {
    /// The time of the first transaction for the same request. So a request that is retried gets
    /// older, and wins in the end.
    pub since: u64,
    /// The transaction that needs the lock.
    pub transaction: Transaction,
}

impl From<Transaction> for Claim {
    /// The claim of a request's first transaction.
    fn from(transaction: Transaction) -> Self {
        Self { since: transaction.time, transaction }
    }
}

/// What a coordinator keeps in memory about a transaction that it has not yet committed or aborted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The client that waits for the outcome.
    pub client: ClientId,
    /// The client's request.
    pub request: Request,
    /// The age of the transaction's claim.
    pub since: u64,
    /// The replicas that have locked the key for this transaction, each with its grant number.
    pub granted: BTreeMap<ReplicaId, u64>,
    /// The transaction's effect. It is `None` until all replicas have locked the key, because it
    /// depends on the key's current value.
    pub change: Option<Change>,
    /// The replicas that have voted to commit.
    pub prepared: ReplicaSet,
}

/// A lock on a key at one replica. Locks are kept only in memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// The transaction that holds the lock.
    pub holder: Transaction,
    /// The age of the holder's claim.
    pub since: u64,
    /// The grant number, which serves as a fencing token: a `Prepare` is accepted only if it
    /// carries this number.
    pub grant: u64,
    /// The time at which the lock expires, so that the key may be granted to another transaction.
    /// `None` if it never expires.
    pub until: Option<Timestamp>,
}

/// The timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Fires periodically, so that the replica resends messages that may have been lost.
    Repeat,
    /// Fires when no message has arrived from the given replica for so long that it may be down.
    Silence(ReplicaId),
}

impl Durable {
    /// The value and the lock records of `key`. They are empty if the replica has stored nothing
    /// for that key.
    #[must_use]
    pub fn cell(&self, key: &Key) -> Cell {
        self.cells.get(key).cloned().unwrap_or_default()
    }

    /// Whether `transaction` is the one that this replica has prepared for `key`.
    #[must_use]
    pub(crate) fn is_prepared(&self, transaction: Transaction, key: &Key) -> bool {
        self.prepared.get(key).is_some_and(|prepared| prepared.transaction == transaction)
    }

    /// Applies a committed `change` of `key`.
    pub(crate) fn apply(&mut self, key: &Key, Change { value, author, outcome }: Change) {
        self.cells.insert(key.clone(), Cell { value, ..self.cell(key) });
        self.note(author, outcome);
    }

    /// Records an applied update as its client's last one, unless a later update of that client is
    /// already recorded. That can happen because the decisions about two different keys may arrive
    /// in either order.
    pub fn note(&mut self, author: Author, outcome: Outcome) {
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

/// The state that a replica sends to a recovering replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// Whether the sender is itself recovering, in which case this state may be incomplete.
    #[serde(rename = "is_in_doubt")]
    pub is_recovering: bool,
    /// The replica's Lamport clock: the highest time that it has assigned to a transaction or
    /// received in a `Lock`.
    pub time: u64,
    /// The value of each key, and a record of the locks that were granted on it.
    pub cells: Map<Key, Cell>,
    /// For each key, the transaction that the replica has prepared and whose decision it still
    /// awaits.
    pub prepared: Map<Key, Prepared>,
    /// The last applied update of each client, with its outcome.
    pub answered: Map<ClientId, Answered>,
}
