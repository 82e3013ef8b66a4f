//! Test vectors, which are recorded steps of one replica, with all observable results of each step.
//!
//! A `Case` starts a replica and gives it a sequence of inputs. `replay` compares the replica's
//! behaviour with the recording, and `encoding` does the same for the bytes of messages. New cases
//! are taken from `random` runs of a whole cluster, so they contain only inputs that correct peers
//! can send. `shrink` shortens such a run, and `choose` selects a small set of the shortened runs.
//!
//! This package is independent of any protocol, because a `Specification` hides the protocol's
//! types. `spec-docs/specification/vectors.md` describes the files. Only those files are a stable
//! interface. The Rust items here exist for `check` and `seed-faults`, and may change.

#[doc(hidden)]
pub mod case;
#[doc(hidden)]
pub mod choose;
mod cluster;
#[doc(hidden)]
pub mod eager;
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
