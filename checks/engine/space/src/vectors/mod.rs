//! Test vectors, which are recorded steps of one replica, with all observable results of each step.
//!
//! A `Case` starts a replica and gives it a sequence of inputs. `replay` compares the replica's
//! behaviour with the recording, and `encoding` does the same for the bytes of messages. New cases
//! are taken from `random` runs of a whole cluster, so they contain only inputs that correct peers
//! can send. `shrink` shortens such a run, and `choose` selects a small set of the shortened runs.
//!
//! This module is independent of any protocol, because a `Specification` hides the protocol's
//! types. `spec-docs/specification/vectors.md` describes the files. Only those files are a stable
//! interface. The Rust items here exist for `check` and `seed-faults`, and may change.

pub mod case;
pub mod choose;
mod cluster;
mod codec;
pub mod eager;
pub mod encoding;
pub mod json;
pub mod random;
pub mod replay;
mod replica;
pub mod shrink;
mod specification;

pub use case::Case;
pub use codec::Recordable;
pub use specification::{Configuration, Section, Specification};
