//! The worker process, which explores scenarios with one mutant switched on. It is this same program, built from the mutated copy of
//! the workspace. It reads one request per line, and writes one answer for each.

use std::collections::BTreeMap;
use std::io::{self, BufRead, Write};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

use holdfast_check::catalog::{Entry, families, find};
use holdfast_check::explore::{Cause, End, Exploration, Reductions, Sought, Supervisor, Ticket};
use holdfast_check::verdict::{Finding, Judged, Judgement, Kind, Status, words};
use holdfast_cluster::Verdict;
use holdfast_cluster::diagnosis::Concern;
use holdfast_family::alone::ALONE;
use serde::{Deserialize, Serialize};

use crate::replaying::{Done, Replayer, Task};

/// The limit on memory. Handlers with a fault may fill it.
const MEMORY: u64 = 4 << 30;

/// A question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Question {
    Scenario(Asked),
    Vectors { protocol: String, task: Task },
}

/// A question about a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Asked {
    pub(crate) scenario: String,
    /// The fault that acts. Without one, those that would matter are recorded.
    pub(crate) fault: Option<u32>,
    /// The greatest number of states.
    pub(crate) states: usize,
    pub(crate) time: Duration,
}

/// The answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// What the scenario reaches.
    Reached(Reach),
    /// It came out as claimed.
    AsClaimed,
    /// It was not explored to its end, and nothing differs so far.
    Truncated,
    /// It differs from its claims.
    Noticed(Noticed),
    /// The result of a task about test vectors.
    Vectors(Result<Done, String>),
}

/// The faults that a scenario reaches.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Reach {
    /// All faults whose places it reaches.
    pub(crate) passed: Vec<u32>,
    /// Those that make a difference there.
    pub(crate) matters: Vec<u32>,
    /// The number of its steps.
    pub(crate) steps: usize,
    /// The number of its states.
    pub(crate) states: usize,
    /// How long it takes.
    pub(crate) time: Duration,
}

/// How a fault was noticed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Noticed {
    pub(crate) by: By,
    pub(crate) because: String,
}

/// What noticed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum By {
    /// A broken guarantee, or a step outside the proof.
    Verdict,
    /// A handler that panics or does not end.
    Panic,
    /// Only a check that restates a rule, or a witness or a counterexample that is gone.
    Behaviour,
    /// Only another number of steps.
    Steps,
    /// Only a rule that the search itself rests on.
    Foundation,
    /// Only a test vector.
    Vector,
}

/// Answers questions until the input ends.
///
/// # Errors
/// If a line cannot be read or written, or is no question.
pub(crate) fn work() -> Result<(), String> {
    limit_memory()?;
    let families = families();
    let supervisor = Supervisor::new(MEMORY / 4 * 3);
    // Generated worlds are made once.
    let (mut entries, mut replayer) = (BTreeMap::new(), Replayer::default());
    for line in io::stdin().lock().lines() {
        let line = line.map_err(|error| error.to_string())?;
        let answer = match serde_json::from_str(&line).map_err(|error| error.to_string())? {
            Question::Vectors { protocol, task } => {
                Answer::Vectors(replayer.answer(&protocol, task))
            }
            Question::Scenario(asked) => {
                if !entries.contains_key(&asked.scenario) {
                    let entry =
                        find(&families, &asked.scenario).map_err(|failure| failure.to_string())?;
                    entries.insert(asked.scenario.clone(), entry);
                }
                answer(entries[&asked.scenario], &supervisor, &asked)
            }
        };
        let answer = serde_json::to_string(&answer).map_err(|error| error.to_string())?;
        writeln!(io::stdout(), "{answer}").map_err(|error| error.to_string())?;
    }
    Ok(())
}

#[cfg(unix)]
fn limit_memory() -> Result<(), String> {
    use rustix::process::{Resource, Rlimit, setrlimit};
    let limit = Rlimit { current: Some(MEMORY), maximum: Some(MEMORY) };
    setrlimit(Resource::Data, limit).map_err(|error| format!("limiting memory: {error}"))
}

#[cfg(not(unix))]
fn limit_memory() -> Result<(), String> {
    Ok(())
}

