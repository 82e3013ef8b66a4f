//! Resumes a search from a checkpoint. A state is stored as a row of ids, and those ids differ
//! between processes. So the checkpoint's states are translated into this process's ids, and added
//! in their original order.

use super::checkpoint::{Head, file};
use crate::step::dictionary::{DictionaryEntry, Learner, Successors};
use crate::storage::Checkpointing;
use crate::store::batch::Batch;
use crate::store::block::Block;
use crate::store::disk::decoded;
use crate::store::frames::Reader;
use crate::store::rows::digest;
use crate::supervisor::Cause;

/// The number of rows that are added at a time.
const ROWS: usize = 1 << 14;

/// Reads the checkpoint of `plan`, and passes its states to `add` in order, in groups of children
/// of some states, with the number of these states.
///
/// # Errors
/// If it cannot be read, or belongs to another model than `successors`, whose first state is
/// `initial`.
pub(crate) fn replay(
    plan: &Checkpointing,
    initial: &[u32],
    successors: &mut Successors<'_>,
    mut add: impl FnMut(&Batch) -> Result<(), Cause>,
) -> Result<Head, Cause> {
    let head = Head::read(plan)?;
    let columns = initial.len();
    let reader = |index: usize| {
        Reader::open(plan.folder.join(file(head.generation, index)), head.lens[index])
    };
    let mut states = Rows { file: reader(0)?, columns, block: Block::new(&[], 0), at: 0 };
    let first = states.next()?.ok_or_else(|| states.file.says("there are no states"))?;
    let mut learner =
        Learner::new(&first, initial).map_err(|why| states.file.says(other_model(&why)))?;
    let mut entries = reader(2)?;
    while let Some(entry) = entries.next()? {
        let mut numbers = numbers(&entry);
        if numbers.len() < columns {
            return Err(entries.says("no lesson"));
        }
        let of = numbers.drain(..columns).collect();
        let entry = DictionaryEntry { of, successors: numbers };
        let learned = learner.learn(&entry, successors, |_, _| {});
        learned.map_err(|why| entries.says(other_model(&why)))?;
    }
    let mut parent_bits = reader(1)?;
    let mut batch = Batch::new(columns);
    while let Some(bits) = parent_bits.next()? {
        for is_child in is_set(&bits) {
            if !is_child {
                batch.end_state();
                if batch.len() >= ROWS {
                    add(&batch)?;
                    batch.clear();
                }
                continue;
            }
            let mut row =
                states.next()?.ok_or_else(|| parent_bits.says("more states than there are"))?;
            learner.translate(&mut row).map_err(|why| states.file.says(other_model(&why)))?;
            batch.push(&row, digest(&row));
        }
    }
    add(&batch)?;
    Ok(head)
}

fn other_model(why: &impl std::fmt::Display) -> String {
    format!("is not of the model that is explored: {why}")
}

/// The rows in a file.
struct Rows {
    file: Reader,
    columns: usize,
    /// The present block, and the position of the next row in it.
    block: Block,
    at: usize,
}

impl Rows {
    fn next(&mut self) -> Result<Option<Vec<u32>>, Cause> {
        while self.at == self.block.len() {
            let Some(content) = self.file.next()? else { return Ok(None) };
            let block = decoded(content).filter(|block| block.widths().len() == self.columns);
            self.block = block.ok_or_else(|| self.file.says("no rows of this model"))?;
            self.at = 0;
        }
        let mut row = vec![0; self.columns];
        self.block.read(self.at, &mut row);
        self.at += 1;
        Ok(Some(row))
    }
}

fn numbers(bytes: &[u8]) -> Vec<u32> {
    bytes.as_chunks().0.iter().map(|bytes| u32::from_le_bytes(*bytes)).collect()
}

/// The bits in a frame, which begins with their number.
fn is_set(content: &[u8]) -> impl Iterator<Item = bool> {
    let (count, packed) = content
        .split_first_chunk()
        .map_or((0, content), |(count, packed)| (u32::from_le_bytes(*count) as usize, packed));
    (0..count.min(packed.len() * 8)).map(|at| packed[at / 8] >> (at % 8) & 1 == 1)
}
