//! The former layout of a convergent replica. Its counters could not be deleted, and it kept its
//! generations and incarnations among the tombstones of sets.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_models::encoding::last_field;
use holdfast_models::multi_leader::convergent::{
    self, Answered, CellDifference, Durable, Event, Incarnation, Register, Set, Sum, Text,
};
use holdfast_models::recovery::{Attempt, Generations};
use holdfast_models::vocabulary::{ClientId, Context, Dot, Key, Map, ReplicaId};
use serde::Deserialize;

use crate::disk::journal::CellsChange;
use crate::disk::journal::entries::Entries;

/// The tombstone of this counter held the current generation, and the one before it the proposed
/// one. Both counted down from here.
const GENERATIONS: u64 = 1 << 48;

/// The tombstone of this counter plus a generation held the first dot of an incarnation.
const INCARNATIONS: u64 = 1 << 47;

#[derive(Deserialize)]
pub(in crate::disk::journal) struct State {
    taken: u64,
    time: u64,
    delivered: Context,
    seen: Context,
    cells: Map<Key, Cell>,
    removed: Map<Dot, Dot>,
    answered: Map<ClientId, Answered>,
    events: Map<Dot, Event>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

#[derive(Deserialize)]
pub(in crate::disk::journal) struct Change {
    taken: u64,
    time: u64,
    delivered: Option<Context>,
    seen: Option<Context>,
    cells: Vec<(Key, Option<CellDifference<Counter>>)>,
    removed: Entries<Dot, Dot>,
    answered: Entries<ClientId, Answered>,
    events: Entries<Dot, Event>,
    #[serde(deserialize_with = "last_field")]
    recovering: Option<u64>,
}

#[derive(Clone, Deserialize)]
struct Cell {
    register: Register,
    counter: Counter,
    set: Set,
    text: Text,
}

#[derive(Clone, Deserialize)]
struct Counter {
    sums: BTreeMap<ReplicaId, Sum>,
    given: BTreeMap<(ReplicaId, ReplicaId), u64>,
}

impl From<Counter> for convergent::Counter {
    fn from(Counter { sums, given }: Counter) -> Self {
        Self::new(sums, given)
    }
}

impl From<Cell> for convergent::Cell {
    fn from(Cell { register, counter, set, text }: Cell) -> Self {
        Self { register, counter: counter.into(), set, text }
    }
}

impl From<State> for Durable {
    fn from(former: State) -> Self {
        let State { taken, time, delivered, seen, cells, removed, answered, events, recovering } =
            former;
        Self {
            taken,
            time,
            delivered,
            seen,
            removed,
            answered,
            events,
            cells: cells.iter().map(|(key, cell)| (key.clone(), cell.clone().into())).collect(),
            incarnations: BTreeSet::new(),
            generations: Generations::default(),
            recovering: recovering.map(Attempt::first),
        }
    }
}

impl From<Change> for CellsChange {
    fn from(former: Change) -> Self {
        let Change { taken, time, delivered, seen, cells, removed, answered, events, recovering } =
            former;
        let cells = cells.into_iter().map(|(key, it)| (key, it.map(CellDifference::converted)));
        Self {
            taken,
            time,
            delivered,
            seen,
            removed,
            answered,
            events,
            cells: cells.collect(),
            incarnations: None,
            generations: None,
            recovering: recovering.map(Attempt::first),
        }
    }
}

/// Moves the generations and the incarnations into their fields.
pub(in crate::disk::journal) fn migrated(mut durable: Durable) -> Durable {
    let removed = durable.removed.clone();
    for (row, value) in removed.iter().filter(|(row, _)| row.counter >= INCARNATIONS) {
        durable.removed.remove(row);
        let number = GENERATIONS.saturating_sub(value.counter);
        match GENERATIONS.saturating_sub(row.counter) {
            0 => durable.generations.current = number,
            1 => durable.generations.proposed = number,
            _ => {
                let (replica, generation) = (row.replica, row.counter - INCARNATIONS);
                durable.incarnations.insert(Incarnation {
                    replica,
                    generation,
                    first: value.counter,
                });
            }
        }
    }
    durable
}
