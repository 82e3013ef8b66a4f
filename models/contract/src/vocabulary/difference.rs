//! Differences between two versions of a log or a store. They let a node write only what has
//! changed to disk, instead of the whole state.
//!
//! Two versions share the memory of their unchanged parts, so computing a difference takes time in
//! proportion to the size of the change. Applying the difference to the earlier version gives
//! exactly the later version.

use serde::{Deserialize, Serialize};

use super::{Answered, ClientId, Content, Key, LogEntry, LogId, LogPosition, ReplicaSet};

/// The difference between two logs.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogDifference {
    /// How many entries at the front are dropped.
    pub dropped: u64,
    /// How many of the rest are kept.
    pub kept: u64,
    /// The entries that are appended then.
    pub appended: Vec<LogEntry>,
    /// The base of the later log.
    pub base: LogId,
}

/// The difference between two stores.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StoreDifference {
    /// The last entry that the later store has applied.
    pub applied: LogId,
    /// The members in the later store.
    pub members: ReplicaSet,
    /// The position of the last deletion in the later store.
    pub deleted: LogPosition,
    /// The changed registers with their new contents, or `None` if deleted.
    pub registers: Vec<(Key, Option<Content>)>,
    /// The changed entries of the client table, with `None` for a removed entry.
    pub clients: Vec<(ClientId, Option<Answered>)>,
}
