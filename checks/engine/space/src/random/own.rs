//! Takes a long run of a user's protocol or library.
//!
//! A user's package is built with little optimisation and has few invariants. So its run checks
//! them after each step, and ends at the first violation.

use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::{View, Watch};
use holdfast_search::walk::Random;

use super::extended::extended;
use super::swarm::Pace;
use super::{Counterexample, Failure, Run, driven, is_violated, quietly};
use crate::any::AnyCluster;
use crate::model::{Action, State};

/// A wrong answer stays in the history, and checking a long history is slow. So it is checked at
/// this interval.
const HISTORY_INTERVAL: usize = 100;

/// The number of steps that shrinking may replay. A user's package takes several thousand in a
/// second.
const BUDGET: usize = 30_000;

/// A longer trace is tried again, with runs of `SHORT_RUN` steps.
const SHORT_TRACE: usize = 40;
const SHORT_RUN: usize = 300;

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
    /// The run of `seed` that checks these `properties` of `scenario`. Its steps do not depend on
    /// the properties.
    #[must_use]
    pub fn new(scenario: &AnyCluster, properties: &[usize], seed: u64) -> Self {
        let (cluster, properties) = extended(&scenario.0, properties, seed);
        Self { cluster: AnyCluster(cluster), properties, seed }
    }

    /// Takes up to `longest` steps.
    #[must_use]
    pub fn take(&self, longest: usize) -> Run {
        quietly(self.seed, || self.steps(self.seed, longest)).0
    }

    /// Repeats the steps of [`Self::take`], and shrinks their failure if they have one.
    #[must_use]
    pub fn counterexample(&self, longest: usize) -> Option<Counterexample> {
        quietly(self.seed, || {
            let (run, steps) = self.steps(self.seed, longest);
            let (failure, cluster) = (run.failure?, &self.cluster.0);
            let (mut budget, mut seeds) = (BUDGET, Random(self.seed));
            let mut best = failure.shrunk(cluster, &steps, &mut budget)?;
            // No step can be removed from some long traces. Another run may reach the same failure
            // in a simpler way.
            while best.trace.steps() > SHORT_TRACE && budget > 0 {
                let (run, steps) = self.steps(seeds.next(), SHORT_RUN);
                budget = budget.saturating_sub(run.steps + 1);
                let same = run.failure.filter(|it| it.property == failure.property);
                let other = same.and_then(|it| it.shrunk(cluster, &steps, &mut budget));
                best = other.filter(|it| it.trace.steps() < best.trace.steps()).unwrap_or(best);
            }
            Some(best)
        })
    }

    fn steps(&self, seed: u64, longest: usize) -> (Run, Vec<Action>) {
        let cluster = &self.cluster.0;
        let (mut is_slow, mut failure) = (vec![false; cluster.properties.len()], None);
        let (state, actions) =
            driven::run(cluster, (seed, Pace::Stormy), longest, &mut |state, steps| {
                if steps.len().is_multiple_of(HISTORY_INTERVAL) {
                    is_slow.fill(false);
                }
                failure = self.failure(state, steps.len(), &mut is_slow);
                if failure.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            });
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
