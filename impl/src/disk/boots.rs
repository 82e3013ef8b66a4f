//! Finds the update at which an old copy of a disk has left the history of the original. Under a
//! single leader, epochs take the place of updates.

use holdfast_models::multi_leader::convergent::Fork;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use serde::{Deserialize, Serialize};

use crate::lineage::{KEPT, Lineage, Start};

/// The latest boots on a disk, oldest first.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct BootRecords(Vec<BootRecord>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct BootRecord {
    /// The boot number.
    count: u64,
    /// The number of updates that the replica had made before.
    updates: u64,
    /// The peers that have found nothing missing, and so may have received updates.
    peers: ReplicaSet,
}

impl BootRecords {
    pub(super) fn begin(&mut self, count: u64, updates: u64) {
        self.0.drain(..self.0.len().saturating_sub(KEPT - 1));
        self.0.push(BootRecord { count, updates, peers: ReplicaSet::EMPTY });
    }

    /// Sets the peers of the present boot. Returns whether they have changed.
    pub(super) fn connect(&mut self, peers: ReplicaSet) -> bool {
        self.0.last_mut().is_some_and(|run| std::mem::replace(&mut run.peers, peers) != peers)
    }

    /// The peers of the present boot, if it is recorded.
    pub(super) fn connected(&self) -> Option<ReplicaSet> {
        self.0.last().map(|run| run.peers)
    }

    /// Finds where the histories diverge, given that `peer` has `heard` of more than the `lineage`
    /// contains. `present` is the number of this boot.
    pub(super) fn fork(
        &self,
        lineage: &Lineage,
        (peer, heard): (ReplicaId, Start),
        present: u64,
    ) -> Fork {
        let has_heard = |run: &BootRecord| lineage.has(heard) && run.count <= heard.count;
        let shared = self.0.iter().rposition(|run| run.peers.contains(peer) || has_heard(run));
        let suspect = &self.0[shared.map_or(0, |last| last + 1)..];
        // The original has used the number `heard.count` for another boot, or its history ends
        // there. The number 0 is an unknown one.
        let is_on_copy =
            |run: &BootRecord| run.count == present || (1..=run.count).contains(&heard.count);
        let on_copy = &suspect[suspect.iter().position(is_on_copy).unwrap_or(suspect.len())..];
        let before = |runs: &[BootRecord]| runs.first().map_or(u64::MAX, |run| run.updates);
        // An earlier release records no runs, so the replica may have done anything in its boots.
        let first = shared
            .map_or(0, |last| self.0[last].count + 1)
            .max(heard.count + u64::from(lineage.has(heard)));
        if lineage
            .counts()
            .any(|count| count >= first && self.0.iter().all(|run| run.count != count))
        {
            return Fork::new(0, before(on_copy), false);
        }
        Fork::new(before(suspect), before(on_copy), suspect.iter().all(|run| run.peers.is_empty()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fork_is_as_exact_as_the_boots_allow() {
        let (mut runs, mut lineage) = (BootRecords::default(), Lineage::default());
        for (count, peers) in [(1, &[1, 2][..]), (2, &[2]), (3, &[]), (4, &[])] {
            runs.begin(count, 10 * count);
            runs.connect(ReplicaSet::of(peers));
            lineage = lineage.with(Start { count, salt: 0, synced: 0 });
        }
        let fork = |peer, count, salt, present| {
            runs.fork(&lineage, (ReplicaId(peer), Start { count, salt, synced: 9 }), present)
        };
        assert_eq!(fork(1, 1, 0, 4), Fork::new(20, 20, false));
        assert_eq!(fork(1, 2, 0, 4), Fork::new(30, 30, true));
        assert_eq!(fork(2, 3, 7, 4), Fork::new(30, 30, true), "the original had another boot 3");
        assert_eq!(fork(2, 9, 7, 4), Fork::new(30, 40, true), "boot 3 may be from before the copy");
        assert!(!fork(2, 4, 0, 5).precedes(1_000), "nothing has run on the copy");
    }

    #[test]
    fn a_boot_of_an_earlier_release_may_have_run_on_the_copy() {
        let start = |count, synced| Start { count, salt: 0, synced };
        let has_run = |lineage| {
            BootRecords::default().fork(lineage, (ReplicaId(1), start(1, 9)), 3).precedes(1)
        };
        let copied = Lineage::default().with(start(1, 0));
        let restarted = copied.with(start(2, 5));
        assert!(!has_run(&copied) && has_run(&restarted));
    }
}
