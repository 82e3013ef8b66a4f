//! Implements keys that expire after a time to live (TTL). Raft itself needs nothing of this
//! folder.
//!
//! Only the leader decides that a key has expired, and it logs the deletion, so that all replicas
//! keep the same store. The deadlines and the logged clocks are ordinary registers with
//! [reserved](holdfast_contract::vocabulary::Reserved) names.

mod cluster_time;
mod expiry;
