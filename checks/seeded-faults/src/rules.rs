//! The rules of the specifications' first pages: the scenario that each names has to reach its handler.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use holdfast_check::faults::about;
use holdfast_mutants::Fault;

use crate::reached::Reached;

/// A rule that names a scenario.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Taken {
    pub(crate) scenario: String,
    file: PathBuf,
    /// The line of its handler's signature, from 1.
    line: usize,
}

/// The rules in `files` below `root` that name a scenario.
///
/// # Errors
/// If a file cannot be read.
pub(crate) fn read(root: &Path, files: &BTreeSet<PathBuf>) -> Result<Vec<Taken>, String> {
    let mut all = Vec::new();
    for file in files {
        all.extend(taken(file, &fs::read_to_string(root.join(file)).map_err(about(file))?));
    }
    Ok(all)
}

fn taken(file: &Path, text: &str) -> Vec<Taken> {
    let lines: Vec<_> = text.lines().map(str::trim).collect();
    let rules = lines.iter().enumerate().filter_map(|(at, line)| {
        let scenario = line.strip_prefix("/// Taken in `")?.strip_suffix("`.")?.to_owned();
        let signature = lines[at..].iter().position(|it| !it.starts_with(['/', '#']))?;
        Some(Taken { scenario, file: file.to_owned(), line: at + signature + 1 })
    });
    rules.collect()
}

/// Names the rules whose scenarios pass no switch of their handlers. Returns the exit code.
///
/// # Errors
/// If that cannot be written.
pub(crate) fn tell(
    rules: &[Taken],
    reached: &Reached,
    faults: &BTreeMap<u32, Fault>,
    out: &mut dyn Write,
) -> std::io::Result<u8> {
    let is_reached = |rule: &&Taken| {
        let mut own =
            faults.iter().filter(|(_, it)| it.file == rule.file && *it.lines.start() == rule.line);
        own.any(|(switch, _)| reached.passes(*switch, &[&rule.scenario]))
    };
    let missed: Vec<_> = rules.iter().filter(|rule| !is_reached(rule)).collect();
    for Taken { scenario, file, line } in &missed {
        writeln!(out, "{}:{line}: {scenario} does not reach this handler", file.display())?;
    }
    writeln!(
        out,
        "{} of {} rules are taken in their scenarios.",
        rules.len() - missed.len(),
        rules.len()
    )?;
    Ok(u8::from(rules.is_empty() || !missed.is_empty()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_belongs_to_the_next_signature() {
        let text =
            "/// # Rule 1.1: On start\n///\n/// Taken in `a-b`.\n///\n#[must_use]\nfn start() {}\n";
        let expected = Taken { scenario: "a-b".to_owned(), file: "a.rs".into(), line: 6 };
        assert_eq!(taken(Path::new("a.rs"), text), [expected]);
    }
}
