//! Prints the result for each mutant, and a summary.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::Path;

use holdfast_check::mutation::recorded::{Detections, Tally};

use crate::harmless::Harmless;
use crate::protocols::protocol;
use crate::trial::Fate;
use crate::unit_tests::Findings;
use crate::worker::DetectedBy;
use holdfast_mutants::Fault;

/// What is printed.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Listing {
    /// Every mutant.
    All,
    /// The mutants that survived, or showed no harm and failed no check that restates a rule.
    Survivors,
}

/// Prints the names of `faults`, and what is wrong.
///
/// # Errors
/// If that cannot be written.
pub(crate) fn list(faults: &[&Fault], out: &mut dyn Write) -> io::Result<()> {
    for Fault { id, function, what, .. } in faults {
        writeln!(out, "{id} in {function}: {what}")?;
    }
    writeln!(out, "{} mutants", faults.len())
}

/// The results of mutants.
pub(crate) struct Results<'a> {
    pub(crate) tried: Vec<(&'a Fault, Fate)>,
    /// Handwritten mutants that do not apply or do not compile, with the reason.
    pub(crate) unusable: Vec<(&'a Fault, String)>,
    pub(crate) harmless: &'a Harmless,
    pub(crate) unit_tests: &'a Findings,
    /// The mutants that a test vector detects.
    pub(crate) by_vectors: BTreeSet<Identity<'a>>,
}

/// The file and the name of a mutant. The name is not enough, because protocols have files of the
/// same name.
pub(crate) type Identity<'a> = (&'a Path, &'a str);

pub(crate) fn identity(fault: &Fault) -> Identity<'_> {
    (&fault.file, &fault.id)
}

impl Results<'_> {
    /// The number of results by protocol.
    pub(crate) fn tallies(&self) -> BTreeMap<String, Tally> {
        let mut tallies: BTreeMap<String, Tally> = BTreeMap::new();
        for (fault, fate) in &self.tried {
            let tally = tallies.entry(protocol(&fault.file).to_owned()).or_default();
            tally.tried += 1;
            match fate {
                Fate::Detected { .. } => tally.noticed += 1,
                _ if self.unit_tests.test(fault).is_some() => tally.unit_tested += 1,
                _ if self.harmless.why(fault).is_some() => tally.harmless += 1,
                Fate::Idle => tally.idle += 1,
                Fate::Unreached | Fate::Survived { .. } => {}
            }
        }
        tallies
    }

    /// By protocol, how the detected mutants were detected.
    pub(crate) fn detections(&self) -> BTreeMap<String, Detections> {
        let mut all: BTreeMap<String, Detections> = BTreeMap::new();
        for (fault, fate) in &self.tried {
            let detections = all.entry(protocol(&fault.file).to_owned()).or_default();
            detections.harmful += usize::from(fate.by().is_some_and(|by| by <= DetectedBy::Panic));
            detections.by_vectors += usize::from(self.by_vectors.contains(&identity(fault)));
        }
        all
    }

    /// Whether `fault` was tried, and a scenario, a test vector or a unit test detects it.
    pub(crate) fn is_detected(&self, fault: &Fault) -> bool {
        let mut tried = self.tried.iter().filter(|(other, _)| identity(other) == identity(fault));
        tried.any(|(_, fate)| fate.is_detected() || self.unit_tests.test(fault).is_some())
    }

    /// Prints the results. Returns the exit code.
    ///
    /// # Errors
    /// If that cannot be written.
    pub(crate) fn print(&self, told: Listing, out: &mut dyn Write) -> io::Result<u8> {
        for (fault, fate) in &self.tried {
            let is_told = match (told, fate) {
                (Listing::All, _)
                | (Listing::Survivors, Fate::Unreached | Fate::Survived { .. }) => true,
                (Listing::Survivors, Fate::Detected { detected, .. }) => {
                    detected.by > DetectedBy::Behaviour
                }
                (Listing::Survivors, Fate::Idle) => false,
            };
            if is_told {
                self.print_one(fault, fate, out)?;
            }
        }
        for (fault, why) in &self.unusable {
            writeln!(out, "{:10} {}: {}\n{:11}{why}", "UNUSABLE", fault.id, fault.what, "")?;
        }
        writeln!(out)?;
        let (tallies, detections) = (self.tallies(), self.detections());
        for (name, tally) in &tallies {
            let Tally { tried, noticed: detected, unit_tested, idle, harmless } = tally;
            let Detections { harmful, by_vectors, .. } = detections[name];
            writeln!(
                out,
                "{name:15} {tried:5} mutants: {detected} detected ({harmful} as harmful, {by_vectors} by test vectors), {unit_tested} only \
                 by unit tests, {idle} never exercised, {harmless} harmless, {} survived",
                tally.unexplained()
            )?;
        }
        let has_survivors = tallies.values().any(|tally| tally.unexplained() > 0);
        Ok(if !self.unusable.is_empty() { 2 } else { u8::from(has_survivors) })
    }

    fn print_one(&self, fault: &Fault, fate: &Fate, out: &mut dyn Write) -> io::Result<()> {
        let by_test = self.unit_tests.test(fault).map(|test| ("unit test", test));
        let harmless = || self.harmless.why(fault).map(|why| ("harmless", why));
        let (word, said) = match (fate, by_test.or_else(harmless)) {
            (Fate::Detected { scenario, detected }, _) => {
                let word = match detected.by {
                    DetectedBy::Verdict | DetectedBy::Panic => "detected",
                    DetectedBy::Behaviour => "behaviour",
                    DetectedBy::Vector => "vector",
                    DetectedBy::Steps => "steps",
                    DetectedBy::Foundation => "search",
                };
                (word, format!("{scenario}: {}", detected.because))
            }
            (Fate::Idle, None) => (
                "idle",
                "never exercised: no scenario reaches the mutated code in a state where the change matters"
                    .to_owned(),
            ),
            (Fate::Idle | Fate::Unreached | Fate::Survived { .. }, Some((word, why))) => {
                (word, why.to_owned())
            }
            (Fate::Unreached, None) => ("UNREACHED", "no scenario reaches the mutated code".to_owned()),
            (Fate::Survived { tried, unfinished, left }, None) => {
                let tried = tried - unfinished;
                let unfinished = match unfinished {
                    0 => String::new(),
                    count => format!("; {count} did not finish"),
                };
                let left = match left {
                    0 => String::new(),
                    left => format!("; {left} others were not tried"),
                };
                ("SURVIVED", format!("{tried} scenarios still have their expected verdicts{unfinished}{left}"))
            }
        };
        let Fault { id, function, what, .. } = fault;
        let protocol = protocol(&fault.file);
        writeln!(out, "{word:10} {id} in {function} ({protocol}): {what}\n{:11}{said}", "")
    }
}
