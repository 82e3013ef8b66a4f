//! Reads and writes the recorded results of `check atlas` for multi-leader configurations, so that
//! the manual can show them without exploring again.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Marks, Row};
use crate::error::Failure;
use crate::files;

const FILE: &str = "checks/recorded/atlas-multi-leader.json";

/// The verdicts of each line, by its command line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Atlas(BTreeMap<String, Marks>);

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

    /// Records the verdicts of a line.
    pub(crate) fn note(&mut self, row: &Row, marks: Marks) {
        self.0.insert(row.name(), marks);
    }

    /// The verdicts of a line, if it was explored.
    #[must_use]
    pub fn marks(&self, row: &Row) -> Option<&Marks> {
        self.0.get(&row.name())
    }

    /// The keys of all recorded lines.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }
}
