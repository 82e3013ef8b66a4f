//! Runs the test vectors (recorded inputs and outputs of a replica) against mutants. This module
//! finds out which mutants the vectors detect, generates new cases for the other mutants, and
//! records which rules of the specification each step runs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_check::mutation::written::about;
use holdfast_check::vectors::{Rule, SPECIFIED, Specified};
use holdfast_mutants::Fault;
use holdfast_space::vectors::replay::replay;
use holdfast_space::vectors::{Case, Specification, case, choose};

use crate::process::{Worker, in_parallel, new_worker, warn_of_lost_trial};
use crate::protocols::{SHARED, Scope, protocol};
use crate::replaying::{Done, Task, read};
use crate::trial::Effort;
use crate::worker::{Answer, Question};

/// The folder with inputs that were written by hand, for classic bugs that random runs seldom reach
/// or that no mutant has.
const CLASSIC: &str = "checks/mutation/classic";

/// The vectors of one protocol, and the program that has its mutants.
pub(crate) struct Vectors<'a> {
    specified: &'static Specified,
    root: &'a Path,
    program: &'a Path,
    faults: &'a BTreeMap<u32, Fault>,
    effort: Effort,
}

impl<'a> Vectors<'a> {
    /// The vectors of the protocols that are compiled for `scope`.
    pub(crate) fn all(
        scope: &Scope,
        root: &'a Path,
        (program, faults): (&'a Path, &'a BTreeMap<u32, Fault>),
        effort: Effort,
    ) -> Vec<Self> {
        let compiled = SPECIFIED.iter().filter(|it| scope.features().contains(&it.name()));
        compiled.map(|specified| Self { specified, root, program, faults, effort }).collect()
    }

    /// Whether `fault` is in this protocol or in shared code.
    fn is_about(&self, fault: &Fault) -> bool {
        [self.specified.name(), SHARED].contains(&protocol(&fault.file))
    }

    /// `None` if a worker with a mutant has died, or has not answered in time.
    fn ask(&self, worker: &mut Worker, task: Task) -> Result<Option<Done>, String> {
        let mutant = match &task {
            Task::Hunt { fault, .. } | Task::Detect { fault, .. } => Some(&self.faults[fault]),
            Task::Survey { .. } | Task::Extend(_) | Task::Trace(_) => None,
        };
        let question = Question::Vectors { protocol: self.specified.name().to_owned(), task };
        let time = if mutant.is_some() { self.effort.time } else { Duration::MAX };
        match (worker.ask(&question, time)?, mutant) {
            (Some(Answer::Vectors(done)), _) => done.map(Some),
            (None, Some(mutant)) => {
                warn_of_lost_trial(&mutant.id, "the test vectors");
                Ok(None)
            }
            (_, _) => Err(format!("the worker has not answered {question:?}")),
        }
    }

    /// For each of `faults`, up to `at_most` cases of `file` that detect it.
    fn detecting(
        &self,
        file: &Path,
        faults: &[u32],
        at_most: usize,
    ) -> Result<Vec<Vec<usize>>, String> {
        in_parallel(
            self.effort.threads,
            faults,
            || new_worker(self.program),
            |worker, &fault| {
                let done =
                    self.ask(worker, Task::Detect { file: file.to_owned(), fault, at_most })?;
                Ok(if let Some(Done::Detecting(cases)) = done { cases } else { Vec::new() })
            },
        )
    }

    /// The mutants among `faults` that the published vectors detect, each with the name of a case.
    pub(crate) fn detected(
        &self,
        faults: impl Iterator<Item = u32>,
    ) -> Result<BTreeMap<u32, String>, String> {
        let (cases, name) = (self.published()?, self.specified.name());
        let own = Vec::from_iter(
            faults.filter(|it| self.is_about(&self.faults[it]) && !cases.is_empty()),
        );
        let detecting = self.detecting(&self.root.join(self.specified.cases_file()), &own, 1)?;
        let named = |found: Vec<usize>| {
            found.first().map(|at| format!("{name}, case {}", cases[*at].header.case))
        };
        Ok(own
            .into_iter()
            .zip(detecting)
            .filter_map(|(fault, found)| Some((fault, named(found)?)))
            .collect())
    }

