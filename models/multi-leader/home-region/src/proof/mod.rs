//! Links the state machine to its theorems, which are in the package `holdfast-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

mod refinement;

pub use holdfast_theorems::home_region::ONE_HOME;
