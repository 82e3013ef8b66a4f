//! The proof that two-phase locking with two-phase commit is safe for any number of replicas, keys
//! and transactions.
//!
//! A transaction first locks its key at every replica, and then asks every replica to prepare
//! (Gray, *Notes on data base operating systems*, 1978). A replica grants a key to a transaction at
//! most once, so a delayed or duplicated message cannot lock the key again.
//!
//! The theorem describes the protocol as abstract actions, whose first argument is the replica that
//! takes the action. The protocol's `proof/refinement.rs` maps each step of the real state machine
//! to those actions.

pub mod recovery;
pub mod theorem;

pub use theorem::{Key, Replica, TWO_PHASE_LOCKING, Transaction};
