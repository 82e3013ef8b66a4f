//! Classifies a protocol's properties by their subject, such as lost writes, reads or progress.

use holdfast_reference::consistency::Guarantee;

/// The subject of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Subject {
    /// Acknowledged updates: whether any is lost.
    Loss,
    /// What clients read.
    Reads,
    /// What transactions see of each other.
    Transactions,
    /// The cluster at rest: no message is on its way, and none that would be repeated is missing.
    Rest,
    /// Progress: what happens eventually, or stays possible.
    Progress,
    /// The replicas themselves, whatever clients are told.
    Replicas,
}

impl Subject {
    pub(crate) const fn of_guarantee(guarantee: Guarantee) -> Self {
        match guarantee {
            Guarantee::Serializable
            | Guarantee::SnapshotIsolation
            | Guarantee::ParallelSnapshotIsolation => Self::Transactions,
            _ => Self::Reads,
        }
    }
}
