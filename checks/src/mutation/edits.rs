//! Mutants for a user's own package, represented as edits to its source text. `holdfast-mutants`
//! derives them.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use holdfast_mutants::Seeding;

use crate::mutation::written::{Fault, about};

const SYNCED: &str = "SyncPolicy::BeforeRelease";

/// The mutants in `package` that exchange an operator, leave out a statement, or sync later.
///
/// # Errors
/// If a file cannot be read, or is not valid Rust.
#[deprecated = "`holdfast_mutants::Seeding` derives more mistakes, for one build"]
pub fn derived(package: &Path) -> Result<Vec<Fault>, String> {
    let mut faults = delayed_syncs(package)?;
    for fault in Seeding::new(package, handlers(package)?, Vec::new()).unbuilt()?.faults.values() {
        let Some((change, code)) = fault.what.split_once(": ") else { continue };
        let edited = match change.split('`').collect::<Vec<_>>()[..] {
            ["left out"] if code.ends_with(';') => String::new(),
            ["", new, " for ", old, ""] => {
                code.replacen(&format!(" {old} "), &format!(" {new} "), 1)
            }
            _ => continue,
        };
        let text = read(package, &fault.file)?;
        let start = text.split_inclusive('\n').take(fault.lines.start() - 1).map(str::len).sum();
        let Some(at) = text[start..].find(code).filter(|_| edited != code) else { continue };
        let place = start + at..start + at + code.len();
        let edit = edit((&fault.file, &text), place, &edited, fault.what.clone());
        faults.push(Fault { id: fault.id.clone(), ..edit });
    }
    Ok(faults)
}

/// The mutants that delay a sync. `holdfast-mutants` cannot derive them, because its operators do
/// not depend on types.
pub(crate) fn delayed_syncs(package: &Path) -> Result<Vec<Fault>, String> {
    let mut faults = Vec::new();
    for file in handlers(package)? {
        let text = read(package, &file)?;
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
fn edit((file, text): (&Path, &str), place: Range<usize>, new: &str, what: String) -> Fault {
    let mut starts = text[..place.start].rmatch_indices('\n').map(|(end, _)| end + 1);
    let start = starts.find(|start| text.matches(&text[*start..place.end]).count() == 1);
    let (start, line) = (start.unwrap_or(0), text[..place.start].matches('\n').count() + 1);
    Fault {
        id: format!("{}:{line}", file.file_name().unwrap_or_default().display()),
        what,
        file: file.to_owned(),
        find: text[start..place.end].to_owned(),
        replace: format!("{}{new}", &text[start..place.start]),
    }
}

fn read(package: &Path, file: &Path) -> Result<String, String> {
    fs::read_to_string(package.join(file)).map_err(about(&package.join(file)))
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
    #[expect(deprecated, reason = "released programs call it")]
    fn each_mistake_is_an_edit_of_one_place() {
        let package = tempfile::tempdir().expect("a temporary folder");
        let text = "fn a() {\n    if n < m {\n        save(SyncPolicy::BeforeRelease);\n    }\n}\n\
                    fn b() {\n    if n < m {\n        c();\n    }\n}\n";
        std::fs::create_dir(package.path().join("src")).expect("a new folder");
        std::fs::write(package.path().join("src/a.rs"), text).expect("a new file");
        let faults = super::derived(package.path()).expect("it is Rust");
        assert!(faults.iter().all(|it| text.matches(&it.find).count() == 1), "{faults:?}");
        let edited: Vec<_> = faults.iter().map(|it| text.replace(&it.find, &it.replace)).collect();
        for part in ["save(SyncPolicy::Lazy)", "b() {\n    if n <= m", "m {\n        \n"] {
            assert!(edited.iter().any(|it| it.contains(part)), "{part}: {edited:?}");
        }
    }
}
