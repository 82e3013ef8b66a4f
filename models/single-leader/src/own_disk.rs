//! The leader's own disk. Under [`super::Persistence::InParallel`] a leader sends entries while its disk syncs them, and
//! counts that disk as it counts a follower (Ongaro, *Consensus*, 2014, §10.2.1).

use super::leading::Leading;
use super::{Message, Notice, Remembered, Safeguard, SingleLeader};
use holdfast_contract::protocol::{Persist, SyncPolicy};
use holdfast_contract::vocabulary::{Epoch, LogPosition};

impl SingleLeader {
    /// The acknowledgement of a disk that has synced `durable`: the one that a follower would send.
    pub(super) fn own_acknowledgement(&self, durable: &Remembered) -> Option<Message> {
        let durable = durable.durable().filter(|_| self.awaits_own_disk())?;
        let (epoch, position) = (durable.epoch, durable.log.last_position());
        Some(Message::Appended { epoch, position, incarnation: durable.incarnation })
    }
}

impl Leading<'_> {
    /// Handles the acknowledgement of this replica's own disk: it holds the log up to `position`.
    pub(super) fn on_synced(&mut self, epoch: Epoch, position: LogPosition) {
        if epoch != self.replica.durable.epoch || position <= self.leader.synced {
            // ignored: the disk tells nothing new about the log of this epoch.
            return;
        }
        self.leader.synced = position;
        self.recover_from_degradation();
        self.acknowledge_more();
    }

    /// Counts this disk for the whole log, if what the leader says in this step waits until that is synced. A replica alone
    /// is elected in the step in which it votes and appends, and its disk has nothing to tell afterwards.
    pub(super) fn await_own_disk(&mut self) {
        let waits =
            matches!(self.effects.persist, Some(Persist { sync: SyncPolicy::BeforeRelease, .. }));
        if waits && self.policy.awaits_own_disk() {
            self.leader.synced = self.replica.durable.log.last_position();
        }
    }

    /// Advances the commit index after an acknowledgement, and tells the followers if the policy says so.
    pub(super) fn acknowledge_more(&mut self) {
        let known = self.replica.commit_position;
        self.acknowledge();
        if self.policy.notice == Notice::AtOnce && self.replica.commit_position > known {
            self.replicate();
        }
    }

    /// How much of its log this leader counts as acknowledged by itself.
    pub(super) fn held_here(&self) -> LogPosition {
        if self.policy.awaits_own_disk() && self.policy.has(Safeguard::OwnDiskAwaited) {
            self.leader.synced
        } else {
            self.replica.durable.log.last_position()
        }
    }

    /// How safe a compacted log must be before the replica goes on. The entries that it replaces are on disk until it is
    /// synced, so a leader need not wait.
    pub(super) const fn sync_of_compaction(&self) -> SyncPolicy {
        if self.policy.awaits_own_disk() { SyncPolicy::Lazy } else { SyncPolicy::BeforeRelease }
    }
}