    /// The mutants of this protocol and of shared code that the published vectors miss.
    pub(crate) fn missed(&self) -> Result<Vec<(u32, &'a Fault)>, String> {
        let own = self
            .faults
            .iter()
            .filter(|(_, it)| self.is_about(it))
            .map(|(number, it)| (*number, it));
        let detected = self.detected(own.clone().map(|(number, _)| number))?;
        Ok(own.filter(|(number, _)| !detected.contains_key(number)).collect())
    }

    /// The published cases, which have to agree with the code.
    fn published(&self) -> Result<Vec<Case>, String> {
        if self.specified.differs(self.root).map_err(|it| it.to_string())? {
            let file = self.specified.cases_file();
            return Err(format!(
                "{} differs from the code: review and accept the behaviour diff of `check` first",
                file.display()
            ));
        }
        self.specified.cases(self.root).map_err(|it| it.to_string())
    }

    /// Adds cases for the mutants that the vectors miss, and notes the rules of every step. Returns
    /// a sentence about the result.
    pub(crate) fn extend(&self) -> Result<String, String> {
        let (specification, mut cases) = ((self.specified.specification)(), self.published()?);
        let missed = Vec::from_iter(self.missed()?.into_iter().map(|(number, _)| number));
        let before = cases.len();
        let (chosen, newly_detected) = self.choose(&specification, &missed)?;
        choose::append(&mut cases, chosen);
        let classic = self
            .classic(&specification)?
            .into_iter()
            .filter(|new| cases.iter().all(|it| !it.has_inputs_of(new)))
            .collect();
        choose::append(&mut cases, classic);
        if let Some(Done::Cases(more)) =
            self.ask(&mut new_worker(self.program), Task::Extend(self.scratch(&cases)?))?
        {
            choose::append(&mut cases, more);
        }
        self.note_rules(&specification, &mut cases)?;
        self.specified.record(self.root, &specification, &cases).map_err(|it| it.to_string())?;
        let (file, added) = (self.specified.cases_file(), cases.len() - before);
        Ok(format!(
            "{}: {added} new cases detect {newly_detected} of the {} mutants that it missed.",
            file.display(),
            missed.len()
        ))
    }

    /// The cases for classic bugs, with the outputs of today's code.
    fn classic(&self, specification: &Specification) -> Result<Vec<Case>, String> {
        let file = self.root.join(CLASSIC).join(format!("{}.jsonl", self.specified.name()));
        let with_outputs = |inputs: Case| {
            let case = replay(specification, &inputs).case;
            let problem = || {
                format!(
                    "{}: step {} of case {} is not possible",
                    file.display(),
                    case.steps.len(),
                    case.header.case
                )
            };
            if case.steps.len() == inputs.steps.len() { Ok(case) } else { Err(problem()) }
        };
        if file.exists() {
            read(&file)?.into_iter().map(with_outputs).collect()
        } else {
            Ok(Vec::new())
        }
    }

    /// Chooses a few cases for the `missed` mutants. Also returns how many mutants they detect.
    fn choose(
        &self,
        specification: &Specification,
        missed: &[u32],
    ) -> Result<(Vec<Case>, usize), String> {
        let worker = || new_worker(self.program);
        let sections = Vec::from_iter(0..specification.sections.len());
        let surveys = in_parallel(self.effort.threads, &sections, worker, |worker, &section| {
            let done = self.ask(worker, Task::Survey { section })?;
            Ok(if let Some(Done::Seeds(seeds)) = done { seeds } else { BTreeMap::new() })
        })?;
        let hunted = in_parallel(self.effort.threads, missed, worker, |worker, &fault| {
            for seeds in surveys.iter().filter_map(|it| it.get(&fault)).cloned() {
                match self.ask(worker, Task::Hunt { fault, seeds })? {
                    Some(Done::Cases(found)) if found.is_empty() => {}
                    Some(Done::Cases(found)) => return Ok(found),
                    Some(_) | None => break,
                }
            }
            Ok(Vec::new())
        })?;
        let by_text = BTreeMap::from_iter(
            hunted.into_iter().flatten().map(|it| (case::print(std::slice::from_ref(&it)), it)),
        );
        let candidates: Vec<Case> = by_text.into_values().collect();
        let detecting = self.detecting(&self.scratch(&candidates)?, missed, usize::MAX)?;
        let count = detecting.iter().filter(|cases| !cases.is_empty()).count();
        let mut candidates =
            Vec::from_iter(candidates.into_iter().map(|case| (case, BTreeSet::new())));
        for (fault, cases) in missed.iter().zip(detecting) {
            cases.into_iter().for_each(|at| _ = candidates[at].1.insert(*fault));
        }
        Ok((choose::for_mutants(specification, candidates), count))
    }

