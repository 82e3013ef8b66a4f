//! Explores the quick scenarios with a mutant. Each search runs in a process of its own, because a mutant may crash the process.

use std::io::Write;
use std::path::Path;
use std::time::Duration;
use std::{process, thread};

use serde::{Deserialize, Serialize};

use super::package::Mutant;
use crate::catalog::{families, find, program};
use crate::command::Limits;
use crate::error::Failure;
use crate::explore::{End, Supervisor};
use crate::mutation::bounded::{self, Work};
use crate::mutation::written::{Fate, about};
use crate::schedule::{cores, on_threads};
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

/// Ends this process after `time`, in case a mutant hangs in code whose steps are not counted.
pub(super) fn exit_after(time: Duration) {
    thread::spawn(move || {
        thread::sleep(time);
        process::exit(2);
    });
}

/// Runs the [`Search`] that is given as JSON in this process, and prints its [`Outcome`] as the last line.
pub(super) fn answer(search: &str, out: &mut dyn Write) -> Result<(), Failure> {
    let Search { scenario, limit } =
        serde_json::from_str(search).map_err(|error| Failure::Usage(error.to_string()))?;
    let (families, supervisor) =
        (families(), Supervisor::new(Limits::default().of_a_question().memory));
    let entry = find(&families, &scenario)?;
    let (judgement, work) = match limit {
        Some(limit) => (bounded::explore(entry, &supervisor, limit), Work::default()),
        None => bounded::measure(entry, &supervisor),
    };
    let outcome = if let End::Panicked { message, .. } = &judgement.exploration.end {
        Outcome::Differs(format!("panicked: {message:?}"))
    } else if let Some(wrong) = judgement.judged.iter().find(|it| it.is_wrong()) {
        let claimed = wrong.claimed.map(words).unwrap_or_default();
        Outcome::Differs(format!("{}: {}, not {claimed}", wrong.statement.name, wrong.finding))
    } else if judgement.status() == Status::Fine {
        Outcome::AsClaimed(work)
    } else {
        Outcome::Unfinished
    };
    Ok(writeln!(out, "\n{}", serde_json::json!(outcome))?)
}

/// The quick scenarios with their limits, the smallest first.
pub(super) struct Searches<'a> {
    folder: &'a Path,
    time: &'a str,
    all: Vec<Search>,
}

impl<'a> Searches<'a> {
    /// Measures the scenarios in a program whose mutants are all switched off.
    pub(super) fn measure(
        correct: &Mutant,
        folder: &'a Path,
        time: &'a str,
    ) -> Result<Self, String> {
        let mut searches = Self { folder, time, all: Vec::new() };
        let measured = |scenario: &String| {
            let search = Search { scenario: scenario.clone(), limit: None };
            let because = match searches.run(correct, &search)? {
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
        let names = Vec::from_iter(families().iter().flat_map(bounded::quick_scenarios));
        searches.all =
            on_threads(&names, cores(), measured).into_iter().collect::<Result<_, _>>()?;
        searches.all.sort_by_key(|search| search.limit.map(|limit| limit.states));
        Ok(searches)
    }

    /// The result of `mutant`, and whether every search finished. The first scenario that detects the mutant is named.
    pub(super) fn fate(&self, mutant: &Mutant) -> Result<(Fate, bool), String> {
        let mut unfinished = None;
        for searches in self.all.chunks(cores()) {
            let outcomes = on_threads(searches, cores(), |search| self.run(mutant, search));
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

    fn run(&self, mutant: &Mutant, search: &Search) -> Result<Outcome, String> {
        let mut command = mutant.command();
        command.args([
            "faults",
            "--time",
            self.time,
            "--search",
            &serde_json::json!(search).to_string(),
        ]);
        let output = command.current_dir(self.folder).output().map_err(about(&mutant.program))?;
        let printed = String::from_utf8_lossy(&output.stdout);
        Ok(serde_json::from_str(printed.lines().last().unwrap_or_default())
            .unwrap_or(Outcome::Lost))
    }
}
