//! Hand-written mutants. Each is an edit that puts a bug into a protocol, to test whether the
//! protocol's scenarios detect the bug.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use holdfast_mutants::{Fault, Written};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FaultFile {
    #[serde(default)]
    fault: Vec<Written>,
}

/// The result of testing a mutant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// A scenario has detected the mutant.
    Caught {
        /// The name of the scenario.
        scenario: String,
        /// How the scenario's result differs from its claim.
        because: String,
    },
    /// No scenario has detected the mutant. The text says how far the search got.
    Survived(String),
    /// The mutant could not be tested, for this reason.
    Unusable(String),
}

/// Reads the mutants from a TOML file.
///
/// # Errors
/// If the file cannot be read or parsed.
pub fn listed(file: &Path) -> Result<Vec<Written>, String> {
    let text = fs::read_to_string(file).map_err(about(file))?;
    let read: FaultFile =
        toml::from_str(&text).map_err(|error| format!("{}: {error}", file.display()))?;
    Ok(read.fault)
}

/// Selects the mutants with the `wanted` names, or all if no name is given. `m15` also selects
/// every `m15-...`.
///
/// # Errors
/// If a name matches no mutant.
pub(crate) fn selected(faults: Vec<Written>, wanted: &[String]) -> Result<Vec<Written>, String> {
    let is_variant = |fault: &Written, name: &str| {
        fault.id.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    if let Some(unknown) =
        wanted.iter().find(|name| !faults.iter().any(|fault| is_variant(fault, name)))
    {
        return Err(format!("there is no mutant called \"{unknown}\""));
    }
    let is_wanted =
        |fault: &Written| wanted.is_empty() || wanted.iter().any(|name| is_variant(fault, name));
    Ok(faults.into_iter().filter(is_wanted).collect())
}

/// Applies the edit to a copy of the sources. If the text to replace does not occur exactly once,
/// returns the reason why the mutant is unusable instead.
///
/// # Errors
/// If a file cannot be read or written.
pub fn put_into(fault: &Written, copy: &Path) -> Result<Option<String>, String> {
    let file = copy.join(&fault.file);
    let text = fs::read_to_string(&file).map_err(about(&file))?;
    let count = text.matches(&fault.find).count();
    if count != 1 {
        return Ok(Some(format!("what it replaces occurs {count} times")));
    }
    fs::write(&file, text.replace(&fault.find, &fault.replace)).map_err(about(&file))?;
    Ok(None)
}

/// Copies a file or a folder, without build results, and with the `other` text of a file if there
/// is one. It writes only the files that differ, so that little is built again.
///
/// # Errors
/// If a file cannot be read or written.
pub fn mirror(
    from: &Path,
    to: &Path,
    other: &dyn Fn(&Path) -> Option<String>,
) -> Result<(), String> {
    if from.is_dir() {
        fs::create_dir_all(to).map_err(about(to))?;
        for entry in fs::read_dir(to).map_err(about(to))? {
            let path = entry.map_err(about(to))?.path();
            let is_left = path.file_name().is_some_and(|name| !from.join(name).exists());
            if is_left {
                let removed =
                    if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
                removed.map_err(about(&path))?;
            }
        }
        for entry in fs::read_dir(from).map_err(about(from))? {
            let entry = entry.map_err(about(from))?;
            // Cargo marks its target folders with this file.
            if !entry.path().join("CACHEDIR.TAG").exists() {
                mirror(&entry.path(), &to.join(entry.file_name()), other)?;
            }
        }
        return Ok(());
    }
    let wanted =
        other(from).map_or_else(|| fs::read(from), |it| Ok(it.into())).map_err(about(from))?;
    if !fs::read(to).is_ok_and(|present| present == wanted) {
        fs::write(to, wanted).map_err(about(to))?;
    }
    Ok(())
}

/// Prints the result of `fault`, and returns its exit code.
pub(crate) fn print_fate(fault: &Fault, fate: &Fate, out: &mut dyn Write) -> io::Result<u8> {
    let (word, said, code) = match fate {
        Fate::Caught { scenario, because } => ("caught", format!("{scenario}: {because}"), 0),
        Fate::Survived(said) => ("SURVIVED", said.clone(), 1),
        Fate::Unusable(said) => ("UNUSABLE", said.clone(), 2),
    };
    writeln!(out, "{:18} {word:8} {}\n{:28}{said}", fault.id, fault.what, "")?;
    out.flush()?;
    Ok(code)
}

/// Returns a function that formats an I/O error with `path` in front.
pub fn about(path: &Path) -> impl FnOnce(io::Error) -> String + use<> {
    let path = path.display().to_string();
    move |error| format!("{path}: {error}")
}
