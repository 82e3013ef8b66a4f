//! The worker process, which explores scenarios with one mutant switched on. It is this same
//! program, built from the mutated copy of the workspace.

use std::collections::BTreeMap;
use std::io;

use holdfast_check::catalog::{AnyProtocol, AnyScenario, find, find_protocol, protocols};
use holdfast_check::explore::{Cause, End, Supervisor};
use holdfast_check::mutation::bounded::{self, Work};
use holdfast_check::mutation::worker::serve;
use holdfast_check::verdict::{Finding, Judged, Judgement, Kind, Status, words};
use holdfast_cluster::Verdict;
use holdfast_cluster::diagnosis::Concern;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::Generated;
use holdfast_scenarios::generated::random::{Backlog, Options};
use holdfast_scenarios::single_replica::SINGLE_REPLICA;
use serde::{Deserialize, Serialize};

use crate::reached::Cost;
use crate::replaying::{Done, Replayer, Task};

/// The limit on memory. Handlers with a mutant may fill it.
const MEMORY: u64 = 4 << 30;

/// What stands between a protocol's name and a number in the name of a backlog.
pub(crate) const BACKLOG: &str = ":backlog=";

/// About the number of steps of a search that take as long as one request of a backlog.
const STEPS_OF_A_REQUEST: usize = 30;

/// A request to a worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Question {
    Scenario(Asked),
    Vectors { protocol: String, task: Task },
}

/// A question about a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Asked {
    pub(crate) scenario: String,
    /// The mutant that is active, and the limit of the search. Without a mutant, those that would
    /// matter are recorded.
    pub(crate) fault: Option<(u32, Work)>,
}

/// A worker's response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// What the scenario reaches.
    Reached(Reach),
    /// The scenario had its expected result.
    AsClaimed,
    /// The search did not finish, and has found nothing unexpected.
    Truncated,
    /// The scenario had an unexpected result.
    Detected(Detected),
    /// The result of a task about test vectors.
    Vectors(Result<Done, String>),
}

/// The mutants that a scenario reaches.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Reach {
    /// All mutants whose places it reaches.
    pub(crate) passed: Vec<u32>,
    /// The mutants that make a difference there.
    pub(crate) matters: Vec<u32>,
    pub(crate) cost: Cost,
}

/// How a mutant was detected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Detected {
    pub(crate) by: DetectedBy,
    pub(crate) because: String,
}

/// The kind of check that detected a mutant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum DetectedBy {
    /// A broken guarantee, or a step outside the proof.
    Verdict,
    /// A handler that panics, as it also does in an endless loop or recursion.
    Panic,
    /// Only a check that restates a rule, or a witness or a counterexample that is gone.
    Behaviour,
    /// Only the length of a trace changed.
    Steps,
    /// Only a rule that the search itself rests on.
    Foundation,
    /// Only a test vector.
    Vector,
}

