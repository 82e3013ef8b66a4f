//! What the plan of a command depends on, beside its arguments.

use super::database::Database;
use super::deadline::Expiry;

#[derive(Clone, Copy, Debug)]
pub(super) struct Scope {
    pub(super) expiry: Expiry,
    /// The longest value that may be written.
    pub(super) longest: usize,
    /// Whether there are hashes, sorted sets and numbered databases. They need a store with
    /// transactions.
    pub(super) has_collections: bool,
    /// Whether leaderless replicas keep concurrent values.
    pub(super) has_siblings: bool,
    pub(super) database: Database,
}

impl Scope {
    pub(super) const fn databases(self) -> u8 {
        if self.has_collections { Database::COUNT } else { 1 }
    }
}
