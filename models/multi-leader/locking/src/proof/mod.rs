//! Links the state machine to its theorems, which are in the package `holdfast-locking-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

pub mod abstraction;
mod refinement;

pub use holdfast_locking_theorems::{Key, Replica, TWO_PHASE_LOCKING, Transaction};
