//! Defines the state of a shard, and the part of it that is persisted.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{Found, Part};
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Map, Operation, Outcome, ReplicaId, RequestId, Timestamp, Value,
};

/// The whole state of a shard. A crash loses everything except `durable`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The state that is on disk.
    pub durable: Durable,
    /// The unfinished read-only transactions that this shard coordinates.
    pub reading: BTreeMap<Author, Reading>,
    /// The reads that wait on this shard until a prepared transaction is decided, each with its
    /// coordinator.
    pub waiting: BTreeSet<(ReplicaId, Read)>,
}

/// The part of a shard's state that is on disk and survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The highest timestamp at which this shard has committed a transaction or served a read. It
    /// proposes only higher timestamps, so that a snapshot never changes after it was read.
    pub latest: Stamp,
    /// The multi-version store: the values of each key, by commit timestamp. `None` is a deletion.
    pub versions: Map<Key, BTreeMap<Stamp, Option<Value>>>,
    /// The transactions that are prepared but not yet decided. Their keys are locked.
    pub prepared: Map<Transaction, Prepared>,
    /// For each client, the latest request whose transaction was decided on this shard. A late
    /// `Prepare` for that request or an earlier one is refused, so that no transaction is applied
    /// twice.
    pub decided: Map<ClientId, RequestId>,
    /// The updates that this shard coordinates, including those that it has already decided.
    pub coordinated: Map<Author, Coordinated>,
}

/// A timestamp of a hybrid logical clock: a clock reading, and a counter that orders events with
/// the same reading (Kulkarni et al. 2014).
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Stamp {
    /// The reading of the physical clock.
    pub time: Timestamp,
    /// The logical counter, which breaks ties.
    pub count: u64,
}

/// The id of an update transaction. It includes the coordinator, because a client may send the same
/// request to two coordinators.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The id of the client's request.
    pub author: Author,
    /// The shard that coordinates this attempt.
    pub coordinator: ReplicaId,
}

/// A prepared transaction. The shard must be able to commit it, at the proposed timestamp or any
/// later one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Prepared {
    /// The commit timestamp that this shard has proposed.
    pub stamp: Stamp,
    /// The transaction's reads and writes on this shard.
    pub part: Part,
}

/// The state of an update transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Coordinated {
    /// The coordinator still waits for some shards to prepare.
    Preparing {
        /// The client's operation.
        operation: Operation,
        /// The commit timestamp that each prepared shard has proposed.
        proposed: BTreeMap<ReplicaId, Stamp>,
        /// The values that the prepared shards have read.
        found: Found,
    },
    /// The coordinator has decided to commit.
    Committed {
        /// The commit timestamp, which is the highest proposal.
        at: Stamp,
        /// The reply to the client.
        outcome: Outcome,
    },
    /// The coordinator has aborted the transaction, and has given the client this reply.
    Aborted(Outcome),
}

/// The state of a read-only transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reading {
    /// The client's operation.
    pub operation: Operation,
    /// The timestamp of the snapshot, at which all shards are read.
    pub at: Stamp,
    /// The end of the uncertainty interval. A write whose timestamp is at most this clock reading
    /// may have been acknowledged before the read began, so the read has to see it.
    pub until: Timestamp,
    /// The values that shards have returned for the snapshot so far.
    pub found: Found,
}

/// The part of a read-only transaction that one shard has to serve.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Read {
    /// The id of the read-only transaction that this read belongs to.
    pub author: Author,
    /// The keys to read on this shard.
    pub keys: Vec<Key>,
    /// The timestamp of the snapshot: see [`Reading::at`].
    pub at: Stamp,
    /// The end of the uncertainty interval: see [`Reading::until`].
    pub until: Timestamp,
}

/// The timers of a shard.
#[cfg_attr(feature = "model-checking", derive(holdfast_contract::protocol::Kinds))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The shard resends its unanswered messages, because the network may have lost them.
    Repeat,
}

impl Stamp {
    /// The highest possible timestamp. A snapshot at this timestamp has the newest values.
    pub(crate) const LAST: Self = Self::last_of(Timestamp(u64::MAX));

    /// The highest timestamp that has the clock reading `time`.
    #[must_use]
    pub(crate) const fn last_of(time: Timestamp) -> Self {
        Self { time, count: u64::MAX }
    }

    /// The next timestamp to issue: it is higher than `self`, and not before the clock reading
    /// `now`.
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
    /// The values of `keys` in the snapshot at the timestamp `at`.
    pub(crate) fn snapshot(&self, keys: &[Key], at: Stamp) -> Found {
        let value = |key| self.versions.get(key)?.range(..=at).next_back()?.1.clone();
        keys.iter().map(|key| (key.clone(), value(key))).collect()
    }

    /// The highest commit timestamp among the versions of `keys`, ignoring those after `until`. It
    /// is zero if there is no such version.
    pub(crate) fn newest(&self, keys: &[Key], until: Stamp) -> Stamp {
        let versions = keys.iter().filter_map(|key| self.versions.get(key));
        let newest = versions.filter_map(|versions| versions.range(..=until).next_back());
        newest.map(|(at, _)| *at).max().unwrap_or_default()
    }

    /// Adds a version of `key` with the commit timestamp `at`.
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
