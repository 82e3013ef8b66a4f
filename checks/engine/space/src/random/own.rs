//! Takes a long run of a user's protocol or library.
//!
//! A user's package is built with little optimisation and has few invariants. So its run checks them after each step, and ends at the
//! first violation.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::{View, Watch};
use holdfast_search::walk::Random;

use super::extended::extended;
use super::schedule::{Pace, Schedule};
use super::shrink::shrink;
use super::{Counterexample, Failure, Run, is_violated, quietly};
use crate::action::next_state;
use crate::any::AnyCluster;
use crate::model::{Action, State};

/// A wrong answer stays in the history, and checking a long history is slow. So it is checked at this interval.
const HISTORY_INTERVAL: usize = 100;

/// How many steps a run may try for each that it takes. Some change nothing.
const ATTEMPTS: usize = 4;

/// The number of steps that shrinking may take.
const SHRINKING: usize = 20_000;

/// The length of a run that shrinks well. If a failure took more steps, `SHORT_RUNS` such runs try to reproduce it.
const SHORT: usize = 250;
const SHORT_RUNS: usize = 40;

/// A long run that extends a scenario.
#[derive(Debug)]
pub struct LongRun {
    /// The scenario's cluster, with the extended requests and faults.
    pub cluster: AnyCluster,
    /// For each property of that cluster, its index in the scenario.
    pub properties: Vec<usize>,
    seed: u64,
}

impl LongRun {
    /// The run of `seed` that checks these `properties` of `scenario`. Its steps do not depend on the properties.
    #[must_use]
    pub fn new(scenario: &AnyCluster, properties: &[usize], seed: u64) -> Self {
        let (cluster, properties) = extended(&scenario.0, properties, seed);
        Self { cluster: AnyCluster(cluster), properties, seed }
    }

    /// Takes up to `longest` steps.
    #[must_use]
    pub fn take(&self, longest: usize) -> Run {
        quietly(self.seed, || self.steps(longest)).0
    }

    /// Repeats the steps of [`Self::take`], and shrinks their failure if they have one.
    #[must_use]
    pub fn counterexample(&self, longest: usize) -> Option<Counterexample> {
        quietly(self.seed, || {
            let (run, actions) = self.steps(longest);
            let failure = run.failure?;
            shrink(&self.cluster.0, &self.shorter(actions, failure), failure, SHRINKING)
        })
    }

    /// The steps of the shortest run with the same `failure` among a few others, or else `actions`. Removing steps from a long run
    /// changes its later elections, so a new run often gets further.
    fn shorter(&self, mut actions: Vec<Action>, failure: Failure) -> Vec<Action> {
        let mut other =
            Self { cluster: self.cluster.clone(), properties: Vec::new(), seed: self.seed };
        other.cluster.0.properties.retain(|it| Some(it.name) == failure.property);
        for _ in 0..SHORT_RUNS {
            if actions.len() <= SHORT {
                break;
            }
            other.seed = Random(other.seed).next();
            let (run, steps) = other.steps(SHORT);
            if run.failure.is_some_and(|it| it.property == failure.property) {
                actions = steps;
            }
        }
        actions
    }

    fn steps(&self, longest: usize) -> (Run, Vec<Action>) {
        let cluster = &self.cluster.0;
        let mut schedule = Schedule::new(cluster, self.seed, Pace::Ticking);
        let (mut state, mut actions) = (cluster.initial_state(), Vec::new());
        let mut is_slow = vec![false; cluster.properties.len()];
        let mut failure = self.failure(&state, 0, &mut is_slow);
        for _ in 0..longest * ATTEMPTS {
            if failure.is_some() || actions.len() == longest {
                break;
            }
            let Some(action) = schedule.next(&state) else { break };
            let Some(next) = next_state(cluster, &state, &action) else { continue };
            state = next;
            actions.push(action);
            if actions.len().is_multiple_of(HISTORY_INTERVAL) {
                is_slow.fill(false);
            }
            failure = self.failure(&state, actions.len(), &mut is_slow);
        }
        is_slow.fill(false);
        let failure = failure.or_else(|| self.failure(&state, actions.len(), &mut is_slow));
        (Run::of(&state, &actions, failure), actions)
    }

    /// Checks the properties that are not marked as slow, and marks those that read the history.
    fn failure(&self, state: &State, steps: usize, is_slow: &mut [bool]) -> Option<Failure> {
        let cluster = &self.cluster.0;
        if state.panicked.is_some() {
            return Some(Failure::panic(steps));
        }
        is_slow.iter_mut().enumerate().filter(|(_, it)| !**it).find_map(|(index, is_slow)| {
            let watch = Watch::default();
            let judge = || cluster.judge_view(index, &View::watched(cluster, state, &watch));
            let holds = catch_unwind(AssertUnwindSafe(judge)).unwrap_or(false);
            let seen = watch.seen.get();
            *is_slow = seen.history;
            ((!holds || seen.quiescence) && is_violated(cluster, index, state))
                .then(|| Failure::of(cluster, index, steps))
        })
    }
}