/// Answers questions until the input ends.
///
/// # Errors
/// If a line cannot be read or written, or is no question, or if memory runs out.
pub(crate) fn work() -> Result<(), String> {
    limit_memory()?;
    let protocols = protocols();
    let supervisor = Supervisor::new(MEMORY / 4 * 3);
    // Generated scenarios are made once.
    let (mut entries, mut replayer) = (BTreeMap::new(), Replayer::default());
    serve(&mut io::stdout(), |question| {
        Ok(match question {
            Question::Vectors { protocol, task } => {
                Answer::Vectors(replayer.answer(&protocol, task))
            }
            Question::Scenario(asked)
                if let Some((_, runs, seed)) = RandomRuns::named(&protocols, &asked.scenario) =>
            {
                answer_of_run(&runs, seed, asked.fault)
            }
            Question::Scenario(ref asked)
                if let Some((of, at)) = asked.scenario.split_once(BACKLOG) =>
            {
                let generated = find_protocol(&protocols, of).ok().and_then(AnyProtocol::generated);
                let backlog = at.parse().ok().and_then(|at: usize| Backlog::ALL.get(at));
                let (generated, backlog) = generated.zip(backlog).ok_or("no such backlog")?;
                answer_of_backlog(&generated, *backlog, asked.fault)
            }
            Question::Scenario(asked) => {
                if !entries.contains_key(&asked.scenario) {
                    let entry =
                        find(&protocols, &asked.scenario).map_err(|failure| failure.to_string())?;
                    entries.insert(asked.scenario.clone(), entry);
                }
                answer(entries[&asked.scenario], &supervisor, &asked)?
            }
        })
    })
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

fn answer(entry: &AnyScenario, supervisor: &Supervisor, asked: &Asked) -> Result<Answer, String> {
    let Some((fault, limit)) = asked.fault else {
        let mut measured = None;
        let holdfast_switch::Reached { passed, matters } =
            holdfast_switch::reached(|| measured = Some(bounded::measure(entry, supervisor)));
        let (judgement, work) = measured.expect("the search has run");
        require_resources(&judgement)?;
        let steps = judgement.exploration.generated.unwrap_or_default();
        return Ok(match judged(entry, &judgement) {
            detected @ Answer::Detected(_) => detected,
            _ => Answer::Reached(Reach { passed, matters, cost: Cost { steps, work } }),
        });
    };
    holdfast_switch::act(fault);
    let judgement = bounded::explore(entry, supervisor, limit);
    let found = judged(entry, &judgement);
    holdfast_switch::act(0);
    require_resources(&judgement)?;
    // As in `check`: a failed postcondition ends the search of a single replica, and may hide a
    // step outside the proof.
    let may_hide_harm = matches!(&found, Answer::Detected(it) if it.by == DetectedBy::Behaviour)
        && entry.name.contains(SINGLE_REPLICA);
    let relaxed = may_hide_harm.then(|| entry.relaxed()).flatten();
    Ok(match relaxed.map(|it| answer(&it, supervisor, asked)).transpose()? {
        Some(Answer::Detected(harm)) if harm.by <= DetectedBy::Panic => Answer::Detected(harm),
        Some(_) | None => found,
    })
}

fn answer_of_run(runs: &RandomRuns, seed: u64, fault: Option<(u32, Work)>) -> Answer {
    answer_of_steps(fault, || {
        let run = runs.run(seed, Options::USUAL);
        let Some(failure) = run.failure else { return Ok(run.steps) };
        let by = match failure.concern() {
            None => DetectedBy::Panic,
            Some(Concern::Guarantee | Concern::Proof) => DetectedBy::Verdict,
            Some(Concern::Behaviour) => DetectedBy::Behaviour,
        };
        Err(Detected { by, because: failure.property.unwrap_or("a panic").to_owned() })
    })
}

fn answer_of_backlog(of: &Generated, backlog: Backlog, fault: Option<(u32, Work)>) -> Answer {
    answer_of_steps(fault, || match of.backlog(backlog).transpose() {
        Ok(requests) => Ok(requests.unwrap_or_default() * STEPS_OF_A_REQUEST),
        Err(failure) => Err(Detected { by: DetectedBy::Verdict, because: failure.what }),
    })
}

/// `take` takes a fixed number of steps, so it needs no further limit. It returns that number.
fn answer_of_steps(
    fault: Option<(u32, Work)>,
    take: impl Fn() -> Result<usize, Detected>,
) -> Answer {
    let Some((fault, _)) = fault else {
        let mut taken = Ok(0);
        let holdfast_switch::Reached { passed, matters } =
            holdfast_switch::reached(|| taken = take());
        let cost = |steps| Cost { steps, work: Work::default() };
        let reach = |steps| Answer::Reached(Reach { passed, matters, cost: cost(steps) });
        return taken.map_or_else(Answer::Detected, reach);
    };
    holdfast_switch::act(fault);
    let taken = take();
    holdfast_switch::act(0);
    taken.map_or_else(Answer::Detected, |_| Answer::AsClaimed)
}

/// Fails if anything but its counted limit has stopped a search. How far it got would then depend
/// on this worker's earlier searches.
fn require_resources(judgement: &Judgement) -> Result<(), String> {
    match judgement.truncated() {
        None | Some(Cause::Time) => Ok(()),
        Some(cause) => Err(cause.to_string()),
    }
}

fn judged(entry: &AnyScenario, judgement: &Judgement) -> Answer {
    match judgement.status() {
        Status::Fine => Answer::AsClaimed,
        Status::Truncated => Answer::Truncated,
        Status::Panicked => {
            let because = match &judgement.exploration.end {
                End::Panicked { message, .. } => format!("a panic: {message}"),
                End::Exhausted | End::Satisfied | End::Truncated(_) => "a panic".to_owned(),
            };
            Answer::Detected(Detected { by: DetectedBy::Panic, because })
        }
        Status::Differs => {
            let wrong =
                judgement.judged.iter().enumerate().filter(|(_, judged)| {
                    judged.finding != Finding::Undecided && !judged.is_fine()
                });
            let detected = wrong
                .map(|(property, it)| detected(entry, property, it))
                .min_by_key(|detected| detected.by);
            detected.map_or(Answer::Truncated, Answer::Detected)
        }
    }
}

fn detected(entry: &AnyScenario, property: usize, judged: &Judged) -> Detected {
    let claimed = judged.claimed.map(words).unwrap_or_default();
    let because = format!("{}: {}, not {claimed}", judged.statement.name, judged.finding);
    let are_both_violated = matches!(
        (judged.claimed, judged.finding),
        (Some(Verdict::Violated { .. }), Finding::Decided(Verdict::Violated { .. }))
    );
    let by = match judged.statement.kind {
        Kind::Foundation => DetectedBy::Foundation,
        _ if are_both_violated => DetectedBy::Steps,
        Kind::Guarantee | Kind::Invariant | Kind::Witness | Kind::Liveness => {
            match judged.trace.as_ref().map(|it| entry.cluster.concern(property, Some(&it.path))) {
                Some(Concern::Guarantee | Concern::Proof) => DetectedBy::Verdict,
                Some(Concern::Behaviour) | None => DetectedBy::Behaviour,
            }
        }
    };
    Detected { by, because }
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;

    #[test]
    fn a_search_ends_at_the_same_state_each_time_and_has_then_detected_nothing() {
        let (protocols, supervisor) = (protocols(), Supervisor::new(u64::MAX));
        let entry = find(&protocols, "majority-elects").expect("it is a scenario");
        let explore = || bounded::explore(entry, &supervisor, Work { states: 50, calls: u64::MAX });
        let (first, second) = (explore(), explore());
        assert_eq!(first.exploration.states, second.exploration.states);
        assert_eq!(judged(entry, &first), Answer::Truncated);
    }
}
