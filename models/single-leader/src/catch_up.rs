//! Catching up: log repair, truncation, snapshots and compaction.

use super::leading::Leading;
use super::replayed::apply_to;
use super::turn::Turn;
use super::{Durable, Message, Replayed, Truncation};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    Epoch, Log, LogEntry, LogMark, LogPosition, ReplicaId, Sequence, StateMachine,
};

impl Turn<'_> {
    /// Log mismatch: tells the leader from which earlier position the logs can agree.
    pub(super) fn on_mismatch(&mut self, leader: ReplicaId, previous: LogMark) {
        let last = self.replica.durable.log.last_position();
        let is_gap = previous.position > last;
        let is_compacted = previous.position <= self.replica.durable.log.base().position;
        let resume = match self.policy.truncation {
            Truncation::Snapshot if !is_gap => return self.ask_for_snapshot(leader),
            Truncation::HighWatermark | Truncation::EpochAndPosition if is_compacted => {
                return self.ask_for_snapshot(leader);
            }
            Truncation::HighWatermark if !is_gap => {
                self.truncate_after(self.replica.commit_position);
                self.persist(SyncPolicy::BeforeRelease);
                self.replica.durable.log.last_position()
            }
            Truncation::Never
            | Truncation::Snapshot
            | Truncation::HighWatermark
            | Truncation::EpochAndPosition => self.last_plausible_position(previous),
        };
        self.refuse_entries(leader, Some(resume));
    }

    /// The last position before `previous` whose entry is no newer than the leader's there. Entries
    /// of a newer epoch than `previous` cannot be in the leader's log before it, so a whole epoch is
    /// skipped at once (Kafka, KIP-279).
    fn last_plausible_position(&self, previous: LogMark) -> LogPosition {
        let log = &self.replica.durable.log;
        let mut position = log.last_position().min(previous.position.previous());
        while position > log.base().position
            && log.epoch_at(position).is_some_and(|epoch| epoch > previous.epoch)
        {
            position = position.previous();
        }
        position
    }

    pub(super) fn ask_for_snapshot(&mut self, leader: ReplicaId) {
        self.refuse_entries(leader, None);
    }

    pub(super) fn refuse_entries(&mut self, leader: ReplicaId, resume: Option<LogPosition>) {
        let Durable { epoch, incarnation, .. } = self.replica.durable;
        self.send(leader, Message::NotAppended { epoch, resume, incarnation });
    }

    /// Truncates the log after `position`, and rolls back what readers saw of the dropped entries.
    pub(super) fn truncate_after(&mut self, position: LogPosition) {
        let replica = &mut *self.replica;
        let position = position.max(replica.durable.log.base().position);
        replica.durable.log.truncate_after(position);
        replica.members = replica.durable.members();
        replica.commit_position = replica.commit_position.min(position);
        replica.replayed.truncate_after(position);
        if replica.exposed.applied.position > position {
            replica.exposed = replica.durable.snapshot.clone();
            apply_to(&mut replica.exposed, &replica.durable.log, position);
        }
        replica.compacts_to.take_if(|store| store.applied.position > position);
    }

    /// After a restart, truncates the log to the commit index that was last persisted.
    pub(super) fn truncate_to_checkpoint(&mut self) {
        self.truncate_after(self.replica.durable.checkpoint);
        self.persist(SyncPolicy::BeforeRelease);
    }

    /// Installs a snapshot from the leader, unless this log already holds everything in it.
    ///
    /// A delayed snapshot may be a prefix of a log that has grown since under the same leader. It must
    /// not undo the rest.
    pub(super) fn on_snapshot(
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
        if self.replica.durable.log.agrees_with(log.last_mark()) != Some(true) {
            self.replace_log(snapshot, log);
        }
        let commit = commit.min(position);
        self.replica.commit_position = self.replica.commit_position.max(commit);
        self.expose();
        self.confirm_appended(from, epoch, position);
    }

    /// Replaces this replica's log and store by a copy of the leader's. A snapshot holds only
    /// acknowledged entries.
    pub(super) fn replace_log(&mut self, snapshot: StateMachine, log: Log) {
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

impl Leading<'_> {
    /// Sends `follower` a snapshot and the whole log after it.
    pub(super) fn send_snapshot(&mut self, follower: ReplicaId) {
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

impl<L> Turn<'_, L> {
    /// Replaces applied entries by a snapshot, once there are enough of them and enough follow. Only
    /// what is acknowledged is compacted: the rest may have to be truncated.
    pub(super) fn compact(&mut self, sync: SyncPolicy) {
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
