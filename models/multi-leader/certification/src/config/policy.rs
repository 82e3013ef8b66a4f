//! The configuration: one rule for each decision. Rules are values, so that two configurations can differ in a
//! single rule.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_single_leader::{Notice, SingleLeader};
use serde::Serialize;

/// Replicas that all execute transactions, and certify them in the order of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Certification {
    /// The log: its leader orders transactions, and its acknowledgement rule decides when they are
    /// durable.
    pub log: SingleLeader,
    /// Which keys of a transaction no other one may have written concurrently.
    pub certificate: Certificate,
    /// The snapshot of a transaction.
    pub snapshot: SnapshotRule,
    /// The safeguards that are on. A node has all of them.
    pub safeguards: Safeguards,
}

impl Certification {
    /// Write sets are compared, transactions begin with the local snapshot, and a majority acknowledges
    /// the log. Scenarios say how they differ.
    #[must_use]
    pub const fn write_sets(replicas: u8) -> Self {
        Self::over(SingleLeader::majority(replicas))
    }

    /// The same over another log. Clients wait at any replica, so followers learn the commit index at
    /// once.
    #[must_use]
    pub const fn over(log: SingleLeader) -> Self {
        Self {
            log: SingleLeader { notice: Notice::AtOnce, ..log },
            certificate: Certificate::Writes,
            snapshot: SnapshotRule::Local,
            safeguards: Safeguards::ALL,
        }
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Which keys no other transaction may have written between a transaction's snapshot and its place in the
/// log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Certificate {
    /// The keys that it writes: snapshot isolation.
    Writes,
    /// The keys that it reads or writes: serializability.
    ReadsAndWrites,
}

/// The snapshot of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum SnapshotRule {
    /// What the replica has applied, if that includes what the session has seen.
    Local,
    /// Everything that was acknowledged when the transaction was requested.
    Barrier,
}
