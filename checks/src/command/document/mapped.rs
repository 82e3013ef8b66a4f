//! Atlases in the documents. They come from recorded results: exploring them takes hours.

use std::path::{Path, PathBuf};

use super::pages;
use crate::atlas::{leaderless, multi_leader};
use crate::catalog::{Family, families};
use crate::error::Failure;
use crate::files;

/// The name of the section that `check atlas --write` updates.
pub(super) const ATLAS: &str = "atlas";

/// A family's recorded atlas.
#[derive(Debug)]
pub(super) enum Map {
    Leaderless(leaderless::Atlas),
    MultiLeader(multi_leader::Atlas),
}

impl Map {
    /// The recorded atlas of `family`, if it has one.
    pub(super) fn read(root: &Path, family: &str) -> Result<Option<Self>, Failure> {
        match family {
            "leaderless" => {
                leaderless::Atlas::read(root).map(|atlas| Some(Self::Leaderless(atlas)))
            }
            "multi-leader" => {
                multi_leader::Atlas::read(root).map(|atlas| Some(Self::MultiLeader(atlas)))
            }
            _ => Ok(None),
        }
    }

    /// The text of its section.
    pub(super) fn drawn(&self, families: &[Family]) -> String {
        format!("```text\n{}```\n", self.grid(families))
    }

    fn grid(&self, families: &[Family]) -> String {
        match self {
            Self::Leaderless(atlas) => leaderless::grid(atlas),
            Self::MultiLeader(atlas) => multi_leader::grid(families, atlas),
        }
    }
}

/// The recorded grids of `family`.
///
/// # Errors
/// If the record cannot be read, or the family has none.
pub(crate) fn recorded_atlas(root: &Path, family: &str) -> Result<String, Failure> {
    let map = Map::read(root, family)?;
    let map = map.ok_or_else(|| Failure::Usage(format!("{family} has no atlas")))?;
    Ok(map.grid(&families()))
}

/// Updates the atlases in the documents. Returns the files that changed.
///
/// # Errors
/// If a file cannot be read, understood or written.
pub(crate) fn record_atlases(root: &Path) -> Result<Vec<PathBuf>, Failure> {
    let families = families();
    let mut written = Vec::new();
    for page in pages(root)? {
        let mut sections = Vec::new();
        for section in page.sections() {
            let map = match (section.name, &section.arguments[..]) {
                (ATLAS, [family]) => Map::read(root, family)?,
                (_, _) => None,
            };
            sections.push(map.map_or_else(|| section.body.to_owned(), |map| map.drawn(&families)));
        }
        let is_new = page.sections().zip(&sections).any(|(section, new)| section.body != new);
        if is_new {
            files::write(&page.file, &page.with(&sections))?;
            written.push(page.file);
        }
    }
    Ok(written)
}
