//! Exhaustive searches by Stateright, as a reference. The breadth-first one also finds the shortest traces.
//!
//! Only some features of Stateright (0.31) are used, since others would be wrong here:
//!
//! * It overwrites a discovery at every later state that shows it, so its path can be far from the shortest. Here a
//!   condition is only false once: on one thread, the first state is the nearest.
//! * It does not expand a state once everything is discovered. Here one property never is.
//! * A stopped search looks finished. Here the model offers no actions once the search has to end, and remembers
//!   that.
//! * Some reports take a panicked worker for success. Here workers do not panic: a panic becomes a state with a path.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use holdfast_cluster::{Action, Cluster, Narrate, Property, State};
use holdfast_contract::protocol::Protocol;
use holdfast_search::found::{Sought, Then};
use holdfast_search::silence::message;
use holdfast_search::supervisor::Ticket;
use stateright::{Checker, Expectation, Model};

use crate::action::next_state;
use crate::found::Found;
use crate::trace::{Path, Route};

/// Explores `cluster` breadth first with `threads` threads. With one thread, every path is the shortest.
pub(crate) fn search_breadth_first<P: Narrate>(
    cluster: &Cluster<P>,
    sought: &Sought,
    threads: usize,
    ticket: &Arc<Ticket>,
) -> Found<P> {
    let names: Vec<_> = cluster.properties.iter().map(|property| property.name).collect();
    let model = Watched::new(cluster, sought, ticket);
    let checker = model.checker().threads(threads).spawn_bfs().join();
    let model = checker.model();
    // Paths are indices of actions, and a stopped search would offer none.
    model.retracing.store(true, Ordering::Relaxed);
    let mut discoveries: HashMap<_, _> = checker.discoveries();
    let mut paths: Vec<_> = names
        .into_iter()
        .chain([Property::<P>::NO_HANDLER_PANICS.name])
        .map(|name| discoveries.remove(name).map(stateright::Path::into_vec))
        .collect();
    let mut panic = paths.pop().flatten();
    if let Some((index, message)) = model.misjudged.get() {
        panic = paths[*index].take().map(|path| ending_in_panic(path, message));
    }
    let found = |path: Option<Path<P>>| Some(Route { path: path?, then: Then::Found });
    let mut all =
        Found { routes: paths.into_iter().map(found).collect(), panic, ..counted(&checker) };
    // Stateright's parallel searches do not report the depth.
    all.counted.depth = (threads == 1).then(|| checker.max_depth().saturating_sub(1));
    all
}

/// Replaces the traces that several threads found by the shortest ones, which need a search with one thread.
pub(crate) fn shorten<P: Narrate>(
    cluster: &Cluster<P>,
    found: &mut Found<P>,
    ticket: &Arc<Ticket>,
) {
    let mut wanted: Vec<_> =
        (0..found.routes.len()).filter(|index| found.routes[*index].is_some()).collect();
    wanted.extend(found.panic.iter().map(|_| found.routes.len()));
    let nearest = search_breadth_first(cluster, &Sought::Nearest(wanted), 1, ticket);
    // Only a stopped search misses one, and then no trace is known to be the shortest.
    found.exhausted &= !ticket.is_stopped();
    for (route, shorter) in found.routes.iter_mut().zip(nearest.routes) {
        *route = shorter.or(route.take());
    }
    found.panic = nearest.panic.or(found.panic.take());
}

/// Explores all states depth first on one thread, without paths.
pub(crate) fn visit_depth_first<P: Narrate>(
    cluster: &Cluster<P>,
    ticket: &Arc<Ticket>,
) -> Found<P> {
    let model = Watched::new(cluster, &Sought::Everything, ticket);
    counted(&model.checker().threads(1).spawn_dfs().join())
}

/// The result of a search that has ended, without paths.
fn counted<P: Narrate>(checker: &impl Checker<Watched<P>>) -> Found<P> {
    let mut found = Found::nothing(checker.model().cluster.properties.len());
    found.counted.states = checker.unique_state_count();
    found.counted.generated = Some(checker.state_count());
    found.exhausted = !checker.model().cut.load(Ordering::Relaxed);
    found
}

