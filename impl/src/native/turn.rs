//! Determines the order in which a client tries the replicas.

use holdfast_models::vocabulary::ReplicaId;

/// A round-robin position among the replicas. A redirect does not move the position. Otherwise a
/// client could alternate for ever between a dead leader and a former member that still redirects
/// to it.
pub(super) struct Turn {
    last: ReplicaId,
    replicas: u8,
}

impl Turn {
    pub(super) const fn after(last: ReplicaId, replicas: u8) -> Self {
        Self { last, replicas }
    }

    pub(super) const fn pass_on(&mut self) -> ReplicaId {
        self.last = ReplicaId((self.last.0 + 1) % self.replicas);
        self.last
    }
}
