//! Exhaustive searches by the Stateright model checker, which serve as a reference for our own
//! search. The breadth-first search also finds the shortest traces.
//!
//! Four behaviours of Stateright (0.31) would give wrong results here, so this module works around
//! them:
//!
//! * Stateright overwrites a counterexample at every later state that also violates the property,
//!   so its path can be far from the shortest. Here, each condition reports a violation only once.
//!   On one thread, that first state is the nearest.
//! * Stateright stops expanding states once every property has a counterexample or an example.
//!   Here, one property never gets either.
//! * A search that was stopped looks the same as one that has finished. Here, the model offers no
//!   more actions once the search has to stop, and records that this has happened.
//! * Some of Stateright's reports treat a worker thread that has panicked as a success. Here,
//!   workers never panic, because a panic in the model becomes a state with a path.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use holdfast_cluster::interned;
use holdfast_search::found::{Sought, Then};
use holdfast_search::silence::message;
use holdfast_search::supervisor::SearchHandle;
use stateright::{Checker, Expectation, Model};

use crate::action::next_state;
use crate::found::{End, Exploration};
use crate::model::{Action, Cluster, Property, State};
use crate::trace::{Path, describe_path, ending_in_panic};

/// Explores `cluster` breadth first with `threads` threads. With one thread, every path is the
/// shortest.
pub(crate) fn search_breadth_first(
    cluster: &Cluster,
    sought: &Sought,
    threads: usize,
    handle: &Arc<SearchHandle>,
) -> Exploration {
    let model = Watched::new(cluster, sought, handle);
    let checker = model.checker().threads(threads).spawn_bfs().join();
    let model = checker.model();
    // Paths are indices of actions, and a stopped search would offer none.
    model.retracing.store(true, Ordering::Relaxed);
    let mut discoveries = checker.discoveries();
    let mut path_to = |name| discoveries.remove(name).map(stateright::Path::into_vec);
    let mut paths: Vec<_> = (0..cluster.properties.len()).map(name).map(&mut path_to).collect();
    let panic = match model.misjudged.get() {
        Some((index, message)) => paths[*index].take().map(|path| ending_in_panic(path, message)),
        None => path_to(Property::NO_HANDLER_PANICS.name),
    };
    // This comes first, because the time limit may pass while the traces are built.
    let counted = counted(&checker, panic);
    let trace = |(index, path): (usize, Option<_>)| {
        Some(describe_path(cluster, &path?, Then::Found, Some(index)))
    };
    let traces = paths.into_iter().enumerate().map(trace).collect();
    // Stateright's parallel searches do not report the depth.
    let depth = (threads == 1).then(|| checker.max_depth().saturating_sub(1));
    Exploration { depth, traces, ..counted }
}

/// Replaces the traces that several threads found by the shortest ones, which need a search with
/// one thread.
pub(crate) fn shorten(cluster: &Cluster, found: &mut Exploration, handle: &Arc<SearchHandle>) {
    let has_panicked = matches!(found.end, End::Panicked { .. });
    let are_found = found.traces.iter().map(Option::is_some).chain([has_panicked]);
    let wanted = are_found.enumerate().filter_map(|(index, is_found)| is_found.then_some(index));
    let nearest = search_breadth_first(cluster, &Sought::Nearest(wanted.collect()), 1, handle);
    for (trace, shorter) in found.traces.iter_mut().zip(nearest.traces) {
        *trace = shorter.or(trace.take());
    }
    if let End::Panicked { .. } = nearest.end {
        found.end = nearest.end;
    } else if !has_panicked && let Some(cause) = handle.cause() {
        // Only a stopped search misses a trace, and then no trace is known to be the shortest.
        found.end = End::Truncated(cause);
    }
}

/// Explores all states depth first on one thread, without paths.
pub(crate) fn visit_depth_first(cluster: &Cluster, handle: &Arc<SearchHandle>) -> Exploration {
    let model = Watched::new(cluster, &Sought::Everything, handle);
    counted(&model.checker().threads(1).spawn_dfs().join(), None)
}

/// The result of a search that has ended, without the traces of properties.
fn counted(checker: &impl Checker<Watched>, panic: Option<Path>) -> Exploration {
    let Watched { cluster, handle, cut, .. } = checker.model();
    Exploration {
        states: checker.unique_state_count(),
        generated: Some(checker.state_count()),
        end: End::of(cluster, panic, !cut.load(Ordering::Relaxed), handle),
        ..Exploration::partial(vec![None; cluster.properties.len()])
    }
}

