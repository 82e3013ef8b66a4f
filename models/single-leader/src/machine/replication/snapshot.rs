//! Compacts the log into a snapshot, and sends a snapshot to a follower that needs entries which the leader has compacted.

use crate::machine::turn::{Leading, Turn};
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
        };
        let next = durable.log.last_position().next();
        if let Some(progress) = self.leader.followers.get_mut(&follower) {
            progress.next = next;
        }
        self.send(follower, message);
    }
}

impl Turn<'_> {
    pub(crate) fn ask_for_snapshot(&mut self, leader: ReplicaId) {
        self.reject_entries(leader, None);
    }

    /// Installs a snapshot from the leader, unless this replica's log already has everything in the message.
    ///
    /// That check matters for a delayed message. The follower may since have acknowledged later entries of the same leader, and
    /// installing the old snapshot would remove them.
    ///
    /// # Rule 5.2: On message `Snapshot`
    /// 1. A leader sends this message instead of `Append` if the follower needs compacted entries. That is the case if position
    ///    `next − 1` is before the last entry that the leader's snapshot covers (the base of its log). The message carries its
    ///    `snapshot`, its whole log and its `commit_position`. The leader then sets `next := last_position + 1`. The remaining steps
    ///    are the receiver's.
    /// 2. *Follow* the sender. The entries in the message follow the last entry of its snapshot (`m.snapshot.applied`). For the next
    ///    steps, let L be the log id (epoch and position) at which the message ends, and let p be the position of L.
    /// 3. Install the snapshot if this replica lacks L, the last entry of the message. If L is at or after this replica's last
    ///    compacted entry (its base), that means that its log does not contain L. If L is before the base, it means that L conflicts
    ///    with the compacted entries (rule 5.6). To install the snapshot, set `snapshot` and `exposed` to `m.snapshot`, replace the log
    ///    by the message's log, and clear `compacts_to`. Then clamp `commit_position` to the range from the new base to the position of
    ///    L, and persist.
    /// 4. If the message ends before this replica's last compacted entry (its base), rule 5.6 may be unable to decide whether the logs
    ///    match. In that case, unless the base is from the sender's epoch, ask for the entries after the base: answer `NotAppended`
    ///    with the base's position as `resume`, and stop.
    /// 5. Update the commit index, apply the log and acknowledge, as for an `Append` that ends at the same position as this message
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
            return self.bear_witness(from, epoch, log.last_mark());
        }
        let position = log.last_position();
        let base = self.replica.durable.log.base();
        match self.replica.durable.log.agrees_with(log.last_mark()) {
            Some(false) => self.replace_log(snapshot, log),
            // The message ends before this replica's last compacted entry, so the logs cannot be compared. Holdfast's leaders never
            // cause this case, because they send their whole log.
            None if base.epoch != epoch => return self.reject_entries(from, Some(base.position)),
            Some(true) | None => {}
        }
        let commit = commit.min(position);
        self.replica.commit_position = self.replica.commit_position.max(commit);
        self.expose();
        self.confirm_appended(from, epoch, position);
    }

    /// Replaces this replica's log and store by the leader's. A snapshot holds only committed entries, so the commit index rises at
    /// least to the snapshot's last entry.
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

impl<L> Turn<'_, L> {
    /// Compacts the log: replaces applied entries by a snapshot, once there are enough of them and enough later entries have been
    /// applied. Only committed entries are compacted, because the others may still have to be truncated.
    ///
    /// # Rule 5.1: Compact the log, each time it has been applied to `exposed`, and also on `Heartbeat` if the leader is the only member
    /// 1. `compacts_to` is the state that will become the next snapshot. If it is empty, and the applied state (`exposed`) is at least
    ///    `compact-after` (a setting) entries beyond the current snapshot, set `compacts_to := exposed`.
    /// 2. Compact once the applied state is at least `compact-keeping` (a setting) entries beyond the state chosen as the next snapshot
    ///    (`compacts_to`). Set `snapshot := compacts_to`, clear `compacts_to`, drop the entries that the new snapshot covers, and
    ///    persist. A leader does not wait for this sync (it persists lazily), because the dropped entries stay on its disk until the
    ///    snapshot is synced.
    ///
    /// # Other settings
    /// - `compact-after N`, `compact-keeping N`: a replica chooses its next snapshot once it has applied `compact-after` entries
    ///   since the last one. It compacts the log after applying `compact-keeping` further entries (rule 5.1).
    pub(crate) fn compact(&mut self, sync: SyncPolicy) {
        let Some(limit) = self.policy.compact_after else { return };
        let replica = &mut *self.replica;
        let applied = replica.exposed.applied.position;
        let base = replica.durable.log.base().position;
        let is_enough = applied.0 - base.0 >= limit
            && applied <= replica.commit_position
            && !self.policy.is_joint(replica, applied);
        if replica.compacts_to.is_none() && is_enough {
            replica.compacts_to = Some(replica.exposed.clone());
        }
        let keeping = self.policy.compact_keeping;
        let is_followed =
            |store: &mut StateMachine| applied.0 - store.applied.position.0 >= keeping;
        let Some(store) = replica.compacts_to.take_if(is_followed) else { return };
        replica.durable.log.compact_to(store.applied.position);
        replica.durable.snapshot = store;
        self.persist(sync);
    }
}

impl Leading<'_> {
    /// Whether the leader waits for its disk after a compaction. A leader that tracks its own disk's progress need not wait,
    /// because the dropped entries stay on disk until the snapshot is synced.
    pub(crate) const fn sync_of_compaction(&self) -> SyncPolicy {
        if self.policy.awaits_own_disk() { SyncPolicy::Lazy } else { SyncPolicy::BeforeRelease }
    }
}
