//! Keeps a cluster together if a replica can become leader without the votes of a majority.
//!
//! In Raft, those votes ensure that an epoch has one leader, and that a removed replica cannot win.
//! Without them, two rules take their place. Each epoch belongs to one replica, like a ballot in
//! Paxos. And a replica does not follow a leader that is no member.

use crate::machine::turn::Turn;
use crate::{AckRule, AckTimeout, Election, FIRST_EPOCH, Message, Role, SingleLeader};
use holdfast_contract::vocabulary::{Epoch, LogEntry, LogMark, LogPosition, ReplicaId, ReplicaSet};

/// The number of epochs in which each possible replica has one turn. The size of the cluster would
/// not do, because it changes.
const ROUND: u64 = ReplicaSet::CAPACITY as u64;

/// A number of epochs whose last round is reserved for one incarnation of restored replicas.
const BLOCK: u64 = 16 * ROUND;

/// The number of incarnations whose epochs all differ. A node's nonce has as many random values.
const INCARNATIONS: u64 = 1 << 16;

impl SingleLeader {
    /// Whether a replica may become leader without the consent of a majority or a controller.
    pub(crate) const fn owns_epochs(&self) -> bool {
        !self.elects_by_majority() && self.controller().is_none()
    }

    /// Whether a replica that is being removed may be the only one with an acknowledged write, and
    /// can keep the others from electing a leader without it.
    pub(crate) fn leaver_has_a_veto(&self) -> bool {
        let is_dispensable = self.waits_for_all() || self.ack == AckRule::Asynchronous;
        !is_dispensable && matches!(self.election, Election::BestReachable | Election::Fenced)
    }

    /// Whether a voter answers the vote requests that it refuses, even those of an earlier epoch.
    pub(crate) const fn sends_refusals(&self) -> bool {
        matches!(self.election, Election::BestReachable | Election::Fenced)
    }

