//! Keeps visited states on disk in sorted files (runs). Many states are looked up together, in one
//! pass over a file.

use std::path::Path;

use super::block::{BLOCK, Block};
use super::disk::BlockFile;
use super::rows::digest;
use crate::supervisor::Cause;

/// Distinct rows, sorted by digest.
pub(crate) struct SortedRun {
    file: BlockFile,
    /// For each block, its least and its greatest digest.
    ranges: Vec<(u64, u64)>,
    rows: usize,
}

impl SortedRun {
    /// The number of rows.
    pub(crate) const fn len(&self) -> usize {
        self.rows
    }

    /// Marks in `known` which of `wanted` are in the run. They are sorted digests, each with a
    /// number for which `is` compares rows.
    pub(crate) fn look_for(
        &self,
        wanted: &[(u64, u32)],
        is: impl Fn(u32, &[u32]) -> bool,
        known: &mut [bool],
    ) -> Result<(), Cause> {
        for (index, (smallest, largest)) in self.ranges.iter().enumerate() {
            let first = wanted.partition_point(|(digest, _)| digest < smallest);
            let end = wanted.partition_point(|(digest, _)| digest <= largest);
            if first == end {
                continue;
            }
            let block = self.file.read(index)?;
            let mut here = &wanted[first..end];
            let mut row = vec![0; block.widths().len()];
            for at in 0..block.len() {
                block.read(at, &mut row);
                let digest = digest(&row);
                here = &here[here.iter().take_while(|(other, _)| *other < digest).count()..];
                for (_, number) in here.iter().take_while(|(other, _)| *other == digest) {
                    known[*number as usize] |= is(*number, &row);
                }
            }
        }
        Ok(())
    }

    /// The merged rows of two disjoint runs.
    pub(crate) fn merged(
        &self,
        other: &Self,
        folder: &Path,
        columns: usize,
    ) -> Result<Self, Cause> {
        let mut writer = RunWriter::new(folder, columns)?;
        let mut cursors = [Cursor::new(self, columns)?, Cursor::new(other, columns)?];
        while let Some(next) =
            cursors.iter_mut().filter(|it| it.has_row()).min_by_key(|it| it.digest)
        {
            writer.push(&next.row, next.digest)?;
            next.go_to(next.at + 1)?;
        }
        writer.finish()
    }

    pub(crate) const fn bytes_on_disk(&self) -> u64 {
        self.file.bytes_on_disk()
    }

    /// The size in memory, in bytes.
    pub(crate) const fn bytes(&self) -> usize {
        self.file.bytes() + self.ranges.capacity() * size_of::<(u64, u64)>()
    }
}

/// The writer of a run. Rows come in the order of digests.
pub(crate) struct RunWriter {
    run: SortedRun,
    block: Block,
}

impl RunWriter {
    pub(crate) fn new(folder: &Path, columns: usize) -> Result<Self, Cause> {
        let run = SortedRun { file: BlockFile::new(folder)?, ranges: Vec::new(), rows: 0 };
        Ok(Self { run, block: Block::new(&vec![0; columns], 0) })
    }

    pub(crate) fn push(&mut self, row: &[u32], digest: u64) -> Result<(), Cause> {
        if self.block.len() == BLOCK {
            self.write_block()?;
        }
        match self.run.ranges.last_mut() {
            Some((_, greatest)) if self.block.len() > 0 => *greatest = digest,
            Some(_) | None => self.run.ranges.push((digest, digest)),
        }
        self.block.push(row);
        self.run.rows += 1;
        Ok(())
    }

    pub(crate) fn finish(mut self) -> Result<SortedRun, Cause> {
        if self.block.len() > 0 {
            self.write_block()?;
        }
        Ok(self.run)
    }

    fn write_block(&mut self) -> Result<(), Cause> {
        self.run.file.append(&self.block)?;
        self.block = self.block.next();
        Ok(())
    }
}

/// A position in a run.
struct Cursor<'a> {
    run: &'a SortedRun,
    /// The present block.
    block: Block,
    /// The number of the present row.
    at: usize,
    row: Vec<u32>,
    digest: u64,
}

impl<'a> Cursor<'a> {
    /// A cursor at the first row.
    fn new(run: &'a SortedRun, columns: usize) -> Result<Self, Cause> {
        let (block, row) = (Block::new(&[], 0), vec![0; columns]);
        let mut cursor = Self { run, block, at: 0, row, digest: 0 };
        cursor.go_to(0)?;
        Ok(cursor)
    }

    const fn has_row(&self) -> bool {
        self.at < self.run.rows
    }

    /// Reads the next row, `at`, if there is one. All blocks but the last are full.
    fn go_to(&mut self, at: usize) -> Result<(), Cause> {
        self.at = at;
        if self.has_row() {
            if at.is_multiple_of(BLOCK) {
                self.block = self.run.file.read(at / BLOCK)?;
            }
            self.block.read(at % BLOCK, &mut self.row);
            self.digest = digest(&self.row);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::env::temp_dir;

    use proptest::prelude::*;

    use super::*;

    type Row = [u32; 2];

    fn sorted(rows: &BTreeSet<Row>) -> Vec<(u64, Row)> {
        let mut sorted: Vec<_> = rows.iter().map(|row| (digest(row), *row)).collect();
        sorted.sort_unstable();
        sorted
    }

    fn written(rows: &BTreeSet<Row>) -> SortedRun {
        let mut writer = RunWriter::new(&temp_dir(), 2).expect("there is such a folder");
        for (digest, row) in sorted(rows) {
            writer.push(&row, digest).expect("there is room");
        }
        writer.finish().expect("there is room")
    }

    /// The rows of `wanted` that are in `run`.
    fn found(run: &SortedRun, wanted: &BTreeSet<Row>) -> BTreeSet<Row> {
        let wanted = sorted(wanted);
        let numbered: Vec<_> =
            (0..).zip(&wanted).map(|(index, (digest, _))| (*digest, index)).collect();
        let mut known = vec![false; wanted.len()];
        let is = |index: u32, row: &[u32]| wanted[index as usize].1 == *row;
        run.look_for(&numbered, is, &mut known).expect("it was written");
        wanted.iter().zip(known).filter(|(_, known)| *known).map(|((_, row), _)| *row).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(16))]
        #[test]
        fn a_merged_run_has_exactly_the_rows_of_both(
            rows in prop::collection::vec((0..60_000_u32, 0..3_u8), 0..40),
            // Sometimes more than a block.
            width in 1..2_000_u32,
        ) {
            let all = rows.iter().flat_map(|(start, owner)| {
                (*start..start + width).map(move |number| ([number, number % 7], *owner))
            });
            let mut sets: [BTreeSet<Row>; 3] = Default::default();
            for (row, owner) in all {
                // Runs are disjoint.
                if sets.iter().all(|set| !set.contains(&row)) {
                    sets[usize::from(owner)].insert(row);
                }
            }
            let [one, other, neither] = sets;
            let merged = written(&one).merged(&written(&other), &temp_dir(), 2);
            let merged = merged.expect("both were written");
            prop_assert_eq!(merged.len(), one.len() + other.len());
            let both = &one | &other;
            prop_assert_eq!(found(&merged, &(&both | &neither)), both.clone());
            // Few of many rows, so that most blocks are skipped.
            let few: BTreeSet<_> = both.iter().chain(&neither).step_by(1_000).copied().collect();
            prop_assert_eq!(found(&merged, &few), &few & &both);
        }
    }
}
