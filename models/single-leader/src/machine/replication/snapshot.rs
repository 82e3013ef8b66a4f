//! Compacts the log into a snapshot, and sends a snapshot to a follower that needs entries which
//! the leader has compacted.

use crate::machine::step_context::{Leading, StepContext};
use crate::{Message, Replayed};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    Epoch, Log, LogEntry, LogPosition, ReplicaId, Sequence, StateMachine,
};

impl Leading<'_> {
    /// Sends `follower` a snapshot and the whole log after it.
    pub(crate) fn send_snapshot(&mut self, follower: ReplicaId) {
        let commit = self.shared_position();
        let durable = &self.replica.durable;
        let message = Message::Snapshot {
            epoch: durable.epoch,
            snapshot: durable.snapshot.clone(),
            entries: durable.log.entries().clone(),
            commit,
            incarnation: durable.incarnation,
        };
        let next = durable.log.last_position().next();
        if let Some(progress) = self.leader.followers.get_mut(&follower) {
            progress.next = next;
        }
        self.send(follower, message);
    }
}

impl StepContext<'_> {
    pub(crate) fn ask_for_snapshot(&mut self, leader: ReplicaId) {
        self.reject_entries(leader, None);
    }

    /// Installs a snapshot from the leader, unless this replica's log already has everything in the
    /// message.
    ///
    /// That check matters for a delayed message. The follower may since have acknowledged later
    /// entries of the same leader, and installing the old snapshot would remove them.
    ///
    /// # Rule 5.2: On message `Snapshot`
    /// 1. A leader sends this message instead of `Append` if the follower's `next − 1` is before
    ///    the leader's base. The message carries the leader's `snapshot`, its whole log and its
    ///    `commit_position`. The leader then sets `next := last_position + 1`. The remaining steps
    ///    are the receiver's.
    /// 2. *Follow* the sender. The message's entries come after `m.snapshot.applied`. Let L be the
    ///    log id at which the message ends. The next steps locate L by its position.
    /// 3. Install the snapshot in two cases: L is at or after the base and the log does not contain
    ///    it, or L is before the base and conflicts (rule 5.6). To install the snapshot, set
    ///    `snapshot` and `exposed` to `m.snapshot`, replace the log by the message's log, and clear
    ///    `compacts_to`. Then clamp `commit_position` to the range from the new base to the
    ///    position of L, and persist.
    /// 4. If L is before the base and undecided (rule 5.6), and the base is not from the sender's
    ///    epoch, answer `NotAppended` with the base's position as `resume`, and stop.
    /// 5. Update the commit index, apply the log and acknowledge, as for an `Append` that ends at L
    ///    (rule 3.4).
    pub(crate) fn on_snapshot(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        snapshot: StateMachine,
        entries: Sequence<LogEntry>,
        commit: LogPosition,
    ) {
        if !self.follow(from, epoch) {
            return;
        }
        let log = Log::new(snapshot.applied, entries);
        if self.keeps_no_data() {
            return self.acknowledge_as_witness(from, epoch, log.last_id());
        }
        let position = log.last_position();
        let base = self.replica.durable.log.base();
        match self.replica.durable.log.agrees_with(log.last_id()) {
            Some(false) => self.replace_log(snapshot, log),
            // The message ends before this replica's last compacted entry, so the logs cannot be
            // compared. Holdfast's leaders never cause this case, because they send their whole
            // log.
            None if base.epoch != epoch => return self.reject_entries(from, Some(base.position)),
            Some(true) | None => {}
        }
        self.commit_up_to(commit.min(position));
        self.confirm_appended(from, epoch, position);
    }

    /// Replaces this replica's log and store by the leader's. A snapshot holds only committed
    /// entries, so the commit index rises at least to the snapshot's last entry.
    pub(crate) fn replace_log(&mut self, snapshot: StateMachine, log: Log) {
        let base = log.base().position;
        let replica = &mut *self.replica;
        replica.commit_position = replica.commit_position.clamp(base, log.last_position());
        replica.exposed = snapshot.clone();
        replica.compacts_to = None;
        replica.replayed = Replayed::default();
        replica.durable.snapshot = snapshot;
        replica.durable.log = log;
        replica.members = replica.durable.members();
        self.persist(SyncPolicy::BeforeRelease);
    }
}

impl<L> StepContext<'_, L> {
    /// Compacts the log: replaces applied entries by a snapshot, once there are enough of them and
    /// enough later entries have been applied. Only committed entries are compacted, because the
    /// others may still have to be truncated.
    ///
    /// # Rule 5.1: Compact the log, each time it has been applied to `exposed`, and also on `Heartbeat` if the leader is the only member
    /// 1. If `compacts_to` is empty, and `exposed` is at least `compact-after` entries beyond
    ///    `snapshot`, set `compacts_to := exposed`.
    /// 2. Once `compacts_to` is committed, and `exposed` is at least `compact-keeping` entries
    ///    beyond it, set `snapshot := compacts_to`, clear `compacts_to`, drop the entries that the
    ///    new snapshot covers, and persist. A leader persists lazily, because the dropped entries
    ///    stay on its disk until the snapshot is synced.
    ///
    /// # Other settings
    /// - `compact-after N`, `compact-keeping N`: a replica chooses its next snapshot once it has
    ///   applied `compact-after` entries since the last one. It compacts the log after applying
    ///   `compact-keeping` further entries (rule 5.1).
    pub(crate) fn compact(
        &mut self,
        sync: SyncPolicy,
        may_compact: impl FnOnce(&Self, LogPosition) -> bool,
    ) {
        let Some(limit) = self.policy.compact_after else { return };
        let replica = &mut *self.replica;
        let applied = replica.exposed.applied.position;
        let base = replica.durable.log.base().position;
        let is_enough = applied.0 - base.0 >= limit && !self.policy.is_joint(replica, applied);
        if replica.compacts_to.is_none() && is_enough {
            replica.compacts_to = Some(replica.exposed.clone());
        }
        let (keeping, committed) = (self.policy.compact_keeping, replica.commit_position);
        let Some(next) = replica.compacts_to.as_ref().map(|it| it.applied.position) else { return };
        let is_due = next <= committed && applied.0 - next.0 >= keeping && may_compact(self, next);
        let replica = &mut *self.replica;
        let Some(store) = replica.compacts_to.take_if(|_| is_due) else { return };
        replica.durable.log.compact_to(store.applied.position);
        replica.durable.snapshot = store;
        self.persist(sync);
    }
}

impl Leading<'_> {
    /// Whether the leader waits for its disk after a compaction. A leader that tracks its own
    /// disk's progress need not wait, because the dropped entries stay on disk until the snapshot
    /// is synced.
    pub(crate) const fn sync_of_compaction(&self) -> SyncPolicy {
        if self.policy.awaits_own_disk() { SyncPolicy::Lazy } else { SyncPolicy::BeforeRelease }
    }
}
