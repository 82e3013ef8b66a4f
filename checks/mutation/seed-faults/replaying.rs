//! Replays test vectors (recorded inputs and outputs of a replica) and random runs in the worker
//! process, with one mutant switched on.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_check::mutation::written::about;
use holdfast_check::vectors::SPECIFIED;
use holdfast_space::vectors::random::Runs;
use holdfast_space::vectors::replay::Prepared;
use holdfast_space::vectors::{Case, Specification, case, choose, shrink};
use holdfast_switch::{act, reached};
use serde::{Deserialize, Serialize};

/// The numbers of random runs in which to look for cases that detect mutants, and for cases with
/// new kinds of inputs.
const RUNS: u64 = 20_000;
const RUNS_FOR_INPUTS: u64 = 4_000;

/// The number of runs of one section in which a mutant is tried.
const TRIES: usize = 120;

/// A question about the vectors of one protocol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Task {
    /// In which random runs of the section with this index may each mutant make a difference?
    /// Answered by [`Done::Seeds`].
    Survey { section: usize },
    /// Does one of these runs detect the mutant? Answered by [`Done::Cases`], with one short case
    /// or none.
    Hunt { fault: u32, seeds: Vec<u64> },
    /// Which kinds of inputs and messages do the cases in this file lack? Answered by
    /// [`Done::Cases`].
    Extend(PathBuf),
    /// Which cases in this file detect the mutant? Answered by [`Done::Detecting`].
    Detect { file: PathBuf, fault: u32, at_most: usize },
    /// Which switches does each step of the cases in this file pass? Answered by [`Done::Passed`].
    Trace(PathBuf),
}

/// The answer to a [`Task`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Done {
    Seeds(BTreeMap<u32, Vec<u64>>),
    Cases(Vec<Case>),
    /// The indices of cases.
    Detecting(Vec<usize>),
    Passed(Vec<Vec<Vec<u32>>>),
}

/// A decoded case, and the mutants that may make a difference in it.
type Loaded = (Prepared, BTreeSet<u32>);

/// What a worker keeps between two tasks.
#[derive(Default)]
pub(crate) struct Replayer {
    protocols: BTreeMap<String, (&'static Specification, Runs<'static>)>,
    files: BTreeMap<PathBuf, Vec<Loaded>>,
}

impl Replayer {
    pub(crate) fn answer(&mut self, protocol: &str, task: Task) -> Result<Done, String> {
        let specified = SPECIFIED
            .iter()
            .find(|it| it.name() == protocol)
            .ok_or("the protocol has no vectors")?;
        let (specification, runs) =
            self.protocols.entry(protocol.to_owned()).or_insert_with(|| {
                // Leaked: there is one for each protocol, for the life of the process.
                let specification = Box::leak(Box::new((specified.specification)()));
                (specification, Runs::new(specification))
            });
        if let Task::Detect { file, .. } | Task::Trace(file) = &task
            && !self.files.contains_key(file)
        {
            self.files.insert(file.clone(), load(specification, file)?);
        }
        Ok(match task {
            Task::Survey { section } => Done::Seeds(survey(runs, section)),
            Task::Hunt { fault, seeds } => {
                let switch = |is_on| act(if is_on { fault } else { 0 });
                let found = seeds
                    .into_iter()
                    .find_map(|seed| shrink::detecting(specification, runs.run(seed), &switch));
                Done::Cases(Vec::from_iter(found))
            }
            Task::Extend(file) => {
                Done::Cases(choose::for_new_behaviour(runs, 0..RUNS_FOR_INPUTS, &read(&file)?))
            }
            Task::Detect { file, fault, at_most } => {
                let detects = |(case, matters): &Loaded| {
                    matters.contains(&fault) && !case.steps().all(|is_same| is_same)
                };
                act(fault);
                let cases = self.files[&file].iter().enumerate().filter(|(_, it)| detects(it));
                let detecting = cases.map(|(at, _)| at).take(at_most).collect();
                act(0);
                Done::Detecting(detecting)
            }
            Task::Trace(file) => {
                Done::Passed(self.files[&file].iter().map(|(case, _)| passed(case)).collect())
            }
        })
    }
}

/// The cases in `file`.
pub(crate) fn read(file: &Path) -> Result<Vec<Case>, String> {
    let text = fs::read_to_string(file).map_err(about(file))?;
    case::parse(&text).map_err(|(line, problem)| format!("{}:{line}: {problem}", file.display()))
}

fn load(specification: &Specification, file: &Path) -> Result<Vec<Loaded>, String> {
    let decoded = |case: &Case| {
        let prepared = Prepared::new(specification, case)
            .map_err(|halt| format!("case {}: {halt:?}", case.header.case))?;
        let matters = reached(|| prepared.steps().for_each(drop)).matters;
        Ok((prepared, matters.into_iter().collect()))
    };
    read(file)?.iter().map(decoded).collect()
}

fn survey(runs: &Runs<'_>, section: usize) -> BTreeMap<u32, Vec<u64>> {
    let mut seeds: BTreeMap<u32, Vec<u64>> = BTreeMap::new();
    for seed in (0..RUNS).filter(|seed| runs.section(*seed) == section) {
        for fault in reached(|| drop(runs.run(seed))).matters {
            let known = seeds.entry(fault).or_default();
            known.extend((known.len() < TRIES).then_some(seed));
        }
    }
    seeds
}

/// The switches that each step passes.
fn passed(case: &Prepared) -> Vec<Vec<u32>> {
    let mut steps = case.steps();
    let next = || {
        let mut has_ended = false;
        let passed = reached(|| has_ended = steps.next().is_none()).passed;
        (!has_ended).then_some(passed)
    };
    std::iter::from_fn(next).collect()
}
