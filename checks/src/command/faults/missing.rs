//! Suggests a scenario for a mutant that no scenario detects. It looks for a scenario in which a
//! property is violated with the mutant, but holds without it.
//!
//! Small variations of the existing scenarios are explored first. Random walks come second, because
//! they reach deeper states but can miss a violation.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};

use crate::catalog::Setting;
use crate::catalog::protocols;
use crate::command::faults::nearby::{Broken, Nearby};
use crate::command::faults::package::Mutant;
use crate::command::simulate::scenarios;
use crate::error::Failure;
use crate::explore::cores;
use crate::mutation::written::about;
use crate::walks::{EVERYWHERE, Gait, walk_each};

/// The number of walks in each cluster of a configuration.
const WALKS: u64 = 2_000;
/// The maximum number of steps in a walk.
const STEPS: u16 = 100;

/// The configurations of the scenarios, with the properties that hold in them without a mutant.
pub(super) struct Questions {
    folder: PathBuf,
    /// For each protocol with its flags, the properties that random walks do not violate. They are
    /// computed on first use.
    known: BTreeMap<Vec<String>, Option<Vec<&'static str>>>,
    nearby: Vec<Nearby>,
    /// The violations in variations of the scenarios that also occur without a mutant.
    violated: Vec<ViolationId>,
}

/// Identifies a property in a variation of a scenario. It is passed to and from the mutant's
/// process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ViolationId {
    configuration: usize,
    scenario: usize,
    property: String,
}

impl ViolationId {
    fn told(&self) -> String {
        format!("{}/{}/{}", self.configuration, self.scenario, self.property)
    }

    pub(super) fn read(text: &str) -> Result<Self, String> {
        let mut parts = text.splitn(3, '/');
        let mut next = || parts.next().ok_or_else(|| format!("{text} is no place"));
        let number = |text: &str| text.parse().map_err(|_| format!("{text} is no number"));
        let (configuration, scenario) = (number(next()?)?, number(next()?)?);
        Ok(Self { configuration, scenario, property: next()?.to_owned() })
    }
}

/// Prints the first violation in a variation that is not `known`, as a [`ViolationId`] and as a
/// scenario called `name`.
pub(super) fn seek(name: &str, known: &[ViolationId], out: &mut dyn Write) -> Result<(), Failure> {
    for (configuration, nearby) in Nearby::each(&protocols())?.iter().enumerate() {
        let here = known.iter().filter(|place| place.configuration == configuration);
        let mut known: Vec<_> =
            here.map(|place| (place.scenario, place.property.clone())).collect();
        while let Some(broken) = nearby.broken(&known) {
            let Broken { scenario: case, property, .. } = broken;
            let property = property.to_owned();
            if let Some(scenario) = nearby.scenario(name, &broken) {
                let place = ViolationId { configuration, scenario: case, property };
                writeln!(out, "{}\n{scenario}", place.told())?;
                return Ok(());
            }
            // Too large for a scenario.
            known.push((case, property));
        }
    }
    Ok(())
}

impl Questions {
    pub(super) fn new(folder: &Path) -> Result<Self, Failure> {
        let protocols = protocols();
        let entries = protocols.iter().flat_map(|protocol| protocol.entries());
        let asked = entries.map(|entry| {
            let flags = entry.settings().iter().flat_map(Setting::words);
            (std::iter::once(entry.protocol.to_owned()).chain(flags).collect(), None)
        });
        let (known, nearby) = (asked.collect(), Nearby::each(&protocols)?);
        Ok(Self { folder: folder.to_owned(), known, nearby, violated: Vec::new() })
    }

    /// Looks for a scenario whose claims hold without the mutant and fail with it. Returns its Rust
    /// source.
    ///
    /// # Errors
    /// If the mutant's program cannot be started, or a scenario's configuration is invalid.
    pub(super) fn missing(
        &mut self,
        faulty: &Mutant,
        name: &str,
    ) -> Result<Option<String>, String> {
        match self.near(faulty, name)? {
            Some(scenario) => Ok(Some(scenario)),
            None => self.walked(faulty, name),
        }
    }

