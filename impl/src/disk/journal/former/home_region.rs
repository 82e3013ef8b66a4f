//! The former layout of a home region, which kept its generations in the client table.

use std::collections::BTreeMap;

use holdfast_models::encoding::last_field;
use holdfast_models::multi_leader::home_region::{self, Answered, Durable, Entry, Record};
use holdfast_models::recovery::{Attempt, Generations};
use holdfast_models::vocabulary::{ClientId, Key, Map, ReplicaId};
use serde::Deserialize;

use crate::disk::journal::entries::Entries;
use crate::disk::journal::home_region::{RecordChange, RegionChange};

/// The clients whose last requests were the current and the proposed generation.
const GENERATIONS: [ClientId; 2] = [ClientId(u64::MAX), ClientId(u64::MAX - 1)];

#[derive(Deserialize)]
pub(in crate::disk::journal) struct State {
    time: u64,
    applied: BTreeMap<ReplicaId, u64>,
    closed: BTreeMap<ReplicaId, u64>,
    records: Map<Key, Record>,
    answered: Map<ClientId, Answered>,
    entries: Map<u64, Entry>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

#[derive(Deserialize)]
pub(in crate::disk::journal) struct Change {
    time: u64,
    applied: BTreeMap<ReplicaId, u64>,
    closed: BTreeMap<ReplicaId, u64>,
    records: Vec<(Key, RecordChange)>,
    answered: Entries<ClientId, Answered>,
    entries: Entries<u64, Entry>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

impl From<State> for Durable {
    fn from(former: State) -> Self {
        let State { time, applied, closed, records, answered, entries, recovering } = former;
        Self {
            time,
            applied,
            closed,
            records,
            answered,
            entries,
            generations: Generations::default(),
            recovering: recovering.map(Attempt::first),
        }
    }
}

impl From<Change> for RegionChange {
    fn from(former: Change) -> Self {
        let Change { time, applied, closed, records, answered, entries, recovering } = former;
        Self {
            time,
            applied,
            closed,
            records,
            answered,
            entries,
            generations: None,
            recovering: recovering.map(Attempt::first),
        }
    }
}

/// Moves the generations into their field. A `Move` entry has a copy of the client table too.
pub(in crate::disk::journal) fn migrated(mut durable: Durable) -> Durable {
    let number = |client| durable.answered.get(&client).map_or(0, |it| it.request.0);
    let [current, proposed] = GENERATIONS.map(number);
    durable.generations = Generations { current, proposed };
    let strip = |table: &mut Map<_, _>| GENERATIONS.iter().for_each(|it| table.remove(it));
    strip(&mut durable.answered);
    for (number, entry) in durable.entries.clone().iter() {
        let mut entry = entry.clone();
        if let home_region::Change::Move { answered, .. } = &mut entry.change {
            strip(answered);
            durable.entries.insert(*number, entry);
        }
    }
    durable
}
