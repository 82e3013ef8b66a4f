//! A replicated log is safe for any number of replicas, epochs and entries: five theorems, and their link to the machine.
//!
//! They share the state, and most actions and statements, of `log/`, and differ in whom a leader needs:
//!
//! | Theorem | A leader is chosen by | An entry is committed by |
//! |---|---|---|
//! | `replicated_log.rs` | any electing quorum | any acknowledging quorum |
//! | `raft.rs` | a majority of members that change one by one | the same |
//! | `recovery/` | a majority, while disks may forget | the same |
//! | [`joint`] | majorities of the old and the new members | the same |
//! | [`in_sync`] | a registry | all replicas in sync |
//!
//! Entries form a tree. One leader writes an epoch, so an entry's epoch and position name its whole prefix. A log is a
//! path in that tree. `refinement/` says which actions a step of the machine takes. `progress` proves that the obliged actions of
//! `raft` elect a leader and commit.

pub mod abstraction;
mod coverage;
pub mod in_sync;
pub mod joint;
mod log;
pub(crate) mod progress;
pub(crate) mod raft;
pub(crate) mod recovery;
mod refinement;
mod replicated_log;
mod released;
mod vocabulary;

#[allow(deprecated)]
pub use released::{AckQuorum, Replicas, VoteQuorum};
pub use replicated_log::REPLICATED_LOG;
pub use vocabulary::{Entry, Epoch, Read, Replica, Request};
