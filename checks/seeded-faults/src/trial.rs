//! Trials: each fault is put to the scenarios that reach it, the cheapest first, until one notices.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use holdfast_family::alone::ALONE;
use holdfast_family::generated::SEPARATOR;

use crate::process::{Heard, Worker, in_parallel};
use crate::reached::{Cost, Reached};
use crate::worker::{Answer, Asked, By, Noticed};
use holdfast_mutants::Fault;

/// The number that no switch has.
const NO_SWITCH: u32 = 0;

/// After so many scenarios without an end, a fault is given up.
const MOST_UNFINISHED: usize = 3;

/// The number of generated worlds for a fault that does not need all. Most are tiny, so steps are no measure of their cost.
const SOME_WORLDS: usize = 24;

/// The result of a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    /// A scenario noticed it.
    Noticed { scenario: String, noticed: Noticed },
    /// It was never put to the test: no scenario reaches it in a state where it matters.
    Idle,
    /// No scenario reaches its place.
    Unreached,
    /// These scenarios get there, and none differs from its claims. The `unfinished` among them grew too large.
    Survived { tried: usize, unfinished: usize, left: usize },
}

impl Fate {
    pub(crate) const fn is_noticed(&self) -> bool {
        matches!(self, Self::Noticed { .. })
    }

    /// The same after so many other scenarios, which did not notice the fault, grew too large, or were not tried.
    fn after(self, others: usize, too_large: usize, untried: usize) -> Self {
        let Self::Survived { tried, unfinished, left } = self else { return self };
        Self::Survived {
            tried: tried + others,
            unfinished: unfinished + too_large,
            left: left + untried,
        }
    }
}

/// Limits on trials.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Effort {
    /// The number of processes.
    pub(crate) threads: usize,
    /// The time for one scenario.
    pub(crate) time: Duration,
    /// The number of steps, without the fault, that the scenarios for one fault may have together.
    pub(crate) steps: usize,
}

/// A function, by its file and its name.
type Function<'a> = (&'a Path, &'a str);

fn function(fault: &Fault) -> Function<'_> {
    (&fault.file, &fault.function)
}

/// Tries `faults` in the `wanted` scenarios. `all` are the faults of the program.
///
/// Each meets the replicas alone first, as in `check`. Then it is tried twice, with the same effort: in the cheapest scenarios, and then in those that are special to its
/// function. The second time, a fault that `needs_all` scenarios has no limit on steps. What the table does not notice
/// meets the generated worlds.
///
/// # Errors
/// If the program cannot be started.
pub(crate) fn try_all(
    program: &Path,
    reached: &Reached,
    wanted: &[&str],
    (faults, all): (&[(u32, &Fault)], &BTreeMap<u32, Fault>),
    effort: Effort,
    needs_all: impl Fn(&Fault) -> bool + Sync,
) -> Result<Vec<Fate>, String> {
    // The scenarios that have noticed a fault in a function: probably they notice others there.
    let telling: Mutex<BTreeMap<Function<'_>, Vec<String>>> = Mutex::default();
    let telling = || telling.lock().unwrap_or_else(PoisonError::into_inner);
    let worker = || Worker::new(program);
    in_parallel(effort.threads, faults, worker, |worker, (number, fault)| {
        let mut reaching = reached.by(*number, wanted);
        if reaching.is_empty() {
            let is_passed = reached.passes(*number, wanted);
            return Ok(if is_passed { Fate::Idle } else { Fate::Unreached });
        }
        let known = telling().get(&function(fault)).cloned().unwrap_or_default();
        reaching.sort_by_key(|(name, _)| !known.iter().any(|known| known == name));
        let (alone, whole): (Vec<_>, Vec<_>) =
            reaching.iter().partition(|(name, _)| name.contains(ALONE));
        let (worlds, mut scenarios): (Vec<_>, Vec<_>) =
            whole.into_iter().partition(|(name, _)| name.contains(SEPARATOR));
        let without_limit = Effort { steps: usize::MAX, ..effort };
        let second = if needs_all(fault) { without_limit } else { effort };
        let first = try_one(worker, *number, &alone, second)?;
        let mut fate = match &first {
            Fate::Noticed { noticed, .. } if noticed.by <= By::Panic => first.clone(),
            _ => try_one(worker, *number, &scenarios, effort)?,
        };
        if let Fate::Survived { tried, unfinished, left: 1.. } = fate
            && unfinished < MOST_UNFINISHED
        {
            let near = all.iter().filter(|(_, other)| function(other) == function(fault));
            let rarity = reached.rarity(near.map(|(number, _)| *number), wanted);
            let rest = &mut scenarios[tried..];
            rest.sort_by_key(|(name, cost)| cost.steps.saturating_mul(rarity[name].pow(2)));
            fate = try_one(worker, *number, rest, second)?.after(tried, unfinished, 0);
        }
        if let Fate::Survived { tried, unfinished, left } = fate {
            let some = if needs_all(fault) { &worlds } else { &spread(&worlds) };
            let left = left + worlds.len() - some.len();
            fate = try_one(worker, *number, some, second)?.after(tried, unfinished, left);
        }
        if let Fate::Survived { tried, unfinished, left } = first {
            fate = fate.after(tried, unfinished, left);
        }
        if matches!(&fate, Fate::Noticed { noticed, .. } if noticed.by > By::Panic)
            && !fault.is_derived
        {
            // People make this mistake, so it deserves a verdict.
            fate = try_one(worker, *number, &[scenarios, worlds].concat(), without_limit)?;
        }
        if let Fate::Noticed { scenario, .. } = &fate
            && !known.contains(scenario)
        {
            telling().entry(function(fault)).or_default().push(scenario.clone());
        }
        Ok(fate)
    })
}

