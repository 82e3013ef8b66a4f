//! The proof that a key has at most one home (a region that executes its updates) at a time, and
//! that this region has every acknowledged write. This holds for any number of regions and moves.
//!
//! The theorem considers a single key. The old home stops accepting updates when it creates the log
//! entry that names the new home, and that entry carries the key's latest version (Cooper and
//! others, *PNUTS*, 2008). The protocol's `proof/refinement.rs` translates the steps of the state
//! machine into the theorem's actions. Regions recover from a loss of data as convergent replicas
//! do, so the theorem `merging-recovery` covers their recovery.

pub mod theorem;

pub use theorem::ONE_HOME;
