//! Explores the quick scenarios with a mutant. The searches run in other processes, because a
//! mutant may crash the process.

use std::io::Write;
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::package::Mutant;
use crate::catalog::{AnyScenario, find, program, protocols};
use crate::command::Limits;
use crate::explore::{End, Supervisor};
use crate::explore::{cores, on_threads, on_threads_with};
use crate::mutation::bounded::{self, Work};
use crate::mutation::worker::{Worker, serve};
use crate::mutation::written::Fate;
use crate::verdict::{Status, words};

/// A scenario with its limit. Without a limit, the search measures the scenario.
#[derive(Serialize, Deserialize)]
struct Search {
    scenario: String,
    limit: Option<Work>,
}

/// The result of a search.
#[derive(Serialize, Deserialize)]
enum Outcome {
    /// Every verdict is as claimed. The size is known only if it was measured.
    AsClaimed(Work),
    Differs(String),
    /// The search reached its limit.
    Unfinished,
    /// The process crashed, or was ended after `--time`.
    Lost,
}

/// Makes this process a worker that runs searches.
pub(super) fn work(out: &mut dyn Write) -> Result<(), String> {
    let protocols = protocols();
    let supervisor = Supervisor::new(Limits::default().of_a_question().memory);
    serve(out, |Search { scenario, limit }| {
        let entry = find(&protocols, &scenario).map_err(|failure| failure.to_string())?;
        Ok(outcome(entry, &supervisor, limit))
    })
}

fn outcome(entry: &AnyScenario, supervisor: &Supervisor, limit: Option<Work>) -> Outcome {
    let (judgement, work) = match limit {
        Some(limit) => (bounded::explore(entry, supervisor, limit), Work::default()),
        None => bounded::measure(entry, supervisor),
    };
    if let End::Panicked { message, .. } = &judgement.exploration.end {
        Outcome::Differs(format!("panicked: {message:?}"))
    } else if let Some(wrong) = judgement.judged.iter().find(|it| it.is_wrong()) {
        let claimed = wrong.claimed.map(words).unwrap_or_default();
        Outcome::Differs(format!("{}: {}, not {claimed}", wrong.statement.name, wrong.finding))
    } else if judgement.status() == Status::Fine {
        Outcome::AsClaimed(work)
    } else {
        Outcome::Unfinished
    }
}

/// The quick scenarios with their limits, the smallest first.
pub(super) struct Searches<'a> {
    folder: &'a Path,
    time: Duration,
    all: Vec<Search>,
}

impl<'a> Searches<'a> {
    /// Measures the scenarios in a program whose mutants are all switched off.
    pub(super) fn measure(
        correct: &Mutant,
        folder: &'a Path,
        time: Duration,
    ) -> Result<Self, String> {
        let mut searches = Self { folder, time, all: Vec::new() };
        let measured = |worker: &mut _, scenario: &String| {
            let search = Search { scenario: scenario.clone(), limit: None };
            let because = match searches.run(worker, &search)? {
                Outcome::AsClaimed(work) => {
                    return Ok(Search { limit: Some(work.limit()), ..search });
                }
                Outcome::Differs(because) => because,
                Outcome::Unfinished | Outcome::Lost => {
                    "its search does not end within the limits".to_owned()
                }
            };
            Err(format!(
                "{scenario} does not come out as claimed without any fault: {because}. See `{}`",
                program()
            ))
        };
        let names = Vec::from_iter(protocols().iter().flat_map(bounded::quick_scenarios));
        searches.all = on_threads_with(&names, cores(), || searches.worker(correct), measured)
            .into_iter()
            .collect::<Result<_, _>>()?;
        searches.all.sort_by_key(|search| search.limit.map(|limit| limit.states));
        Ok(searches)
    }

    /// The result of `mutant`, and whether every search finished. The first scenario that detects
    /// the mutant is named.
    pub(super) fn fate(&self, mutant: &Mutant) -> Result<(Fate, bool), String> {
        let mut unfinished = None;
        let workers = Vec::from_iter((0..cores()).map(|_| Mutex::new(self.worker(mutant))));
        for searches in self.all.chunks(workers.len()) {
            let assigned = Vec::from_iter(workers.iter().zip(searches));
            let outcomes = on_threads(&assigned, workers.len(), |(worker, search)| {
                self.run(&mut worker.lock().expect("no search panics in this process"), search)
            });
            for (Search { scenario, .. }, outcome) in searches.iter().zip(outcomes) {
                let why = match outcome? {
                    Outcome::AsClaimed(_) => continue,
                    Outcome::Differs(because) => {
                        return Ok((Fate::Caught { scenario: scenario.clone(), because }, true));
                    }
                    Outcome::Unfinished => "grew too large to finish",
                    Outcome::Lost => "crashed, or took longer than --time",
                };
                unfinished.get_or_insert(format!(
                    "no verdict changed, but the search of {scenario} {why}"
                ));
            }
        }
        let is_complete = unfinished.is_none();
        let said = unfinished.unwrap_or_else(|| "every scenario came out as claimed".to_owned());
        Ok((Fate::Survived(said), is_complete))
    }

    fn worker(&self, mutant: &Mutant) -> Worker<Outcome> {
        let mut command = mutant.command();
        command.args(["faults", "--work"]).current_dir(self.folder);
        Worker::new(command)
    }

    fn run(&self, worker: &mut Worker<Outcome>, search: &Search) -> Result<Outcome, String> {
        Ok(worker.ask(search, self.time)?.unwrap_or(Outcome::Lost))
    }
}