    /// Whether a leader may commit an entry that none of its followers has.
    fn commits_alone(&self) -> bool {
        self.ack == AckRule::Asynchronous || self.ack_timeout == AckTimeout::Degrade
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
    ///   `r + 241 + 256 × incarnation` modulo 2²⁴. Any other replica skips the epochs that equal
    ///   `r + 241` modulo 256.
    pub(crate) fn next_epoch(&self) -> Epoch {
        let durable = &self.replica.durable;
        if !self.policy.owns_epochs() {
            return durable.epoch.next();
        }
        let (own, next) = (FIRST_EPOCH.0 + u64::from(self.me.0), durable.epoch.next().0);
        let first =
            |rest: u64, period| next.saturating_add((rest + period - next % period) % period);
        let (reserved, incarnation) = (own + BLOCK - ROUND, durable.incarnation);
        Epoch(if incarnation > 0 && !self.policy.may_forget() {
            first(reserved + incarnation % INCARNATIONS * BLOCK, INCARNATIONS * BLOCK)
        } else if first(own, ROUND) == first(reserved, BLOCK) {
            first(own, ROUND).saturating_add(ROUND)
        } else {
            first(own, ROUND)
        })
    }

    /// Whether the log ends with an entry of the only member. That member commits alone, so it may
    /// have acknowledged later writes, and it needs no other replica to lead.
    ///
    /// # Other settings
    /// - `election best-reachable`, `election fenced`: with `ack majority`, a replica that is not
    ///   in `members` starts no election (rule 5.4) if there is only one member, and that member
    ///   owns the epoch of the last log entry. Its removal is then committed.
    pub(crate) fn follows_the_only_member(&self) -> bool {
        let author = owner(self.replica.durable.log.last_mark().epoch);
        self.policy.owns_epochs()
            && self.policy.commits_by_majority()
            && self.replica.members == ReplicaSet::EMPTY.with(author)
    }

    /// Whether the log of `candidate` counts as equal to this replica's. The only member needs a
    /// vote if it has returned to a backup, and a refusal would leave no leader.
    ///
    /// # Other settings
    /// - `election best-reachable`, `election fenced`: a replica that starts no election because
    ///   there is only one member takes the log of that member as up to date (rule 2.5).
    pub(crate) fn yields_to(&self, candidate: ReplicaId) -> bool {
        self.follows_the_only_member() && self.replica.members.contains(candidate)
    }

    /// Whether `leader`, which has sent `message` as a leader, is no member.
    ///
    /// It may have been removed without learning of it. Or it may have joined while this replica
    /// was lagging, and then it has committed entries that this replica lacks. With `ack all`, a
    /// removed replica commits nothing, so every member refuses it.
    pub(crate) fn is_impostor(&self, leader: ReplicaId, message: &Message) -> bool {
        let (members, durable) = (self.replica.members, &self.replica.durable);
        let is_suspect = self.policy.has_impostors() && !members.contains(leader);
        let Some((epoch, commit)) = message.leadership().filter(|_| is_suspect) else {
            return false;
        };
        let (log, only) = (&durable.log, ReplicaSet::EMPTY.with(leader));
        let is_behind = commit <= log.last_position();
        if members.contains(self.me) {
            // A leader goes on leading until its own removal is committed.
            let is_followed = (self.replica.leader, durable.epoch) == (Some(leader), epoch);
            let is_removed = || log.iter().any(|(_, it)| it.command.members_after(only).is_empty());
            return !is_followed && (is_behind || !self.policy.waits_for_all() && is_removed());
        }
        // An outsider has missed the changes since it left, and may be about to join again. A
        // leader that was added since has the earlier changes, which an impostor would overwrite.
        // Where a new leader may lack committed entries, it may have overwritten them rightly.
        let keeps_commits = self.policy.waits_for_all()
            || self.policy.election == Election::Fenced && !self.policy.commits_alone();
        let last_change = self.replica.last_change();
        let mut marks = message.marks().into_iter().take_while(|it| it.position <= last_change);
        let conflicts = marks.any(|it| log.agrees_with(it) == Some(false));
        keeps_commits && is_behind && conflicts
    }

    /// Prepares to follow a `candidate` that has this replica's vote, but that it does not know as
    /// a member. If that candidate's log extends this one, following it overwrites nothing.
    ///
    /// # Other settings
    /// - `election fenced`: a member that votes for a non-member (rule 2.5) sets `leader` to it if
    ///   both logs end in the same epoch. So it follows a candidate whose addition it has missed.
    pub(crate) fn expect_newcomer(&mut self, candidate: ReplicaId, last: LogMark) {
        let (members, own) = (self.replica.members, self.replica.durable.log.last_mark());
        let is_newcomer = members.contains(self.me) && !members.contains(candidate);
        if self.policy.election == Election::Fenced && is_newcomer && last.epoch == own.epoch {
            self.replica.leader = Some(candidate);
        }
    }

    /// Handles a message from a leader that is no member. The real leader makes it a follower, so
    /// that it learns that it is an outsider, and accepts no more writes.
    ///
    /// # Other settings
    /// - `election anyone`, `election best-reachable`, `election fenced`: a removed replica must
    ///   not take over. A member drops an `Append`, `Snapshot` or `Confirm` from a replica that is
    ///   not in `members`, without adopting its epoch. There are two exceptions. The sender may be
    ///   the `leader` of the current epoch. Or the sender may have joined lately, which is assumed
    ///   if `m.commit > last_position`, and either `ack` is `all` or the log has no entry that
    ///   removes the sender. A replica that is itself no member drops the message only with
    ///   `ack all`, or with `election fenced` if a leader never commits alone. It does so if
    ///   `m.commit ≤ last_position`, and the message conflicts with its log at or before the last
    ///   membership change, or else the base.
    /// - `election anyone`, `election best-reachable`, `election fenced`: a leader that drops a
    ///   message from a non-member *replicates* to the sender if `m.epoch` is earlier. Otherwise it
    ///   adopts `m.epoch`, and at once runs its election timeout (rule 2.1). A leader also
    ///   replicates once to a follower that it removes, and a replica that is not in `members`
    ///   starts no election. With `ack k=N` or `ack majority`, its vote can block the election of
    ///   any other replica, so it does start one until its removal is committed (rule 5.4).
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
    /// The log ids that this message shows its sender to have, in order.
    fn marks(&self) -> Vec<LogMark> {
        let after = |previous: LogMark, entries: &mut dyn Iterator<Item = &LogEntry>| {
            let epochs = std::iter::once(previous.epoch).chain(entries.map(|it| it.epoch));
            let positions = (previous.position.0..=u64::MAX).map(LogPosition);
            epochs.zip(positions).map(|(epoch, position)| LogMark { epoch, position }).collect()
        };
        if let Self::Append { previous, entries, .. } = self {
            after(*previous, &mut entries.iter())
        } else if let Self::Snapshot { snapshot, entries, .. } = self {
            after(snapshot.applied, &mut entries.iter())
        } else {
            Vec::new()
        }
    }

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
