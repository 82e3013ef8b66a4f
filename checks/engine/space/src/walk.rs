//! Random walks through a cluster that has too many states for an exhaustive search.
//!
//! [`holdfast_search::walk`] takes the walks, on states that are encoded as rows of numbers. When a walk finds a violation, this module
//! replays the walk on the cluster model and shortens it. If the cluster has properties about progress, each walk ends with a calm
//! period, which is a run without faults.

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_cluster::Kind;
use holdfast_search::found::Then;
use holdfast_search::silence::{message, silently};
use holdfast_search::supervisor::Ticket;
pub use holdfast_search::walk::Random;
use holdfast_search::walk::{Properties, Walk, Walker};

use crate::action::{next_state, possible};
use crate::model::{Action, Cluster, State};
use crate::parts::Parts;
use crate::trace::{Path, Trace, describe_path};

/// The number of steps that may be replayed to shorten one trace.
const REPLAYED: usize = 400_000;

/// The result of some walks.
#[derive(Clone, Debug, Default)]
pub struct Walked {
    /// The number of walks.
    pub walks: u64,
    /// The total number of steps in all walks.
    pub steps: u64,
    /// The kinds of steps that occurred.
    pub kinds: BTreeSet<Kind>,
    /// For each violated property its index, the seed of the walk, and a minimal trace.
    pub violated: Vec<(usize, u64, Trace)>,
    /// The seed of a walk in which a handler panicked, and a minimal trace. No walk follows it.
    pub panicked: Option<(u64, Trace)>,
}

impl Walked {
    /// The result of walks in which no handler has panicked.
    #[must_use]
    pub const fn new(
        walks: u64,
        steps: u64,
        kinds: BTreeSet<Kind>,
        violated: Vec<(usize, u64, Trace)>,
    ) -> Self {
        Self { walks, steps, kinds, violated, panicked: None }
    }
}

/// A function that takes one walk of limited length for each seed, and reports each violated property once. It caches results between
/// calls, so later walks are faster.
pub type Walking<'a> =
    Box<dyn FnMut(Range<u64>, usize, &[usize], &Arc<Ticket>) -> Walked + Send + 'a>;

/// The walks of one cluster.
pub(crate) struct Walks {
    pub(crate) cluster: Cluster,
    /// The number of cached results at which the cache is cleared. Each takes about a kilobyte.
    most_remembered: usize,
    tables: Option<(Arc<Parts>, Walker<'static>)>,
}

impl Walks {
    pub(crate) fn walking(cluster: Cluster, most_remembered: usize) -> Walking<'static> {
        let mut walks = Self::new(cluster, most_remembered);
        Box::new(move |seeds, longest, sought, ticket| walks.take(seeds, longest, sought, ticket))
    }

    /// See [`Walking`].
    fn take(
        &mut self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        ticket: &Ticket,
    ) -> Walked {
        let (mut open, mut walked) = (sought.to_vec(), Walked::default());
        for seed in seeds {
            if open.is_empty() || walked.panicked.is_some() || ticket.is_stopped() {
                break;
            }
            // A panic in a handler ends a trace. Any other panic is raised again, with the seed.
            let walk = AssertUnwindSafe(|| self.take_one(seed, longest, &mut open, &mut walked));
            if let Err(payload) = silently(|| catch_unwind(walk)) {
                panic!("the walk with seed {seed} failed: {}", message(&*payload));
            }
            self.make_room();
        }
        walked
    }

    fn take_one(&mut self, seed: u64, longest: usize, open: &mut Vec<usize>, walked: &mut Walked) {
        let sought = self.on_the_way(open);
        let walk = self.walker().walk(seed, longest, sought);
        self.record(walk, seed, open, walked);
    }

    pub(crate) const fn new(cluster: Cluster, most_remembered: usize) -> Self {
        Self { cluster, most_remembered, tables: None }
    }

