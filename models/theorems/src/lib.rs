//! The theorems about each protocol, which hold for any number of replicas.
//!
//! This package depends only on the prover, so a theorem shares no code with the state machine that
//! it is about. Each protocol's folder `proof/` links the two.

pub mod certification;
pub mod convergent;
pub mod home_region;
pub mod leaderless;
pub mod locking;
pub mod single_leader;
