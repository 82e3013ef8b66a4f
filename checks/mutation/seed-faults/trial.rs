//! Tries each mutant in the scenarios that reach the mutated code, beginning with the cheapest
//! scenario, until one of them detects the mutant. A mutant's result must not depend on the mutants
//! that were tried before it, because that order differs between runs.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use holdfast_scenarios::generated::{SEED, SEPARATOR};
use holdfast_scenarios::single_replica::SINGLE_REPLICA;

use crate::process::{Worker, in_parallel, new_worker, warn_of_lost_trial};
use crate::reached::{Cost, Reached};
use crate::worker::{Answer, Asked, Detected, DetectedBy, Question};
use holdfast_mutants::Fault;

/// The number that no switch has.
const NO_SWITCH: u32 = 0;

/// The number of unfinished searches after which a mutant is given up.
const MOST_UNFINISHED: usize = 3;

/// The number of generated scenarios for a mutant that does not need all. Most are tiny, so steps
/// are no measure of their cost.
const SOME_GENERATED: usize = 24;

/// Once a mutant is known to change behaviour, each stage of the search for harm gets at most this
/// many steps.
const STEPS_AFTER_A_CHANGE: usize = 100_000;

/// The result of a mutant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    /// A scenario detected the mutant.
    Detected { scenario: String, detected: Detected },
    /// Scenarios reach the mutated code, but never in a state where the mutant makes a difference.
    Idle,
    /// No scenario reaches the mutated code.
    Unreached,
    /// None of the `tried` scenarios detected the mutant. The `unfinished` ones grew too large, or
    /// lost their worker.
    Survived { tried: usize, unfinished: usize, left: usize },
}

impl Fate {
    pub(crate) const fn is_detected(&self) -> bool {
        matches!(self, Self::Detected { .. })
    }

    /// The result of two trials of one mutant together: the more serious finding, or else the sum
    /// of what was tried.
    fn and(self, other: Self) -> Self {
        match (self, other) {
            (
                Self::Survived { tried, unfinished, left },
                Self::Survived { tried: more, unfinished: too_large, left: untried },
            ) => Self::Survived {
                tried: tried + more,
                unfinished: unfinished + too_large,
                left: left + untried,
            },
            (one, other) if other.by().is_some_and(|by| one.by().is_none_or(|own| by < own)) => {
                other
            }
            (one, _) => one,
        }
    }

    /// What has detected the mutant.
    pub(crate) const fn by(&self) -> Option<DetectedBy> {
        match self {
            Self::Detected { detected, .. } => Some(detected.by),
            Self::Idle | Self::Unreached | Self::Survived { .. } => None,
        }
    }
}

/// Limits on trials.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Effort {
    /// The number of processes.
    pub(crate) threads: usize,
    /// The time after which a worker that does not answer is ended.
    pub(crate) time: Duration,
    /// The number of steps, without the mutant, that the scenarios for one mutant may have
    /// together.
    pub(crate) steps: usize,
    /// Whether a trial ends at the first result that `check --accept` would reject, instead of
    /// looking further for harm. A changed length of a trace then counts as nothing.
    pub(crate) ends_at_a_failure: bool,
}

/// A function, by its file and its name.
type Function<'a> = (&'a Path, &'a str);

fn function(fault: &Fault) -> Function<'_> {
    (&fault.file, &fault.function)
}

/// What the trials of all mutants have in common.
pub(crate) struct Trials<'a> {
    pub(crate) program: &'a Path,
    pub(crate) reached: &'a Reached,
    /// The scenarios to try.
    pub(crate) wanted: &'a [&'a str],
    /// All mutants of the program.
    pub(crate) all: &'a BTreeMap<u32, Fault>,
    /// The mutants that a test vector detects, each with the name of the case.
    pub(crate) by_vectors: &'a BTreeMap<u32, String>,
    pub(crate) effort: Effort,
}

type Costed<T> = (T, Cost);

/// Scenarios with their costs.
type Scenarios<'a> = Vec<Costed<&'a str>>;

