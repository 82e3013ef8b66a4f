//! Defines the records with which the convergent (CRDT) protocol writes changes of its durable
//! state to disk.

use std::collections::BTreeSet;

use holdfast_models::multi_leader::convergent::{
    Answered, Cell, CellDifference, Durable, Event, Incarnation,
};
use holdfast_models::recovery::{Attempt, Generations};
use holdfast_models::vocabulary::{ClientId, Context, Dot, Key, Map};
use serde::{Deserialize, Deserializer, Serialize};

use super::entries::{Entries, entries, with};
use super::{Journal, former};

/// The difference between two durable states. It lists the changed and removed keys of each map,
/// with only the changed part of each value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CellsChange {
    pub(super) taken: u64,
    pub(super) time: u64,
    pub(super) delivered: Option<Context>,
    pub(super) seen: Option<Context>,
    pub(super) cells: Vec<(Key, Option<CellDifference>)>,
    pub(super) removed: Entries<Dot, Dot>,
    pub(super) answered: Entries<ClientId, Answered>,
    pub(super) events: Entries<Dot, Event>,
    pub(super) incarnations: Option<BTreeSet<Incarnation>>,
    /// The generations, if they have changed.
    pub(super) generations: Option<Generations>,
    pub(super) recovering: Option<Attempt>,
}

impl Journal for Durable {
    type Change = CellsChange;

    fn change(&self, later: &Self) -> CellsChange {
        let nothing = Cell::default();
        let cells = self.cells.differences(&later.cells).map(|(key, after)| {
            let before = self.cells.get(key).unwrap_or(&nothing);
            (key.clone(), after.map(|after| before.difference(after)))
        });
        CellsChange {
            taken: later.taken,
            time: later.time,
            delivered: (self.delivered != later.delivered).then(|| later.delivered.clone()),
            seen: (self.seen != later.seen).then(|| later.seen.clone()),
            cells: cells.collect(),
            removed: entries(&self.removed, &later.removed),
            answered: entries(&self.answered, &later.answered),
            events: entries(&self.events, &later.events),
            incarnations: (self.incarnations != later.incarnations)
                .then(|| later.incarnations.clone()),
            generations: (self.generations != later.generations).then_some(later.generations),
            recovering: later.recovering,
        }
    }

    fn changed(self, change: CellsChange) -> Result<Self, String> {
        let CellsChange {
            taken,
            time,
            delivered,
            seen,
            cells,
            removed,
            answered,
            events,
            incarnations,
            generations,
            recovering,
        } = change;
        Ok(Self {
            taken,
            time,
            delivered: delivered.unwrap_or(self.delivered),
            seen: seen.unwrap_or(self.seen),
            cells: changed_cells(self.cells, cells)?,
            removed: with(self.removed, removed),
            answered: with(self.answered, answered),
            events: with(self.events, events),
            incarnations: incarnations.unwrap_or(self.incarnations),
            generations: generations.unwrap_or(self.generations),
            recovering,
        })
    }

    fn former<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        former::convergent::State::deserialize(bytes).map(Into::into)
    }

    fn former_change<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self::Change, D::Error> {
        former::convergent::Change::deserialize(bytes).map(Into::into)
    }

    fn migrated(self) -> Self {
        former::convergent::migrated(self)
    }
}

fn changed_cells(
    mut cells: Map<Key, Cell>,
    changes: Vec<(Key, Option<CellDifference>)>,
) -> Result<Map<Key, Cell>, String> {
    for (key, difference) in changes {
        let cell = match difference {
            None => None,
            Some(difference) => {
                let before = cells.get(&key).cloned().unwrap_or_default();
                let after = before.after_difference(difference);
                let wrong = || format!("a change of more of the text at {key} than there is");
                Some(after.ok_or_else(wrong)?)
            }
        };
        cells.set(key, cell);
    }
    Ok(cells)
}
