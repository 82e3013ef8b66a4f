//! The policies of the locking protocol. Each design choice is one field of the configuration, so
//! that scenarios can compare two configurations that differ in a single choice.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// The configuration of the locking protocol, in which every replica accepts updates and first
/// locks the key at all replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Locking {
    /// The number of replicas.
    pub replicas: u8,
    /// What happens to a transaction that finds its key locked by another transaction.
    pub conflict: Conflict,
    /// Whether locks expire, and after how long.
    pub life: LockLife,
    /// Whether a read is refused while a transaction is prepared for its key.
    pub read: ReadRule,
    /// The safety mechanisms that are enabled. Nodes enable all of them, and only the model checker
    /// turns some off.
    pub safeguards: Safeguards,
}

impl Locking {
    /// The default configuration: conflicts are resolved by wait-die, locks do not expire, and
    /// reads of a prepared key are refused. Scenarios start from this configuration, and change the
    /// policy that they examine.
    #[must_use]
    pub const fn wait_die(replicas: u8) -> Self {
        Self {
            replicas,
            conflict: Conflict::WaitDie,
            life: LockLife::UntilReleased,
            read: ReadRule::Respectful,
            safeguards: Safeguards::ALL,
        }
    }

    /// The ids of all replicas.
    pub fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// The ids of all replicas except `me`.
    pub fn others(&self, me: ReplicaId) -> impl Iterator<Item = ReplicaId> + use<> {
        self.ids().filter(move |id| *id != me)
    }

    /// Whether `safeguard` is enabled.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// What happens to a transaction that finds its key locked by another transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Conflict {
    /// The transaction waits for the lock. Two transactions can then wait for each other, which is
    /// a deadlock.
    Wait,
    /// The transaction waits if it is older than the lock's holder, and is aborted otherwise. This
    /// prevents deadlocks (Rosenkrantz, Stearns & Lewis 1978, wait-die).
    WaitDie,
    /// The transaction is aborted, whatever its age.
    Die,
}

/// How long a lock lasts before its transaction prepares. A prepared transaction always keeps its
/// key until the decision arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum LockLife {
    /// The lock lasts until its transaction releases it, or until the transaction's coordinator is
    /// suspected to be down.
    UntilReleased,
    /// The lock expires after this many ticks on the clock of the replica that granted it. The
    /// holder loses an expired lock only if another transaction asks for the key.
    Ticks(u64),
}

/// Whether a read is refused while a transaction is prepared for its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// A read returns the local value, but is refused while a transaction is prepared for the key.
    /// Reads are then linearizable.
    Respectful,
    /// A read always returns the local value, which may be stale.
    Heedless,
}