impl Trials<'_> {
    /// Tries `faults`. One that `needs_all` scenarios has no limit on steps, unless something has
    /// detected it.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub(crate) fn try_all(
        &self,
        faults: &[(u32, &Fault)],
        needs_all: impl Fn(&Fault) -> bool + Sync,
    ) -> Result<Vec<Fate>, String> {
        in_parallel(
            self.effort.threads,
            faults,
            || new_worker(self.program),
            |worker, (number, fault)| {
                let reaching = self.reached.by(*number, self.wanted);
                self.try_fault(worker, (*number, fault), reaching, needs_all(fault))
            },
        )
    }

    /// Looks for harm in the single-replica check, then in the cheapest scenarios, then in those
    /// that are special to the mutant's function, and then in generated scenarios. A mutant that
    /// none of them detects gets the random runs.
    fn try_fault(
        &self,
        worker: &mut Worker,
        (number, fault): (u32, &Fault),
        reaching: Scenarios<'_>,
        needs_all: bool,
    ) -> Result<Fate, String> {
        let mut fate = match self.by_vectors.get(&number) {
            Some(case) => Fate::Detected {
                scenario: case.clone(),
                detected: Detected {
                    by: DetectedBy::Vector,
                    because: "a recorded step changes".to_owned(),
                },
            },
            None if !reaching.is_empty() => Fate::Survived { tried: 0, unfinished: 0, left: 0 },
            None if self.reached.passes(number, self.wanted) => return Ok(Fate::Idle),
            None => return Ok(Fate::Unreached),
        };
        // Handwritten mutants are realistic bugs, so they should change a verdict and not only the
        // length of a trace.
        let effort = |fate: &Fate| match fate {
            Fate::Detected { detected, .. } if detected.by <= DetectedBy::Panic => None,
            Fate::Detected { detected, .. }
                if fault.is_derived || detected.by == DetectedBy::Behaviour =>
            {
                Some(self.effort.steps.min(STEPS_AFTER_A_CHANGE))
            }
            Fate::Detected { .. } => Some(usize::MAX),
            Fate::Idle | Fate::Unreached | Fate::Survived { .. } => {
                Some(if needs_all { usize::MAX } else { self.effort.steps })
            }
        };
        let (runs, searches): (Scenarios<'_>, Scenarios<'_>) =
            reaching.into_iter().partition(|(name, _)| name.contains(SEED));
        let (single_replica, whole): (Scenarios<'_>, _) =
            searches.into_iter().partition(|(name, _)| name.contains(SINGLE_REPLICA));
        let (cases, mut scenarios): (Scenarios<'_>, _) =
            whole.into_iter().partition(|(name, _)| name.contains(SEPARATOR));
        let mut stage = |fate: Fate, scenarios: &[(&str, Cost)]| match effort(&fate) {
            Some(steps) => {
                try_one(worker, (number, &fault.id), scenarios, Effort { steps, ..self.effort })
                    .map(|it| fate.and(it))
            }
            None => Ok(fate),
        };
        fate = stage(fate, &single_replica)?;
        let steps = effort(&fate).unwrap_or_default().min(self.effort.steps);
        let (cheapest, rest) = split_by_cost(&mut scenarios, steps);
        fate = stage(fate, cheapest)?;
        if effort(&fate).is_some() && !rest.is_empty() {
            let near = self.all.iter().filter(|(_, other)| function(other) == function(fault));
            let rarity = self.reached.rarity(near.map(|(number, _)| *number), self.wanted);
            rest.sort_by_key(|(name, cost)| cost.steps.saturating_mul(rarity[name].pow(2)));
            fate = stage(fate, rest)?;
        }
        let some = if effort(&fate) == Some(usize::MAX) { cases.clone() } else { spread(&cases) };
        let left = cases.len() - some.len();
        fate = stage(fate, &some)?.and(Fate::Survived { tried: 0, unfinished: 0, left });
        if fate.is_detected() { Ok(fate) } else { stage(fate, &runs) }
    }
}

/// Splits `scenarios` after the longest prefix that fits into `steps`. The prefix always includes
/// the first scenario.
fn split_by_cost<T>(
    scenarios: &mut [Costed<T>],
    steps: usize,
) -> (&mut [Costed<T>], &mut [Costed<T>]) {
    let sums = scenarios.iter().scan(0, |sum, (_, cost)| {
        *sum += cost.steps;
        Some(*sum)
    });
    let count = sums.take_while(|sum| *sum <= steps).count();
    scenarios.split_at_mut(count.max(1).min(scenarios.len()))
}

/// [`SOME_GENERATED`] of `scenarios`, evenly spaced.
fn spread<T: Copy>(scenarios: &[T]) -> Vec<T> {
    scenarios.iter().copied().step_by(scenarios.len().div_ceil(SOME_GENERATED).max(1)).collect()
}

/// Tries a mutant that `program` has without a switch, in all of the `wanted` scenarios if need be.
///
/// # Errors
/// If the program cannot be started.
pub(crate) fn try_unswitched(
    fault: &Fault,
    program: &Path,
    reached: &Reached,
    wanted: &[String],
    effort: Effort,
) -> Result<Fate, String> {
    let mut scenarios: Vec<_> = wanted.iter().map(|name| (&**name, reached.cost(name))).collect();
    scenarios.sort_by_key(|(name, cost)| {
        (!name.contains(SINGLE_REPLICA), name.contains(SEPARATOR), cost.steps)
    });
    let effort = Effort { steps: usize::MAX, ..effort };
    try_one(&mut new_worker(program), (NO_SWITCH, &fault.id), &scenarios, effort)
}

/// Tries a mutant in `scenarios`, in their order.
pub(crate) fn try_one(
    worker: &mut Worker,
    (fault, id): (u32, &str),
    scenarios: &[(&str, Cost)],
    mut effort: Effort,
) -> Result<Fate, String> {
    let (mut spent, mut tried, mut unfinished, mut changed) = (0, 0, 0, None);
    for (name, cost) in scenarios {
        spent += cost.steps;
        if tried > 0 && spent > effort.steps || unfinished == MOST_UNFINISHED {
            break;
        }
        let asked = Asked { scenario: (*name).to_owned(), fault: Some((fault, cost.work.limit())) };
        let answer = worker.ask(&Question::Scenario(asked), effort.time)?;
        if answer.is_none() {
            warn_of_lost_trial(id, name);
        }
        unfinished += usize::from(matches!(answer, None | Some(Answer::Truncated)));
        tried += 1;
        let Some(Answer::Detected(detected)) = answer else { continue };
        if effort.ends_at_a_failure && detected.by == DetectedBy::Steps {
            continue;
        }
        let fate = Fate::Detected { scenario: (*name).to_owned(), detected: detected.clone() };
        if detected.by <= DetectedBy::Panic || effort.ends_at_a_failure {
            return Ok(fate);
        }
        // Another scenario may show harm. It is sought with less effort, since the mutant is
        // detected now.
        if changed.is_none() && detected.by == DetectedBy::Behaviour {
            effort.steps = effort.steps.min(spent + STEPS_AFTER_A_CHANGE);
        }
        changed = Some(changed.map_or(fate.clone(), |earlier: Fate| earlier.and(fate)));
    }
    let left = scenarios.len() - tried;
    Ok(changed.unwrap_or(Fate::Survived { tried, unfinished, left }))
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs::{self, Permissions};
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    /// The result of two scenarios, if the worker is this shell script.
    fn fate(script: &str, time: Duration) -> Fate {
        let folder = tempfile::tempdir().expect("there is a folder for temporary files");
        let program = folder.path().join("worker");
        fs::write(&program, format!("#!/bin/sh\n{script}\n"))
            .and_then(|()| fs::set_permissions(&program, Permissions::from_mode(0o700)))
            .expect("the script can be written");
        let (scenarios, effort) = (
            [("a", Cost::default()); 2],
            Effort { threads: 1, time, steps: 1, ends_at_a_failure: false },
        );
        try_one(&mut new_worker(&program), (1, "m1"), &scenarios, effort)
            .expect("the script starts")
    }

    #[test]
    fn a_worker_that_is_slow_or_dies_has_detected_nothing() {
        let survived = |unfinished| Fate::Survived { tried: 2, unfinished, left: 0 };
        assert_eq!(fate("read question; read forever", Duration::ZERO), survived(2));
        assert_eq!(fate("exit 1", Duration::MAX), survived(2));
        // This worker dies of its second question, which a new worker then answers.
        assert_eq!(fate(r#"read question; echo '"AsClaimed"'"#, Duration::MAX), survived(0));
    }
}
