//! The reductions of the state space, and test helpers which check that they change no verdict.

pub mod dropped;
pub(crate) mod equivalence;
pub(crate) mod renaming;
pub(crate) mod symmetry;

pub use equivalence::{compare_crashes_inside_steps, compare_forgetting};
