//! Proves in six theorems that a replicated log is safe for any number of replicas, epochs (Raft's
//! terms) and entries.
//!
//! The theorems share the state in `log/`, and most of its actions and statements. They differ in
//! which replicas a leader depends on:
//!
//! | Theorem | A leader is chosen by | An entry is committed by |
//! |---|---|---|
//! | `replicated_log.rs` | any electing quorum | any acknowledging quorum |
//! | `raft.rs` | a majority of the members, which change one at a time | such a majority |
//! | `recovery/` | a majority, while disks may lose synced data | such a majority |
//! | [`joint`] | majorities of both the old and the new members | such majorities |
//! | [`in_sync`] | a registry | all in-sync replicas |
//! | `synchronous.rs` | itself, in an epoch that it owns | all replicas |
//!
//! In the theorems, the entries of all logs form a tree, and a log is a path from the root of that
//! tree. This works because only one leader appends entries in an epoch, so an entry's epoch and
//! position identify all the entries before it.
//!
//! The protocol's `proof/refinement/` maps each step of the real state machine to actions of a
//! theorem. `progress` proves that a leader is elected and commits an entry if replicas take the
//! actions that the theorem `raft` requires. `outline` defines the terms that the statements use.

pub mod in_sync;
pub mod joint;
pub mod log;
mod outline;
pub mod progress;
pub mod raft;
pub mod recovery;
pub mod replicated_log;
pub mod synchronous;
pub mod vocabulary;

pub use replicated_log::REPLICATED_LOG;
pub use vocabulary::{Entry, Epoch, Read, Replica, Request};
