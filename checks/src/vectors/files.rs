//! The files that hold a protocol's test vectors, which are recorded inputs and outputs of a
//! replica.

use std::path::{Path, PathBuf};

use holdfast_space::vectors::case::WrongLine;
use holdfast_space::vectors::encoding::{self, Encoding};
use holdfast_space::vectors::{Case, Specification, case, eager};

use super::protocols::Specified;
use crate::error::Failure;
use crate::files;

/// The folder of all vectors, below the root.
pub(crate) const FOLDER: &str = "spec-docs/specification/vectors";

impl Specified {
    /// The file of its cases, below the root.
    #[must_use]
    pub fn cases_file(&self) -> PathBuf {
        Path::new(FOLDER).join(format!("{}.jsonl", self.name()))
    }

    pub(super) fn encodings_file(&self) -> PathBuf {
        Path::new(FOLDER).join(format!("{}.encoding.jsonl", self.name()))
    }

    /// Its recorded cases. Without a file there are none.
    ///
    /// # Errors
    /// If the file cannot be read or understood.
    pub fn cases(&self, root: &Path) -> Result<Vec<Case>, Failure> {
        read(&root.join(self.cases_file()), case::parse)
    }

    pub(super) fn encodings(&self, root: &Path) -> Result<Vec<Encoding>, Failure> {
        read(&root.join(self.encodings_file()), encoding::parse)
    }

    /// Writes `cases` with the outputs of an eager replica, and renews the encodings of what occurs
    /// in them.
    ///
    /// # Errors
    /// If a file cannot be read, understood or written.
    pub fn record(
        &self,
        root: &Path,
        specification: &Specification,
        cases: &[Case],
    ) -> Result<(), Failure> {
        let encodings = encoding::renewed(specification, &self.encodings(root)?, cases);
        let cases = Vec::from_iter(cases.iter().map(|it| eager::annotated(specification, it)));
        files::write(&root.join(self.cases_file()), &case::print(&cases))?;
        files::write(&root.join(self.encodings_file()), &encoding::print(&encodings))
    }
}

fn read<T>(file: &Path, parse: fn(&str) -> Result<Vec<T>, WrongLine>) -> Result<Vec<T>, Failure> {
    if !file.exists() {
        return Ok(Vec::new());
    }
    parse(&files::read(file)?).map_err(|(line, problem)| {
        let advice = "The file is generated: take it from version control again, and run --accept.";
        Failure::Usage(format!(
            "{}:{line} is not a test vector ({problem}). {advice}",
            file.display()
        ))
    })
}
