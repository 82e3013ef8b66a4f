//! Merging is a search that visits each *core* (a state without its messages in flight) once,
//! instead of once for each set of messages.
//!
//! If the network may lose messages, additional messages in flight never prevent a step. So
//! [`fixpoint`] keeps one state for each core, with the union of the messages of all reached states
//! that have that core. This over-approximates the real network, so a state that the merged search
//! never reaches is really unreachable.
//!
//! Conversely, a state that merging reaches may be unreachable in reality. [`guided`] therefore
//! looks for a path to that state without merging, and uses distances in the merged graph as its
//! heuristic.

mod cores;
mod fixpoint;
mod guided;

use crate::found::{Found, Route, Then};
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::store::bits::ones;
use crate::supervisor::SearchHandle;
use crate::symmetry::renamed::Symmetry;
use cores::{Numbered, Stripper};
pub(crate) use fixpoint::{Advance, Fixpoint};
use guided::{Guided, Reach};

/// The exact search for one property gives up after this many states, or twice as many as there are
/// cores if that is more.
const FEWEST_GUIDED: usize = 200_000;

/// Eager merging gives up after this many cores.
const MOST_EAGER: usize = 20_000;

/// What merging needs of a model. A *part* is a node or a front, and `column` is its place in a
/// row.
pub trait Inboxes: Sync {
    /// Returns `part` without its messages in flight.
    fn emptied(&self, column: usize, part: u32) -> u32;

    /// Returns the part that has the messages of both `one` and `other`, which must be equal apart
    /// from their messages.
    ///
    /// The result has to allow every step that either allows. Where a network counts copies,
    /// several copies have to become an endless supply, or else the merged parts could grow for
    /// ever.
    fn merged(&self, column: usize, one: u32, other: u32) -> u32;

    /// Whether a property of steps has asked whether the cluster is quiescent, which depends on
    /// absent messages.
    fn steps_read_quiescence(&self) -> bool;
}

/// When a search tries merging.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Merging {
    /// The number of states that the exact search visits first. Most scenarios are smaller, and
    /// need no merging.
    pub after: usize,
    /// Merging begins once a level of the exact search has this many states for each core.
    pub crowding: usize,
    /// Merging pauses while the exact search has fewer than this many states for each of its cores.
    /// A core costs about ten times as much as a state, and merging can reach far more cores than
    /// really exist.
    pub states_a_core: usize,
}

impl Merging {
    /// The thresholds that `check` uses.
    pub const USUAL: Self = Self { after: 10_000, crowding: 4, states_a_core: 8 };
    /// Starts merging at the initial state. This is meant for tests of small models.
    pub const EAGER: Self = Self { after: 0, crowding: 0, states_a_core: 0 };

    /// The number of cores that merging may have when the exact search has `visited` states.
    pub(crate) fn most_cores(self, visited: usize) -> usize {
        visited.checked_div(self.states_a_core).unwrap_or(MOST_EAGER)
    }
}

/// What all parts of a search share.
#[derive(Clone, Copy)]
pub(crate) struct Model<'a> {
    pub(crate) parts: Parts<'a>,
    pub(crate) inboxes: &'a dyn Inboxes,
    pub(crate) judges: &'a Judges<'a>,
    pub(crate) symmetry: Option<&'a Symmetry<'a>>,
}

/// The result of merging that has reached its fixpoint.
pub(crate) struct Merged {
    /// The counts, in which each core is a state, and the shortest real path to each violation or
    /// witness that was sought and found.
    pub(crate) found: Found,
    /// The properties that the guided search has given up on, as bits. They are left to the full
    /// search.
    pub(crate) undecided: u32,
}

impl Merged {
    /// Decides the properties `open`, given as bits.
    pub(crate) fn decide(fixpoint: Fixpoint<'_>, open: u32, handle: &SearchHandle) -> Self {
        let (model, cores) = (fixpoint.model, fixpoint.cores.len());
        let found = Found {
            states: fixpoint.states,
            orbits: model.symmetry.map(|_| cores),
            generated: fixpoint.steps,
            depth: fixpoint.depth(),
            bytes: fixpoint.bytes(),
            counts: fixpoint.counts(),
            routes: vec![None; model.parts.space.properties().len()],
            ..Found::default()
        };
        let mut merged = Self { found, undecided: 0 };
        let reached = fixpoint.found.iter().fold(0, |all, found| all | found) & open;
        if reached == 0 {
            return merged;
        }
        let mut guided = Guided::new(&fixpoint);
        for property in ones(reached.into()) {
            match guided.nearest(property, FEWEST_GUIDED.max(2 * cores), handle) {
                Reach::Path(rows) => {
                    merged.found.routes[property] =
                        Some(Route { rows, then: Then::Found, cycle: Vec::new() });
                }
                Reach::Unreachable => {}
                Reach::Unknown => merged.undecided |= 1 << property,
            }
        }
        merged
    }
}

/// The number of different cores among `rows`.
pub(crate) fn cores_among(
    model: Model<'_>,
    rows: impl Iterator<Item = impl FnOnce(&mut [u32])>,
) -> usize {
    let columns = model.parts.columns();
    let (mut stripper, mut cores) = (Stripper::new(model), Numbered::new(columns));
    let (mut row, mut core) = (vec![0; columns], vec![0; columns]);
    for read in rows {
        read(&mut row);
        stripper.strip(&row, &mut core);
        if cores.find(&core).is_none() {
            cores.add(&core);
        }
    }
    cores.len()
}