/// The path with its last state replaced by a panic.
fn ending_in_panic<P: Protocol>(mut path: Path<P>, message: &str) -> Path<P> {
    if let Some((state, _)) = path.last_mut() {
        state.panicked = Some(message.into());
    }
    path
}

/// A cluster with the state of its search.
struct Watched<P: Protocol> {
    cluster: Cluster<P>,
    sought: Sought,
    ticket: Arc<Ticket>,
    /// For each property, whether its violation or witness was found; the last entry is for panics.
    found: Vec<AtomicBool>,
    /// The first property that panicked, with its message.
    misjudged: OnceLock<(usize, String)>,
    /// Whether a state was not expanded because the search had to end.
    cut: AtomicBool,
    /// Whether the search is over, and its paths are retraced.
    retracing: AtomicBool,
}

impl<P: Narrate> Watched<P> {
    fn new(cluster: &Cluster<P>, sought: &Sought, ticket: &Arc<Ticket>) -> Self {
        Self {
            found: (0..=cluster.properties.len()).map(|_| AtomicBool::new(false)).collect(),
            cluster: cluster.clone(),
            sought: sought.clone(),
            ticket: Arc::clone(ticket),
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
        satisfied || self.ticket.is_stopped()
    }

    fn is_found(&self, index: usize) -> bool {
        self.found[index].load(Ordering::Relaxed)
    }

    /// The condition of property `INDEX`: false once, at the first state that violates or reaches it.
    fn nothing_new<const INDEX: usize>(&self, state: &State<P>) -> bool {
        // After a panic there is no state to judge.
        if state.panicked.is_some() || self.is_found(INDEX) || self.ticket.is_stopped() {
            return true;
        }
        if self.cluster.properties[INDEX].is_liveness() {
            return true;
        }
        let is_witness = self.cluster.properties[INDEX].is_witness();
        match catch_unwind(AssertUnwindSafe(|| self.cluster.judge(INDEX, state))) {
            Ok(is_true) if is_true != is_witness => true,
            Ok(_) => {
                if !is_witness {
                    self.ticket.found_violation();
                }
                self.found[INDEX].swap(true, Ordering::Relaxed)
            }
            Err(payload) => {
                let name = self.cluster.properties[INDEX].name;
                let said = format!("{name} cannot be judged: {}", message(&*payload));
                let is_first = self.misjudged.set((INDEX, said)).is_ok();
                self.found[INDEX].store(true, Ordering::Relaxed);
                !is_first
            }
        }
    }

    fn nothing_panicked(&self, state: &State<P>) -> bool {
        state.panicked.is_none() || self.found[self.found.len() - 1].swap(true, Ordering::Relaxed)
    }
}

impl<P: Narrate> Model for Watched<P> {
    type State = State<P>;
    type Action = Action<P>;

    fn init_states(&self) -> Vec<State<P>> {
        vec![self.cluster.initial_state()]
    }

    fn actions(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        if self.has_to_end() {
            self.cut.store(true, Ordering::Relaxed);
            return;
        }
        self.ticket.visit(1);
        self.cluster.actions(state, actions);
    }

    fn next_state(&self, state: &State<P>, action: Action<P>) -> Option<State<P>> {
        next_state(&self.cluster, state, &action)
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        let named = |name, condition| stateright::Property {
            expectation: Expectation::Always,
            name,
            condition,
        };
        let judged = self.cluster.properties.iter().zip(conditions());
        judged
            .map(|(property, condition)| named(property.name, condition))
            .chain([
                named(Property::<P>::NO_HANDLER_PANICS.name, Self::nothing_panicked),
                // Never found, so every state is expanded.
                named("the-search-goes-on", |_, _| true),
            ])
            .collect()
    }
}

type Condition<P> = fn(&Watched<P>, &State<P>) -> bool;

macro_rules! conditions {
    ($($index:literal)*) => { [$(Watched::nothing_new::<$index>),*] };
}

/// A condition for each property that [`Cluster`] can judge: Stateright's conditions are plain functions.
fn conditions<P: Narrate>() -> [Condition<P>; 30] {
    conditions!(0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29)
}
