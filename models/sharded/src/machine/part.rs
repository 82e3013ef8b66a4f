//! Computes the read set and the write set of a transaction, and splits them among the shards.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Sharded;
use holdfast_contract::vocabulary::{Key, Operation, Outcome, ReplicaId, Value};

/// The value that a transaction has read for each key. `None` means that the key is absent.
pub type Found = BTreeMap<Key, Option<Value>>;

/// The reads and writes of a transaction: either all of them, or those on one shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Part {
    /// The keys to read.
    pub reads: Vec<Key>,
    /// The keys to write, with their new values; `None` is a deletion.
    pub writes: Vec<(Key, Option<Value>)>,
}

impl Part {
    /// All reads and writes of a client's operation, or `None` if this protocol does not support
    /// the operation.
    pub(crate) fn of(operation: &Operation) -> Option<Self> {
        let (reads, writes) = match operation {
            Operation::Read { key } => (vec![key.clone()], Vec::new()),
            Operation::Write { key, value } => {
                (Vec::new(), vec![(key.clone(), Some(value.clone()))])
            }
            Operation::Delete { key } => (Vec::new(), vec![(key.clone(), None)]),
            Operation::Transact { reads, writes, unchanged } if unchanged.is_empty() => {
                (reads.clone(), writes.clone())
            }
            Operation::Transact { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => return None,
        };
        Some(Self { reads, writes })
    }

    /// Splits the reads and writes of a client's operation by the shard that stores each key.
    pub(crate) fn by_shard(operation: &Operation, policy: &Sharded) -> BTreeMap<ReplicaId, Self> {
        let mut parts = BTreeMap::<_, Self>::new();
        let whole = Self::of(operation).unwrap_or_default();
        for key in whole.reads {
            parts.entry(policy.shard(&key)).or_default().reads.push(key);
        }
        for (key, value) in whole.writes {
            parts.entry(policy.shard(&key)).or_default().writes.push((key, value));
        }
        parts
    }

    fn keys(&self) -> impl Iterator<Item = &Key> {
        self.reads.iter().chain(self.writes.iter().map(|(key, _)| key))
    }

    /// Whether two transactions conflict, because their reads and writes have a key in common.
    /// Reads lock their keys just as writes do.
    pub(crate) fn meets(&self, other: &Self) -> bool {
        self.keys().any(|key| other.keys().any(|locked| locked == key))
    }

    /// Whether this part writes any of `keys`.
    pub(crate) fn writes_any(&self, keys: &[Key]) -> bool {
        self.writes.iter().any(|(key, _)| keys.contains(key))
    }
}

/// The outcome of a successful `operation` that has read the values in `found`.
pub(crate) fn outcome(operation: &Operation, found: &Found) -> Outcome {
    let value = |key: &Key| found.get(key).cloned().flatten();
    match operation {
        Operation::Read { key } => Outcome::Found(value(key)),
        Operation::Transact { reads, .. } => Outcome::Transacted(reads.iter().map(value).collect()),
        Operation::Write { .. }
        | Operation::Delete { .. }
        | Operation::Add { .. }
        | Operation::CompareAndSet { .. }
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => Outcome::Done,
    }
}
