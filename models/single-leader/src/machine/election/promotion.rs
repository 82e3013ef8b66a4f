//! Keeps a cluster together if a replica can become leader without the votes of a majority.
//!
//! In Raft, those votes ensure that an epoch has one leader, and that a removed replica cannot win.
//! Without them, two rules take their place. Each epoch belongs to one replica, like a ballot in
//! Paxos. And a replica does not follow a leader that is no member.

use crate::machine::turn::Turn;
use crate::{Election, FIRST_EPOCH, Message, Role, SingleLeader};
use holdfast_contract::vocabulary::{Epoch, LogPosition, ReplicaId, ReplicaSet};

/// The number of epochs in which each possible replica has one turn. The size of the cluster would
/// not do, because it changes.
const ROUND: u64 = ReplicaSet::CAPACITY as u64;

/// The distance between the epochs of two consecutive incarnations.
const INCARNATION_GAP: u64 = 64 * ROUND;

/// The number of incarnations whose epochs all differ.
const INCARNATIONS: u64 = 4_096;

impl SingleLeader {
    /// Whether a replica may become leader without the consent of a majority or a controller.
    pub(crate) const fn owns_epochs(&self) -> bool {
        !self.elects_by_majority() && self.controller().is_none()
    }

    /// Whether a replica can become leader although the members have removed it.
    pub(crate) const fn has_impostors(&self) -> bool {
        self.owns_epochs() && !matches!(self.election, Election::Never)
    }
}

/// The only replica that may lead `epoch`, if epochs have owners.
pub(crate) const fn owner(epoch: Epoch) -> ReplicaId {
    ReplicaId((epoch.0.wrapping_sub(FIRST_EPOCH.0) % ROUND) as u8)
}

impl Turn<'_> {
    /// The epoch in which this replica tries to become leader next. Two leaders of one epoch would
    /// write different entries under the same log id, and no consistency check could detect that.
    ///
    /// # Other settings
    /// - `election never`, `election anyone`, `election best-reachable`, `election fenced`: each
    ///   epoch has one owner. Replica r owns the epochs r + 1, r + 17, r + 33 and so on, and starts
    ///   an election (rule 2.4) in the next epoch that it owns. A replica whose disk has lost data
    ///   may have led some of these epochs already. So if `incarnation` counts only such losses
    ///   (see rule 1.2) and is not 0, the replica uses only the epochs that equal
    ///   `r + 1 + 1024 × incarnation` modulo 2²².
    pub(crate) fn next_epoch(&self) -> Epoch {
        let durable = &self.replica.durable;
        if !self.policy.owns_epochs() {
            return durable.epoch.next();
        }
        let has_lost_data = durable.incarnation > 0 && !self.policy.may_forget();
        let (period, offset) = if has_lost_data {
            (INCARNATIONS * INCARNATION_GAP, durable.incarnation % INCARNATIONS * INCARNATION_GAP)
        } else {
            (ROUND, 0)
        };
        let (own, next) = (FIRST_EPOCH.0 + u64::from(self.me.0) + offset, durable.epoch.next().0);
        Epoch(next.saturating_add((own + period - next % period) % period))
    }

    /// Whether `leader`, which leads `epoch` and has committed up to `commit`, is no member.
    ///
    /// It may have been removed without learning of it. Or it may have joined while this replica
    /// was lagging, and then it has committed entries that this replica lacks. With `ack all`, that
    /// cannot be, so every member refuses every replica that has been removed.
    pub(crate) fn is_impostor(&self, leader: ReplicaId, epoch: Epoch, commit: LogPosition) -> bool {
        let (members, durable) = (self.replica.members, &self.replica.durable);
        // A leader goes on leading until its own removal is committed.
        let is_followed = (self.replica.leader, durable.epoch) == (Some(leader), epoch);
        let only = ReplicaSet::EMPTY.with(leader);
        let is_removed =
            || durable.log.iter().any(|(_, it)| it.command.members_after(only).is_empty());
        let is_behind = commit <= durable.log.last_position();
        let is_suspect = || match members.contains(self.me) {
            true => is_behind || is_removed(),
            // An outsider has missed the changes since it left, and may be about to join again.
            false => is_behind && (is_removed() || self.policy.members.contains(leader)),
        };
        self.policy.has_impostors() && !members.contains(leader) && !is_followed && is_suspect()
    }

    /// Handles a message from a leader that is no member. The real leader makes it a follower, so
    /// that it learns that it is an outsider, and accepts no more writes.
    ///
    /// # Other settings
    /// - `election anyone`, `election best-reachable`, `election fenced`: a removed replica must
    ///   not take over. A member drops an `Append`, `Snapshot` or `Confirm` from a replica that is
    ///   not in `members`, without adopting its epoch. There are two exceptions. The sender may be
    ///   the `leader` of the current epoch. Or the sender may have joined lately, which is assumed
    ///   if `m.commit > last_position` and the log has no entry that removes the sender. A
    ///   replica that is itself no member drops the message only if `m.commit ≤ last_position`, and
    ///   the sender is an initial member or the log has an entry that removes it.
    /// - `election anyone`, `election best-reachable`, `election fenced`: a leader that drops a
    ///   message from a non-member *replicates* to the sender if `m.epoch` is earlier. Otherwise it
    ///   adopts `m.epoch`, and at once runs its election timeout (rule 2.1). A leader also
    ///   replicates once to a follower that it removes, and a replica that is not in `members`
    ///   starts no election.
    pub(crate) fn on_impostor(&mut self, impostor: ReplicaId, epoch: Epoch) {
        if !matches!(self.replica.role, Role::Leader(_)) {
            // ignored: only a leader can send the impostor the entry that has removed it.
            return;
        }
        if self.observe_epoch(epoch) {
            self.on_suspect();
        } else {
            self.as_leader(|turn| turn.send_entries(impostor));
        }
    }
}

impl Message {
    /// The epoch and commit index of the sender, if only a leader sends this message.
    pub(crate) const fn leadership(&self) -> Option<(Epoch, LogPosition)> {
        match *self {
            Self::Append { epoch, commit, .. } | Self::Snapshot { epoch, commit, .. } => {
                Some((epoch, commit))
            }
            Self::Confirm { epoch, .. } => Some((epoch, LogPosition::ZERO)),
            Self::Appended { .. }
            | Self::AppendedInDoubt { .. }
            | Self::NotAppended { .. }
            | Self::RequestVote { .. }
            | Self::Vote { .. }
            | Self::PreVote { .. }
            | Self::PreVoted { .. }
            | Self::TakeOver { .. }
            | Self::Confirmed { .. }
            | Self::Propose { .. }
            | Self::Register { .. }
            | Self::Announce(_) => None,
        }
    }
}
