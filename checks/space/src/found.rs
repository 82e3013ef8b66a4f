//! The findings of a search, as paths of the cluster and as traces.

use std::cell::RefCell;
use std::time::Duration;

use holdfast_cluster::{Cluster, Kind, Narrate, growth};
use holdfast_contract::protocol::Protocol;
use holdfast_search::Orbits;
use holdfast_search::found::{self, Then};
use holdfast_search::storage::Kept;
use holdfast_search::supervisor::{Cause, Ticket};

use crate::parts::Parts;
use crate::trace::{Path, Route, Trace, told};
use crate::way::Ways;

/// The result of a search.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// The number of different states, without symmetry reduction.
    pub states: usize,
    /// With symmetry reduction, the number of explored states.
    pub orbits: Option<usize>,
    /// The depth of the state space, if it is known.
    pub depth: Option<usize>,
    /// The number of steps, with those to known states, if it is known.
    pub generated: Option<usize>,
    /// The size of the state tables in bytes, if it is known. It depends slightly on the number of threads.
    pub bytes: Option<usize>,
    /// The storage of the states.
    pub kept: Kept,
    /// The number of steps of each kind; empty if it is not known.
    pub coverage: Vec<(Kind, usize)>,
    /// The duration.
    pub time: Duration,
    /// Why the search ended.
    pub end: End,
    /// If it was truncated, what seems to grow without end, as a sentence without its full stop.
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
            time: Duration::ZERO,
            end: End::Truncated(Cause::Time),
            growing: None,
            traces,
        }
    }

    /// The number of bytes for a state, with the link to its parent. `None` if it is not known, or with too few
    /// states to be meaningful.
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
    /// All sought findings were made.
    Satisfied,
    /// The search was stopped early.
    Truncated(Cause),
    /// A protocol or property panicked.
    Panicked {
        /// The message of the panic.
        message: String,
        /// The shortest trace to it. `None` if the protocol did not cause it.
        trace: Option<Trace>,
    },
}

/// The result of a search, before its paths become traces.
pub(crate) struct Found<P: Protocol> {
    /// The counts and sizes. Its time, end and traces are not known yet.
    pub(crate) counted: Exploration,
    /// Whether all reachable states were explored.
    pub(crate) exhausted: bool,
    /// For each property, the path to a violation or witness, if there is one.
    pub(crate) routes: Vec<Option<Route<P>>>,
    /// The path to a panic, if there was one.
    pub(crate) panic: Option<Path<P>>,
    /// If it was truncated, the paths to some of the last states.
    pub(crate) latest: Vec<Path<P>>,
}

impl<P: Narrate> Found<P> {
    /// Translates findings of the search from rows of numbers to paths of the cluster.
    pub(crate) fn of(cluster: &Cluster<P>, parts: &Parts<P>, found: found::Found) -> Self {
        let is_told = |route: &found::Route| !route.rows.is_empty();
        let has_path = found.panic.is_some()
            || !found.latest.is_empty()
            || found.routes.iter().flatten().any(is_told);
        let orbits = if found.orbits.is_some() && has_path { Orbits::of(parts) } else { None };
        let representatives = orbits.as_ref().map(|orbits| RefCell::new(orbits.representatives()));
        let ways = Ways { cluster, parts, representatives };
        let counted = Exploration {
            states: found.states,
            orbits: found.orbits,
            generated: Some(found.generated),
            bytes: Some(found.bytes),
            kept: found.kept,
            depth: Some(found.depth),
            coverage: parts.kinds.with(found.counts),
            ..Exploration::partial(Vec::new())
        };
        Self {
            counted,
            exhausted: found.exhausted,
            routes: found.routes.iter().map(|route| Some(ways.route(route.as_ref()?))).collect(),
            panic: found.panic.as_ref().map(|panic| ways.panic(panic)),
            latest: found.latest.iter().map(|rows| ways.along(rows, true)).collect(),
        }
    }

    /// The result of a search that did not begin.
    pub(crate) fn nothing(properties: usize) -> Self {
        Self {
            counted: Exploration::partial(Vec::new()),
            exhausted: false,
            routes: (0..properties).map(|_| None).collect(),
            panic: None,
            latest: Vec::new(),
        }
    }

    /// The same result, with its paths as traces.
    pub(crate) fn told(self, cluster: &Cluster<P>, ticket: &Ticket) -> Exploration {
        let end = if let Some(path) = &self.panic {
            let said = path.last().and_then(|(state, _)| state.panicked.as_deref());
            let message = said.unwrap_or("a panic without a message").to_owned();
            End::Panicked { message, trace: told(cluster, path, Then::Found, None) }
        } else if self.exhausted {
            End::Exhausted
        } else {
            ticket.cause().map_or(End::Satisfied, End::Truncated)
        };
        let growing = self.latest.iter().find_map(|path| growth(cluster, path));
        let traces = self.routes.iter().enumerate().map(|(property, route)| {
            let Route { path, then } = route.as_ref()?;
            told(cluster, path, *then, Some(property))
        });
        Exploration {
            time: ticket.elapsed(),
            end,
            growing,
            traces: traces.collect(),
            ..self.counted
        }
    }
}
