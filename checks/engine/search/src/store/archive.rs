//! Stores states on disk, in two forms. The first is in the order in which the states were
//! numbered, for expanding them and building traces. The second is sorted, for looking up whether a
//! state was visited.

use std::ops::Range;
use std::path::{Path, PathBuf};

use super::bits::Bits;
use super::block::{BLOCK, Block};
use super::disk::BlockFile;
use super::runs::{RunWriter, SortedRun};
use super::states::States;
use crate::supervisor::Cause;

/// States whose rows are on disk.
pub(crate) struct Archive {
    folder: PathBuf,
    columns: usize,
    /// All rows by number, except those of the last block.
    log: BlockFile,
    last: Block,
    /// Blocks of the log that are in memory, too, with their numbers.
    open: Vec<(usize, Block)>,
    /// The rows of `log` again, each in exactly one sorted run. Later runs are shorter.
    runs: Vec<SortedRun>,
    /// The bits that encode parents: for each expanded state, a 1 for each state that it reaches
    /// first, and then a 0.
    pub(crate) parent_bits: Bits,
}

impl Archive {
    /// An empty archive with files in `folder`.
    pub(crate) fn new(folder: &Path, columns: usize) -> Result<Self, Cause> {
        Ok(Self {
            folder: folder.to_owned(),
            columns,
            log: BlockFile::new(folder)?,
            last: Block::new(&vec![0; columns], 0),
            open: Vec::new(),
            runs: Vec::new(),
            parent_bits: Bits::default(),
        })
    }

    /// The number of states.
    pub(crate) const fn len(&self) -> usize {
        self.log.len() * BLOCK + self.last.len()
    }

    /// Adds the state with the next number.
    pub(crate) fn push(&mut self, row: &[u32]) -> Result<(), Cause> {
        self.last.push(row);
        if self.last.len() == BLOCK {
            self.log.append(&self.last)?;
            self.last = self.last.next();
        }
        Ok(())
    }

    /// For each of `rows`, whether it is in the archive. `sorted` has their digests in order, each
    /// with its number.
    pub(crate) fn look_for(
        &self,
        rows: &States,
        sorted: &[(u64, u32)],
    ) -> Result<Vec<bool>, Cause> {
        let mut known = vec![false; rows.len()];
        let is = |number: u32, row: &[u32]| rows.is(number as usize, row);
        self.runs.iter().try_for_each(|run| run.look_for(sorted, is, &mut known))?;
        Ok(known)
    }

    /// Adds some of `rows` to the sorted runs. `sorted` has their numbers by digest.
    pub(crate) fn add_run(&mut self, rows: &States, sorted: &[(u64, u32)]) -> Result<(), Cause> {
        if sorted.is_empty() {
            return Ok(());
        }
        let mut writer = RunWriter::new(&self.folder, self.columns)?;
        let mut row = vec![0; self.columns];
        for (digest, number) in sorted {
            rows.read(*number as usize, &mut row);
            writer.push(&row, *digest)?;
        }
        self.runs.push(writer.finish()?);
        // Each run is more than twice as long as the next: so there are few runs, and rows are
        // seldom moved.
        while let [.., one, other] = &*self.runs
            && one.len() <= 2 * other.len()
        {
            let merged = one.merged(other, &self.folder, self.columns)?;
            self.runs.truncate(self.runs.len() - 2);
            self.runs.push(merged);
        }
        Ok(())
    }

    /// Loads `states` into memory, and releases others.
    pub(crate) fn open(&mut self, states: Range<usize>) -> Result<(), Cause> {
        let blocks = states.start / BLOCK..states.end.div_ceil(BLOCK).min(self.log.len());
        self.open.retain(|(index, _)| blocks.contains(index));
        for index in blocks {
            if self.open.iter().all(|(other, _)| *other != index) {
                self.open.push((index, self.log.read(index)?));
            }
        }
        Ok(())
    }

    /// Reads a state that is in memory.
    pub(crate) fn read(&self, index: usize, row: &mut [u32]) {
        let block = index / BLOCK;
        let open = self.open.iter().find(|(other, _)| *other == block).map(|(_, block)| block);
        let block = open.unwrap_or(&self.last);
        block.read(index % BLOCK, row);
    }

    pub(crate) fn bytes_on_disk(&self) -> u64 {
        let runs = self.runs.iter().map(SortedRun::bytes_on_disk);
        self.log.bytes_on_disk() + runs.sum::<u64>()
    }

    /// The size in memory, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let open = self.open.iter().map(|(_, block)| block.bytes());
        let runs = self.runs.iter().map(SortedRun::bytes);
        let files = self.log.bytes() + runs.sum::<usize>();
        open.sum::<usize>() + self.last.bytes() + files + self.parent_bits.bytes()
    }
}