fn answer(entry: &Entry, supervisor: &Supervisor, asked: &Asked) -> Answer {
    let explore = |sought: &Sought, reductions| {
        let ticket = supervisor.watch(asked.time);
        let search = || entry.cluster.explore_with((sought, reductions), 1, &ticket, None);
        let exploration = within(asked.states, &ticket, search);
        let claims = entry.claims.iter().map(|(what, claimed)| (*what, Some(*claimed)));
        Judgement::new(exploration, claims)
    };
    let Some(fault) = asked.fault else {
        let mut cost = Reach::default();
        let reached = holdfast_switch::reached(|| {
            // Merging would also reach code that no real run reaches.
            let Exploration { generated, states, time, .. } =
                explore(&Sought::Everything, Reductions::Symmetry).exploration;
            cost = Reach { steps: generated.unwrap_or_default(), states, time, ..Reach::default() };
        });
        let holdfast_switch::Reached { passed, matters } = reached;
        return Answer::Reached(Reach { passed, matters, ..cost });
    };
    // What is found beside a wrong verdict changes nothing.
    let kept = entry.claims.iter().enumerate().filter(|(_, (what, claimed))| {
        what.kind != Kind::Foundation && matches!(claimed, Verdict::Holds | Verdict::Unreachable)
    });
    let kept = Sought::Any(kept.map(|(index, _)| index).collect());
    holdfast_switch::act(fault);
    let judgement = explore(&kept, Reductions::USUAL);
    let found = judged(entry, &judgement);
    holdfast_switch::act(0);
    // As in `check`: a failed postcondition ends the search of a single replica, and may hide a step outside the proof.
    let may_hide_harm = matches!(&found, Answer::Noticed(it) if it.by == By::Behaviour)
        && entry.name.contains(ALONE);
    match may_hide_harm.then(|| entry.relaxed()).flatten().map(|it| answer(&it, supervisor, asked))
    {
        Some(Answer::Noticed(harm)) if harm.by <= By::Panic => Answer::Noticed(harm),
        Some(_) | None => found,
    }
}

/// Runs a search, and ends it after so many states.
fn within(states: usize, ticket: &Ticket, search: impl FnOnce() -> Exploration) -> Exploration {
    const OFTEN: Duration = Duration::from_millis(5);
    let (ended, end) = channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            while end.recv_timeout(OFTEN) == Err(RecvTimeoutError::Timeout) {
                if ticket.states() > states {
                    return ticket.stop(Cause::Time);
                }
            }
        });
        let found = search();
        drop(ended);
        found
    })
}

fn judged(entry: &Entry, judgement: &Judgement) -> Answer {
    match judgement.status() {
        Status::Fine => Answer::AsClaimed,
        Status::Truncated => Answer::Truncated,
        Status::Panicked => {
            let because = match &judgement.exploration.end {
                End::Panicked { message, .. } => format!("a panic: {message}"),
                End::Exhausted | End::Satisfied | End::Truncated(_) => "a panic".to_owned(),
            };
            Answer::Noticed(Noticed { by: By::Panic, because })
        }
        Status::Differs => {
            let wrong =
                judgement.judged.iter().enumerate().filter(|(_, judged)| {
                    judged.finding != Finding::Undecided && !judged.is_fine()
                });
            let noticed = wrong
                .map(|(property, it)| noticed(entry, property, it))
                .min_by_key(|noticed| noticed.by);
            noticed.map_or(Answer::Truncated, Answer::Noticed)
        }
    }
}

fn noticed(entry: &Entry, property: usize, judged: &Judged) -> Noticed {
    let claimed = judged.claimed.map(words).unwrap_or_default();
    let because = format!("{}: {}, not {claimed}", judged.statement.name, judged.finding);
    let are_both_violated = matches!(
        (judged.claimed, judged.finding),
        (Some(Verdict::Violated { .. }), Finding::Decided(Verdict::Violated { .. }))
    );
    let by = match judged.statement.kind {
        Kind::Foundation => By::Foundation,
        _ if are_both_violated => By::Steps,
        Kind::Guarantee | Kind::Invariant | Kind::Witness | Kind::Liveness => {
            match judged.trace.as_ref().map(|it| entry.cluster.concern(property, Some(&it.path))) {
                Some(Concern::Guarantee | Concern::Proof) => By::Verdict,
                Some(Concern::Behaviour) | None => By::Behaviour,
            }
        }
    };
    Noticed { by, because }
}
