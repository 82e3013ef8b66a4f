//! The former layout of a leaderless replica, which had no `dot_base`. A recovery that is in
//! progress gets a new range of dots from its nonce.

use holdfast_models::encoding::last_field;
use holdfast_models::leaderless::{Durable, Hint, Homes, Register};
use holdfast_models::vocabulary::{Key, Map, ReplicaSet, Version};
use serde::Deserialize;

use crate::disk::journal::RegistersChange;
use crate::disk::journal::entries::Entries;

#[derive(Deserialize)]
pub(in crate::disk::journal) struct State {
    registers: Map<Key, Register>,
    hints: Map<Hint, Register>,
    issued: Map<Key, u64>,
    promised: Map<Key, Version>,
    clock: (u64, u64),
    incarnation: u64,
    homes: Homes,
    unsettled: Option<ReplicaSet>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

#[derive(Deserialize)]
pub(in crate::disk::journal) struct Change {
    registers: Entries<Key, Register>,
    hints: Entries<Hint, Register>,
    issued: Entries<Key, u64>,
    promised: Entries<Key, Version>,
    clock: (u64, u64),
    incarnation: u64,
    homes: Homes,
    unsettled: Option<ReplicaSet>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

impl From<State> for Durable {
    fn from(former: State) -> Self {
        let State {
            registers,
            hints,
            issued,
            promised,
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
        } = former;
        Self {
            registers,
            hints,
            issued,
            promised,
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
            dot_base: recovering.unwrap_or_default(),
        }
    }
}

impl From<Change> for RegistersChange {
    fn from(former: Change) -> Self {
        let Change {
            registers,
            hints,
            issued,
            promised,
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
        } = former;
        Self {
            registers,
            hints,
            issued,
            promised,
            clock,
            incarnation,
            homes,
            unsettled,
            recovering,
            dot_base: recovering.unwrap_or_default(),
        }
    }
}
