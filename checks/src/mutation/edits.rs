//! Finds the source files of a user's package that mutants are put into, and derives the mutants
//! that delay a sync. `holdfast-mutants` derives all others.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use holdfast_mutants::Written;

use crate::mutation::written::about;

const SYNCED: &str = "SyncPolicy::BeforeRelease";

/// The mutants that delay a sync. `holdfast-mutants` cannot derive them, because its operators do
/// not depend on types.
pub(crate) fn delayed_syncs(package: &Path) -> Result<Vec<Written>, String> {
    let mut faults = Vec::new();
    for file in handlers(package)? {
        let path = package.join(&file);
        let text = fs::read_to_string(&path).map_err(about(&path))?;
        for (at, _) in text.split("#[cfg(test)]").next().unwrap_or_default().match_indices(SYNCED) {
            let line = text[text[..at].rfind('\n').map_or(0, |end| end + 1)..].lines().next();
            let line = line.unwrap_or_default().trim();
            if !line.starts_with("//") && !line.starts_with("use ") {
                let what = format!("`SyncPolicy::Lazy` for `{SYNCED}`: {line}");
                faults.push(edit((&file, &text), at..at + SYNCED.len(), "SyncPolicy::Lazy", what));
            }
        }
    }
    Ok(faults)
}

/// The mutant that puts `new` at `place`. Its search text includes enough preceding lines to be
/// unique.
fn edit((file, text): (&Path, &str), place: Range<usize>, new: &str, what: String) -> Written {
    let mut starts = text[..place.start].rmatch_indices('\n').map(|(end, _)| end + 1);
    let start = starts.find(|start| text.matches(&text[*start..place.end]).count() == 1);
    let (start, line) = (start.unwrap_or(0), text[..place.start].matches('\n').count() + 1);
    Written {
        id: format!("{}:{line}", file.file_name().unwrap_or_default().display()),
        what,
        file: file.to_owned(),
        find: text[start..place.end].to_owned(),
        replace: format!("{}{new}", &text[start..place.start]),
    }
}

/// The sources of `package` that mutants are put into, relative to it.
pub(crate) fn handlers(package: &Path) -> Result<BTreeSet<PathBuf>, String> {
    let files = sources(&package.join("src"))?;
    Ok(files
        .iter()
        .filter_map(|file| file.strip_prefix(package).ok())
        .map(Path::to_owned)
        .collect())
}

/// The sources in `folder`, without scenarios, tests and `main`.
fn sources(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(about(folder))? {
        let path = entry.map_err(about(folder))?.path();
        let name = path.file_stem().map(|name| name.display().to_string()).unwrap_or_default();
        if matches!(&*name, "main" | "scenarios" | "tests") {
            continue;
        }
        if path.is_dir() {
            found.extend(sources(&path)?);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_delayed_sync_is_an_edit_of_one_place() {
        let package = tempfile::tempdir().expect("a temporary folder");
        let body = "() {\n    if n < m {\n        save(SyncPolicy::BeforeRelease);\n    }\n}\n";
        let text = format!("fn a{body}fn b{body}");
        std::fs::create_dir(package.path().join("src")).expect("a new folder");
        std::fs::write(package.path().join("src/a.rs"), &text).expect("a new file");
        let faults = super::delayed_syncs(package.path()).expect("it can be read");
        assert!(faults.iter().all(|it| text.matches(&it.find).count() == 1), "{faults:?}");
        let edited: Vec<_> = faults.iter().map(|it| text.replace(&it.find, &it.replace)).collect();
        let lazy = body.replace("BeforeRelease", "Lazy");
        assert_eq!(edited, [format!("fn a{lazy}fn b{body}"), format!("fn a{body}fn b{lazy}")]);
    }
}
