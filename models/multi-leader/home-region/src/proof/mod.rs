//! A key has one home at a time, which has every acknowledged write, for any number of regions and moves: a proof for this
//! protocol.
//!
//! The theorem is about one key. The old home stops with the entry that names the new one, and that entry carries the latest
//! version (Cooper and others, *PNUTS*, 2008). `refinement.rs` says which actions a step of the machine takes. Regions recover as
//! convergent replicas do, by the theorem `merging-recovery`.

mod refinement;
mod theorem;

pub use theorem::ONE_HOME;
