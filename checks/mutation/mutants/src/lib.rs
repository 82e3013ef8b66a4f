//! Mistakes in the sources of a protocol, each behind a switch, so that one build serves all of them.
//!
//! Mistakes are derived from the handlers by operators, or [`Written`] by hand. [`Seeding::build`] compiles a copy of the sources
//! with switches, and leaves out those that the compiler refuses. `seed-faults` uses this for the protocols of this project, and
//! the command `faults` for a package of one's own.

mod build;
mod derive;
mod fault;
mod sources;
mod written;

pub use build::first_error;
pub use fault::Fault;
pub use sources::{Seeding, Sources};
pub use written::Written;
