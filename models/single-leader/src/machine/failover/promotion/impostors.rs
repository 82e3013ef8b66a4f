//! Keeps replicas from following an *impostor*: a removed replica that has promoted itself.

use super::Promotion;
use crate::machine::failover::Voting;
use crate::machine::step_context::StepContext;
use crate::{Election, Message, Role};
use holdfast_contract::vocabulary::{Epoch, LogEntry, LogId, LogPosition, ReplicaId, ReplicaSet};

/// Whether `leader`, which has sent `message` as a leader, is no member.
///
/// It may have been removed without learning of it. Or it may have joined while this replica
/// was lagging, and then it has committed entries that this replica lacks. With `ack all`, a
/// removed replica commits nothing, so every member refuses it.
pub(super) fn is_impostor(step: &StepContext<'_>, leader: ReplicaId, message: &Message) -> bool {
    let (members, durable) = (step.replica.members, &step.replica.durable);
    let is_suspect = step.policy.has_impostors() && !members.contains(leader);
    let Some((epoch, commit)) = message.leadership().filter(|_| is_suspect) else {
        return false;
    };
    let (log, only) = (&durable.log, ReplicaSet::EMPTY.with(leader));
    let is_behind = commit <= log.last_position();
    if members.contains(step.me) {
        // A leader goes on leading until its own removal is committed.
        let is_followed = (step.replica.leader, durable.epoch) == (Some(leader), epoch);
        let is_removed = || log.iter().any(|(_, it)| it.command.members_after(only).is_empty());
        return !is_followed && (is_behind || !step.policy.waits_for_all() && is_removed());
    }
    // An outsider has missed the changes since it left, and may be about to join again. A
    // leader that was added since has the earlier changes, which an impostor would overwrite.
    // Where a new leader may lack committed entries, it may have overwritten them rightly.
    let keeps_commits = step.policy.waits_for_all()
        || step.policy.election == Election::Fenced && !step.policy.commits_alone();
    let last_change = step.replica.last_change();
    let mut log_ids = message.log_ids().into_iter().take_while(|it| it.position <= last_change);
    let conflicts = log_ids.any(|it| log.agrees_with(it) == Some(false));
    keeps_commits && is_behind && conflicts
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
pub(super) fn on_impostor(step: &mut StepContext<'_>, impostor: ReplicaId, epoch: Epoch) {
    if !matches!(step.replica.role, Role::Leader(_)) {
        // ignored: only a leader can send the impostor the entry that has removed it.
        return;
    }
    if step.observe_epoch(epoch) {
        Promotion.on_suspect(step);
    } else {
        step.as_leader(|step| step.send_entries(impostor));
    }
}

impl Message {
    /// The log ids that this message shows its sender to have, in order.
    fn log_ids(&self) -> Vec<LogId> {
        let after = |previous: LogId, entries: &mut dyn Iterator<Item = &LogEntry>| {
            let epochs = std::iter::once(previous.epoch).chain(entries.map(|it| it.epoch));
            let positions = (previous.position.0..=u64::MAX).map(LogPosition);
            epochs.zip(positions).map(|(epoch, position)| LogId { epoch, position }).collect()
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
            | Self::NewerEpoch { .. }
            | Self::Remind { .. }
            | Self::Readmit { .. }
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