    /// Writes `cases` to a file beside the program, for new workers.
    fn scratch(&self, cases: &[Case]) -> Result<PathBuf, String> {
        let file = self.program.with_file_name("cases.jsonl");
        fs::write(&file, case::print(cases)).map_err(about(&file))?;
        Ok(file)
    }

    /// Sets the rules of each step to those whose handlers it runs. Returns the rules that no step
    /// runs.
    fn note_rules(
        &self,
        specification: &Specification,
        cases: &mut [Case],
    ) -> Result<Vec<Rule>, String> {
        let rules = self.specified.rules(self.root, specification).map_err(|it| it.to_string())?;
        let switches = Vec::from_iter(rules.iter().map(|rule| self.switches_of(rule)));
        let Some(Done::Passed(passed)) =
            self.ask(&mut new_worker(self.program), Task::Trace(self.scratch(cases)?))?
        else {
            return Err("the worker has not traced the cases".to_owned());
        };
        for (case, passed) in cases.iter_mut().zip(passed) {
            let entered = |at: usize| {
                let is_entered = |(_, switches): &(&Rule, &BTreeSet<u32>)| {
                    passed[at].iter().any(|it| switches.contains(it))
                };
                Vec::from_iter(rules.iter().zip(&switches).filter(is_entered).map(|(rule, _)| rule))
            };
            // The rule of an input needs its section. Any other handler of a later section may be
            // called where it has nothing to do.
            let mut sections = case.sections(specification);
            for (at, step) in case.steps.iter().enumerate() {
                sections.extend(
                    entered(at)
                        .iter()
                        .filter(|it| it.is_for(&step.input) == Some(true))
                        .map(|it| it.section),
                );
            }
            case.header.section =
                sections.last().map_or("", |last| specification.sections[*last].title).to_owned();
            for (at, step) in case.steps.iter_mut().enumerate() {
                let runs = |rule: &&Rule| {
                    sections.contains(&rule.section) && rule.is_for(&step.input) != Some(false)
                };
                step.rules =
                    entered(at).into_iter().filter(runs).map(|rule| rule.number.clone()).collect();
                step.rules.sort_by_cached_key(|it| case::rule_order(it));
            }
            case.update_header(specification);
        }
        Ok(rules
            .into_iter()
            .filter(|rule| cases.iter().all(|it| !it.header.rules.contains(&rule.number)))
            .collect())
    }

    /// The switches that show that `rule` runs. Entering the handler is enough for the rule of an
    /// input. Any other handler also has to execute one of its statements, if it has any that can
    /// be left out.
    fn switches_of(&self, rule: &Rule) -> BTreeSet<u32> {
        let own = || {
            self.faults
                .iter()
                .filter(|(_, it)| it.file == rule.file && *it.lines.start() == rule.line)
        };
        let statements = BTreeSet::from_iter(
            own().filter(|(_, it)| it.what.starts_with("left out")).map(|(number, _)| *number),
        );
        if rule.has_input() || statements.is_empty() {
            own().map(|(number, _)| *number).collect()
        } else {
            statements
        }
    }

    /// Names the rules that no published case runs. Returns whether every rule is run.
    pub(crate) fn print_unreached_rules(&self, out: &mut dyn Write) -> Result<bool, String> {
        let (unreached, file) = (
            self.note_rules(&(self.specified.specification)(), &mut self.published()?)?,
            self.specified.cases_file(),
        );
        let named = |it: &Rule| {
            format!(
                "{}:{}: no case of {} runs rule {}. `seed-faults --vectors` looks for one.\n",
                it.file.display(),
                it.line,
                file.display(),
                it.number
            )
        };
        let text = if unreached.is_empty() {
            format!("{} runs every rule.\n", file.display())
        } else {
            unreached.iter().map(named).collect()
        };
        out.write_all(text.as_bytes()).map_err(|error| error.to_string())?;
        Ok(unreached.is_empty())
    }
}
