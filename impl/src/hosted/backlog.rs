//! Describes the updates that a replica has acknowledged before its peers had them.

use holdfast_models::vocabulary::ReplicaId;

/// How far the peers have come with the numbered updates of one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The number of the replica's last update.
    pub last: u64,
    /// For each peer that it sends them to, the number up to which that peer is known to have all.
    pub confirmed: Vec<(ReplicaId, u64)>,
}
