//! What the three invariants need to know of the protocol. They stop the faults, let the replicas
//! settle, and then read as a client would.

use holdfast::prelude::*;

use crate::protocol::{PrimaryBackup, Replica, Timer};

impl Recovering for PrimaryBackup {
    /// Whether these replicas can serve without the others.
    fn suffice(view: &View<'_, Self>, replicas: ReplicaSet) -> bool {
        replicas.len() == view.ids().count()
    }

    /// Whether a failure detector's timer is right to fire. This protocol has none.
    fn suspects_rightly(_: &View<'_, Self>, _: ReplicaId, _: Timer, _: ReplicaSet) -> bool {
        false
    }

    /// Whether the replicas have settled.
    fn has_recovered(view: &View<'_, Self>) -> bool {
        view.running().all(|(_, replica)| replica.is_idle())
    }
}

impl Replicated for PrimaryBackup {
    /// The versions of `key` at a replica that runs.
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        Some(vec![view.replica(replica)?.read(key)])
    }

    /// The versions of `key` that could be restored from a disk.
    fn on_disk(durable: &Replica, key: &Key) -> Vec<Outcome> {
        vec![durable.read(key)]
    }

    /// A replica answers reads from its own copy, and asks no quorum.
    fn has_read_quorums(&self) -> bool {
        false
    }
}
