//! Two-phase locking with two-phase commit is safe for any number of replicas, keys and transactions: a proof for this
//! protocol.
//!
//! A transaction locks its key at every replica, and then prepares every replica (Gray, *Notes on data base operating
//! systems*, 1978). Late and repeated messages start nothing: a key is granted to a transaction once.
//!
//! The first argument of an action is the replica that takes it. `refinement.rs` says which actions a step of the machine takes.

pub mod abstraction;
pub(crate) mod recovery;
mod refinement;
mod released;
mod theorem;

#[allow(deprecated)]
pub use released::Locks;
pub use theorem::{Key, Replica, TWO_PHASE_LOCKING, Transaction};
