//! Reads and writes the recorded results of `check atlas`, so that the manual can show them without
//! exploring again.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::Failure;
use crate::files;

/// The result of one cell or line of an atlas, in the form in which it is recorded.
pub trait Recorded: Serialize + DeserializeOwned {
    /// The file with all results of this kind, below the root.
    const FILE: &str;
}

/// The results that are known, by the name of their cell or line.
#[derive(Debug, Default)]
pub struct Atlas<T>(pub BTreeMap<String, T>);

impl<T: Recorded> Atlas<T> {
    /// Reads the file. Without it the atlas is empty.
    ///
    /// # Errors
    /// If the file cannot be read or parsed.
    pub fn read(root: &Path) -> Result<Self, Failure> {
        Ok(Self(files::read_json(&root.join(T::FILE))?.unwrap_or_default()))
    }

    /// Writes the file. If it `keeps_others`, the recorded results of other questions stay.
    pub(crate) fn write(self, root: &Path, keeps_others: bool) -> Result<(), Failure> {
        let mut all = if keeps_others { Self::read(root)?.0 } else { BTreeMap::new() };
        all.extend(self.0);
        files::write_json(&root.join(T::FILE), &all)
    }
}
