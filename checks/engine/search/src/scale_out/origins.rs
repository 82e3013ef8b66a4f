//! Helps the peers of a distributed search to translate each other's numbers for the parts of
//! states. Each peer numbers the parts, such as a replica's state, in its own way. For each number,
//! this module records an *origin*, which is a state with a successor that contains the number. A
//! peer sends the origin and its successors (a dictionary entry) to another peer, which recomputes
//! the successors to learn what the number refers to.

use crate::step::dictionary::{DictionaryEntry, DictionarySender, Successors};
use crate::store::cache::entry;

/// For each number, a state with a successor that has this number. The numbers of that state were
/// known before.
pub(super) struct Origins {
    columns: usize,
    /// The states, one after the other.
    rows: Vec<u32>,
    /// For each column and number, the index of its state plus one; 0 for numbers without an
    /// origin.
    of: Vec<Vec<u32>>,
}

/// The origin of numbers in the initial state, which all peers know.
const KNOWN: u32 = u32::MAX;

impl Origins {
    pub(super) fn new(initial: &[u32]) -> Self {
        let columns = initial.len() - 1;
        let known = initial[..columns].iter().map(|id| {
            let mut of = vec![0; *id as usize + 1];
            of[*id as usize] = KNOWN;
            of
        });
        Self { columns: initial.len(), rows: Vec::new(), of: known.collect() }
    }

    /// Records that `next` is a successor of `row`.
    pub(super) fn note(&mut self, row: &[u32], next: &[u32]) {
        for (column, of) in self.of.iter_mut().enumerate() {
            let id = next[column] as usize;
            if next[column] == row[column] || *entry(of, id, 0) != 0 {
                continue;
            }
            let is_last = self.rows.len().checked_sub(row.len());
            if is_last.is_none_or(|last| self.rows[last..] != *row) {
                self.rows.extend_from_slice(row);
            }
            of[id] = u32::try_from(self.rows.len() / row.len()).expect("fewer than 2^32 parts");
        }
    }

    /// Adds all dictionary entries to `teller` that explain `row`.
    pub(super) fn explain(
        &self,
        row: &[u32],
        teller: &mut DictionarySender,
        successors: &mut Successors<'_>,
        mut told: impl FnMut(DictionaryEntry),
    ) {
        let mut unclear = vec![row.to_vec()];
        while let Some(row) = unclear.last() {
            let Some((column, id)) = teller.untold(row) else {
                unclear.pop();
                continue;
            };
            let origin = self.of[column][id as usize] as usize;
            assert!(origin != 0 && origin != KNOWN as usize, "numbers come from somewhere");
            let origin = &self.rows[(origin - 1) * self.columns..origin * self.columns];
            if teller.has_told(origin) {
                told(teller.tell(origin, successors));
                assert!(teller.untold(row) != Some((column, id)), "a lesson tells what it is for");
            } else {
                unclear.push(origin.to_vec());
            }
        }
    }

    pub(super) fn bytes(&self) -> usize {
        let numbers = self.of.iter().map(Vec::capacity).sum::<usize>() + self.rows.capacity();
        numbers * size_of::<u32>()
    }
}
