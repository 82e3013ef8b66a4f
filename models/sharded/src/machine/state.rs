//! State of shards, and what they persist.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{Found, Part};
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Map, Operation, Outcome, ReplicaId, RequestId, Timestamp, Value,
};

/// State of a shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// Its durable state.
    pub durable: Durable,
    /// The read-only transactions that it coordinates.
    pub reading: BTreeMap<Author, Reading>,
    /// Reads that wait here for prepared transactions, with their coordinators.
    pub waiting: BTreeSet<(ReplicaId, Read)>,
}

/// Durable state of a shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The latest time at which it has applied a transaction or served a read. It proposes later ones.
    pub latest: Stamp,
    /// Multi-version store: the values of each key by commit time; `None` is a deletion.
    pub versions: Map<Key, BTreeMap<Stamp, Option<Value>>>,
    /// Prepared transactions. They hold the locks of their keys.
    pub prepared: Map<Transaction, Prepared>,
    /// The latest request of each client whose transaction was decided here. Earlier ones start nothing any more.
    pub decided: Map<ClientId, RequestId>,
    /// The updates that it coordinates or has decided as their coordinator.
    pub coordinated: Map<Author, Coordinated>,
}

/// Hybrid logical clock: a clock reading, and a counter for equal readings (Kulkarni et al. 2014).
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Stamp {
    /// The clock reading.
    pub time: Timestamp,
    /// The counter.
    pub count: u64,
}

/// Name of an update: two coordinators may be asked for the same one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The client's request.
    pub author: Author,
    /// The coordinator.
    pub coordinator: ReplicaId,
}

/// A promise to apply a transaction if it commits, at the proposed time or later.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Prepared {
    /// The proposed commit time.
    pub stamp: Stamp,
    /// The part of the transaction at this shard.
    pub part: Part,
}

/// An update at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Coordinated {
    /// Some shard is not prepared yet.
    Preparing {
        /// The client's operation.
        operation: Operation,
        /// The commit times that prepared shards have proposed.
        proposed: BTreeMap<ReplicaId, Stamp>,
        /// The values that they have read.
        found: Found,
    },
    /// It commits.
    Committed {
        /// The commit time.
        at: Stamp,
        /// The reply to the client.
        outcome: Outcome,
    },
    /// It is aborted here, with this reply to the client.
    Aborted(Outcome),
}

/// A read-only transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reading {
    /// The client's operation.
    pub operation: Operation,
    /// The snapshot: the time at which all shards are read.
    pub at: Stamp,
    /// The last clock reading of a write that may have been acknowledged before the read began.
    pub until: Timestamp,
    /// The values at that time so far.
    pub found: Found,
}

/// A read at one shard.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Read {
    /// The read-only transaction.
    pub author: Author,
    /// The keys.
    pub keys: Vec<Key>,
    /// See [`Reading::at`].
    pub at: Stamp,
    /// See [`Reading::until`].
    pub until: Timestamp,
}

/// Timers of a shard.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Time to repeat messages that may have been lost.
    Repeat,
}

impl Stamp {
    /// Later than every other.
    pub(crate) const LAST: Self = Self::last_of(Timestamp(u64::MAX));

    /// The last time with this clock reading.
    #[must_use]
    pub const fn last_of(time: Timestamp) -> Self {
        Self { time, count: u64::MAX }
    }

    /// A time after this one, and not before the clock reading `now`.
    pub(crate) fn next(self, now: Timestamp) -> Self {
        let Self { time, count } = self;
        if now > time {
            Self { time: now, count: 0 }
        } else {
            Self { time, count: count.saturating_add(1) }
        }
    }
}

impl Durable {
    /// The values of `keys` at a time.
    pub(crate) fn snapshot(&self, keys: &[Key], at: Stamp) -> Found {
        let value = |key| self.versions.get(key)?.range(..=at).next_back()?.1.clone();
        keys.iter().map(|key| (key.clone(), value(key))).collect()
    }

    /// The commit time of the newest value of `keys` up to a time.
    pub(crate) fn newest(&self, keys: &[Key], until: Stamp) -> Stamp {
        let versions = keys.iter().filter_map(|key| self.versions.get(key));
        let newest = versions.filter_map(|versions| versions.range(..=until).next_back());
        newest.map(|(at, _)| *at).max().unwrap_or_default()
    }

    /// Writes a value at a time.
    pub(crate) fn write(&mut self, key: Key, value: Option<Value>, at: Stamp) {
        let mut versions = self.versions.get(&key).cloned().unwrap_or_default();
        versions.insert(at, value);
        self.versions.insert(key, versions);
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "time {}.{}", self.time.0, self.count)
    }
}
