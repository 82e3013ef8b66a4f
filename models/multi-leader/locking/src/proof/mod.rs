//! Links the state machine to its theorems, which are in the package `holdfast-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

pub mod abstraction;
mod refinement;

pub use holdfast_theorems::locking::{Key, Replica, TWO_PHASE_LOCKING, Transaction};
