//! Test vectors: recorded steps of one replica, with everything that can be observed of each step.
//!
//! A `Case` starts a replica and gives it inputs. `replay` compares the replica with the record, and `encoding` does the same for
//! the bytes of messages. New cases come from `random` runs of a whole cluster, so their inputs are ones that correct peers can
//! send. `shrink` shortens such a run, and `choose` keeps few of the results.
//!
//! This package knows no protocol: a `Specification` hides the types of one. `spec-docs/specification/vectors.md` describes the files.
//! Only these files are an interface. The items of this package serve `check` and `seed-faults`, and may change.

#[doc(hidden)]
pub mod case;
#[doc(hidden)]
pub mod choose;
mod cluster;
#[doc(hidden)]
pub mod encoding;
#[doc(hidden)]
pub mod json;
mod machine;
#[doc(hidden)]
pub mod random;
#[doc(hidden)]
pub mod replay;
mod replica;
#[doc(hidden)]
pub mod shrink;
mod specification;

#[doc(hidden)]
pub use case::Case;
#[doc(hidden)]
pub use machine::Recordable;
#[doc(hidden)]
pub use specification::{Configuration, Description, Section, Specification};
