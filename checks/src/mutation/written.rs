//! Hand-written mutants. Each is an edit that puts a bug into a protocol, to test whether the
//! protocol's scenarios detect the bug.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_mutants::Written;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FaultFile {
    #[serde(default)]
    fault: Vec<Fault>,
}

/// A handwritten mutant, which is one edit of the sources.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fault {
    /// The name by which the command line selects the mutant.
    pub id: String,
    /// A description of the bug.
    pub what: String,
    /// The source file to edit.
    pub file: PathBuf,
    /// The text to replace. It must occur exactly once in the file.
    pub find: String,
    /// The replacement text.
    pub replace: String,
}

impl From<&Fault> for Written {
    fn from(fault: &Fault) -> Self {
        let Fault { id, what, file, find, replace } = fault.clone();
        Self::new((id, what), file, (find, replace))
    }
}

impl From<&Written> for Fault {
    fn from(written: &Written) -> Self {
        let Written { id, what, file, find, replace, .. } = written.clone();
        Self { id, what, file, find, replace }
    }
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
pub fn listed(file: &Path) -> Result<Vec<Fault>, String> {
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
pub fn selected(faults: Vec<Fault>, wanted: &[String]) -> Result<Vec<Fault>, String> {
    let is_variant = |fault: &Fault, name: &str| {
        fault.id.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    if let Some(unknown) =
        wanted.iter().find(|name| !faults.iter().any(|fault| is_variant(fault, name)))
    {
        return Err(format!("there is no mutant called \"{unknown}\""));
    }
    let is_wanted =
        |fault: &Fault| wanted.is_empty() || wanted.iter().any(|name| is_variant(fault, name));
    Ok(faults.into_iter().filter(is_wanted).collect())
}

impl Fault {
    /// Applies the edit to a copy of the sources. Returns [`Fate::Unusable`] unless the text to
    /// replace occurs exactly once.
    ///
    /// # Errors
    /// If a file cannot be read or written.
    pub fn put_into(&self, copy: &Path) -> Result<Option<Fate>, String> {
        let file = copy.join(&self.file);
        let text = fs::read_to_string(&file).map_err(about(&file))?;
        let count = text.matches(&self.find).count();
        if count != 1 {
            return Ok(Some(Fate::Unusable(format!("what it replaces occurs {count} times"))));
        }
        fs::write(&file, text.replace(&self.find, &self.replace)).map_err(about(&file))?;
        Ok(None)
    }
}

/// Builds a copy of the sources. Returns [`Fate::Unusable`] if it does not compile.
///
/// # Errors
/// If cargo cannot be started.
pub fn build(copy: &Path, target: &Path, arguments: &[&str]) -> Result<Option<Fate>, String> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let built = Command::new(cargo)
        .args(["build", "--quiet"])
        .args(arguments)
        .current_dir(copy)
        .env("CARGO_TARGET_DIR", target)
        .output()
        .map_err(|error| format!("cargo: {error}"))?;
    let said = || format!("it does not compile: {}", String::from_utf8_lossy(&built.stderr));
    Ok((!built.status.success()).then(|| Fate::Unusable(said())))
}

/// Explores the quick scenarios of a program until one does not come out as claimed.
///
/// # Errors
/// If the program cannot be started, or reports something else.
#[deprecated = "its result depends on the speed of the machine: run the command `faults` instead"]
pub fn explore(program: &Path, folder: &Path, time: &str) -> Result<Fate, String> {
    let explored = Command::new(program)
        .args(["run", "--fail-fast", "--format", "json", "--time", time])
        .current_dir(folder)
        .output()
        .map_err(about(program))?;
    judge(&explored)
}

/// Copies a file or a folder, without build results. It writes only the files that differ, so that
/// little is built again.
///
/// # Errors
/// If a file cannot be read or written.
pub fn mirror(from: &Path, to: &Path) -> Result<(), String> {
    mirror_with(from, to, &|_| None)
}

/// Like [`mirror`], but writes the `other` text of a file if there is one.
///
/// # Errors
/// If a file cannot be read or written.
#[doc(hidden)]
pub fn mirror_with(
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
                mirror_with(&entry.path(), &to.join(entry.file_name()), other)?;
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

/// Finds the first scenario in the report of `run` that differs from its claim.
fn judge(explored: &Output) -> Result<Fate, String> {
    let report: Value = serde_json::from_slice(&explored.stdout).map_err(|error| {
        format!("{error} in what it printed: {}", String::from_utf8_lossy(&explored.stderr))
    })?;
    let scenarios = report["scenarios"].as_array().ok_or("a report without scenarios")?;
    let of_status = |status| scenarios.iter().find(move |scenario| scenario["status"] == status);
    let (scenario, because) = if let Some(scenario) = of_status("panicked") {
        (scenario, format!("panicked: {}", scenario["panicked"]["message"]))
    } else if let Some(scenario) = of_status("not-as-expected") {
        (scenario, difference(scenario).unwrap_or_default())
    } else if of_status("truncated").is_some() {
        return Ok(Fate::Survived("a search does not end within the limits".to_owned()));
    } else {
        return Ok(Fate::Survived("every scenario came out as claimed".to_owned()));
    };
    let scenario = scenario["scenario"].as_str().unwrap_or_default().to_owned();
    Ok(Fate::Caught { scenario, because })
}

/// The first decided property of `scenario` that differs from its claim, in words.
fn difference(scenario: &Value) -> Option<String> {
    let property = scenario["properties"].as_array()?.iter().find(|property| {
        property["as_expected"] == false && property["found"]["verdict"] != "undecided"
    })?;
    let words = |verdict: &Value| match verdict["steps"].as_u64() {
        Some(steps) => format!("{} in {steps}", verdict["verdict"].as_str().unwrap_or_default()),
        None => verdict["verdict"].as_str().unwrap_or_default().to_owned(),
    };
    let name = property["property"].as_str().unwrap_or_default();
    Some(format!("{name}: {}, not {}", words(&property["found"]), words(&property["expected"])))
}

/// Prints the result of a mutant, and returns its exit code.
///
/// # Errors
/// If `out` cannot be written.
pub fn tell(fault: &Fault, fate: &Fate, out: &mut dyn Write) -> io::Result<u8> {
    print_named((&fault.id, &fault.what), fate, out)
}

/// Like [`tell`], but takes the mutant's name and description.
pub(crate) fn print_named(
    (id, what): (&str, &str),
    fate: &Fate,
    out: &mut dyn Write,
) -> io::Result<u8> {
    let (word, said, code) = match fate {
        Fate::Caught { scenario, because } => ("caught", format!("{scenario}: {because}"), 0),
        Fate::Survived(said) => ("SURVIVED", said.clone(), 1),
        Fate::Unusable(said) => ("UNUSABLE", said.clone(), 2),
    };
    writeln!(out, "{id:18} {word:8} {what}\n{:28}{said}", "")?;
    out.flush()?;
    Ok(code)
}

/// Returns a function that formats an I/O error with `path` in front.
pub fn about(path: &Path) -> impl FnOnce(io::Error) -> String + use<> {
    let path = path.display().to_string();
    move |error| format!("{path}: {error}")
}
