//! The configuration: one rule for each decision. Rules are values, so that two configurations can differ in a
//! single rule.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::ReplicaId;
use serde::Serialize;

/// Replicas that all accept updates, and lock a key at all replicas first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Locking {
    /// The number of replicas.
    pub replicas: u8,
    /// Conflict rule: what happens to a transaction whose key is locked by another one.
    pub conflict: Conflict,
    /// How long a lock lasts.
    pub life: LockLife,
    /// Read rule: whether reads respect prepared transactions.
    pub read: ReadRule,
    /// The safeguards that are on. A node has all of them.
    pub safeguards: Safeguards,
}

impl Locking {
    /// Wait-die, locks without expiry, and readers that are refused while a key is prepared to change.
    /// Scenarios say how they differ.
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

    /// The ids of all replicas but `me`.
    pub fn others(&self, me: ReplicaId) -> impl Iterator<Item = ReplicaId> + use<> {
        self.ids().filter(move |id| *id != me)
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }
}

/// Conflict rule: what happens to a transaction whose key is locked by another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Conflict {
    /// It waits. Two may wait for each other (deadlock).
    Wait,
    /// It waits if it is the older, and is aborted otherwise (Rosenkrantz, Stearns & Lewis 1978,
    /// wait-die).
    WaitDie,
    /// It is aborted.
    Die,
}

/// How long a lock lasts whose holder is not prepared yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum LockLife {
    /// Until its holder releases it, or is suspected to be down.
    UntilReleased,
    /// So many ticks of the clock of the replica that granted it, if another transaction wants the key.
    Ticks(u64),
}

/// Read rule: whether reads respect prepared transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum ReadRule {
    /// The local value; a refusal while the key is prepared to change.
    Respectful,
    /// The local value, always.
    Heedless,
}
