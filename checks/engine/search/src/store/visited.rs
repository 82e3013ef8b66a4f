//! The set of visited states, with the parent of each. States are numbered in the order in which a
//! single-threaded search would find them.

use std::hint::black_box;

use super::archive::Archive;
use super::batch::Batch;
use super::bits::Bits;
use super::rows::{are_same, digest};
use super::states::States;
use super::table::{Growth, MOST_ROWS, Table};
use crate::found::Row;
use crate::supervisor::Cause;
use crate::threads::Threads;

/// The number of rows that are looked up together, so that cache misses overlap.
const GROUP: usize = 64;

/// The number of rows whose digests are computed together when tables grow.
const DIGESTED: usize = 1 << 16;

/// The set of all explored states, numbered in the order of discovery.
///
/// If memory is short, explored states are on disk. Then this set only has successors with
/// temporary numbers, until they are compared: see [`Archive`].
pub(crate) struct Visited {
    pub(crate) rows: States,
    /// The hash tables, as many as threads may insert into at the same time.
    pub(crate) tables: Vec<Table>,
    /// For each table, the new rows of a batch: their position there, and their slot.
    new: Vec<Vec<(usize, usize)>>,
    /// For each expanded state, a 1 for each state that it reaches first, and then a 0. In a
    /// breadth-first search, children are in the order of their parents, so these two bits a state
    /// encode all parents.
    pub(crate) parent_bits: Bits,
    pub(crate) archive: Option<Archive>,
}

impl Visited {
    /// A set with the first state, which has no parent.
    pub(crate) fn new(first: &[u32], tables: usize, is_compressed: bool) -> Self {
        let growth = if is_compressed { Growth::Thrifty } else { Growth::Usual };
        let new = vec![Vec::new(); tables];
        let tables = (0..tables).map(|_| Table::new(growth)).collect();
        let rows = States::new(first.len(), is_compressed);
        let mut visited = Self { rows, tables, new, parent_bits: Bits::default(), archive: None };
        visited.rows.push(first);
        let digest = digest(first);
        let table = table_of(visited.tables.len(), digest);
        visited.tables[table].insert(digest, 0, |_| false);
        visited
    }

    /// The number of different states.
    pub(crate) fn len(&self) -> usize {
        self.archive.as_ref().map_or(self.rows.len(), Archive::len)
    }

    /// Reads a state. If states are on disk, it has to be loaded.
    pub(crate) fn read(&self, index: usize, row: &mut [u32]) {
        match &self.archive {
            None => self.rows.read(index, row),
            Some(archive) => archive.read(index, row),
        }
    }

    /// Like [`Self::read`], into a new row.
    pub(crate) fn row(&self, index: usize) -> Row {
        let mut row = vec![0; self.columns()];
        self.read(index, &mut row);
        row.into()
    }

    /// The id of a state, if none are on disk.
    pub(crate) fn find(&self, row: &[u32]) -> Option<u32> {
        self.find_by(digest(row), row)
    }

    /// The same for a row whose digest is known.
    pub(crate) fn find_by(&self, digest: u64, row: &[u32]) -> Option<u32> {
        assert!(self.archive.is_none(), "on disk nothing is found by its row");
        let table = &self.tables[table_of(self.tables.len(), digest)];
        table.find(digest, |index| self.rows.is(index as usize, row))
    }

    /// Loads what finding these digests will read, so that the cache misses overlap.
    pub(crate) fn prefetch(&self, digests: impl Iterator<Item = u64> + Clone) {
        let table = |digest| &self.tables[table_of(self.tables.len(), digest)];
        digests.clone().for_each(|digest| _ = black_box(table(digest).first(digest)));
        digests
            .filter_map(|digest| table(digest).candidate(digest))
            .for_each(|it| self.rows.fetch(it));
    }

