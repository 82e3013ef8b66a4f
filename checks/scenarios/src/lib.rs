//! The scenarios of any protocol: those that its author has written, and those that are built from
//! its [definition](holdfast_cluster::definition).
//!
//! | Module | Scenarios |
//! |---|---|
//! | [`catalog`] | the handwritten ones, and any scenario by its name |
//! | [`single_replica`] | those of the single-replica check |
//! | [`generated`] | those that combine settings and faults, and those of random runs |
//! | [`workloads`] | those in which clients choose their requests |
//! | [`ask`] | those that answer a question about a [`configuration`] |
//!
//! Each becomes an [`AnyScenario`](catalog::AnyScenario). [`verdict`] compares the result of its
//! search with its claims.

pub mod single_replica;
pub mod ask;
pub mod catalog;
pub mod configuration;
pub mod decision;
pub mod explore;
pub mod generated;
pub mod invariants;
pub mod guaranteed;
pub mod proved;
mod scenario;
mod setting;
pub mod verdict;
pub mod workloads;

pub use holdfast_search::error;
