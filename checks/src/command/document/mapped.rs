//! Puts the tables of `check atlas` into the manual. They are generated from recorded results,
//! because exploring all their configurations takes minutes.

use std::path::{Path, PathBuf};

use clap::ValueEnum;

use super::pages;
use crate::atlas::{leaderless, multi_leader};
use crate::catalog::{Family, families};
use crate::error::Failure;
use crate::files;

/// The name of the section that `check atlas --write` updates.
pub(super) const ATLAS: &str = "atlas";

/// The families that have an atlas.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Mapped {
    /// Varies n, w and r, read repair, the versioning rule and the faults.
    Leaderless,
    /// Varies conflict rules, data types, home regions, locks, certification and the faults.
    MultiLeader,
}

impl Mapped {
    /// Formats the recorded atlas of this family as grids.
    pub(crate) fn recorded(self, root: &Path, families: &[Family]) -> Result<String, Failure> {
        Ok(match self {
            Self::Leaderless => leaderless::grid(&leaderless::Atlas::read(root)?),
            Self::MultiLeader => multi_leader::grid(families, &multi_leader::Atlas::read(root)?),
        })
    }
}

/// The text of the section with the recorded atlas of the family `of`, if it has one.
pub(super) fn atlas(root: &Path, families: &[Family], of: &str) -> Result<Option<String>, Failure> {
    let Ok(family) = Mapped::from_str(of, false) else { return Ok(None) };
    Ok(Some(format!("```text\n{}```\n", family.recorded(root, families)?)))
}

/// Updates the atlases in the documents. Returns the files that changed.
///
/// # Errors
/// If a file cannot be read, parsed or written.
pub(crate) fn record_atlases(root: &Path) -> Result<Vec<PathBuf>, Failure> {
    let families = families();
    let mut written = Vec::new();
    for page in pages(root)? {
        let mut sections = Vec::new();
        for section in page.sections() {
            let new = match (section.name.as_str(), &section.arguments[..]) {
                (ATLAS, [family]) => atlas(root, &families, family)?,
                (_, _) => None,
            };
            sections.push(new.unwrap_or_else(|| section.body.clone()));
        }
        let is_new = page.sections().zip(&sections).any(|(section, new)| section.body != *new);
        if is_new {
            files::write(&page.file, &page.with(&sections))?;
            written.push(page.file);
        }
    }
    Ok(written)
}
