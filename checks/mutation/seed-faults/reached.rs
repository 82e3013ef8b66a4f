//! Measures coverage with all mutants switched off: which mutants each scenario reaches, and how
//! expensive the scenario is to explore.
//!
//! If a scenario reaches no state in which a mutant makes a difference, the scenario cannot detect
//! that mutant. The scenario is then skipped for that mutant.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use holdfast_check::catalog::{entries, protocols};
use holdfast_check::mutation::bounded::Work;
use holdfast_check::mutation::recorded::RareFunctions;
use holdfast_check::mutation::written::about;
use holdfast_mutants::Fault;
use serde::{Deserialize, Serialize};

use crate::process::{in_parallel, new_worker};
use crate::worker::{Answer, Asked, Question, Reach};

/// A function is rare if at most one in this many scenarios of a protocol reaches it.
const RARE: usize = 3;

/// The scenarios of one build, and what each reaches.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Reached {
    /// The build: the length of the program and when it was written.
    build: (u64, u64),
    scenarios: BTreeMap<String, Reach>,
}

impl Reached {
    /// Explores the `wanted` scenarios once, unless the same build has done that.
    ///
    /// # Errors
    /// If a file cannot be read or written, or the program does not answer.
    pub(crate) fn of(program: &Path, wanted: &[&str], threads: usize) -> Result<Self, String> {
        let file = program.with_file_name("reached.json");
        let about_it = fs::metadata(program).map_err(about(program))?;
        let written = about_it.modified().map_err(about(program))?;
        let written = written.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        let build = (about_it.len(), written);
        let known =
            fs::read(&file).ok().and_then(|text| serde_json::from_slice::<Self>(&text).ok());
        let known = known.filter(|known| known.build == build);
        let mut reached = known.unwrap_or(Self { build, scenarios: BTreeMap::new() });
        let missing: Vec<_> =
            wanted.iter().filter(|name| !reached.scenarios.contains_key(**name)).collect();
        let worker = || new_worker(program);
        let found = in_parallel(threads, &missing, worker, |worker, name| {
            let scenario = (**name).to_owned();
            // Incomplete coverage would hide scenarios from the mutants, so this search has no time
            // limit.
            match worker.ask(&Question::Scenario(Asked { scenario, fault: None }), Duration::MAX)? {
                Some(Answer::Reached(reach)) => Ok(reach),
                Some(Answer::Detected(it)) => Err(format!(
                    "{name} fails without any mutant ({}). Run `check` first",
                    it.because
                )),
                Some(_) | None => {
                    Err(format!("the worker died while it explored {name} without any mutant"))
                }
            }
        })?;
        reached.scenarios.extend(missing.iter().map(|name| (**name).to_owned()).zip(found));
        let text = serde_json::to_vec(&reached).map_err(|error| error.to_string())?;
        fs::write(&file, text).map_err(about(&file))?;
        Ok(reached)
    }

    /// The cost of exploring `scenario` without a mutant.
    pub(crate) fn cost(&self, scenario: &str) -> Cost {
        self.scenarios.get(scenario).map(|reach| reach.cost).unwrap_or_default()
    }

    /// The rare functions of the explored scenarios of the tables. `faults` are those of the build.
    pub(crate) fn rare_functions(&self, faults: &BTreeMap<u32, Fault>) -> RareFunctions {
        let mut rare = RareFunctions::default();
        for protocol in protocols().chunks(1) {
            let reached = entries(protocol).filter_map(|entry| {
                let passed = self.scenarios.get(entry.name)?.passed.iter();
                let functions = passed.filter_map(|number| faults.get(number));
                Some((entry.name, functions.map(RareFunctions::name).collect()))
            });
            let reached: Vec<(_, BTreeSet<_>)> = reached.collect();
            let is_rare = |function: &&String| {
                let reaching = reached.iter().filter(|(_, all)| all.contains(*function));
                reaching.count() * RARE <= reached.len()
            };
            rare.0.extend(reached.iter().map(|(name, functions)| {
                ((*name).to_owned(), functions.iter().filter(is_rare).cloned().collect())
            }));
        }
        rare
    }

    /// Whether a scenario reaches the place of `fault`.
    pub(crate) fn passes(&self, fault: u32, wanted: &[&str]) -> bool {
        let mut reach = wanted.iter().filter_map(|name| self.scenarios.get(*name));
        reach.any(|reach| reach.passed.binary_search(&fault).is_ok())
    }

    /// The scenarios among `wanted` in which `fault` makes a difference, the cheapest first.
    pub(crate) fn by(&self, fault: u32, wanted: &[&str]) -> Vec<(&str, Cost)> {
        let reach = wanted.iter().filter_map(|name| self.scenarios.get_key_value(*name));
        let reach = reach.filter(|(_, reach)| reach.matters.binary_search(&fault).is_ok());
        let mut found: Vec<_> = reach.map(|(name, reach)| (&**name, reach.cost)).collect();
        found.sort_by_key(|(_, cost)| cost.steps);
        found
    }

    /// For each scenario, the number of scenarios that exercise its rarest mutant among `faults`. A
    /// low number means that the scenario takes a branch that few others take.
    pub(crate) fn rarity(
        &self,
        faults: impl Iterator<Item = u32>,
        wanted: &[&str],
    ) -> BTreeMap<&str, usize> {
        let mut rarity = BTreeMap::new();
        for scenarios in faults.map(|fault| self.by(fault, wanted)) {
            for (name, _) in &scenarios {
                let least = rarity.entry(*name).or_insert(usize::MAX);
                *least = scenarios.len().min(*least);
            }
        }
        rarity
    }
}

/// The cost of exploring a scenario without a mutant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Cost {
    /// The number of its steps.
    pub(crate) steps: usize,
    pub(crate) work: Work,
}
