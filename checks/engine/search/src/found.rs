//! The goal that a search is given, and the results that it returns.

use crate::storage::Kept;

/// The goal of a search.
#[derive(Clone, Debug)]
pub enum Sought {
    /// All states, with the shortest path to each violation or witness.
    Everything,
    /// The nearest violation or witness of each of these properties, with as few states as
    /// possible.
    Nearest(Vec<usize>),
    /// The first violation or witness of any of these properties, or else all states.
    Any(Vec<usize>),
}

/// What happens after the last step of a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Then {
    /// The last state shows the violation or witness.
    Found,
    /// The given number of final steps repeats for ever.
    Again(usize),
    /// No step follows, except faults.
    Nothing,
    /// Without further faults, no state that satisfies the property is reachable.
    NoWay,
}

/// An encoded state: the ids of its parts, followed by the bit set of the properties that the last
/// step violated.
pub type Row = Box<[u32]>;

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Found {
    /// The number of different states, without symmetry reduction.
    pub states: usize,
    /// With symmetry reduction, the number of explored states.
    pub orbits: Option<usize>,
    /// The number of steps taken, including steps to states that were already visited.
    pub generated: usize,
    /// The size of the states in bytes.
    pub bytes: usize,
    /// Whether states were compressed, and how much disk space they took.
    pub kept: Kept,
    /// The depth of the state space.
    pub depth: usize,
    /// Whether all reachable states were explored.
    pub exhausted: bool,
    /// The number of steps of each kind.
    pub counts: Vec<usize>,
    /// For each property, the path to a violation or witness, if there is one.
    pub routes: Vec<Option<Route>>,
    /// The shortest path to a panic, if there was one.
    pub panic: Option<Panic>,
    /// If the search was truncated, the ends of the paths to some of the last states.
    pub latest: Vec<Vec<Row>>,
}

/// A path through explored states, with its continuation.
#[derive(Clone, Debug)]
pub struct Route {
    /// The states on the path, from the first.
    pub rows: Vec<Row>,
    /// What happens after the last state.
    pub then: Then,
    /// The cycle at the end: actions, each with the state after it.
    pub cycle: Vec<(u32, Row)>,
}

/// The path to a panic in the model or in a property.
#[derive(Clone, Debug)]
pub struct Panic {
    /// The states on the path, from the first.
    pub rows: Vec<Row>,
    /// The message of a property that panicked in the last state, if that is the cause.
    pub said: Option<String>,
    /// Whether the cause is a wrong symmetry. Then the path may end early.
    pub is_misled: bool,
}
