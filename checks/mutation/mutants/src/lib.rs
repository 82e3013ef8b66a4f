//! Inserts bugs (mutants) into the source code of a protocol. Each mutant is behind a run-time
//! switch, so one build serves all of them.
//!
//! A mutant is either derived from the handlers by a mutation operator, or [`Written`] by hand.
//! [`Seeding::build`] compiles a copy of the sources with the switches, and leaves out the mutants
//! that the compiler rejects. The program `seed-faults` uses this package for the built-in
//! protocols, and the command `faults` uses it for a protocol in the user's own package.

mod build;
mod derive;
mod fault;
mod sources;
mod written;

pub use build::first_error;
pub use fault::Fault;
pub use sources::{Seeding, Sources};
pub use written::Written;
