//! Moves the explored states to disk when memory is short. New successors are then compared with
//! the states on disk later, in large batches. This is delayed duplicate detection (Korf:
//! *Best-first frontier search with delayed duplicate detection*, AAAI 2004).
//!
//! Successors are collected in their usual order, without duplicates, until memory is full or a
//! level is complete. They are then sorted, and compared with all states on disk in one pass. The
//! new states get their numbers in the original order, as they would in a search in memory. So
//! spilling changes no state numbers, counts or paths.

use std::ops::Range;
use std::path::Path;

use super::archive::Archive;
use super::rows::digest;
use super::states::States;
use super::table::{Growth, Table};
use super::visited::Visited;
use crate::supervisor::{Cause, LEAST_ROOM};

/// The memory for sorting a row: its digest, its number, and whether it is known.
const SORTING: usize = size_of::<(u64, u32)>() + size_of::<bool>();

/// The number of rows that are sorted at a time while states move to disk, when memory is short.
const SLICE: usize = 1 << 17;

/// The memory for successors that wait for comparison.
pub(crate) struct Room {
    bytes: usize,
    /// The resident memory of the process after the last comparison.
    resident: u64,
}

impl Room {
    /// Room for `bytes`.
    pub(crate) const fn new(bytes: usize) -> Self {
        Self { bytes, resident: 0 }
    }

    /// Whether `bytes` of successors fill the room. If memory is short, the tables of parts have
    /// grown, and the room shrinks permanently. A comparison frees memory that stays resident, so a
    /// shortage counts only if `resident` has grown since then.
    pub(crate) fn is_full(&mut self, bytes: usize, resident: u64, is_short: bool) -> bool {
        let has_grown_into = is_short && resident > self.resident && bytes >= LEAST_ROOM;
        if has_grown_into {
            self.resident = resident;
            self.bytes = self.bytes.min(bytes / 4 * 3);
        }
        has_grown_into || bytes > self.bytes
    }
}

impl Visited {
    pub(crate) const fn is_on_disk(&self) -> bool {
        self.archive.is_some()
    }

    pub(crate) fn bytes_on_disk(&self) -> u64 {
        self.archive.as_ref().map_or(0, Archive::bytes_on_disk)
    }

    /// Moves all states to files in `folder`.
    ///
    /// # Errors
    /// If the disk is full, or fails. Then the states are still in memory, but no more can be
    /// added.
    pub(crate) fn spill(&mut self, folder: &Path) -> Result<(), Cause> {
        let columns = self.rows.columns();
        let tables = self.tables.len();
        self.tables.clear();
        let mut archive = Archive::new(folder, columns)?;
        let mut row = vec![0; columns];
        for start in (0..self.rows.len()).step_by(SLICE) {
            let mut sorted = Vec::new();
            for index in start..self.rows.len().min(start + SLICE) {
                self.rows.read(index, &mut row);
                sorted.push((digest(&row), index as u32));
                archive.push(&row)?;
            }
            sorted.sort_unstable();
            archive.add_run(&self.rows, &sorted)?;
        }
        archive.parent_bits = std::mem::take(&mut self.parent_bits);
        self.rows = States::new(columns, false);
        self.tables = (0..tables).map(|_| Table::new(Growth::Usual)).collect();
        self.archive = Some(archive);
        Ok(())
    }

    /// Loads `states` into memory, if they are on disk.
    ///
    /// # Errors
    /// If the disk fails.
    pub(crate) fn open(&mut self, states: Range<usize>) -> Result<(), Cause> {
        self.archive.as_mut().map_or(Ok(()), |archive| archive.open(states))
    }

    /// The memory for finding the new states, in bytes.
    pub(crate) fn bytes_to_settle(&self) -> usize {
        let tables: usize = self.tables.iter().map(Table::bytes).sum();
        self.rows.bytes() + tables + self.rows.len() * SORTING
    }

    /// Finds the new states among the successors, and gives them numbers. Without states on disk
    /// this has happened already.
    ///
    /// # Errors
    /// If the disk is full, or fails.
    pub(crate) fn settle(&mut self) -> Result<(), Cause> {
        let Self { rows, tables, parent_bits, archive: Some(archive), .. } = self else {
            return Ok(());
        };
        let mut row = vec![0; rows.columns()];
        let mut reached: Vec<_> = (0..rows.len() as u32)
            .map(|index| {
                rows.read(index as usize, &mut row);
                (digest(&row), index)
            })
            .collect();
        reached.sort_unstable();
        let known = archive.look_for(rows, &reached)?;
        reached.retain(|(_, index)| !known[*index as usize]);
        archive.add_run(rows, &reached)?;
        let mut next = 0;
        for is_child in std::mem::take(parent_bits).iter() {
            next += usize::from(is_child);
            if is_child && known[next - 1] {
                continue;
            }
            // The bit comes first, because a state whose block cannot be written stays in memory.
            archive.parent_bits.push(is_child);
            if is_child {
                rows.read(next - 1, &mut row);
                archive.push(&row)?;
            }
        }
        *rows = States::new(rows.columns(), false);
        tables.iter_mut().for_each(|table| *table = Table::new(Growth::Usual));
        Ok(())
    }

    /// Reads a state from memory or disk.
    ///
    /// # Errors
    /// If the disk fails.
    pub(crate) fn fetch(&mut self, index: usize, row: &mut [u32]) -> Result<(), Cause> {
        self.open(index..index + 1)?;
        self.read(index, row);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    #[test]
    fn room_shrinks_when_parts_grow() {
        let mut room = Room::new(40 << 20);
        assert!(!room.is_full(40 << 20, 100 * MIB, false), "it is just enough");
        assert!(room.is_full((40 << 20) + 1, 100 * MIB, false), "that is more");
        assert!(room.is_full(20 << 20, 120 * MIB, true), "memory is short");
        assert!(!room.is_full(15 << 20, 120 * MIB, true), "what was free again is used again");
        assert!(room.is_full((15 << 20) + 1, 120 * MIB, true), "but only three quarters of it");
        assert!(room.is_full(8 << 20, 121 * MIB, true), "parts have grown again");
        assert!(room.is_full((6 << 20) + 1, 100 * MIB, false), "and keep what they took");
    }

    #[test]
    fn there_is_always_a_minimum_of_room() {
        let mut room = Room::new(40 << 20);
        assert!(!room.is_full(LEAST_ROOM - 1, 200 * MIB, true));
    }
}
