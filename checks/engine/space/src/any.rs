//! A cluster of any protocol, with all the ways to explore it.

pub(crate) mod audited;

use std::ops::{Deref, Range};
use std::sync::Arc;

use holdfast_cluster::consistency::History;
use holdfast_cluster::diagnosis::{Concern, Diagnosis};
use holdfast_cluster::{
    Act, Choice, Cost, FaultBudget, Film, Frame, Room, Symmetry, acts, costs, preparation,
};
use holdfast_search::error::Failure;
use holdfast_search::found::{Found, Sought};
use holdfast_search::silence::{caught, locating_panics, silently};
use holdfast_search::supervisor::SearchHandle;
use holdfast_search::team::{Share, Team};
use holdfast_search::{search, search_merging, search_together};

use crate::action::{next_state, possible};
use crate::corpus;
use crate::explore::{Engine, Reductions, SearchOptions};
use crate::found::{End, Exploration};
use crate::model::{Action, Cluster, Property, State};
use crate::parts::Parts;
use crate::shrinker::shortened;
use crate::shrunk::{shrunk, smaller};
use crate::stateright::{search_breadth_first, shorten, visit_depth_first};
use crate::trace::{Trace, follow, retraced};
use crate::traffic::record;
use crate::walk::{Walked, Walking, Walks};

/// The number of steps and property results that the walks of one call may cache.
const MOST_REMEMBERED: usize = 100_000;

/// A cluster whose protocol type has been erased, so that the searches are compiled once for all
/// protocols.
///
/// Methods identify a property by its index in the cluster. A *path* is a list of indices: 0 for
/// the initial state, and then the position of each step among the enabled actions. A *witness* is
/// an example that a desired state is reachable. The [`SearchHandle`] stops a search at its time or
/// memory limit.
#[derive(Clone, Debug)]
pub struct AnyCluster(pub Cluster);

impl Deref for AnyCluster {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.0
    }
}

impl AnyCluster {
    // These wrappers are not generic, so they are compiled once in this optimised package instead
    // of in each caller.

    /// The state after the scenario's preparation, or `None` if a preparatory request that must
    /// succeed does not.
    #[must_use]
    pub fn prepared_state(&self) -> Option<State> {
        self.0.prepared_state()
    }

    /// The actions that are enabled in `state`.
    #[must_use]
    pub fn possible(&self, state: &State) -> Vec<Action> {
        possible(&self.0, state)
    }

    /// The state after `action`, or `None` if the action changes nothing.
    #[must_use]
    pub fn next_state(&self, state: &State, action: &Action) -> Option<State> {
        self.0.next_state(state, action)
    }