/// A cluster with the state of its search.
struct Watched {
    cluster: Cluster,
    sought: Sought,
    handle: Arc<SearchHandle>,
    /// For each property, whether its violation or witness was found; the last entry is for panics.
    found: Vec<AtomicBool>,
    /// The first property that panicked, with its message.
    misjudged: OnceLock<(usize, String)>,
    /// Whether a state was not expanded because the search had to end.
    cut: AtomicBool,
    /// Whether the search is over, and its paths are retraced.
    retracing: AtomicBool,
}

impl Watched {
    fn new(cluster: &Cluster, sought: &Sought, handle: &Arc<SearchHandle>) -> Self {
        Self {
            found: (0..=cluster.properties.len()).map(|_| AtomicBool::new(false)).collect(),
            cluster: cluster.clone(),
            sought: sought.clone(),
            handle: Arc::clone(handle),
            misjudged: OnceLock::new(),
            cut: AtomicBool::new(false),
            retracing: AtomicBool::new(false),
        }
    }

    fn has_to_end(&self) -> bool {
        if self.retracing.load(Ordering::Relaxed) {
            return false;
        }
        let satisfied = match &self.sought {
            Sought::Everything => false,
            Sought::Nearest(wanted) => wanted.iter().all(|index| self.is_found(*index)),
            Sought::Any(wanted) => wanted.iter().any(|index| self.is_found(*index)),
        };
        satisfied || self.handle.is_stopped()
    }

    fn is_found(&self, index: usize) -> bool {
        self.found[index].load(Ordering::Relaxed)
    }

    /// The condition of a property: false once, at the first state that violates or reaches it.
    fn nothing_new(&self, index: usize, state: &State) -> bool {
        // After a panic there is no state to check.
        if state.panicked.is_some() || self.is_found(index) || self.handle.is_stopped() {
            return true;
        }
        let property = &self.cluster.properties[index];
        if property.is_liveness() {
            return true;
        }
        let is_witness = property.is_witness();
        match catch_unwind(AssertUnwindSafe(|| self.cluster.judge(index, state))) {
            Ok(is_true) if is_true != is_witness => true,
            Ok(_) => {
                if !is_witness {
                    self.handle.found_violation();
                }
                self.found[index].swap(true, Ordering::Relaxed)
            }
            Err(payload) => {
                let said = format!("{} cannot be judged: {}", property.name, message(&*payload));
                let is_first = self.misjudged.set((index, said)).is_ok();
                self.found[index].store(true, Ordering::Relaxed);
                !is_first
            }
        }
    }

    fn nothing_panicked(&self, state: &State) -> bool {
        state.panicked.is_none() || self.found[self.found.len() - 1].swap(true, Ordering::Relaxed)
    }
}

impl Model for Watched {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![self.cluster.initial_state()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        if self.has_to_end() {
            self.cut.store(true, Ordering::Relaxed);
            return;
        }
        self.handle.visit(1);
        self.cluster.actions(state, actions);
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        next_state(&self.cluster, state, &action)
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        let named = |name, condition| stateright::Property {
            expectation: Expectation::Always,
            name,
            condition,
        };
        let count = self.cluster.properties.len();
        assert!(count <= conditions().len(), "Stateright checks at most 30 properties");
        (0..count)
            .zip(conditions())
            .map(|(index, condition)| named(name(index), condition))
            .chain([
                named(Property::NO_HANDLER_PANICS.name, Self::nothing_panicked),
                // Never found, so every state is expanded.
                named("the-search-goes-on", |_, _| true),
            ])
            .collect()
    }
}

/// Stateright's name for the property with this `index`. It finds discoveries by their names, which
/// two properties of a scenario may share.
fn name(index: usize) -> &'static str {
    interned(&index.to_string())
}

type Condition = fn(&Watched, &State) -> bool;

macro_rules! conditions {
    ($($index:literal)*) => { [$(|watched, state| watched.nothing_new($index, state)),*] };
}

/// A condition for each property that [`Cluster`] can check: Stateright's conditions are plain
/// functions.
fn conditions() -> [Condition; 30] {
    conditions!(0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29)
}
