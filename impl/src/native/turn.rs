//! Determines the order in which a client tries the replicas.

use holdfast_models::vocabulary::ReplicaId;

/// Each replica in turn. Following a named leader does not move it: otherwise a client would circle between a silent
/// leader and a replica that names it, such as a former member, which never hears of the next.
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