/// [`SOME_WORLDS`] of `worlds`, evenly spaced.
fn spread<T: Copy>(worlds: &[T]) -> Vec<T> {
    worlds.iter().copied().step_by(worlds.len().div_ceil(SOME_WORLDS).max(1)).collect()
}

/// Tries a fault that `program` has without a switch, in all of the `wanted` scenarios if need be.
///
/// # Errors
/// If the program cannot be started.
pub(crate) fn try_alone(
    program: &Path,
    reached: &Reached,
    wanted: &[String],
    effort: Effort,
) -> Result<Fate, String> {
    let mut scenarios: Vec<_> = wanted.iter().map(|name| (&**name, reached.cost(name))).collect();
    scenarios
        .sort_by_key(|(name, cost)| (!name.contains(ALONE), name.contains(SEPARATOR), cost.steps));
    let effort = Effort { steps: usize::MAX, ..effort };
    try_one(&mut Worker::new(program), NO_SWITCH, &scenarios, effort)
}

fn try_one(
    worker: &mut Worker,
    fault: u32,
    scenarios: &[(&str, Cost)],
    effort: Effort,
) -> Result<Fate, String> {
    let (mut spent, mut tried, mut unfinished, mut only_steps) = (0, 0, 0, None);
    for (name, cost) in scenarios {
        spent += cost.steps;
        if tried > 0 && spent > effort.steps || unfinished == MOST_UNFINISHED {
            break;
        }
        let (scenario, states) = ((*name).to_owned(), cost.bound());
        let time = cost.patience().min(effort.time);
        let asked = Asked { scenario, fault: Some(fault), states, time };
        let noticed = match worker.ask(&asked)? {
            Heard::Answer(Answer::Noticed(noticed)) => Some(noticed),
            Heard::Answer(Answer::Truncated) => {
                unfinished += 1;
                None
            }
            Heard::Answer(Answer::AsClaimed | Answer::Reached(_)) => None,
            Heard::Silence => Some(panicked("a handler does not end")),
            Heard::End => Some(panicked("a handler uses up the memory or the stack")),
        };
        tried += 1;
        let Some(noticed) = noticed else { continue };
        let fate = Fate::Noticed { scenario: (*name).to_owned(), noticed: noticed.clone() };
        if noticed.by <= By::Panic {
            return Ok(fate);
        }
        // Another scenario may notice it by a verdict.
        only_steps.get_or_insert(fate);
    }
    let left = scenarios.len() - tried;
    Ok(only_steps.unwrap_or(Fate::Survived { tried, unfinished, left }))
}

fn panicked(because: &str) -> Noticed {
    Noticed { by: By::Panic, because: because.to_owned() }
}
