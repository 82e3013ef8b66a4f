//! Replication protocols as pure state machines, together with the consistency guarantees for their
//! clients and the cluster model in which the protocols are explored.
//!
//! Read the modules in this order:
//!
//! - [`protocol`] defines the interface that every protocol implements.
//! - [`vocabulary`] has the types that all protocols share, such as keys, requests and replies.
//! - Each protocol then has a module of its own.
//! - `consistency` checks the history that clients observed, and `cluster` is the Stateright model
//!   of a cluster. Both work with any protocol, and need the feature `model-checking`. That feature
//!   also enables each protocol's invariants and its table of scenarios.
//!
//! The protocols, the interface that they implement (the contract) and the cluster model are
//! separate packages, so that an edit recompiles as little as possible. This package re-exports
//! them all.
//!
//! The protocols deliberately use no clocks, sockets, files, randomness, threads or unordered maps,
//! so every step is deterministic. A step receives the time as an argument, and returns a value
//! that describes the effects to carry out.

pub use holdfast_contract::{encoding, protocol, recovery, settings, vocabulary};
pub use {
    holdfast_leaderless as leaderless, holdfast_sharded as sharded,
    holdfast_single_leader as single_leader,
};

#[cfg(feature = "model-checking")]
pub use {holdfast_cluster as cluster, holdfast_cluster::consistency, holdfast_contract::renaming};

/// Multi-leader replication: several replicas accept updates and exchange them. The protocols
/// differ in how they order or merge concurrent updates. Document:
/// `spec-docs/specification/convergent.md`.
pub mod multi_leader {
    pub use holdfast_certification as certification;
    pub use holdfast_convergent as convergent;
    pub use holdfast_home_region as home_region;
    pub use holdfast_locking as locking;
}
