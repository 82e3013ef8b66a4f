//! Defines the records with which the home-region protocol writes changes of its durable state to
//! disk.

use std::collections::BTreeMap;

use holdfast_models::encoding::last_field;
use holdfast_models::multi_leader::home_region::{Answered, Durable, Entry, Record};
use holdfast_models::vocabulary::{ClientId, Key, ReplicaId};
use serde::{Deserialize, Serialize};

use super::Journal;
use super::entries::{Entries, entries, with};

/// The difference between two durable states.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionChange {
    time: u64,
    applied: BTreeMap<ReplicaId, u64>,
    closed: BTreeMap<ReplicaId, u64>,
    records: Entries<Key, Record>,
    answered: Entries<ClientId, Answered>,
    entries: Entries<u64, Entry>,
    #[serde(deserialize_with = "last_field")]
    doubt: Option<u64>,
}

impl Journal for Durable {
    type Change = RegionChange;

    fn change(&self, later: &Self) -> RegionChange {
        RegionChange {
            time: later.time,
            applied: later.applied.clone(),
            closed: later.closed.clone(),
            records: entries(&self.records, &later.records),
            answered: entries(&self.answered, &later.answered),
            entries: entries(&self.entries, &later.entries),
            doubt: later.doubt,
        }
    }

    fn changed(self, change: RegionChange) -> Result<Self, String> {
        let RegionChange { time, applied, closed, records, answered, entries, doubt } = change;
        Ok(Self {
            time,
            applied,
            closed,
            records: with(self.records, records),
            answered: with(self.answered, answered),
            entries: with(self.entries, entries),
            doubt,
        })
    }
}
