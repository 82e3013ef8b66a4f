//! Puts the tables of `check atlas` into the manual. They are generated from recorded results,
//! because exploring all their configurations takes minutes.

use std::path::{Path, PathBuf};

use clap::ValueEnum;

use super::pages;
use crate::atlas::{leaderless, multi_leader};
use crate::catalog::{AnyProtocol, protocols};
use crate::error::Failure;
use crate::files;

/// The name of the section that `check atlas --write` updates.
pub(super) const ATLAS: &str = "atlas";

/// The protocols that have an atlas.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Mapped {
    /// Varies n, w and r, read repair, the versioning rule and the faults.
    Leaderless,
    /// Varies conflict rules, data types, home regions, locks, certification and the faults.
    MultiLeader,
}

impl Mapped {
    /// Formats the recorded atlas of this protocol as grids.
    pub(crate) fn recorded(
        self,
        root: &Path,
        protocols: &[AnyProtocol],
    ) -> Result<String, Failure> {
        Ok(match self {
            Self::Leaderless => leaderless::grid(&leaderless::Atlas::read(root)?),
            Self::MultiLeader => multi_leader::grid(protocols, &multi_leader::Atlas::read(root)?),
        })
    }
}

/// The text of the section with the recorded atlas of the protocol `of`, if it has one.
pub(super) fn atlas(
    root: &Path,
    protocols: &[AnyProtocol],
    of: &str,
) -> Result<Option<String>, Failure> {
    let Ok(protocol) = Mapped::from_str(of, false) else { return Ok(None) };
    Ok(Some(format!("```text\n{}```\n", protocol.recorded(root, protocols)?)))
}

/// Updates the atlases in the documents. Returns the files that changed.
///
/// # Errors
/// If a file cannot be read, parsed or written.
pub(crate) fn record_atlases(root: &Path) -> Result<Vec<PathBuf>, Failure> {
    let protocols = protocols();
    let mut written = Vec::new();
    for page in pages(root)? {
        let mut sections = Vec::new();
        for section in page.sections() {
            let new = match (section.name.as_str(), &section.arguments[..]) {
                (ATLAS, [protocol]) => atlas(root, &protocols, protocol)?,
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
