//! Log replication at a follower: it appends what continues its log, rejects what does not, and truncates what conflicts.

use crate::machine::recovery::replay::apply_to;
use crate::machine::turn::Turn;
use crate::{AckMeans, Durable, Message, Role, Safeguard, Truncation, Visibility};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, LogEntry, LogMark, LogPosition, ReplicaId};

impl Turn<'_> {
    /// Handles entries from the leader: appends them if they continue this log.
    ///
    /// # Rule 3.4: On message `Append`
    /// 1. *Follow* the sender. If the log lacks the mark `m.previous`, *reject*, and stop.
    /// 2. Keep each entry that the log has with the same epoch. At the first other one, truncate the log and append the
    ///    rest. Persist a change.
    /// 3. Let p be the position of `m.previous` plus the number of entries. Raise `commit_position` to min(`m.commit`,
    ///    p), and apply the log up to there to `exposed`.
    /// 4. Answer `Appended` with p.
    ///
    /// On the first page.
    pub(crate) fn on_append(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        previous: LogMark,
        entries: Vec<LogEntry>,
        commit: LogPosition,
    ) {
        if epoch < self.replica.durable.epoch {
            self.depose(from);
            if self.policy.has(Safeguard::StaleEpochsRejected)
                || !matches!(self.replica.role, Role::Follower)
            {
                // ignored: the sender no longer leads, and will hear from the new leader.
                return;
            }
        } else if !self.follow(from, epoch) {
            return;
        }
        if self.keeps_no_data() {
            // Leaders send it no entries.
            return self.bear_witness(from, epoch, previous);
        }
        match self.agrees_with_compacted(epoch, previous, &entries) {
            Some(true) => {}
            Some(false) => return self.ask_for_snapshot(from),
            None => {
                let base = self.replica.durable.log.base().position;
                return self.reject_entries(from, Some(base));
            }
        }
        let Some(previous) = self.continued(previous) else {
            return self.on_mismatch(from, previous);
        };
        let Some(position) = self.append_entries(previous, entries) else {
            return self.ask_for_snapshot(from);
        };
        // The leader may have committed more than this message proves to be in this log.
        let commit = commit.min(position);
        self.replica.commit_position = self.replica.commit_position.max(commit);
        self.expose();
        self.confirm_appended(from, epoch, position);
    }

    /// Tells the leader up to where this log agrees with its own.
    pub(crate) fn confirm_appended(&mut self, to: ReplicaId, epoch: Epoch, position: LogPosition) {
        // The leader may just have said what ends it.
        self.end_doubt();
        let incarnation = self.replica.durable.incarnation;
        let message = match self.replica.doubt.filter(|_| self.policy.has(Safeguard::NoAckInDoubt))
        {
            Some(nonce) => Message::AppendedInDoubt { epoch, position, incarnation, nonce },
            None => Message::Appended { epoch, position, incarnation },
        };
        self.send(to, message);
    }

    /// Whether `entries` that end before the base of this log equal those that were compacted here;
    /// `None` if that cannot be told. Entries that reach the base are compared there.
    ///
    /// # Rule 5.6: Compare an `Append` with a compacted log, if `m.previous` is before the base
    /// 1. A mark before the base matches if it is (0, 0) or has the base's epoch, and conflicts if it has a later
    ///    epoch.
    /// 2. Unless the base is of `m.epoch`, or the entries reach the base: if the message's last mark does not match,
    ///    answer `NotAppended`, and stop. `resume` is empty after a conflict, and otherwise the base.
    /// 3. If `m.previous` or the entry at the base conflicts, answer `NotAppended` without `resume`, and stop.
    ///    Otherwise the `Append` matches; skip the entries before the base.
    fn agrees_with_compacted(
        &self,
        epoch: Epoch,
        previous: LogMark,
        entries: &[LogEntry],
    ) -> Option<bool> {
        let log = &self.replica.durable.log;
        let is_compared = self.policy.truncation != Truncation::Never
            && self.policy.has(Safeguard::PrefixChecked);
        // A base of the leader's own epoch makes all of this log the leader's.
        if !is_compared || previous.position >= log.base().position || log.base().epoch == epoch {
            return Some(true);
        }
        let position = previous.position.plus(entries.len());
        let epoch = entries.last().map_or(previous.epoch, |entry| entry.epoch);
        let reaches_base = position >= log.base().position;
        if reaches_base { Some(true) } else { log.agrees_with(LogMark { epoch, position }) }
    }

    /// Where entries after `previous` go in this log, if they continue it as far as one can tell.
    fn continued(&self, previous: LogMark) -> Option<LogPosition> {
        let log = &self.replica.durable.log;
        if !self.policy.has(Safeguard::PrefixChecked) {
            return Some(previous.position.min(log.last_position()));
        }
        let keeps_all = self.policy.truncation == Truncation::Never;
        let continues = log.agrees_with(previous) != Some(false)
            || keeps_all && previous.position <= log.last_position();
        continues.then_some(previous.position)
    }

    /// Appends the new ones of `entries`, which follow `previous`. Returns up to where this log agrees
    /// with the leader's, or nothing if only a copy of the leader's log can make it agree.
    ///
    /// Entries that match stay, and so does what follows them: a delayed, shorter message of the same
    /// epoch must not undo what was acknowledged since (Raft, §5.3).
    ///
    /// # Other settings
    /// - `ack-means received`: 3.4 persists lazily.
    /// - `ack-means applied`: a follower applies its whole log to `exposed`, also in 1.2.
    /// - `truncation never`: 3.4 compares no epochs, and keeps every entry that it has.
    /// - `truncation snapshot`: instead of truncating, and in 3.5 unless its log is too short, a follower asks for a
    ///   snapshot.
    fn append_entries(
        &mut self,
        previous: LogPosition,
        entries: Vec<LogEntry>,
    ) -> Option<LogPosition> {
        let mut position = previous;
        let mut changed = false;
        for entry in entries {
            position = position.next();
            let log = &self.replica.durable.log;
            if position > log.last_position() {
                self.append_entry(entry);
                changed = true;
            } else if log.epoch_at(position).is_some_and(|epoch| epoch != entry.epoch) {
                let is_compacted = position == log.base().position;
                match self.policy.truncation {
                    Truncation::Never => continue,
                    Truncation::Snapshot => return None,
                    Truncation::HighWatermark | Truncation::EpochAndPosition if is_compacted => {
                        return None;
                    }
                    Truncation::HighWatermark | Truncation::EpochAndPosition => {
                        self.truncate_after(position.previous());
                        self.append_entry(entry);
                        changed = true;
                    }
                }
            }
        }
        if changed {
            self.persist(match self.policy.ack_means {
                AckMeans::Received => SyncPolicy::Lazy,
                AckMeans::Flushed | AckMeans::Applied => SyncPolicy::BeforeRelease,
            });
        }
        Some(position)
    }

    /// Lets readers at a follower see what the policy allows. They never see less than before.
    pub(crate) fn expose(&mut self) {
        let last = self.replica.durable.log.last_position();
        let target = match (self.policy.visibility, self.policy.ack_means) {
            (Visibility::Appended, _) | (_, AckMeans::Applied) => last,
            (Visibility::Acknowledged | Visibility::Committed, _) => self.replica.commit_position,
        };
        self.expose_to(target.min(last));
        self.compact(SyncPolicy::BeforeRelease);
    }

    /// Log mismatch: tells the leader from which earlier position the logs can agree.
    ///
    /// # Rule 3.5: *Reject*
    /// 1. Answer `NotAppended`. `resume` is the last position before `m.previous` whose epoch is at most that of
    ///    `m.previous`, or else the base; empty if `m.previous` is at the base.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `truncation high-watermark`: unless its log is too short, 3.5 truncates after `commit_position`, and resumes
    ///   there.
    pub(crate) fn on_mismatch(&mut self, leader: ReplicaId, previous: LogMark) {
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
        self.reject_entries(leader, Some(resume));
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

    pub(crate) fn reject_entries(&mut self, leader: ReplicaId, resume: Option<LogPosition>) {
        let Durable { epoch, incarnation, .. } = self.replica.durable;
        self.send(leader, Message::NotAppended { epoch, resume, incarnation });
    }

    /// Truncates the log after `position`, and rolls back what readers saw of the dropped entries.
    pub(crate) fn truncate_after(&mut self, position: LogPosition) {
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
    pub(crate) fn truncate_to_checkpoint(&mut self) {
        self.truncate_after(self.replica.durable.checkpoint);
        self.persist(SyncPolicy::BeforeRelease);
    }
}
