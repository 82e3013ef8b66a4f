//! Defines the configuration, with one field for each design decision. A scenario can change a
//! single field to show what that decision is for.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::{Key, ReplicaId};
use serde::Serialize;

/// The configuration of the sharded protocol, in which transactions span several shards and each
/// shard is a single replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Sharded {
    /// The number of shards.
    pub replicas: u8,
    /// The timestamp at which a shard commits its part of a transaction.
    pub commit: CommitRule,
    /// Whether reads wait for prepared transactions.
    pub read: ReadRule,
    /// The bound on clock skew that reads assume, in ticks.
    pub uncertainty: u64,
    /// The safeguards that are switched on.
    pub safeguards: Safeguards,
}

impl Sharded {
    /// The correct configuration, from which scenarios deviate: all shards commit at the same
    /// timestamp, reads wait for prepared transactions, and clocks are assumed to differ by at most
    /// one tick.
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

    /// The shard that stores `key`, chosen by the key's last byte. With several shards, `x` and `y`
    /// are therefore on different ones.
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

/// The timestamp at which a shard commits its part of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum CommitRule {
    /// The highest timestamp that any shard of the transaction has proposed.
    Latest,
    /// The timestamp that the shard itself has proposed. A reader may then see only part of a
    /// transaction.
    Own,
}

/// Whether reads wait for prepared transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// A read waits for every prepared transaction that may commit early enough to be visible to
    /// it.
    Waits,
    /// A read ignores prepared transactions, and returns what the shard has committed so far.
    Heedless,
}
