//! The interface for exploring one cluster. It is independent of the protocol and of the search
//! algorithm.

use std::ops::Range;
use std::sync::Arc;

use holdfast_cluster::diagnosis::{Concern, Diagnosis};
use holdfast_cluster::traffic::Traffic;
use holdfast_cluster::{Act, Choice, Client, Cost, Environment, FaultBudget, Film, Frame};
use holdfast_contract::consistency::History;
pub use holdfast_search::Merging;
use holdfast_search::error::Failure;
use holdfast_search::found::Sought;
use holdfast_search::supervisor::Ticket;
use holdfast_search::team::{Share, Team};

pub use crate::found::{End, Exploration};
use crate::trace::Trace;
use crate::walk::{Walked, Walking};

/// The number of steps and property results that the walks of one call may cache.
const MOST_REMEMBERED: usize = 100_000;

/// The reductions that a search may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reductions {
    /// The search visits every state.
    None,
    /// Of all states that differ only in the ids of interchangeable replicas or clients, the search
    /// visits one.
    Symmetry,
    /// The search uses symmetry, and leaves out what crashes lose where no property can tell.
    SymmetryAndLosses,
    /// The search uses symmetry, and may also merge states that differ only in their messages in
    /// flight. With the usual thresholds, it also leaves out losses.
    Merging(Merging),
}

impl Reductions {
    /// The reductions of `check run`, unless `--full` is given.
    pub const USUAL: Self = Self::Merging(Merging::USUAL);

    pub(crate) fn omit_losses(self) -> bool {
        self == Self::SymmetryAndLosses || self == Self::USUAL
    }
}

/// The algorithm of a search.
#[derive(Clone, Copy, Debug)]
pub enum Engine<'a> {
    /// Holdfast's breadth-first search from the initial state.
    Holdfast(Reductions),
    /// Holdfast's search of the states that can follow this path, without reductions. Every trace
    /// begins with the path. If the cluster has no such path, the search ends as a panic does.
    After(&'a [usize]),
    /// Stateright's breadth-first search, which is the reference for Holdfast's own. Liveness stays
    /// undecided.
    Stateright,
    /// Stateright's depth-first search, which visits every state on one thread. It has the same
    /// verdicts, but no traces and no panics.
    StaterightDepthFirst,
}

/// How [`Explorable::explore`] searches. The default is Holdfast's search on one thread, with
/// [`Reductions::SymmetryAndLosses`].
#[derive(Clone, Copy, Debug)]
pub struct SearchOptions<'a> {
    /// The algorithm.
    pub engine: Engine<'a>,
    /// The number of threads.
    pub threads: usize,
    /// Where [`Engine::Holdfast`] records the messages and timers that it has seen. A black box
    /// records none.
    pub traffic: Option<&'a Traffic>,
}

impl Default for SearchOptions<'_> {
    fn default() -> Self {
        Self::with(Reductions::SymmetryAndLosses)
    }
}

impl<'a> SearchOptions<'a> {
    /// A search by `engine` on one thread.
    #[must_use]
    pub const fn by(engine: Engine<'a>) -> Self {
        Self { engine, threads: 1, traffic: None }
    }

    /// Holdfast's search with these `reductions` on one thread.
    #[must_use]
    pub const fn with(reductions: Reductions) -> Self {
        Self::by(Engine::Holdfast(reductions))
    }

    /// The same search on this number of threads.
    #[must_use]
    pub const fn threads(self, threads: usize) -> Self {
        Self { threads, ..self }
    }

    /// The same search, which records its messages and timers in `traffic`.
    #[must_use]
    pub const fn recording(self, traffic: Option<&'a Traffic>) -> Self {
        Self { traffic, ..self }
    }
}

/// A cluster that can be explored, with its protocol's type erased.
///
/// Methods identify a property by its index in the cluster. A *path* is a list of indices: 0 for
/// the initial state, and then the position of each step among the enabled actions. A *witness* is
/// an example that a desired state is reachable. The [`Ticket`] stops a search at its time or
/// memory limit.
pub trait Explorable: Send + Sync {
    /// Explores until the goal `sought` is met, no state is left, or the ticket is stopped.
    fn explore(
        &self,
        sought: &Sought,
        options: SearchOptions<'_>,
        ticket: &Arc<Ticket>,
    ) -> Exploration;

    /// Explores together with the other processes of `team`. The results are the same as those of
    /// one process. Also returns this process's share.
    ///
    /// # Errors
    /// If there are liveness properties, which need a single process, or if the processes do not
    /// match. A missing or lost process only truncates the search.
    fn explore_together(
        &self,
        team: &Team<'_>,
        ticket: &Arc<Ticket>,
    ) -> Result<(Exploration, Share), Failure>;

