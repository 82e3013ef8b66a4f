//! Checks a Stateright [`ActorModel`] with Holdfast's search. Replace `.checker().spawn_dfs()` by
//! `.spawn_holdfast()`:
//!
//! ```
//! use holdfast_stateright::Holdfast;
//! use stateright::{Checker, Expectation, actor::ActorModel};
//! # struct Server;
//! # impl stateright::actor::Actor for Server {
//! #     type Msg = (); type State = u8; type Storage = (); type Timer = (); type Random = ();
//! #     fn on_start(&self, _: stateright::actor::Id, _: &Option<()>, _: &mut stateright::actor::Out<Self>) -> u8 { 0 }
//! # }
//!
//! let model = ActorModel::new((), ())
//!     .actors([Server, Server])
//!     .max_crashes(1)
//!     .property(Expectation::Always, "one is up", |_, state| state.crashed.contains(&false));
//! let checker = model.spawn_holdfast().join();
//! checker.assert_properties();
//! assert_eq!(checker.unique_state_count(), 3);
//! ```
//!
//! The search reaches the same states as Stateright's. It is faster because it stores each actor's
//! state only once, and runs each handler only once for each state and input.
//! `spec-docs/tools/stateright-models.md` is the manual.
//!
//! `parts` encodes a state as a row of numbers, `shown` decodes it, `steps` has Stateright's rules,
//! and `judge` evaluates properties. `checker` runs the search, and replays its discoveries on the
//! model itself.

mod checker;
mod judge;
mod parts;
mod shown;
mod steps;

use std::fmt::{self, Debug};
use std::hash::Hash;
use std::time::Duration;

use holdfast_search::graph::MOST_COLUMNS;
use stateright::Expectation;
use stateright::actor::{Actor, ActorModel};

pub use checker::HoldfastChecker;

/// A row also has columns for the history, for the last delivered message, and for messages to
/// actors that do not exist.
const MOST_ACTORS: usize = MOST_COLUMNS - 3;

/// Each property has a bit of a `u32`, and so has the boundary.
const MOST_PROPERTIES: usize = 31;

/// An actor whose model the search can share among threads. This trait is implemented for every
/// such actor.
pub trait SharedActor:
    Actor<
        Msg: Ord + Send + Sync,
        Timer: Ord + Send + Sync,
        State: Send + Sync,
        Storage: Send + Sync,
        Random: Send + Sync,
    > + Send
    + Sync
    + 'static
{
}

impl<A> SharedActor for A where
    A: Actor<
            Msg: Ord + Send + Sync,
            Timer: Ord + Send + Sync,
            State: Send + Sync,
            Storage: Send + Sync,
            Random: Send + Sync,
        > + Send
        + Sync
        + 'static
{
}

/// A history that the search can compare and share among threads. This trait is implemented for
/// every such type.
pub trait SharedHistory: Clone + Debug + Hash + PartialEq + Send + Sync + 'static {}

impl<H: Clone + Debug + Hash + PartialEq + Send + Sync + 'static> SharedHistory for H {}

/// Adds Holdfast's search to [`ActorModel`].
pub trait Holdfast<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory>: Sized {
    /// Prepares a search whose threads, limits and hints can be set. It takes the place of
    /// `checker`.
    fn holdfast(self) -> Options<A, C, H>;

    /// Starts a search on one thread, without limits. See [`Options::spawn`].
    #[track_caller]
    fn spawn_holdfast(self) -> HoldfastChecker<A, C, H> {
        self.holdfast().spawn()
    }
}

impl<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory> Holdfast<A, C, H>
    for ActorModel<A, C, H>
{
    fn holdfast(self) -> Options<A, C, H> {
        let hints = vec![Reads::Everything; self.properties.len() + 1];
        Options {
            model: self,
            hints,
            threads: 1,
            depth: usize::MAX,
            time: Duration::MAX,
            memory: u64::MAX,
        }
    }
}

/// The part of a state that a property or the boundary depends on. It is then evaluated only once
/// for each value of that part.
///
/// The search tests a hint on a sample of the states, and fails if it is wrong there. A sample
/// cannot prove that a hint is right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reads {
    /// Nothing, like the boundary of a model that sets none.
    Nothing,
    /// Only the field `history`.
    History,
    /// The actors' states, timers, random choices, crashes and storage, but neither `network` nor
    /// `history`.
    Actors,
    /// Anything. This is the default.
    Everything,
}

/// A search that has not started.
#[must_use = "nothing is checked before `spawn`"]
pub struct Options<A: SharedActor, C, H: SharedHistory> {
    model: ActorModel<A, C, H>,
    /// What each property reads, and then what the boundary reads.
    hints: Vec<Reads>,
    threads: usize,
    depth: usize,
    time: Duration,
    memory: u64,
}

impl<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory> Options<A, C, H> {
    /// Sets the number of threads. Counts and discoveries do not depend on it.
    pub fn threads(self, threads: usize) -> Self {
        Self { threads: threads.max(1), ..self }
    }

    /// Bounds the search to paths of `depth` states. As in Stateright, their last states are
    /// counted but not checked, assertions pass within the bound, and 0 sets no limit.
    pub fn target_max_depth(self, depth: usize) -> Self {
        Self { depth: if depth == 0 { usize::MAX } else { depth }, ..self }
    }

    /// Truncates the search after this time.
    pub fn timeout(self, time: Duration) -> Self {
        Self { time, ..self }
    }

    /// Truncates the search when the resident memory of the whole process comes near this many
    /// bytes.
    pub fn max_memory(self, bytes: u64) -> Self {
        Self { memory: bytes, ..self }
    }

    /// Says what the property called `name` reads.
    ///
    /// # Panics
    /// If the model has no such property.
    #[track_caller]
    pub fn reads(mut self, name: &str, reads: Reads) -> Self {
        self.hints[checker::property_called(&self.model, name)] = reads;
        self
    }

    /// Says what `within_boundary` reads. For a model without a boundary, that is
    /// [`Reads::Nothing`].
    pub fn boundary_reads(mut self, reads: Reads) -> Self {
        self.hints[self.model.properties.len()] = reads;
        self
    }

    /// Symmetry reduction is not supported.
    ///
    /// # Panics
    /// Always.
    #[track_caller]
    pub fn symmetry(self) -> Self {
        panic!(
            "holdfast-stateright does not support `symmetry`: remove it, or use Stateright's own checker"
        )
    }

    /// Starts the search on a thread of its own.
    ///
    /// # Panics
    /// If the model has an `eventually` property, more than 15 actors, or more than 31 properties.
    #[must_use = "dropping the checker ends its search"]
    #[track_caller]
    pub fn spawn(self) -> HoldfastChecker<A, C, H> {
        let ActorModel { actors, properties, .. } = &self.model;
        if let Some(it) = properties.iter().find(|it| it.expectation == Expectation::Eventually) {
            panic!(
                "holdfast-stateright does not support `Expectation::Eventually`: check \"{}\" with Stateright's own checker",
                it.name
            );
        }
        for (what, count, most) in [
            ("actors", actors.len(), MOST_ACTORS),
            ("properties", properties.len(), MOST_PROPERTIES),
        ] {
            assert!(
                count <= most,
                "holdfast-stateright supports {most} {what}, and this model has {count}"
            );
        }
        HoldfastChecker::spawn(self)
    }
}

impl<A: SharedActor, C, H: SharedHistory> Debug for Options<A, C, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Options").field("hints", &self.hints).finish_non_exhaustive()
    }
}
