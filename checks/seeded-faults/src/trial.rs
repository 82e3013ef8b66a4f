//! Trials: each fault is put to the scenarios that reach it, the cheapest first, until one notices.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, UNIX_EPOCH};

use holdfast_check::faults::about;
use serde::{Deserialize, Serialize};

use crate::fault::Fault;
use crate::process::{Heard, Worker};
use crate::worker::{Answer, Asked, By, Noticed, Reach};

/// The number that no switch has.
const NO_SWITCH: u32 = 0;

/// Progress is told after so many results.
const EACH: usize = 100;

/// How many times more states a scenario may have with a fault. Some faults multiply them.
const GROWTH: usize = 4;

/// How many times longer it may take. Some faults make each step slower than the one before.
const SLOWDOWN: u32 = 20;

/// After so many scenarios without an end, a fault is given up.
const MOST_UNFINISHED: usize = 3;

/// The result of a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    /// A scenario noticed it.
    Noticed { scenario: String, noticed: Noticed },
    /// It makes no difference in any state of any scenario.
    Idle,
    /// No scenario reaches its place.
    Unreached,
    /// These scenarios get there, and none differs from its claims. The `unfinished` among them grew too large.
    Survived { tried: usize, unfinished: usize, left: usize },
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
    pub(crate) fn of(program: &Path, wanted: &[&str], effort: Effort) -> Result<Self, String> {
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
        let found = in_parallel(program, effort.threads, &missing, |worker, name| {
            let scenario = (**name).to_owned();
            let asked = Asked { scenario, fault: None, states: usize::MAX, time: effort.time };
            match worker.ask(&asked)? {
                Heard::Answer(Answer::Reached(reach)) => Ok(reach),
                other => Err(format!("{name} without a fault: {other:?}")),
            }
        })?;
        reached.scenarios.extend(missing.iter().map(|name| (**name).to_owned()).zip(found));
        let text = serde_json::to_vec(&reached).map_err(|error| error.to_string())?;
        fs::write(&file, text).map_err(about(&file))?;
        Ok(reached)
    }

    /// Whether a scenario reaches the place of `fault`.
    fn passes(&self, fault: u32, wanted: &[&str]) -> bool {
        let mut reach = wanted.iter().filter_map(|name| self.scenarios.get(*name));
        reach.any(|reach| reach.passed.binary_search(&fault).is_ok())
    }

    /// The scenarios among `wanted` in which `fault` makes a difference, the cheapest first.
    fn by(&self, fault: u32, wanted: &[&str]) -> Vec<(&str, Cost)> {
        let reach = wanted.iter().filter_map(|name| self.scenarios.get_key_value(*name));
        let reach = reach.filter(|(_, reach)| reach.matters.binary_search(&fault).is_ok());
        let mut found: Vec<_> = reach.map(|(name, reach)| (&**name, Cost::of(reach))).collect();
        found.sort_by_key(|(_, cost)| cost.steps);
        found
    }
}

/// What a scenario takes without a fault.
#[derive(Clone, Copy, Default)]
struct Cost {
    steps: usize,
    states: usize,
    time: Duration,
}

impl Cost {
    const fn of(reach: &Reach) -> Self {
        Self { steps: reach.steps, states: reach.states, time: reach.time }
    }

    /// The greatest number of states with a fault.
    fn bound(self) -> usize {
        /// Small scenarios may grow more.
        const LEAST: usize = 100_000;
        self.states.saturating_mul(GROWTH).max(LEAST)
    }

    /// The time limit with a fault.
    fn patience(self) -> Duration {
        (self.time * SLOWDOWN).max(Duration::from_secs(1))
    }
}

/// The scenarios that have noticed a fault in a function: probably they notice others there.
type Telling = Mutex<BTreeMap<(PathBuf, String), Vec<String>>>;

/// Tries `faults` in the `wanted` scenarios.
///
/// # Errors
/// If the program cannot be started.
pub(crate) fn try_all(
    program: &Path,
    reached: &Reached,
    wanted: &[&str],
    faults: &[(u32, &Fault)],
    effort: Effort,
) -> Result<Vec<Fate>, String> {
    let telling = Telling::default();
    in_parallel(program, effort.threads, faults, |worker, (number, fault)| {
        let place = (fault.file.clone(), fault.function.clone());
        let mut scenarios = reached.by(*number, wanted);
        if scenarios.is_empty() {
            let is_passed = reached.passes(*number, wanted);
            return Ok(if is_passed { Fate::Idle } else { Fate::Unreached });
        }
        let known = {
            let telling = telling.lock().unwrap_or_else(PoisonError::into_inner);
            telling.get(&place).cloned().unwrap_or_default()
        };
        scenarios.sort_by_key(|(name, _)| !known.iter().any(|known| known == name));
        let fate = try_one(worker, *number, &scenarios, effort)?;
        if let Fate::Noticed { scenario, .. } = &fate
            && !known.contains(scenario)
        {
            let mut telling = telling.lock().unwrap_or_else(PoisonError::into_inner);
            telling.entry(place).or_default().push(scenario.clone());
        }
        Ok(fate)
    })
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
    let cost = |name: &str| reached.scenarios.get(name).map(Cost::of).unwrap_or_default();
    let mut scenarios: Vec<_> = wanted.iter().map(|name| (&**name, cost(name))).collect();
    scenarios.sort_by_key(|(_, cost)| cost.steps);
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

/// Does `work` on each item with several processes. The results are in the order of the items.
fn in_parallel<T: Sync, R: Send>(
    program: &Path,
    threads: usize,
    items: &[T],
    work: impl Fn(&mut Worker, &T) -> Result<R, String> + Sync,
) -> Result<Vec<R>, String> {
    let next = AtomicUsize::new(0);
    let results: Mutex<BTreeMap<usize, Result<R, String>>> = Mutex::default();
    thread::scope(|scope| {
        for _ in 0..threads.min(items.len()) {
            scope.spawn(|| {
                let mut worker = Worker::new(program);
                loop {
                    let at = next.fetch_add(1, Ordering::Relaxed);
                    let Some(item) = items.get(at) else { return };
                    let result = work(&mut worker, item);
                    let mut results = results.lock().unwrap_or_else(PoisonError::into_inner);
                    results.insert(at, result);
                    if results.len().is_multiple_of(EACH) {
                        eprintln!("{} of {}", results.len(), items.len());
                    }
                }
            });
        }
    });
    results.into_inner().unwrap_or_else(PoisonError::into_inner).into_values().collect()
}
