//! The policies of certification. Each design choice is one field of the configuration, so that
//! scenarios can compare two configurations that differ in a single choice.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_single_leader::{Notice, SingleLeader};
use serde::Serialize;

/// The configuration of certification, in which every replica executes transactions and checks them
/// for conflicts in the order of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Certification {
    /// The configuration of the log. The log's leader orders the transactions, and the log's
    /// acknowledgement rule determines when they are durable.
    pub log: SingleLeader,
    /// Which of a transaction's keys are checked for conflicts with concurrent transactions.
    pub certificate: Certificate,
    /// How recent the snapshot that a transaction reads has to be.
    pub snapshot: SnapshotRule,
    /// The safety mechanisms that are enabled. Nodes enable all of them, and only the model checker
    /// turns some off.
    pub safeguards: Safeguards,
}

impl Certification {
    /// The base configuration: only written keys are checked for conflicts, transactions read the
    /// local snapshot, and the log commits an entry once a majority has stored it. Scenarios start
    /// from this configuration, and change the policy that they examine.
    #[must_use]
    pub const fn write_sets(replicas: u8) -> Self {
        Self::over(SingleLeader::majority(replicas))
    }

    /// The same configuration as `write_sets`, but with the given settings for the log. The leader
    /// is set to announce each new commit index at once, because clients also wait for their
    /// outcomes at followers.
    #[must_use]
    pub const fn over(log: SingleLeader) -> Self {
        Self {
            log: SingleLeader { notice: Notice::AtOnce, ..log },
            certificate: Certificate::Writes,
            snapshot: SnapshotRule::Local,
            safeguards: Safeguards::ALL,
        }
    }

    /// Whether `safeguard` is enabled.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Which of a transaction's keys are checked for conflicts. The transaction aborts if another
/// transaction writes one of these keys between its snapshot and its own entry in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Certificate {
    /// The keys that the transaction writes. This gives snapshot isolation.
    Writes,
    /// The keys that the transaction reads or writes. This gives serializability.
    ReadsAndWrites,
}

/// How recent the snapshot that a transaction reads has to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum SnapshotRule {
    /// The snapshot is the replica's applied state. The transaction waits only until that state
    /// includes everything that the client's session has already seen.
    Local,
    /// The snapshot includes every write that was acknowledged before the request arrived. The
    /// replica has to ask the leader first (a read barrier).
    Barrier,
}
