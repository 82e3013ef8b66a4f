//! The recorded results of `check bench`. Benchmark results depend on the machine, so
//! `check document` does not measure again. It only checks that the manual matches the record.

use std::path::{Path, PathBuf};

use super::pages;
use crate::bench::{Report, markdown};
use crate::command::fill::filled;
use crate::error::Failure;
use crate::files;

const FILE: &str = "checks/recorded/measured.json";

/// The name of the section that `check bench --write` updates.
pub(super) const MEASURED: &str = "measured";

/// Records measurements, and updates the documents. Returns the files that changed.
///
/// # Errors
/// If a file cannot be read, parsed or written.
pub(crate) fn record_measured(root: &Path, report: &Report) -> Result<Vec<PathBuf>, Failure> {
    let pages = pages(root)?;
    let file = root.join(FILE);
    files::write_json(&file, report)?;
    let mut written = vec![file];
    for page in pages.iter().filter(|page| page.sections().any(|section| section.name == MEASURED))
    {
        let sections = page.sections().map(|section| match section.name.as_str() {
            MEASURED => filled(&markdown(report)),
            _ => section.body.clone(),
        });
        files::write(&page.file, &page.with(&sections.collect::<Vec<_>>()))?;
        written.push(page.file.clone());
    }
    Ok(written)
}

/// The text of the section, from the recorded measurements if there are any.
pub(super) fn measured(root: &Path) -> Result<String, Failure> {
    let nothing = || "Nothing was measured: `check bench --write`.\n".to_owned();
    Ok(files::read_json(&root.join(FILE))?.as_ref().map_or_else(nothing, markdown))
}
