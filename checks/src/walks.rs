//! Takes random walks through the states of several scenarios, and switches between the scenarios
//! in turn.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_cluster::Kind;

use crate::catalog::AnyScenario;
use crate::explore::on_threads;
use crate::explore::{
    Guided, SearchHandle, Strategy, Supervisor, Trace, Walked, Walking, interrupt,
};
use crate::verdict::Statement;

/// About the number of steps that are taken in one cluster before the next, in the first round. It
/// doubles with each round, up to this factor.
const STEPS_IN_A_BATCH: usize = 5_000;
const GROWTH: u64 = 16;

/// The number of computed steps and judgements that all walks remember together: about two
/// gigabytes.
const REMEMBERED: usize = 2_000_000;

/// With a single cluster, the steps of the guided search for each step that one thread may walk.
const GUIDED_STEPS: u64 = 8;

/// The guided search has no depth limit, so it is skipped if walks are limited to fewer steps than
/// this.
const GUIDED_DEPTH: usize = 100;

/// Settings for walks.
#[derive(Clone, Copy, Debug)]
pub struct Gait {
    /// The maximum number of steps in a walk.
    pub steps: usize,
    /// The seed of the first walk.
    pub seed: u64,
    /// The number of threads.
    pub threads: u64,
}

/// The shortest known trace of a violation.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The index of the scenario in which the violation was found.
    pub place: usize,
    /// The index of the property in that scenario.
    pub property: usize,
    /// The seed of the walk.
    pub seed: u64,
    /// The trace, without unnecessary steps.
    pub trace: Trace,
}

/// The result of all walks.
#[derive(Clone, Debug, Default)]
pub struct Walks {
    /// The number of walks.
    pub count: u64,
    /// The total number of steps.
    pub steps: u64,
    /// The kinds of steps that were taken.
    pub kinds: BTreeSet<Kind>,
    /// The violated properties.
    pub found: BTreeMap<&'static str, Violation>,
    /// The place and the seed of a walk in which a handler panicked, with its trace.
    pub panicked: Option<(usize, u64, Trace)>,
}

/// Whether a property of the place with this index is guaranteed there.
pub type Guaranteed<'a> = &'a (dyn Fn(usize, &Statement) -> bool + Sync);

/// Treats every property as guaranteed in every place.
pub const EVERYWHERE: Guaranteed<'static> = &|_, _| true;

/// Walks through `places` in turn until the handle is stopped, a handler panics, or all `sought`
/// properties are violated. Only invariants and guarantees count: a walk cannot show that something
/// never happens. A violation in a place where the property `is_guaranteed` is preferred.
#[must_use]
pub fn walk(
    places: &[AnyScenario],
    gait: Gait,
    sought: impl Fn(&Statement) -> bool,
    is_guaranteed: Guaranteed<'_>,
    handle: &Arc<SearchHandle>,
) -> Walks {
    // With fewer places than threads, several walk in each.
    let shares = (gait.threads as usize).div_ceil(places.len().max(1));
    let each = REMEMBERED / (places.len() * shares).max(1);
    let all = places
        .iter()
        .enumerate()
        .flat_map(|place| (0..shares as u64).map(move |share| (place, share)));
    let walkers: Vec<_> = all
        .map(|((at, place), share)| (at, share, Mutex::new(place.cluster.walking(each))))
        .collect();
    let (mut walks, mut seed) = (Walks::default(), gait.seed);
    let mut batch = (STEPS_IN_A_BATCH / gait.steps.max(1)).max(1) as u64;
    let only = places
        .first()
        .filter(|_| places.len() == 1 && gait.steps >= GUIDED_DEPTH)
        .map(|it| &it.cluster);
    let mut guided = only.map(|it| Guided::new(it, Strategy::ALL, gait.seed));
    let largest = batch * GROWTH;
    while !handle.is_stopped() && !interrupt::is_raised() {
        let before = walks.count;
        let open: Vec<_> =
            (0..places.len()).map(|at| walks.open(places, at, &sought, is_guaranteed)).collect();
        let walk = |(at, share, walking): &(usize, u64, Mutex<Walking<'_>>)| {
            let (first, mut walking) = (
                seed.wrapping_add(share * batch),
                walking.lock().unwrap_or_else(PoisonError::into_inner),
            );
            (*at, walking(first..first.saturating_add(batch), gait.steps, &open[*at], handle))
        };
        for (at, walked) in on_threads(&walkers, gait.threads as usize, walk) {
            walks.take(places, at, walked, is_guaranteed);
        }
        if let Some(guided) = guided.as_mut().filter(|_| walks.panicked.is_none()) {
            let steps = GUIDED_STEPS * batch * gait.steps as u64;
            let walked =
                guided.advance(steps, &walks.open(places, 0, &sought, is_guaranteed), handle);
            walks.take(places, 0, walked, is_guaranteed);
        }
        (seed, batch) = (seed.wrapping_add(shares as u64 * batch), largest.min(2 * batch));
        if walks.count == before || walks.panicked.is_some() {
            break;
        }
    }
    walks
}

