//! Links the state machine to its theorems, which are in the package `holdfast-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

mod refinement;

pub use holdfast_theorems::certification::{Decisions, FIRST_COMMITTER_WINS, Replica, Transaction};
