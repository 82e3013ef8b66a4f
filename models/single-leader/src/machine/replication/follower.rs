//! Implements log replication at a follower. The follower appends entries that continue its log,
//! rejects entries that do not, and truncates its own entries where they conflict with the
//! leader's.
//!
//! A follower does not assume that its compacted entries are committed. If a leader acknowledges
//! writes without waiting for followers, it may compact entries that the next leader never
//! receives. The scenario `lost-update-was-compacted` shows this.

use crate::machine::replay::apply_to;
use crate::machine::step_context::StepContext;
use crate::{AckMeans, Durable, Message, Role, Safeguard, Truncation, Visibility};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, LogEntry, LogId, LogPosition, ReplicaId};

impl StepContext<'_> {
    /// Handles an `Append` from the leader, and appends its entries if they continue this replica's
    /// log.
    ///
    /// # Core rule 3.4: On message `Append`
    /// 1. *Follow* the sender. If the log does not contain `m.previous`, *reject* the message, and
    ///    stop.
    /// 2. Go through `m.entries`, and skip each entry that the log already has at that position
    ///    with the same epoch. At the first entry that is missing or has another epoch, remove the
    ///    log's entries from that position on, and append the rest of `m.entries`. Persist if the
    ///    log has changed.
    /// 3. Let p be the position of `m.previous` plus the number of entries in the message. Set
    ///    `commit_position := max(commit_position, min(m.commit, p))`, and apply the log to
    ///    `exposed` up to `commit_position`.
    /// 4. Answer `Appended` with the position p.
    pub(crate) fn on_append(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        previous: LogId,
        entries: Vec<LogEntry>,
        commit: LogPosition,
    ) {
        let Some(previous) = self.admit_append(from, epoch, previous, &entries) else { return };
        let Some(end) = self.append_entries(previous, entries) else {
            return self.ask_for_snapshot(from);
        };
        // This message proves that the logs match only up to `end`, so entries after it must not be
        // committed here.
        self.commit_up_to(commit.min(end));
        self.confirm_appended(from, epoch, end);
    }

    /// Returns the position after which the entries of an `Append` belong. If they cannot be
    /// appended, it sends any answer that is due, and returns `None`.
    fn admit_append(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        previous: LogId,
        entries: &[LogEntry],
    ) -> Option<LogPosition> {
        if !self.accept_leader(from, epoch) {
            return None;
        }
        if self.keeps_no_data() {
            // A member that stores no data gets no entries, only the epoch and position at which
            // the leader's log ends.
            self.acknowledge_as_witness(from, epoch, previous);
            return None;
        }
        match (self.agrees_with_compacted(epoch, previous, entries), self.position_of(previous)) {
            (Some(true), Some(position)) => return Some(position),
            (Some(true), None) => self.on_mismatch(from, previous),
            (Some(false), _) => self.ask_for_snapshot(from),
            (None, _) => {
                let base = self.replica.durable.log.base().position;
                self.reject_entries(from, Some(base));
            }
        }
        None
    }

    /// Follows the sender of an `Append`. Returns false if the message has to be dropped.
    fn accept_leader(&mut self, from: ReplicaId, epoch: Epoch) -> bool {
        if epoch >= self.replica.durable.epoch {
            return self.follow(from, epoch);
        }
        !self.policy.has(Safeguard::StaleEpochsRejected)
            && matches!(self.replica.role, Role::Follower)
    }

    /// Advances a follower's commit index, and applies the committed entries.
    pub(crate) fn commit_up_to(&mut self, position: LogPosition) {
        self.replica.commit_position = self.replica.commit_position.max(position);
        self.expose();
    }

    /// Tells the leader that this replica's log matches the leader's up to `position`. A recovering
    /// replica uses `AppendedInDoubt`, which does not count as an acknowledgement.
    pub(crate) fn confirm_appended(&mut self, to: ReplicaId, epoch: Epoch, position: LogPosition) {
        // The message being answered may have committed the entry that ends the recovery.
        self.end_recovery();
        let incarnation = self.replica.durable.incarnation;
        let message =
            match self.replica.recovering.filter(|_| self.policy.has(Safeguard::NoAckInDoubt)) {
                Some(nonce) => Message::AppendedInDoubt { epoch, position, incarnation, nonce },
                None => Message::Appended { epoch, position, incarnation },
            };
        self.send(to, message);
    }

    /// Whether `entries` match the entries that this replica has compacted. The last compacted
    /// entry is the *base* of the log. Returns `None` if that cannot be determined. Entries that
    /// reach the base always pass this check, because they are compared with the base later.
    ///
    /// # Rule 5.6: Compare an `Append` with a compacted log, if `m.previous` is before the base
    /// 1. The entries before the base are gone, so a log id from that range can only be compared
    ///    with the base. Such a log id *matches* if it is (0, 0) or has the same epoch as the base.
    ///    It *conflicts* if its epoch is later than that of the base. Otherwise it is *undecided*.
    /// 2. If the message ends before the base, and the base is not from the sender's epoch, check
    ///    the message's last log id. If it conflicts, answer `NotAppended` with an empty `resume`,
    ///    and stop. If it is undecided, answer `NotAppended` with the base's position as `resume`,
    ///    and stop.
    /// 3. If `m.previous` conflicts, or the message has an entry of another epoch at the base's
    ///    position, answer `NotAppended` with an empty `resume`, and stop. Otherwise accept the
    ///    `Append` (rule 3.4), and skip its entries up to the base.
    fn agrees_with_compacted(
        &self,
        epoch: Epoch,
        previous: LogId,
        entries: &[LogEntry],
    ) -> Option<bool> {
        let log = &self.replica.durable.log;
        let is_compared = self.policy.truncation != Truncation::Never
            && self.policy.has(Safeguard::PrefixChecked);
        // If the last compacted entry (the base) is from this leader's epoch, then all compacted
        // entries are also in the leader's log.
        if !is_compared || previous.position >= log.base().position || log.base().epoch == epoch {
            return Some(true);
        }
        let position = previous.position.plus(entries.len());
        let epoch = entries.last().map_or(previous.epoch, |entry| entry.epoch);
        let reaches_base = position >= log.base().position;
        if reaches_base { Some(true) } else { log.agrees_with(LogId { epoch, position }) }
    }

    /// The position in this log after which the message's entries belong, or `None` if this log is
    /// known not to contain `previous`.
    fn position_of(&self, previous: LogId) -> Option<LogPosition> {
        let log = &self.replica.durable.log;
        if !self.policy.has(Safeguard::PrefixChecked) {
            return Some(previous.position.min(log.last_position()));
        }
        let keeps_all = self.policy.truncation == Truncation::Never;
        let continues = log.agrees_with(previous) != Some(false)
            || keeps_all && previous.position <= log.last_position();
        continues.then_some(previous.position)
    }

    /// Appends those of `entries` that the log does not have yet; the first of `entries` belongs
    /// after `previous`. Returns the position up to which this log then matches the leader's, or
    /// `None` if the follower needs a snapshot.
    ///
    /// The log is truncated only at a conflict. Otherwise a delayed, shorter message of the same
    /// epoch could remove entries that the follower has acknowledged since (Raft, §5.3).
    ///
    /// # Other settings
    /// - `ack-means received`: when a follower appends entries (rule 3.4), it acknowledges them
    ///   without waiting for its disk to sync them.
    /// - `ack-means applied`: a follower applies its whole log to `exposed` before it acknowledges,
    ///   and again after a restart (rule 1.2).
    /// - `truncation never`: when a follower appends entries (rule 3.4), it does not compare
    ///   epochs. It keeps every entry that it has, even one that conflicts with the leader's.
    /// - `truncation snapshot`: a follower asks for a snapshot instead of truncating conflicting
    ///   entries (rule 3.4). It also asks for a snapshot when it rejects an `Append` (rule 3.5),
    ///   unless its log merely ends before `m.previous`.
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
                    // `EpochAndPosition` is the rule of Raft.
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

    /// Applies as much of a follower's log as the settings allow, and compacts the log if that is
    /// due. It never undoes an applied entry.
    pub(crate) fn expose(&mut self) {
        let last = self.replica.durable.log.last_position();
        let target = match (self.policy.visibility, self.policy.ack_means) {
            (Visibility::Appended, _) | (_, AckMeans::Applied) => last,
            (Visibility::Acknowledged | Visibility::Committed, _) => self.replica.commit_position,
        };
        self.apply_up_to(target.min(last));
        self.compact(SyncPolicy::BeforeRelease, |_, _| true);
    }

    /// Rejects an `Append` whose `previous` is not in this log, and gives the leader an earlier
    /// position at which the logs may match.
    ///
    /// # Core rule 3.5: *Reject* an `Append`
    /// 1. Answer `NotAppended`. Set `resume` to the last position before `m.previous` at which this
    ///    log has an epoch no later than that of `m.previous`. If there is none, `resume` is the
    ///    position of the base. Raft goes back one entry at a time; this hint lets the leader skip
    ///    all entries that cannot match.
    /// 2. If `m.previous` is at the position of the base, the follower cannot go back further.
    ///    Leave `resume` empty instead, which asks for a snapshot.
    ///
    /// # Other settings
    /// - `truncation high-watermark`: a follower that rejects an `Append` (rule 3.5) removes all
    ///   entries after its commit index, and asks the leader to resend from there (`resume`). It
    ///   also removes the entries from `m.previous` on, since this setting can lose a committed
    ///   entry. It removes nothing if its log is merely too short, and ends before `m.previous`.
    pub(crate) fn on_mismatch(&mut self, leader: ReplicaId, previous: LogId) {
        let last = self.replica.durable.log.last_position();
        let is_gap = previous.position > last;
        let is_compacted = previous.position <= self.replica.durable.log.base().position;
        let resume = match self.policy.truncation {
            Truncation::Snapshot if !is_gap => return self.ask_for_snapshot(leader),
            Truncation::HighWatermark | Truncation::EpochAndPosition if is_compacted => {
                return self.ask_for_snapshot(leader);
            }
            Truncation::HighWatermark if !is_gap => {
                self.truncate_after(self.replica.commit_position.min(previous.position.previous()));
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

    /// The last position before `previous` at which this log may match the leader's. Epochs never
    /// decrease along a log, so an entry with a later epoch than `previous` cannot be in the
    /// leader's log before `previous`. This skips whole epochs at once (Kafka, KIP-279).
    fn last_plausible_position(&self, previous: LogId) -> LogPosition {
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

    /// Removes the entries after `position`. If some of them were already applied, it rebuilds the
    /// applied state without them.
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
