//! What the plan of a command depends on, beside its arguments.

use super::database::Database;
use super::deadline::Expiry;
use crate::hosted::Need;
use crate::redis::codec::Response;

#[derive(Clone, Copy, Debug)]
pub(super) struct Scope {
    pub(super) expiry: Expiry,
    /// The longest value that may be written.
    pub(super) longest: usize,
    /// Whether there are hashes, sorted sets and numbered databases. They need a store with
    /// transactions.
    pub(super) has_collections: bool,
    /// Whether a read may miss updates that other clients have completed.
    pub(super) reads_may_lag: bool,
    pub(super) lacks: &'static [Need],
    pub(super) database: Database,
}

/// The error for the command `name` in a cluster that lacks what it needs.
pub(super) fn lacking(name: &str, need: Need) -> Response {
    let (name, options) = name.split_at(name.find(' ').unwrap_or(name.len()));
    let name = name.to_ascii_uppercase();
    Response::Error(format!("NOTSUPPORTED {name}{options}: {}", need.advice()))
}

impl Scope {
    /// Refuses the command `name` if the cluster lacks what it needs.
    pub(super) fn check(self, name: &str, need: Need) -> Result<(), Response> {
        if self.lacks.contains(&need) { Err(lacking(name, need)) } else { Ok(()) }
    }

    pub(super) const fn databases(self) -> u8 {
        if self.has_collections { Database::COUNT } else { 1 }
    }
}
