//! The recorded results of `seed-faults --derived`: how many mutants (inserted bugs) in the
//! protocols' handlers the scenarios detect, and which functions each scenario reaches.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use holdfast_mutants::Fault;
use serde::{Deserialize, Serialize};

use crate::error::Failure;
use crate::files;
use holdfast_text::thousands;

const FILE: &str = "checks/mutation/recorded/seeded.json";

const DETECTIONS: &str = "checks/mutation/recorded/detections.json";

const REACHED: &str = "checks/mutation/recorded/reached.tsv";
const HEAD: &str = "# Scenario, and the functions that it reaches and most others do not. `seed-faults --record` writes this file.\n";

/// The results by protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seeded(pub BTreeMap<String, Tally>);

/// The results of one protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tally {
    /// The number of mutants that were tried.
    pub tried: usize,
    /// The number of mutants that a scenario or a test vector detects.
    pub noticed: usize,
    /// The number of mutants that only a unit test detects.
    #[serde(default)]
    pub unit_tested: usize,
    /// The number of mutants that were never exercised: no explored state reaches the changed code
    /// in a way that affects the result. It excludes those that a unit test detects, or that are
    /// known to be harmless.
    pub idle: usize,
    /// The number of surviving mutants that are known to be harmless.
    pub harmless: usize,
}

impl Tally {
    /// The number of mutants that survive without a known reason.
    #[must_use]
    pub const fn unexplained(&self) -> usize {
        self.tried.saturating_sub(self.noticed + self.unit_tested + self.idle + self.harmless)
    }
}

impl Seeded {
    /// Reads the recorded results. Without a file there are none.
    ///
    /// # Errors
    /// If the file cannot be read or parsed.
    pub fn read(root: &Path) -> Result<Self, Failure> {
        Ok(files::read_json(&root.join(FILE))?.unwrap_or_default())
    }

    /// Records the results of these protocols, and keeps those of the others.
    ///
    /// # Errors
    /// If the file cannot be read, understood or written.
    pub fn record(root: &Path, new: Self) -> Result<(), Failure> {
        let mut all = Self::read(root)?;
        all.0.extend(new.0);
        files::write_json(&root.join(FILE), &all)
    }

    fn sum(&self, part: fn(&Tally) -> usize) -> usize {
        self.0.values().map(part).sum()
    }

    /// The results as an item of a list.
    #[must_use]
    pub fn sentence(&self) -> String {
        format!(
            "- Of {} [mutants](../internals/tests.md#mutation-testing) of the handlers, `check` detects {}, and unit tests detect {} more. For {} mutants we know\n  \
             nothing: no explored state reaches the changed code in a way that affects the result. {} undetected mutants have a written\n  \
             argument for why they are harmless. That leaves {} undetected without an explanation.\n",
            thousands(self.sum(|it| it.tried)),
            thousands(self.sum(|it| it.noticed)),
            thousands(self.sum(|it| it.unit_tested)),
            thousands(self.sum(|it| it.idle)),
            thousands(self.sum(|it| it.harmless)),
            thousands(self.sum(Tally::unexplained))
        )
    }

    #[cfg(feature = "documents")]
    fn detections(&self, root: &Path) -> Result<BTreeMap<String, Detections>, Failure> {
        let detections = Detections::read(root)?;
        let problem =
            "it is not of the same protocols as seeded.json: run `seed-faults --record --derived`";
        if detections.keys().eq(self.0.keys()) {
            Ok(detections)
        } else {
            Err(files::invalid(&root.join(DETECTIONS), problem))
        }
    }

    /// A further item that divides the detected mutants into harmful ones and others.
    #[cfg(feature = "documents")]
    pub(crate) fn by_harm(&self, root: &Path) -> Result<String, Failure> {
        let harmful: usize = self.detections(root)?.values().map(|it| it.harmful).sum();
        Ok(format!(
            "- Of the mutants that `check` detects, {} were seen to break a guarantee or a proof, or to panic. For the other {}, a short search found\n  \
             no such failure. They are detected only because they differ from a recorded test vector, or from a check that restates a rule.\n",
            thousands(harmful),
            thousands(self.sum(|it| it.noticed).saturating_sub(harmful))
        ))
    }

    /// A table of the mutants that the test vectors detect.
    #[cfg(feature = "documents")]
    pub(crate) fn by_vectors(&self, root: &Path) -> Result<String, Failure> {
        let detections = self.detections(root)?;
        let row = |(protocol, tally): (&String, &Tally)| {
            let (detected, by_vectors) =
                (tally.noticed + tally.unit_tested, detections.get(protocol)?.by_vectors);
            let share = format!("{} %", by_vectors * 100 / detected.max(1));
            (by_vectors > 0).then(|| {
                [
                    protocol.clone(),
                    thousands(tally.tried),
                    thousands(detected),
                    thousands(by_vectors),
                    share,
                ]
            })
        };
        let heads = ["code", "mutants", "detected by anything", "detected by the vectors", "share"];
        Ok(crate::markdown::table(&heads, 1..5, self.0.iter().filter_map(row)))
    }
}

/// How the mutants of one protocol were detected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Detections {
    /// The number of mutants that were seen to break a guarantee or a proof, or to panic.
    pub harmful: usize,
    /// The number of mutants that a test vector detects, whether or not they are harmful.
    pub by_vectors: usize,
}

impl Detections {
    fn read(root: &Path) -> Result<BTreeMap<String, Self>, Failure> {
        Ok(files::read_json(&root.join(DETECTIONS))?.unwrap_or_default())
    }

    /// Records the detections of these protocols, and keeps those of the others.
    ///
    /// # Errors
    /// If the file cannot be read, understood or written.
    pub fn record(root: &Path, new: BTreeMap<String, Self>) -> Result<(), Failure> {
        let mut all = Self::read(root)?;
        all.extend(new);
        files::write_json(&root.join(DETECTIONS), &all)
    }
}

/// By scenario, the functions that it reaches and most others of its protocol do not.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct RareFunctions(pub BTreeMap<String, BTreeSet<String>>);

impl RareFunctions {
    /// The name of the mutated function, in the form `file::function`.
    #[must_use]
    pub fn name(fault: &Fault) -> String {
        format!("{}::{}", fault.file.file_stem().unwrap_or_default().display(), fault.function)
    }

    /// Reads the record. Unreadable parts are skipped, because no verdict depends on them.
    pub(crate) fn read(root: &Path) -> Self {
        let text = files::read(&root.join(REACHED)).unwrap_or_default();
        let row = |(name, functions): (&str, &str)| {
            (name.to_owned(), functions.split(' ').map(str::to_owned).collect())
        };
        Self(text.lines().filter_map(|line| line.split_once('\t')).map(row).collect())
    }

    /// Records these scenarios, and keeps the others.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn record(self, root: &Path) -> Result<(), Failure> {
        let mut all = Self::read(root).0;
        all.extend(self.0);
        all.retain(|_, functions| !functions.is_empty());
        let line = |(name, functions)| format!("{name}\t{}\n", Vec::from_iter(functions).join(" "));
        let lines: String = all.into_iter().map(line).collect();
        files::write(&root.join(REACHED), &(HEAD.to_owned() + &lines))
    }
}