    /// Takes a random walk of up to `longest` steps for each seed, until each of the properties
    /// `sought` was violated, or the ticket is stopped.
    fn walk(
        &self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        ticket: &Arc<Ticket>,
    ) -> Walked {
        self.walking(MOST_REMEMBERED)(seeds, longest, sought, ticket)
    }

    /// Returns a function that works like [`Self::walk`], but may cache up to `most_remembered`
    /// results between calls.
    fn walking(&self, most_remembered: usize) -> Walking<'_>;

    /// Tries approximately `steps` steps in seeded random runs, each of which continues from a
    /// state with new behaviour. Stops at the first panic or violation.
    fn walk_guided(&self, steps: u64, ticket: &Arc<Ticket>) -> Walked {
        let _ = (steps, ticket);
        Walked::default()
    }

    /// The cluster itself, for the searches that need no method here.
    fn erased(&self) -> Option<&dyn std::any::Any> {
        None
    }

    /// The length of the row of ids that encodes one state.
    fn columns(&self) -> usize;

    /// Retraces a path. `None` if the cluster has no such path, or it does not end with the
    /// violation or witness of `property`. For a liveness property, only the absence of the good
    /// state at the end is checked.
    fn retrace(&self, path: &[usize], property: usize) -> Option<Trace>;

    /// Returns the cluster without the requests and faults that `path` does not use, or `None` if
    /// the path is invalid.
    fn shrunk(&self, path: &[usize]) -> Option<Shrunk>;

    /// The steps of a path, for a run of real processes. `None` if the cluster has no such path.
    fn acts(&self, path: &[usize]) -> Option<Vec<Act>>;

    /// Checks a recorded history against each property: see
    /// [`judge_history`](holdfast_cluster::Cluster::judge_history). A property that panics gives
    /// `None`.
    fn judge_history(&self, history: &History) -> Vec<Option<bool>>;

    /// A path with its states as data. `None` if the cluster has no such path, or a property panics
    /// on it.
    fn film(&self, path: &[usize]) -> Option<Film>;

    /// The last frame of [`Self::film`].
    fn frame(&self, path: &[usize]) -> Option<Frame>;

    /// The steps that are possible after a path, by their indices. `None` if the cluster has no
    /// such path.
    fn choices(&self, path: &[usize]) -> Option<Vec<Choice>>;

    /// What an update and a read cost while nothing fails: see [`costs`](holdfast_cluster::costs).
    /// Empty if it is not known.
    fn costs(&self) -> Vec<Cost>;

    /// Classifies the violation of `property` at the end of `path`. Without a path, returns the
    /// most serious class that is possible.
    fn concern(&self, property: usize, path: Option<&[usize]>) -> Concern {
        let _ = (property, path);
        Concern::Guarantee
    }

    /// The diagnosis of the violation of `property` at the end of `path`, or of the panic there if
    /// `property` is `None`.
    fn diagnosis(&self, property: Option<usize>, path: &[usize]) -> Diagnosis {
        let _ = (property, path);
        Diagnosis::default()
    }

    /// Returns the cluster with only the properties `kept`. That cluster skips postconditions, and
    /// drops no message as obsolete.
    fn relaxed(&self, kept: &[usize]) -> Option<Arc<dyn Explorable>> {
        let _ = kept;
        None
    }

    /// Returns the cluster with one fault or request fewer, or `None` if none can be removed. Its
    /// runs are also runs of this cluster.
    fn smaller(&self) -> Option<Shrunk> {
        None
    }

    /// Returns the cluster with the fault budget `faults`.
    fn with_faults(&self, faults: FaultBudget) -> Option<Arc<dyn Explorable>> {
        let _ = faults;
        None
    }

    /// Returns the cluster with a single property: a quiescent state always stays reachable.
    fn coming_to_rest(&self) -> Option<Arc<dyn Explorable>> {
        None
    }

    /// Takes the steps of `path`, which is a path of the cluster `smaller`, in this cluster. `None`
    /// unless they violate `property` here too, or end in a panic if there is no `property`.
    fn replayed(&self, smaller: &Shrunk, path: &[usize], property: Option<usize>) -> Option<Trace> {
        let _ = (smaller, path, property);
        None
    }
}

/// A cluster with fewer requests and faults than another.
pub struct Shrunk {
    /// The network and the remaining fault budget.
    pub environment: Environment,
    /// The clients, with the remaining requests.
    pub clients: &'static [Client],
    /// The cluster, with the same properties.
    pub cluster: Arc<dyn Explorable>,
}

impl std::fmt::Debug for Shrunk {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Shrunk").field("environment", &self.environment).finish_non_exhaustive()
    }
}
