//! Links the state machine to its theorems, which are in the package
//! `holdfast-home-region-theorems`.
//!
//! `refinement` maps each step of a replica to the actions of a theorem.

mod refinement;

pub use holdfast_home_region_theorems::ONE_HOME;
