//! Reads and writes the recorded results of `check atlas` for leaderless configurations, so that
//! the manual can show them without exploring again.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Cell, Grade};
use crate::error::Failure;
use crate::files;

const FILE: &str = "checks/recorded/atlas-leaderless.json";

/// The letters of each cell's grade, by the flags of its question.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Atlas(BTreeMap<String, String>);

impl Atlas {
    /// Reads the file. Without it the atlas is empty.
    ///
    /// # Errors
    /// If the file cannot be read or parsed.
    pub fn read(root: &Path) -> Result<Self, Failure> {
        Ok(files::read_json(&root.join(FILE))?.unwrap_or_default())
    }

    /// Writes the file.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn write(&self, root: &Path) -> Result<(), Failure> {
        files::write_json(&root.join(FILE), self)
    }

    /// Records the grade of a cell.
    pub fn note(&mut self, cell: &Cell, grade: Grade) {
        self.0.insert(cell.name(), grade.letters().to_owned());
    }

    /// The letters of a cell's grade, if it was explored.
    #[must_use]
    pub fn letters(&self, cell: &Cell) -> Option<&str> {
        self.0.get(&cell.name()).map(String::as_str)
    }
}
