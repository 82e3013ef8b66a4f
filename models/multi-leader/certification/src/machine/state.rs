//! State of replicas, and what they persist.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use holdfast_contract::vocabulary::{Author, Executed, LogPosition, Operation, ReplicaSet};
use holdfast_single_leader::{self as single_leader, Participant, Role};

/// State of a replica. Its durable state is that of the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its part of the log's protocol.
    pub log: Participant,
    /// Requests that have not begun: their snapshot is incomplete here, or their result is not known yet.
    pub asked: BTreeMap<Author, Asked>,
    /// Transactions that it has executed and submitted, and whose clients wait for the result.
    pub pending: BTreeMap<Author, Executed>,
    /// At the leader: the replicas that ask where the log ends, by request.
    pub ends: BTreeMap<Author, ReplicaSet>,
}

/// A request that has not begun.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    /// The operation.
    pub operation: Operation,
    /// The position that the session has seen.
    pub seen: LogPosition,
    /// Where the log ended when the request arrived; `None` if no leader has answered.
    pub end: Option<LogPosition>,
}

/// Timers of a replica.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// One of the log's.
    Log(single_leader::Timer),
    /// Time to repeat messages that may have been lost.
    Repeat,
}

impl Replica {
    /// Its copy of the log; `None` for the controller, which keeps the registry.
    #[must_use]
    pub fn copy(&self) -> Option<&single_leader::Replica> {
        match &self.log {
            Participant::Replica(copy) => Some(copy),
            Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_) => None,
        }
    }

    /// Whether it leads the log.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.copy().is_some_and(|copy| matches!(copy.role, Role::Leader(_)))
    }
}