    /// Adds the new rows of `batch`. Their parents are the states after the last one that had
    /// children.
    ///
    /// # Errors
    /// If there may not be enough numbers. Then no row is added.
    pub(crate) fn add(&mut self, batch: &Batch, threads: &Threads) -> Result<(), Cause> {
        let (base, end) = (self.rows.len() as u32, self.rows.len() + batch.len());
        if end > MOST_ROWS {
            return Err(Cause::Numbers);
        }
        self.tables.iter_mut().for_each(|table| table.number_up_to(end));
        self.make_room(batch.len(), threads);
        let (rows, tables) = (&self.rows, self.tables.len());
        // Until a new row has its number, its table has its position in the batch.
        let tables_and_new = self.tables.iter_mut().zip(&mut self.new).enumerate();
        threads.each(tables_and_new, |(mine, (table, new))| {
            let is_mine = |digest: u64| table_of(tables, digest) == mine;
            new.clear();
            let mut group = Vec::with_capacity(GROUP);
            for start in (0..batch.len()).step_by(GROUP) {
                let end = batch.len().min(start + GROUP);
                group.clear();
                group.extend((start..end).filter(|at| is_mine(batch.digests()[*at])));
                let known = group.iter().filter_map(|at| table.candidate(batch.digests()[*at]));
                known.filter(|index| *index < base).for_each(|index| rows.fetch(index));
                for at in &group {
                    let row = batch.row(*at);
                    let is = |index: u32| match index.checked_sub(base) {
                        Some(before) => are_same(batch.row(before as usize), row),
                        None => rows.is(index as usize, row),
                    };
                    let slot = table.insert(batch.digests()[*at], base + *at as u32, is);
                    new.extend(slot.map(|slot| (*at, slot)));
                }
            }
        });
        let mut order: Vec<_> = self.new.iter().flatten().map(|(at, _)| *at).collect();
        // A stable sort recognises these few sorted runs.
        order.sort();
        let mut next = order.iter().peekable();
        for end in batch.ends() {
            while let Some(at) = next.next_if(|at| *at < end) {
                self.rows.push(batch.row(*at));
                self.parent_bits.push(true);
            }
            self.parent_bits.push(false);
        }
        threads.each(self.tables.iter_mut().zip(&self.new), |(table, new)| {
            let mut number = 0;
            for (at, slot) in new {
                // Both are sorted, and the table has a subset of all.
                number += order[number..].iter().take_while(|other| *other < at).count();
                table.renumber(*slot, base + number as u32);
            }
        });
        Ok(())
    }

    /// Makes room in the tables for `more` rows. All tables are about equally full, so they grow
    /// together, and each row is read only once.
    fn make_room(&mut self, more: usize, threads: &Threads) {
        if self.tables.iter().all(|table| table.has_room_for(more)) {
            return;
        }
        self.tables.iter_mut().for_each(|table| table.start_again(more));
        let (rows, tables) = (&self.rows, self.tables.len());
        let mut digests = vec![0; DIGESTED.min(rows.len())];
        let share = digests.len().div_ceil(threads.count());
        for first in (0..rows.len()).step_by(DIGESTED) {
            digests.truncate(rows.len() - first);
            threads.each(digests.chunks_mut(share).enumerate(), |(index, digests)| {
                let mut row = vec![0; rows.columns()];
                for (index, of) in (first + index * share..).zip(digests) {
                    rows.read(index, &mut row);
                    *of = digest(&row);
                }
            });
            threads.each(self.tables.iter_mut().enumerate(), |(mine, table)| {
                let is_mine = |digest: u64| table_of(tables, digest) == mine;
                for (start, group) in (first..).step_by(GROUP).zip(digests.chunks(GROUP)) {
                    let mine = (start as u32..).zip(group).filter(|(_, digest)| is_mine(**digest));
                    mine.clone().for_each(|(_, digest)| _ = black_box(table.first(*digest)));
                    mine.for_each(|(index, digest)| _ = table.insert(*digest, index, |_| false));
                }
            });
        }
    }

    /// The bits that encode parents: see [`Visited`].
    pub(crate) fn parent_bits(&self) -> &Bits {
        self.archive.as_ref().map_or(&self.parent_bits, |archive| &archive.parent_bits)
    }

    pub(crate) const fn columns(&self) -> usize {
        self.rows.columns()
    }

    /// State `index`, its parent, and so on up to the first state.
    pub(crate) fn ancestors(&self, index: usize) -> impl Iterator<Item = usize> {
        let mut parent = self.parent_bits().zeros_before_ones();
        // The first state has no parent, and so no bit.
        std::iter::successors(Some(index), move |child| child.checked_sub(1).map(&mut parent))
    }

    /// The path from the first state to state `index`, both included.
    pub(crate) fn path_to(&self, index: usize) -> Vec<usize> {
        let mut path = Vec::from_iter(self.ancestors(index));
        path.reverse();
        path
    }

    pub(crate) fn bytes(&self) -> usize {
        let tables: usize = self.tables.iter().map(Table::bytes).sum();
        let archive = self.archive.as_ref().map_or(0, Archive::bytes);
        self.rows.bytes() + tables + self.parent_bits.bytes() + archive
    }
}

/// The table for a row with this digest.
const fn table_of(tables: usize, digest: u64) -> usize {
    ((digest >> 8) as u16 as usize * tables) >> u16::BITS
}