    /// The reason why exploring this cluster makes no sense, if one is known.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        self.0.problem()
    }

    /// The reason why the first state is not the one that the scenario describes, if it is not.
    #[must_use]
    pub fn problem_at_start(&self) -> Option<String> {
        unless_it_panics(|| self.0.problem_at_start())
    }

    /// Whether some replica can acknowledge a write and answer a read despite the environment's cut
    /// links and stopped replicas.
    #[must_use]
    pub fn can_serve(&self) -> bool {
        self.0.can_serve()
    }

    /// See [`holdfast_cluster::latency::write_latency`].
    #[must_use]
    pub fn write_latency(&self, site: u8) -> Option<std::ops::RangeInclusive<u64>> {
        unless_it_panics(|| holdfast_cluster::latency::write_latency(&self.0.protocol, site))
    }

    /// The largest symmetry of replicas and clients that this cluster can declare.
    #[must_use]
    pub fn widest_symmetry(&self) -> Symmetry {
        self.0.widest_symmetry()
    }

    /// Runs the search of [`Engine::Holdfast`].
    fn search_reduced(
        &self,
        sought: &Sought,
        reductions: Reductions,
        options: SearchOptions<'_>,
        handle: &Arc<SearchHandle>,
    ) -> Exploration {
        let watching = Arc::clone(handle);
        let mut cluster = self.0.memoised(Room::until(move || watching.is_half_of_memory_used()));
        if reductions == Reductions::None {
            cluster.environment.symmetry = Symmetry::NONE;
        }
        let search = |parts: &Parts| {
            let merging = match reductions {
                Reductions::Merging(when) => parts.mergeable().zip(Some(when)),
                Reductions::None | Reductions::Symmetry | Reductions::SymmetryAndLosses => None,
            };
            search_merging((parts, merging), sought, options.threads, handle)
        };
        // A checkpoint belongs to one search, which therefore cannot start again.
        let is_reduced = reductions.omit_losses() && handle.checkpointing().is_none();
        let mut parts = if is_reduced { Parts::reduced(&cluster) } else { Parts::new(&cluster) };
        let (mut found, mut is_merged) = search(&parts);
        if parts.has_missed_losses() {
            (found, is_merged, parts) = search_again(found, parts, search, handle);
        }
        let mut found = Exploration { is_merged, ..Exploration::of(&parts, found, handle) };
        options.traffic.inspect(|traffic| record(&parts, traffic));
        parts.audit_dropped(&mut found, handle);
        found
    }

    /// Explores until the goal `sought` is met, no state is left, or the handle is stopped.
    #[must_use]
    pub fn explore(
        &self,
        sought: &Sought,
        options: SearchOptions<'_>,
        handle: &Arc<SearchHandle>,
    ) -> Exploration {
        if self.protocol.is_black_box() {
            return audited::explored(self, options, handle, |it| self.search(sought, it, handle));
        }
        self.search(sought, options, handle)
    }

    fn search(
        &self,
        sought: &Sought,
        options: SearchOptions<'_>,
        handle: &Arc<SearchHandle>,
    ) -> Exploration {
        let (cluster, threads) = (&self.0, options.threads);
        explore(cluster, handle, || match options.engine {
            Engine::Holdfast(reductions) => {
                self.search_reduced(sought, reductions, options, handle)
            }
            Engine::After(path) => {
                let mut whole = cluster.clone();
                whole.environment.symmetry = Symmetry::NONE;
                let mut parts = Parts::new(&whole);
                parts.start =
                    follow(cluster, path).expect("the cluster has the path to start from");
                Exploration::of(&parts, search(&parts, sought, threads, handle), handle)
            }
            Engine::Stateright => {
                let mut found = search_breadth_first(cluster, sought, threads, handle);
                if threads > 1 {
                    shorten(cluster, &mut found, handle);
                }
                found
            }
            Engine::StaterightDepthFirst => visit_depth_first(cluster, handle),
        })
    }

    /// Explores together with the other processes of `team`. The results are the same as those of
    /// one process. Also returns this process's share.
    ///
    /// # Errors
    /// If there are liveness properties, which need a single process, or if the processes do not
    /// match. A missing or lost process only truncates the search.
    pub fn explore_together(
        &self,
        team: &Team<'_>,
        handle: &Arc<SearchHandle>,
    ) -> Result<(Exploration, Share), Failure> {
        if self.protocol.is_black_box() {
            let said = "a black box is audited in one process only: leave out --hosts";
            return Err(Failure::Usage(said.to_owned()));
        }
        if let Some(property) = self.0.properties.iter().find(|property| property.is_liveness()) {
            return Err(Failure::Usage(format!(
                "{} is about what comes true in the end, which is judged in one process only: leave \
                 out --hosts",
                property.name
            )));
        }
        let mut together = Ok(Share::default());
        let exploration = explore(&self.0, handle, || {
            let parts = Parts::new(&self.0);
            let searched = search_together(&|| Box::new(Parts::new(&self.0)), &parts, team, handle);
            let (found, share) = match searched {
                Ok((found, share)) => (found, Ok(share)),
                Err(failure) => (None, Err(failure)),
            };
            together = share;
            match found {
                Some(found) => Exploration::of(&parts, found, handle),
                None => Exploration {
                    end: End::of(&self.0, None, false, handle),
                    ..Exploration::partial(vec![None; self.0.properties.len()])
                },
            }
        });
        Ok((exploration, together?))
    }

    /// Returns a function that works like [`Self::walk`], but may cache up to `most_remembered`
    /// results between calls.
    #[must_use]
    pub fn walking(&self, most_remembered: usize) -> Walking<'_> {
        let mut walks = Walks::new(self.0.clone(), most_remembered, Parts::new);
        Box::new(move |seeds, longest, sought, handle| {
            audited::walked(self, walks.take(seeds, longest, sought, handle))
        })
    }

    /// Takes a random walk of up to `longest` steps for each seed, until each of the properties
    /// `sought` was violated, or the handle is stopped.
    #[must_use]
    pub fn walk(
        &self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        handle: &Arc<SearchHandle>,
    ) -> Walked {
        self.walking(MOST_REMEMBERED)(seeds, longest, sought, handle)
    }

    /// Tries approximately `steps` steps in seeded random runs, each of which continues from a
    /// state with new behaviour. Stops at the first panic or violation.
    #[must_use]
    pub fn walk_guided(&self, steps: u64, handle: &Arc<SearchHandle>) -> Walked {
        if self.protocol.is_black_box() {
            return Walked::default();
        }
        silently(|| corpus::explore(&self.0, steps, handle))
    }

    /// The length of the row of ids that encodes one state.
    #[must_use]
    pub fn columns(&self) -> usize {
        self.0.replicas().count() + 2
    }

    /// Retraces a path. `None` if the cluster has no such path, or it does not end with the
    /// violation or witness of `property`. For a liveness property, only the absence of the good
    /// state at the end is checked.
    #[must_use]
    pub fn retrace(&self, path: &[usize], property: usize) -> Option<Trace> {
        unless_it_panics(|| retraced(&self.0, path, property))
    }

    /// Returns the cluster without the requests and faults that `path` does not use, or `None` if
    /// the path is invalid.
    #[must_use]
    pub fn shrunk(&self, path: &[usize]) -> Option<Self> {
        shrunk(&self.0, path).map(Self)
    }

    /// Returns the cluster with one fault or request fewer, or `None` if none can be removed. Its
    /// runs are also runs of this cluster.
    #[must_use]
    pub fn smaller(&self) -> Option<Self> {
        smaller(&self.0).filter(|_| !self.protocol.is_black_box()).map(Self)
    }

    /// Returns the cluster with the fault budget `faults`.
    #[must_use]
    pub fn with_faults(&self, faults: FaultBudget) -> Self {
        let mut cluster = self.clone();
        cluster.0.environment.faults = faults;
        cluster
    }

    /// Returns the cluster with a single property: a quiescent state always stays reachable.
    #[must_use]
    pub fn coming_to_rest(&self) -> Self {
        let rests = Property::recoverable("can-rest", "The cluster can come to rest.", |view| {
            view.is_quiescent()
        });
        Self(Cluster { properties: vec![rests], ..self.0.clone() })
    }

    /// Takes the steps of `path`, which is a path of the cluster `smaller`, in this cluster. `None`
    /// unless they violate `property` here too, or end in a panic if there is no `property`.
    #[must_use]
    pub fn replayed(
        &self,
        smaller: &Self,
        path: &[usize],
        property: Option<usize>,
    ) -> Option<Trace> {
        unless_it_panics(|| {
            let steps = follow(smaller, path)?.into_iter().filter_map(|(_, action)| action);
            shortened(&self.0, steps.collect(), property)
        })
    }

    /// The steps of a path, for a run of real processes. `None` if the cluster has no such path.
    #[must_use]
    pub fn acts(&self, path: &[usize]) -> Option<Vec<Act>> {
        follow(&self.0, path).map(|path| acts(&path))
    }

    /// Checks a recorded history against each property: see
    /// [`judge_history`](holdfast_cluster::Cluster::judge_history). A property that panics gives
    /// `None`.
    #[must_use]
    pub fn judge_history(&self, history: &History) -> Vec<Option<bool>> {
        caught(|| self.0.judge_history(history))
            .unwrap_or_else(|_| vec![None; self.0.properties.len()])
    }

    /// A path with its states as data. `None` if the cluster has no such path, or a property panics
    /// on it.
    #[must_use]
    pub fn film(&self, path: &[usize]) -> Option<Film> {
        unless_it_panics(|| Some(Film::of(&self.0, &follow(&self.0, path)?)))
    }

    /// The last frame of [`Self::film`].
    #[must_use]
    pub fn frame(&self, path: &[usize]) -> Option<Frame> {
        let prepared = preparation(self.0.clients).len();
        unless_it_panics(|| Some(Frame::after(&self.0, &follow(&self.0, path)?, prepared)))
    }

    /// The steps that are possible after a path, by their indices. `None` if the cluster has no
    /// such path.
    #[must_use]
    pub fn choices(&self, path: &[usize]) -> Option<Vec<Choice>> {
        unless_it_panics(|| {
            let (state, _) = follow(&self.0, path)?.pop()?;
            let choice = |action| {
                Choice::of(&self.0, &state, action, next_state(&self.0, &state, action).as_ref())
            };
            Some(possible(&self.0, &state).iter().map(choice).collect())
        })
    }

    /// What an update and a read cost while nothing fails: see [`costs`].
    /// Empty if it is not known.
    #[must_use]
    pub fn costs(&self) -> Vec<Cost> {
        unless_it_panics(|| Some(costs(&self.0))).unwrap_or_default()
    }

    /// Classifies the violation of `property` at the end of `path`. Without a path, returns the
    /// most serious class that is possible.
    #[must_use]
    pub fn concern(&self, property: usize, path: Option<&[usize]>) -> Concern {
        let followed = || follow(&self.0, path?).map(Vec::into_boxed_slice);
        unless_it_panics(|| Some(self.0.concern(property, followed))).unwrap_or(Concern::Guarantee)
    }

    /// The diagnosis of the violation of `property` at the end of `path`, or of the panic there if
    /// `property` is `None`.
    #[must_use]
    pub fn diagnosis(&self, property: Option<usize>, path: &[usize]) -> Diagnosis {
        let diagnose = || Some(self.0.diagnosis(property, &follow(&self.0, path)?));
        let (diagnosis, panic) = locating_panics(|| unless_it_panics(diagnose));
        let diagnosis = Diagnosis { panic, ..diagnosis.unwrap_or_default() };
        if !self.protocol.is_black_box() {
            return diagnosis;
        }
        // The state of a black box is a number in a table, so a report of its step would say
        // nothing.
        Diagnosis { objection: diagnosis.objection, panic: diagnosis.panic, ..Diagnosis::default() }
    }

    /// Returns the cluster with only the properties `kept`. That cluster skips postconditions, and
    /// drops no message as obsolete.
    #[must_use]
    pub fn relaxed(&self, kept: &[usize]) -> Option<Self> {
        (!self.protocol.is_black_box()).then(|| Self(self.0.relaxed(kept)))
    }
}

