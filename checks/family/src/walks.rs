//! Random walks through several clusters in turn.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use holdfast_cluster::Kind;

use crate::explore::{Explorable, Supervisor, Ticket, Trace, Walked, interrupt};
use crate::verdict::Statement;

/// The number of walks that a thread takes in one cluster before the next.
const BATCH: u64 = 50;

/// A cluster to walk through.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    /// Its name.
    pub name: &'static str,
    /// Its properties.
    pub statements: &'a [Statement],
    /// The cluster.
    pub cluster: &'a dyn Explorable,
}

impl std::fmt::Debug for Place<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Place").field("name", &self.name).finish_non_exhaustive()
    }
}

/// Settings for walks.
#[derive(Clone, Copy, Debug)]
pub struct Gait {
    /// The greatest number of steps in a walk.
    pub steps: usize,
    /// The seed of the first walk.
    pub seed: u64,
    /// The number of threads.
    pub threads: u64,
}

/// The shortest known trace of a violation.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The index of the place.
    pub place: usize,
    /// The index of the property there.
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
    /// The number of their steps.
    pub steps: u64,
    /// The kinds of steps among them.
    pub kinds: BTreeSet<Kind>,
    /// The violated properties.
    pub found: BTreeMap<&'static str, Violation>,
    /// The place and the seed of a walk in which a handler panicked, with its trace.
    pub panicked: Option<(usize, u64, Trace)>,
}

/// Walks through `places` in turn until the ticket is stopped, a handler panics, or all `sought` properties are
/// violated. Only invariants and guarantees count: a walk cannot show that something never happens.
#[must_use]
pub fn walk(
    places: &[Place<'_>],
    gait: Gait,
    sought: impl Fn(&Statement) -> bool,
    ticket: &Arc<Ticket>,
) -> Walks {
    let mut walks = Walks::default();
    let mut seed = gait.seed;
    while !ticket.is_stopped() && !interrupt::is_raised() {
        let before = walks.count;
        let seen: BTreeSet<_> = walks.found.keys().copied().collect();
        for (at, place) in places.iter().enumerate() {
            let open = open(place.statements, |one| sought(one) && !seen.contains(one.name));
            let walk = |part: u64| {
                let first = seed + part * BATCH;
                place.cluster.walk(first..first + BATCH, gait.steps, &open, ticket)
            };
            let walked: Vec<_> = thread::scope(|scope| {
                let parts: Vec<_> =
                    (0..gait.threads).map(|part| scope.spawn(move || walk(part))).collect();
                let ended = parts.into_iter().map(|part| part.join());
                ended.map(|ended| ended.unwrap_or_else(|panic| resume_unwind(panic))).collect()
            });
            walked.into_iter().for_each(|walked| walks.take(at, place.statements, walked));
        }
        seed += gait.threads * BATCH;
        if walks.count == before || walks.panicked.is_some() {
            break;
        }
    }
    walks
}

/// Takes `count` walks in each of `places`, however long that takes.
#[must_use]
pub fn walk_each(
    places: &[Place<'_>],
    longest: usize,
    count: u64,
    sought: impl Fn(&Statement) -> bool,
) -> Walks {
    let ticket = Supervisor::new(u64::MAX).watch(Duration::MAX);
    let mut walks = Walks::default();
    for (at, place) in places.iter().enumerate() {
        let open = open(place.statements, &sought);
        walks.take(at, place.statements, place.cluster.walk(0..count, longest, &open, &ticket));
    }
    walks
}

/// The indices of the `sought` properties that a walk can violate.
fn open(statements: &[Statement], sought: impl Fn(&Statement) -> bool) -> Vec<usize> {
    let is_seen = |statement: &Statement| statement.kind.is_safety() && sought(statement);
    let all = statements.iter().enumerate();
    all.filter(|(_, statement)| is_seen(statement)).map(|(index, _)| index).collect()
}

impl Walks {
    /// Adds the result of walks at `place`.
    fn take(&mut self, place: usize, statements: &[Statement], walked: Walked) {
        let Walked { walks, steps, kinds, violated, panicked } = walked;
        self.panicked = self.panicked.take().or(panicked.map(|(seed, trace)| (place, seed, trace)));
        self.count += walks;
        self.steps += steps;
        self.kinds.extend(kinds);
        for (property, seed, trace) in violated {
            let name = statements[property].name;
            let is_shorter = |known: &Violation| trace.steps() < known.trace.steps();
            if self.found.get(name).is_none_or(is_shorter) {
                self.found.insert(name, Violation { place, property, seed, trace });
            }
        }
    }
}
