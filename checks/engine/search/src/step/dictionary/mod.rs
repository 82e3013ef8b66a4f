//! The search gives a number to each distinct part of a state, such as one replica's state. This
//! module translates those numbers from one process to another, for checkpoints and for distributed
//! searches.
//!
//! The number of a part depends on which thread met it first, so it differs between runs, and the
//! parts themselves are never serialized. But in every run of the same model, a state has the same
//! successors in the same order. A *dictionary entry* uses this fact. It consists of a state and
//! all its successors, each written as the sender's numbers for its parts.
//!
//! If the receiver of a dictionary entry can already translate the state, it computes the
//! successors itself. It learns the remaining numbers by comparing its list of successors with the
//! sender's. Both sides know the initial state, and every other number first appears in a successor
//! of a state whose numbers are known. So dictionary entries can explain all numbers. If the two
//! lists do not match, the sender and the receiver have different models.

use std::collections::HashMap;
use std::fmt;

use rustc_hash::FxBuildHasher;
use serde::{Deserialize, Serialize};

use super::expand::Expander;
use super::judge::Judges;
use super::parts::Parts;
use crate::store::batch::{Batch, Expanded};
use crate::store::bits::Bits;

/// A state with its successors, in the sender's numbers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DictionaryEntry {
    /// The row of the state.
    pub(crate) of: Vec<u32>,
    /// The rows of its successors in order, one after the other.
    pub(crate) successors: Vec<u32>,
}

/// Computes the successors of states, with the properties that each step violates.
pub(crate) struct Successors<'a> {
    pub(crate) expander: Expander<'a>,
    /// The successors of the last state, in order.
    pub(crate) batch: Batch,
}

impl<'a> Successors<'a> {
    pub(crate) fn new(parts: Parts<'a>, judges: &'a Judges<'a>) -> Self {
        Self { expander: Expander::new(parts, judges), batch: Batch::new(parts.columns()) }
    }

    pub(crate) fn expand(&mut self, row: &[u32]) -> Expanded {
        let mut state = Expanded::new(1);
        self.expander.expand(row, std::slice::from_mut(&mut state), &mut self.batch);
        state
    }

    /// The successors of `row`, in order.
    pub(crate) fn of(&mut self, row: &[u32]) -> &Batch {
        self.expand(row);
        &self.batch
    }
}

/// The sender's record of numbers that a receiver knows.
pub(crate) struct DictionarySender {
    /// The numbers in each column that are explained.
    told: Box<[Bits]>,
}

impl DictionarySender {
    /// A record for a receiver that knows the initial state.
    pub(crate) fn new(initial: &[u32]) -> Self {
        let columns = initial.len() - 1;
        let mut teller = Self { told: (0..columns).map(|_| Bits::default()).collect() };
        teller.note(initial);
        teller
    }

    /// Whether the receiver understands `row`.
    pub(crate) fn has_told(&self, row: &[u32]) -> bool {
        self.untold(row).is_none()
    }

    /// The first number in `row` that the receiver does not know, with its column.
    pub(crate) fn untold(&self, row: &[u32]) -> Option<(usize, u32)> {
        let ids = row[..self.told.len()].iter().copied();
        ids.enumerate().find(|(column, id)| !self.told[*column].contains(*id as usize))
    }

    /// The dictionary entry about the successors of `row`. The receiver has to understand `row`.
    pub(crate) fn tell(&mut self, row: &[u32], successors: &mut Successors<'_>) -> DictionaryEntry {
        debug_assert!(self.has_told(row), "who is told what follows a state knows the state");
        let mut entry = DictionaryEntry { of: row.to_vec(), successors: Vec::new() };
        for next in successors.of(row).rows() {
            self.note(next);
            entry.successors.extend_from_slice(next);
        }
        entry
    }

    fn note(&mut self, row: &[u32]) {
        for (told, id) in self.told.iter_mut().zip(row) {
            told.add(*id as usize, true);
        }
    }
}

/// The receiver's translation of rows.
pub(crate) struct Learner {
    /// For each column except the last, which has no part number.
    columns: Box<[Column]>,
}