/// Repeats a search with the losses by crashes, which the `first` one has left out. If a limit has
/// ended one of the two, the findings of the first stand, as those of an incomplete search.
fn search_again(
    first: Found,
    reduced: Parts,
    search: impl Fn(&Parts) -> (Found, bool),
    handle: &SearchHandle,
) -> (Found, bool, Parts) {
    if !handle.is_stopped() {
        let parts = Parts::new(&reduced.judged);
        let (second, is_merged) = search(&parts);
        let mut routes = first.routes.iter().zip(&second.routes);
        let has_found_all = routes.all(|(first, second)| first.is_none() || second.is_some())
            && (first.panic.is_none() || second.panic.is_some());
        if !handle.is_stopped() || has_found_all {
            return (second, is_merged, parts);
        }
    }
    (Found { exhausted: false, ..first }, false, reduced)
}

fn unless_it_panics<T>(work: impl FnOnce() -> Option<T>) -> Option<T> {
    caught(work).ok().flatten()
}

/// Runs a search and measures its duration. A panic is caught, and reported as the reason why the
/// search ended. So is a failed preparation, after which the search has explored something else.
fn explore(
    cluster: &Cluster,
    handle: &Arc<SearchHandle>,
    search: impl FnOnce() -> Exploration,
) -> Exploration {
    let search = || {
        let mut explored = search();
        if matches!(explored.end, End::Exhausted | End::Satisfied)
            && !preparation(cluster.clients).is_empty()
            && let Some(problem) = cluster.problem_at_start()
        {
            let message = format!("the scenario was not checked, because {problem}");
            explored.end = End::Panicked { message, trace: None };
        }
        explored
    };
    let failed =
        |message| Exploration { states: handle.states(), ..Exploration::failed(cluster, message) };
    let explored = caught(search).unwrap_or_else(failed);
    Exploration { time: handle.elapsed(), ..explored }
}
