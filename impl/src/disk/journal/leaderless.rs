//! Defines the records with which the leaderless protocol writes changes of its durable state to
//! disk.

use holdfast_models::leaderless::{Durable, Hint, Homes, Register};
use holdfast_models::vocabulary::{Key, ReplicaSet, Version};
use serde::{Deserialize, Deserializer, Serialize};

use super::entries::{Entries, entries, with};
use super::{Journal, former};

/// The difference between two durable states. It lists the changed and removed keys of each map.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistersChange {
    pub(super) registers: Entries<Key, Register>,
    pub(super) hints: Entries<Hint, Register>,
    pub(super) issued: Entries<Key, u64>,
    pub(super) dot_base: u64,
    pub(super) promised: Entries<Key, Version>,
    pub(super) clock: (u64, u64),
    pub(super) incarnation: u64,
    pub(super) homes: Homes,
    pub(super) unsettled: Option<ReplicaSet>,
    pub(super) recovering: Option<u64>,
}

impl Journal for Durable {
    type Change = RegistersChange;

    fn change(&self, later: &Self) -> RegistersChange {
        RegistersChange {
            registers: entries(&self.registers, &later.registers),
            hints: entries(&self.hints, &later.hints),
            issued: entries(&self.issued, &later.issued),
            dot_base: later.dot_base,
            promised: entries(&self.promised, &later.promised),
            clock: later.clock,
            incarnation: later.incarnation,
            homes: later.homes,
            unsettled: later.unsettled,
            recovering: later.recovering,
        }
    }

    fn changed(self, change: RegistersChange) -> Result<Self, String> {
        let RegistersChange {
            registers,
            hints,
            issued,
            dot_base,
            promised,
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
        } = change;
        if incarnation < self.incarnation {
            let before = self.incarnation;
            return Err(format!("a change of incarnation {incarnation}, where {before} was"));
        }
        Ok(Self {
            registers: with(self.registers, registers),
            hints: with(self.hints, hints),
            issued: with(self.issued, issued),
            dot_base,
            promised: with(self.promised, promised),
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
        })
    }

    fn former<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        former::leaderless::State::deserialize(bytes).map(Into::into)
    }

    fn former_change<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self::Change, D::Error> {
        former::leaderless::Change::deserialize(bytes).map(Into::into)
    }
}