impl Learner {
    /// A receiver with the initial state `own`, which the sender calls `theirs`.
    ///
    /// # Errors
    /// If the models differ.
    pub(crate) fn new(theirs: &[u32], own: &[u32]) -> Result<Self, ModelMismatch> {
        let columns = own.len() - 1;
        let mut learner = Self { columns: (0..columns).map(|_| Column::default()).collect() };
        learner.equate(theirs, own)?;
        Ok(learner)
    }

    /// Learns the numbers in `entry`, and passes its state to `note` with each successor, in this
    /// run's numbers.
    ///
    /// # Errors
    /// If the sender explores another model. Some numbers may have been learned then.
    pub(crate) fn learn(
        &mut self,
        entry: &DictionaryEntry,
        successors: &mut Successors<'_>,
        mut note: impl FnMut(&[u32], &[u32]),
    ) -> Result<(), ModelMismatch> {
        let mut row = entry.of.clone();
        self.translate(&mut row)?;
        let (theirs, own) = (entry.successors.chunks(row.len()), successors.of(&row));
        own.rows().for_each(|next| note(&row, next));
        if theirs.len() != own.len() {
            return Err(ModelMismatch::Successors { told: theirs.len(), own: own.len() });
        }
        theirs.zip(own.rows()).try_for_each(|(theirs, own)| self.equate(theirs, own))
    }

    /// Translates a row into this run's numbers.
    ///
    /// # Errors
    /// If it is invalid, or has unexplained numbers. Then the row must not be used.
    pub(crate) fn translate(&self, row: &mut [u32]) -> Result<(), ModelMismatch> {
        self.has_as_many(row)?;
        for (column, (known, id)) in self.columns.iter().zip(row).enumerate() {
            *id = *known.own.get(id).ok_or(ModelMismatch::NeverTold { column, id: *id })?;
        }
        Ok(())
    }

    /// Learns that `theirs` is the sender's name for the row `own`.
    fn equate(&mut self, theirs: &[u32], own: &[u32]) -> Result<(), ModelMismatch> {
        self.has_as_many(theirs)?;
        let columns = self.columns.len();
        if theirs[columns] != own[columns] {
            return Err(ModelMismatch::Broken { told: theirs[columns], own: own[columns] });
        }
        for (column, (theirs, own)) in theirs[..columns].iter().zip(own).enumerate() {
            let known = &mut self.columns[column];
            let is_one = *known.own.entry(*theirs).or_insert(*own) == *own;
            if !is_one || *known.theirs.entry(*own).or_insert(*theirs) != *theirs {
                return Err(ModelMismatch::Parts { column });
            }
        }
        Ok(())
    }

    const fn has_as_many(&self, row: &[u32]) -> Result<(), ModelMismatch> {
        let (told, own) = (row.len(), self.columns.len() + 1);
        if told == own { Ok(()) } else { Err(ModelMismatch::Columns { told, own }) }
    }
}

/// The translation of one column, in both directions.
#[derive(Default)]
struct Column {
    own: HashMap<u32, u32, FxBuildHasher>,
    theirs: HashMap<u32, u32, FxBuildHasher>,
}

/// Why the sender must be exploring another model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ModelMismatch {
    /// Rows have another length.
    Columns { told: usize, own: usize },
    /// A state has another number of successors.
    Successors { told: usize, own: usize },
    /// One part here corresponds to two there, or the reverse.
    Parts { column: usize },
    /// A step violates other properties.
    Broken { told: u32, own: u32 },
    /// A row was sent before the dictionary entry about its numbers.
    NeverTold { column: usize, id: u32 },
    /// The data cannot be decoded.
    #[cfg(feature = "scale-out")]
    Torn,
}

impl fmt::Display for ModelMismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Columns { told, own } => {
                write!(f, "a state there has {told} parts, and {own} here")
            }
            Self::Successors { told, own } => {
                write!(f, "{told} states follow one there, and {own} here")
            }
            Self::Parts { column } => {
                write!(f, "what is one part in place {column} is not one on the other side")
            }
            Self::Broken { told, own } => {
                write!(f, "a step breaks {told:#b} there, and {own:#b} here")
            }
            Self::NeverTold { column, id } => {
                write!(f, "part {id} in place {column} was never explained")
            }
            #[cfg(feature = "scale-out")]
            Self::Torn => f.write_str("what was told cannot be read"),
        }
    }
}

#[cfg(test)]
mod tests;