    /// Looks for such a scenario among small variations of the existing ones.
    fn near(&mut self, faulty: &Mutant, name: &str) -> Result<Option<String>, String> {
        loop {
            let mut command = faulty.command();
            command.args(["faults", "--seek", name]);
            command
                .args(self.violated.iter().flat_map(|place| ["--known".to_owned(), place.told()]));
            let sought =
                command.current_dir(&self.folder).output().map_err(about(&faulty.program))?;
            let told = String::from_utf8_lossy(&sought.stdout);
            let Some((place, scenario)) = told.split_once('\n') else { return Ok(None) };
            let place = ViolationId::read(place)?;
            let nearby = self.nearby.get(place.configuration);
            if nearby.is_some_and(|nearby| !nearby.violates(place.scenario, &place.property)) {
                return Ok(Some(without_the_fault(scenario)));
            }
            self.violated.push(place);
        }
    }

    /// Looks for a scenario that detects the mutant by taking random walks.
    fn walked(&mut self, faulty: &Mutant, name: &str) -> Result<Option<String>, String> {
        let Self { folder, known, .. } = self;
        for (words, kept) in known {
            let kept = match kept {
                Some(kept) => kept,
                None => kept.insert(kept_without_a_fault(words)?),
            };
            if kept.is_empty() {
                continue;
            }
            let mut command = faulty.command();
            command.args(["simulate", "--save", name, "--walks", &WALKS.to_string()]);
            command.args(["--steps", &STEPS.to_string()]);
            command.args(kept.iter().flat_map(|property| ["--property", property]));
            let walked = command
                .args(words)
                .current_dir(&*folder)
                .output()
                .map_err(about(&faulty.program))?;
            let saved = String::from_utf8_lossy(&walked.stdout);
            if saved.contains("violated ") {
                return Ok(Some(without_the_fault(&saved)));
            }
        }
        Ok(None)
    }
}

/// The properties that random walks through the clusters of a configuration do not violate.
fn kept_without_a_fault(words: &[String]) -> Result<Vec<&'static str>, String> {
    let scenarios = scenarios(&protocols(), words).map_err(|failure| failure.to_string())?;
    let gait = Gait { steps: STEPS.into(), seed: 0, threads: cores() as u64 };
    let walks = walk_each(&scenarios, gait, WALKS, |_| true, EVERYWHERE);
    let judged = scenarios.iter().flat_map(|scenario| scenario.statements());
    let can_break = judged.filter(|one| one.kind.is_safety());
    let names: BTreeSet<_> = can_break.map(|one| one.name).collect();
    Ok(names.into_iter().filter(|name| !walks.found.contains_key(name)).collect())
}

/// Changes `violated` to `holds` in a scenario that a mutant has printed, so that its claims fit
/// the correct protocol.
fn without_the_fault(saved: &str) -> String {
    let mut is_violated = false;
    let mut text = String::new();
    for line in saved.lines() {
        is_violated |= line.trim_start().starts_with("violated ");
        if is_violated {
            text.push_str(&without_steps(&line.replacen("violated ", "holds ", 1)));
        } else {
            text.push_str(line);
        }
        is_violated &= !line.ends_with(';');
        text.push('\n');
    }
    text
}

/// Removes the number of steps after each property.
fn without_steps(claims: &str) -> String {
    let mut text = String::new();
    for (index, word) in claims.split(' ').enumerate() {
        let end = word.trim_start_matches(|c: char| c.is_ascii_digit());
        let is_steps = matches!(end, "," | ";") && end != word;
        if !is_steps && index > 0 {
            text.push(' ');
        }
        text.push_str(if is_steps { end } else { word });
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_fault_breaks_is_claimed_to_hold() {
        let saved =
            "    \"kept\"\n        reached SEEN;\n        violated KEPT 6,\n            READ 12;\n";
        let claimed =
            "    \"kept\"\n        reached SEEN;\n        holds KEPT,\n            READ;\n";
        assert_eq!(without_the_fault(saved), claimed);
    }
}
