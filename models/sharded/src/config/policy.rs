//! The configuration: one rule for each decision. Rules are values, so that two configurations can differ in a
//! single rule.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::{Key, ReplicaId};
use serde::Serialize;

/// Shards of one replica each, with transactions over several of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Sharded {
    /// The number of shards.
    pub replicas: u8,
    /// Commit rule: the time at which a shard applies its part of a transaction.
    pub commit: CommitRule,
    /// Read rule: whether reads wait for prepared transactions.
    pub read: ReadRule,
    /// By how many ticks two clocks may differ, as readers assume.
    pub uncertainty: u64,
    /// The safeguards that are on.
    pub safeguards: Safeguards,
}

impl Sharded {
    /// One commit time for all shards, readers that wait, and clocks that differ by at most one tick. Scenarios say
    /// how they differ.
    #[must_use]
    pub const fn one_time(replicas: u8) -> Self {
        Self {
            replicas,
            commit: CommitRule::Latest,
            read: ReadRule::Waits,
            uncertainty: 1,
            safeguards: Safeguards::ALL,
        }
    }

    /// The shard of `key`. Keys that end in neighbouring letters are on different shards.
    #[must_use]
    pub fn shard(&self, key: &Key) -> ReplicaId {
        ReplicaId(key.as_bytes().last().map_or(0, |last| last % self.replicas))
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Commit rule: the time at which a shard applies its part of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum CommitRule {
    /// The latest time that a shard of the transaction has proposed.
    Latest,
    /// The time that this shard has proposed.
    Own,
}

/// Read rule: whether reads wait for prepared transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// They wait for every transaction that may commit at a time that they have to see.
    Waits,
    /// They show what is committed.
    Heedless,
}