    pub(crate) fn walker(&mut self) -> &mut Walker<'static> {
        let tables = self.tables.get_or_insert_with(|| {
            // Walks keep obsolete messages, because delivering one just changes nothing.
            let mut whole = self.cluster.clone();
            whole.environment.forgets = false;
            let parts = Arc::new(Parts::new(&whole));
            (Arc::clone(&parts), Walker::new(parts))
        });
        &mut tables.1
    }

    /// Drops the walker if its cache is too large. Returns whether it did.
    pub(crate) fn make_room(&mut self) -> bool {
        self.tables.take_if(|(_, walker)| walker.remembered() > self.most_remembered).is_some()
    }

    /// The `open` properties that are checked in every state, as bits.
    pub(crate) fn on_the_way(&self, open: &[usize]) -> Properties {
        let checked =
            open.iter().filter(|index| !self.cluster.properties[**index].needs_calm_period());
        checked.fold(0, |bits, index| bits | 1 << index)
    }

    /// Adds a `walk` of the walker to `walked`, and removes what it has violated from the `open` properties.
    pub(crate) fn record(&self, walk: Walk, seed: u64, open: &mut Vec<usize>, walked: &mut Walked) {
        let (cluster, Some((parts, _))) = (&self.cluster, &self.tables) else { return };
        let is_calm = |index: usize| cluster.properties[index].needs_calm_period();
        let Walk { steps, last, violated, has_panicked } = walk;
        walked.walks += 1;
        walked.steps += steps.len() as u64;
        let mut kinds = [false; 256];
        for (_, kind) in &steps {
            if !std::mem::replace(&mut kinds[usize::from(*kind)], true) {
                walked.kinds.insert(parts.kinds.get(*kind));
            }
        }
        let trace = |goal: Goal| {
            let steps =
                steps.iter().map(|(action, _)| parts.actions.get(*action).clone()).collect();
            let replay = Replay { cluster, goal, left: REPLAYED };
            replay.shortest(steps).expect("the cluster itself ends where the tables do")
        };
        if has_panicked {
            walked.panicked = Some((seed, trace(Goal::Panic)));
            return;
        }
        open.retain(|&index| {
            let goal = if is_calm(index) { Goal::AtTheEnd(index) } else { Goal::OnTheWay(index) };
            let is_violated = match goal {
                Goal::AtTheEnd(_) => goal.is_reached(cluster, &parts.join_without_messages(&last)),
                Goal::OnTheWay(_) | Goal::Panic => violated >> index & 1 == 1,
            };
            walked.violated.extend(is_violated.then(|| (index, seed, trace(goal))));
            !is_violated
        });
    }
}

/// Where a trace ends.
#[derive(Clone, Copy)]
enum Goal {
    Panic,
    /// At the first state that violates the property with this index.
    OnTheWay(usize),
    /// After its last step, if the calm period then violates the property with this index.
    AtTheEnd(usize),
}

impl Goal {
    fn is_reached(self, cluster: &Cluster, state: &State) -> bool {
        match self {
            Self::Panic => state.panicked.is_some(),
            Self::OnTheWay(property) => !cluster.judge(property, state),
            Self::AtTheEnd(property) => !cluster.judge_end(property, state),
        }
    }
}

/// Shrinks `steps` to a trace that violates `property`, or that panics if there is no `property`. `None` if the steps do not.
pub(crate) fn replayed(
    cluster: &Cluster,
    steps: Vec<Action>,
    property: Option<usize>,
) -> Option<Trace> {
    let goal = property.map_or(Goal::Panic, Goal::OnTheWay);
    Replay { cluster, goal, left: REPLAYED }.shortest(steps)
}

/// The steps of a walk, taken by the cluster itself.
struct Replay<'a> {
    cluster: &'a Cluster,
    goal: Goal,
    /// The number of steps that may still be replayed.
    left: usize,
}

impl Replay<'_> {
    /// The trace without the steps that it does not need (Zeller and Hildebrandt's delta debugging, 2002).
    fn shortest(mut self, steps: Vec<Action>) -> Option<Trace> {
        let mut shortest = self.path(&steps)?;
        let mut size = shortest.len().div_ceil(2);
        loop {
            let (before, mut at) = (shortest.len(), 0);
            while at + 1 < shortest.len() && self.left > 0 {
                let kept = shortest
                    .iter()
                    .enumerate()
                    .filter(|(index, _)| !(at..at + size).contains(index));
                let rest: Vec<_> = kept.filter_map(|(_, (_, action))| action.clone()).collect();
                match self.path(&rest) {
                    Some(path) => shortest = path,
                    None => at += size,
                }
            }
            if size == 1 && shortest.len() == before {
                break;
            }
            size = size.div_ceil(2);
        }
        let property = match self.goal {
            Goal::Panic => None,
            Goal::OnTheWay(property) | Goal::AtTheEnd(property) => Some(property),
        };
        describe_path(self.cluster, &shortest, Then::Found, property)
    }

    /// Takes `steps`, skipping those that are disabled. Returns the path if it reaches the goal.
    fn path(&mut self, steps: &[Action]) -> Option<Path> {
        let (cluster, goal) = (self.cluster, self.goal);
        let is_early =
            |state: &State| !matches!(goal, Goal::AtTheEnd(_)) && goal.is_reached(cluster, state);
        let (mut state, mut path) = (cluster.initial_state(), Vec::new());
        for action in steps {
            if is_early(&state) {
                break;
            }
            self.left = self.left.saturating_sub(1);
            let is_possible = possible(cluster, &state).contains(action);
            if let Some(next) = is_possible.then(|| next_state(cluster, &state, action)).flatten() {
                path.push((std::mem::replace(&mut state, next), Some(action.clone())));
            }
        }
        goal.is_reached(cluster, &state).then(|| {
            path.push((state, None));
            path
        })
    }
}
