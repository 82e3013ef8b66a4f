//! Snapshots: compacting the log, and sending the store to a follower that is behind the compaction.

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

    /// Installs a snapshot from the leader, unless this log already holds everything in it.
    ///
    /// A delayed snapshot may be a prefix of a log that has grown since under the same leader. It must
    /// not undo the rest.
    ///
    /// # Rule 5.2: On message `Snapshot`
    /// 1. A leader sends it instead of `Append` if the mark before `next` is compacted: with `snapshot`, its whole log
    ///    and `commit_position`. It moves `next` past the log. The receiver *follows* the sender.
    /// 2. The message's log begins after `m.snapshot`'s `applied`; let p be its last position. If the own log lacks its
    ///    last mark, or that conflicts before the base (5.6): replace `snapshot`, `exposed` and the log, clear
    ///    `compacts_to`, bring `commit_position` between the new base and p, and persist.
    /// 3. If the mark neither matches nor conflicts, and the base is not of `m.epoch`, answer `NotAppended` with the
    ///    base. Otherwise commit and answer as for an `Append` that ends at p.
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
            // It ends among compacted entries. Our leaders send their whole log, and so never this.
            None if base.epoch != epoch => return self.reject_entries(from, Some(base.position)),
            Some(true) | None => {}
        }
        let commit = commit.min(position);
        self.replica.commit_position = self.replica.commit_position.max(commit);
        self.expose();
        self.confirm_appended(from, epoch, position);
    }

    /// Replaces this replica's log and store by a copy of the leader's. A snapshot holds only
    /// acknowledged entries.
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
    /// Replaces applied entries by a snapshot, once there are enough of them and enough follow. Only
    /// what is acknowledged is compacted: the rest may have to be truncated.
    ///
    /// # Rule 5.1: Compact, after the log was applied to `exposed`; an only member also on `Heartbeat`
    /// 1. If `compacts_to` is empty and `exposed` is at least `compact-after` entries beyond the log's base, copy
    ///    `exposed` to `compacts_to`.
    /// 2. Once `exposed` is at least `compact-keeping` entries beyond `compacts_to`, move `compacts_to` to `snapshot`,
    ///    drop the entries up to it, and persist. A leader persists lazily.
    ///
    /// # Other settings
    /// - `compact-after N`, `compact-keeping N`: the lengths in 5.1.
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
    /// How safe a compacted log must be before the replica goes on. The entries that it replaces are on disk until it is
    /// synced, so a leader need not wait.
    pub(crate) const fn sync_of_compaction(&self) -> SyncPolicy {
        if self.policy.awaits_own_disk() { SyncPolicy::Lazy } else { SyncPolicy::BeforeRelease }
    }
}
