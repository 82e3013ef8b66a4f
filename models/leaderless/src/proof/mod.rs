//! Links the state machine to its theorems, which are in the package `holdfast-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

pub(crate) mod coverage;
pub(crate) mod refinement;

pub use holdfast_theorems::leaderless::{
    QUORUM_READS, QUORUM_REGISTER, ReadQuorum, Replica, Request, Version, WriteQuorum,
};
