//! The result of a search, with a trace for each violation that it found, and for each witness (an
//! example that a desired state is reachable).

use std::time::Duration;

use holdfast_cluster::{Kind, Narrate, growth};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_search::found::{Found, Then};
use holdfast_search::storage::Kept;
use holdfast_search::supervisor::{Cause, SearchHandle};
use holdfast_search::{Representatives, Symmetry};

use crate::model::Cluster;
use crate::parts::Parts;
use crate::paths::PathBuilder;
use crate::trace::{Path, Trace, describe_path};

/// The result of a search.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// The number of different states, without symmetry reduction.
    pub states: usize,
    /// With symmetry reduction, the number of explored states.
    pub orbits: Option<usize>,
    /// The depth of the state space, if it is known.
    pub depth: Option<usize>,
    /// The number of steps taken, including steps to states that were already visited. `None` if
    /// unknown.
    pub generated: Option<usize>,
    /// The size of the state tables in bytes, if it is known. It depends slightly on the number of
    /// threads.
    pub bytes: Option<usize>,
    /// Whether states were compressed, and how much disk space they took.
    pub kept: Kept,
    /// The number of steps of each kind; empty if it is not known.
    pub coverage: Vec<(Kind, usize)>,
    /// Whether merging has decided the search. Then its states are cores: states without their
    /// messages in flight.
    pub is_merged: bool,
    /// The number of merges of histories that the audit of a black box has tested, if there was an
    /// audit.
    pub merges_tested: Option<usize>,
    /// How long the search took.
    pub time: Duration,
    /// Why the search ended.
    pub end: End,
    /// For a truncated search, a description of what seems to grow without bound. It has no final
    /// full stop.
    pub growing: Option<String>,
    /// For each property, the shortest trace to a violation or witness.
    pub traces: Vec<Option<Trace>>,
}

impl Exploration {
    /// The findings of an incomplete search, such as random walks.
    #[must_use]
    pub fn partial(traces: Vec<Option<Trace>>) -> Self {
        Self {
            states: 0,
            orbits: None,
            depth: None,
            generated: None,
            bytes: None,
            kept: Kept::default(),
            coverage: Vec::new(),
            is_merged: false,
            merges_tested: None,
            time: Duration::ZERO,
            end: End::Truncated(Cause::Time),
            growing: None,
            traces,
        }
    }

    /// The result of a search of `cluster` that has failed without a trace.
    pub(crate) fn failed(cluster: &Cluster, message: String) -> Self {
        let end = End::Panicked { message, trace: None };
        Self { end, ..Self::partial(vec![None; cluster.properties.len()]) }
    }

    /// Translates the findings of the search from rows of numbers to traces. The caller measures
    /// the time.
    pub(crate) fn of(parts: &Parts, found: Found, handle: &SearchHandle) -> Self {
        let Found { routes, panic, latest, .. } = found;
        let has_path = panic.is_some() || !latest.is_empty() || routes.iter().any(Option::is_some);
        let symmetry =
            (found.orbits.is_some() && has_path).then(|| Symmetry::of(parts).ok()?).flatten();
        let mut ways =
            PathBuilder { parts, representatives: symmetry.as_ref().map(Representatives::new) };
        let cluster = &parts.judged;
        let states =
            |id: ReplicaId| (cluster.protocol.title(id), parts.tables.replica_states(id.0.into()));
        handle.report_replica_states(cluster.replicas().map(states).collect());
        // This comes first, because the time limit may pass while the traces are built.
        let end = End::of(cluster, panic.map(|panic| ways.panic(&panic)), found.exhausted, handle);
        let traces = routes.iter().enumerate().map(|(property, route)| {
            let route = route.as_ref()?;
            Some(describe_path(cluster, &ways.route(route), route.then, Some(property)))
        });
        Self {
            states: found.states,
            orbits: found.orbits,
            depth: Some(found.depth),
            generated: Some(found.generated),
            bytes: Some(found.bytes),
            kept: found.kept,
            coverage: parts.kinds.with(found.counts),
            is_merged: false,
            merges_tested: None,
            traces: traces.collect(),
            end,
            growing: latest.iter().find_map(|rows| growth(cluster, &ways.along(rows, true))),
            time: Duration::ZERO,
        }
    }

    /// The number of bytes for a state, with the link to its parent. `None` if it is not known, or
    /// with too few states to be meaningful.
    #[must_use]
    pub fn bytes_a_state(&self) -> Option<f64> {
        let bytes = self.bytes.filter(|_| self.states >= 10_000)?;
        Some(bytes as f64 / self.states as f64)
    }
}

/// Why a search ended.
#[derive(Clone, Debug)]
pub enum End {
    /// All reachable states were explored.
    Exhausted,
    /// The search found the violations or witnesses that it was asked for.
    Satisfied,
    /// The search was stopped early.
    Truncated(Cause),
    /// A protocol or property panicked.
    Panicked {
        /// The message of the panic.
        message: String,
        /// The shortest trace to the panic. `None` if the protocol did not cause the panic.
        trace: Option<Trace>,
    },
}

impl End {
    /// The end of a search, with the path to a panic if there was one.
    pub(crate) fn of(
        cluster: &Cluster,
        panic: Option<Path>,
        exhausted: bool,
        handle: &SearchHandle,
    ) -> Self {
        match panic {
            Some(path) => {
                let said = path.last().and_then(|(state, _)| state.panicked.as_deref());
                let message = said.unwrap_or("a panic without a message").to_owned();
                Self::Panicked {
                    message,
                    trace: Some(describe_path(cluster, &path, Then::Found, None)),
                }
            }
            None if exhausted => Self::Exhausted,
            None => handle.cause().map_or(Self::Satisfied, Self::Truncated),
        }
    }
}
