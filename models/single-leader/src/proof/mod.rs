//! Links the state machine to its theorems, which are in the package `holdfast-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

pub mod abstraction;
mod coverage;
mod refinement;

pub use holdfast_theorems::single_leader::{
    Entry, Epoch, REPLICATED_LOG, Read, Replica, Request, in_sync, joint,
};
