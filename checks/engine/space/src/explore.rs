//! The options of a search, which are independent of the protocol.

use holdfast_cluster::traffic::Traffic;
pub use holdfast_search::Merging;
use holdfast_search::storage::Storage;

pub use crate::found::{End, Exploration};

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

/// How [`AnyCluster::explore`](crate::any::AnyCluster::explore) searches. The default is
/// Holdfast's search on one thread, with [`Reductions::SymmetryAndLosses`].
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

/// The resources for several searches.
#[derive(Clone, Debug)]
pub struct Resources {
    /// The number of threads.
    pub threads: usize,
    /// The memory limit of the process, in bytes.
    pub memory: u64,
    /// Whether all states are explored, without symmetry reduction.
    pub whole: bool,
    /// Whether to stop after the first difference from a claim.
    pub fail_fast: bool,
    /// The storage of states.
    pub storage: Storage,
}