/// Takes `count` walks in each of `places`, however long that takes. It reports what [`walk`] does.
#[must_use]
pub fn walk_each(
    places: &[AnyScenario],
    gait: Gait,
    count: u64,
    sought: impl Fn(&Statement) -> bool,
    is_guaranteed: Guaranteed<'_>,
) -> Walks {
    let seeds = || gait.seed..gait.seed.saturating_add(count);
    let handle = Supervisor::new(u64::MAX).watch(Duration::MAX);
    let mut walks = Walks::default();
    let open = |at| (at, Walks::default().open(places, at, &sought, is_guaranteed));
    let open: Vec<_> = (0..places.len()).map(open).collect();
    let walk =
        |(at, open): &(usize, Vec<_>)| places[*at].cluster.walk(seeds(), gait.steps, open, &handle);
    for (at, walked) in on_threads(&open, gait.threads as usize, walk).into_iter().enumerate() {
        walks.take(places, at, walked, is_guaranteed);
    }
    walks
}

impl Walks {
    /// The indices of the `sought` properties that a walk at the place `at` can violate, and whose
    /// violation would be a new finding.
    fn open(
        &self,
        places: &[AnyScenario],
        at: usize,
        sought: impl Fn(&Statement) -> bool,
        is_guaranteed: Guaranteed<'_>,
    ) -> Vec<usize> {
        let is_open = |statement: &Statement| {
            let is_news = |known: &Violation| {
                !is_guaranteed(known.place, statement) && is_guaranteed(at, statement)
            };
            statement.kind.is_safety()
                && sought(statement)
                && self.found.get(statement.name).is_none_or(is_news)
        };
        let all = places[at].statements().enumerate();
        all.filter(|(_, statement)| is_open(statement)).map(|(index, _)| index).collect()
    }

    /// Adds the result of walks at `place`.
    fn take(
        &mut self,
        places: &[AnyScenario],
        place: usize,
        walked: Walked,
        is_guaranteed: Guaranteed<'_>,
    ) {
        let Walked { walks, steps, kinds, violated, panicked } = walked;
        self.panicked = self.panicked.take().or(panicked.map(|(seed, trace)| (place, seed, trace)));
        self.count += walks;
        self.steps += steps;
        self.kinds.extend(kinds);
        for (property, seed, trace) in violated {
            let statement = &places[place].claims[property].0;
            let rank = |at, trace: &Trace| (!is_guaranteed(at, statement), trace.length());
            let is_better =
                |known: &Violation| rank(place, &trace) < rank(known.place, &known.trace);
            if self.found.get(statement.name).is_none_or(is_better) {
                self.found.insert(statement.name, Violation { place, property, seed, trace });
            }
        }
    }
}
