//! Computes the *core* of a state, which is the state without its messages in flight. The module
//! also has the tables that number the states of the merged search, which explores all states with
//! the same core as one.

use hashbrown::HashTable;

use super::Model;
use crate::store::cache::entry;
use crate::store::rows::{are_same, digest};
use crate::symmetry::orbit::Representatives;

/// Rows, numbered in the order in which they were added.
pub(super) struct Numbered {
    columns: usize,
    rows: Vec<u32>,
    table: HashTable<u32>,
}

impl Numbered {
    pub(super) const fn new(columns: usize) -> Self {
        Self { columns, rows: Vec::new(), table: HashTable::new() }
    }

    pub(super) fn len(&self) -> usize {
        self.table.len()
    }

    pub(super) fn row(&self, number: u32) -> &[u32] {
        &self.rows[number as usize * self.columns..][..self.columns]
    }

    pub(super) fn find(&self, row: &[u32]) -> Option<u32> {
        self.table.find(spread(row), |number| are_same(self.row(*number), row)).copied()
    }

    /// Adds a row that is not there yet, and returns its number.
    pub(super) fn add(&mut self, row: &[u32]) -> u32 {
        let Self { columns, rows, table } = self;
        let number = u32::try_from(table.len()).expect("budgets end a search before 2^32 rows");
        rows.extend_from_slice(row);
        let rehash = |number: &u32| spread(&rows[*number as usize * *columns..][..*columns]);
        table.insert_unique(spread(row), number, rehash);
        number
    }

    pub(super) fn bytes(&self) -> usize {
        self.rows.len() * size_of::<u32>() + self.table.allocation_size()
    }
}

/// The table uses both ends of a hash, and only the upper end of a digest is well mixed.
fn spread(row: &[u32]) -> u64 {
    let digest = digest(row);
    digest ^ digest >> 32
}

/// Finds the cores of rows, for one thread.
pub(super) struct Stripper<'a> {
    model: Model<'a>,
    /// For each column and part, the same part without messages.
    emptied: Vec<Vec<u32>>,
    pub(super) representatives: Option<Representatives<'a>>,
}

/// No part has this number.
const UNKNOWN: u32 = u32::MAX;

impl<'a> Stripper<'a> {
    pub(super) fn new(model: Model<'a>) -> Self {
        let emptied = vec![Vec::new(); model.parts.replicas() + 1];
        Self { model, emptied, representatives: model.symmetry.map(Representatives::new) }
    }

    /// Writes the core of `row` to `core`. With symmetry, that is the representative of the core,
    /// and the result is the renaming that leads to it. 0 is the identity.
    pub(super) fn strip(&mut self, row: &[u32], core: &mut [u32]) -> usize {
        core.copy_from_slice(row);
        for (column, (known, part)) in self.emptied.iter_mut().zip(&mut *core).enumerate() {
            let emptied = entry(known, *part as usize, UNKNOWN);
            if *emptied == UNKNOWN {
                *emptied = self.model.inboxes.emptied(column, *part);
            }
            *part = *emptied;
        }
        self.representatives.as_mut().map_or(0, |it| it.represent(core))
    }
}
