//! The state of a replica. Only the part that belongs to the log is saved on disk.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use holdfast_contract::vocabulary::{Author, Executed, LogPosition, Operation, ReplicaSet};
use holdfast_single_leader::{self as single_leader, Participant, Role};

/// The state of a replica. Only the log's durable state survives a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// This replica's state in the single-leader protocol that replicates the log.
    pub log: Participant,
    /// The requests that have not been executed, because this replica has not applied enough of the
    /// log, or because they are retries whose earlier attempt is not committed yet.
    pub asked: BTreeMap<Author, Asked>,
    /// The transactions that this replica has executed and submitted to the log, and whose clients
    /// still wait for the outcome.
    pub pending: BTreeMap<Author, Executed>,
    /// For each request with a read barrier, the replicas that wait for this leader to answer with
    /// a log position (`EndsAt`).
    pub ends: BTreeMap<Author, ReplicaSet>,
}

/// A request that waits to be executed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    /// The operation that the client has requested.
    pub operation: Operation,
    /// The log position that the client's session has already seen. The request's snapshot must not
    /// be older.
    pub seen: LogPosition,
    /// The position of the read barrier, which covers all writes that were acknowledged when the
    /// request arrived. It is `None` until a leader has answered.
    pub end: Option<LogPosition>,
}

/// The timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// A timer of the single-leader protocol that replicates the log.
    Log(single_leader::Timer),
    /// Fires periodically, so that the replica resends messages that may have been lost.
    Repeat,
}

impl Replica {
    /// This replica's copy of the log and of the store. It is `None` for a participant that stores
    /// no data, such as the controller that appoints leaders.
    #[must_use]
    pub fn copy(&self) -> Option<&single_leader::Replica> {
        match &self.log {
            Participant::Replica(copy) => Some(copy),
            Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_) => None,
        }
    }

    /// Whether this replica is the leader of the log.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.copy().is_some_and(|copy| matches!(copy.role, Role::Leader(_)))
    }
}
