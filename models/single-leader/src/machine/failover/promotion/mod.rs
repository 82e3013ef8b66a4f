//! Implements failover without a majority: a follower promotes itself, as an operator or a script
//! promotes a database's standby.
//!
//! In Raft, the votes of a majority ensure that an epoch has one leader, and that a removed replica
//! cannot win. Two rules take their place here. Each epoch belongs to one replica (`epochs.rs`).
//! And a replica does not follow a leader that is no member (`impostors.rs`).

mod election;
mod epochs;
mod impostors;
mod lost_epochs;

use super::Failover;
use crate::machine::step_context::{Leading, StepContext};
use crate::{AckTimeout, Durable, Election, FIRST_EPOCH, FIRST_LEADER, Message};
use epochs::owner;
use holdfast_contract::vocabulary::{LogPosition, Operation, ReplicaId, ReplicaSet};

/// A replica becomes leader without the consent of a majority or a controller.
pub(super) struct Promotion;

impl Failover for Promotion {
    fn has_election_timeout(&self, step: &StepContext<'_>) -> bool {
        let may_lead = step.policy.election != Election::Never || step.me == FIRST_LEADER;
        may_lead || step.replica.durable.epoch > FIRST_EPOCH
    }

    /// A leader resumes its epoch, because the other replicas may not have detected its crash.
    ///
    /// # Other settings
    /// - `election never`, `election anyone`, `election best-reachable`: after a restart (rule
    ///   1.2), a replica that was the leader of its epoch becomes leader of that epoch again (rule
    ///   2.7), unless its disk is known to have lost data. It treats the end of its log as the
    ///   start of its epoch: `epoch_start := last_position`.
    fn on_restart(&self, step: &mut StepContext<'_>) {
        let is_recovering = step.replica.recovering.is_some();
        if step.policy.election == Election::Fenced || is_recovering || !has_led(step) {
            return step.become_follower();
        }
        // Before the crash, this leader may have committed any entry of its log.
        let epoch_start = step.replica.durable.log.last_position();
        step.replica.leader = Some(step.me);
        step.begin_leading(epoch_start, step.replica.members);
        step.as_leader(|step| step.advance_commit_index());
        if step.policy.ack_timeout == AckTimeout::Expose {
            // As in PostgreSQL, a restart makes the writes visible that were still waiting for
            // acknowledgements.
            step.apply_up_to(epoch_start);
        }
    }

    fn admit(&self, step: &mut StepContext<'_>, from: ReplicaId, message: &Message) -> bool {
        match message.leadership() {
            Some((epoch, _))
                if impostors::is_impostor(step, from, message)
                    || lost_epochs::is_from_a_lost_disk(step, from, message) =>
            {
                impostors::on_impostor(step, from, epoch);
                false
            }
            Some(_) | None => true,
        }
    }

    /// Whether no entry after `position` removes a replica.
    ///
    /// # Other settings
    /// - `election anyone`, `election best-reachable`, `election fenced`: the leader commits
    ///   nothing while an entry after p removes a replica. That replica no longer counts, but could
    ///   still take over, because the followers do not know of its removal yet.
    fn may_commit(&self, step: &Leading<'_>, position: LogPosition) -> bool {
        let all = ReplicaSet::first(ReplicaSet::CAPACITY);
        let mut later = step.replica.commands_after(position.max(step.replica.commit_position));
        !step.policy.has_impostors() || later.all(|it| it.members_after(all) == all)
    }

    /// A leader that no replica may replace cannot be removed.
    fn supports_change(&self, step: &Leading<'_>, change: &Operation) -> bool {
        step.policy.election != Election::Never || *change != Operation::RemoveReplica(step.me)
    }

    /// A leader removes itself only once another member knows that it is one. Otherwise no replica
    /// would start an election after a crash.
    ///
    /// # Other settings
    /// - `election anyone`, `election best-reachable`, `election fenced`: a leader refuses its own
    ///   removal with `ChangeUnderWay` (step 3 of rule 5.3) until the `matched` of another member
    ///   reaches the last membership change, or else the base. If `compact-keeping` is less than
    ///   the writes of one round trip, that can take until the writes pause.
    fn may_change(&self, step: &Leading<'_>, change: &Operation) -> bool {
        let is_informed = |id| step.leader.matched(id) >= step.replica.last_change();
        *change != Operation::RemoveReplica(step.me) || step.others().iter().any(is_informed)
    }

    /// Whether `member` has followed this leader, as a member that has removed it would not.
    ///
    /// # Other settings
    /// - `election anyone`, `election best-reachable`, `election fenced`: a replica may promote
    ///   itself because it has missed its own removal. If it then removed the remaining members,
    ///   there would be two clusters. So a leader refuses to remove another member with
    ///   `Unavailable` (step 4 of rule 5.3) until that member's `matched` reaches `epoch_start`,
    ///   unless the removal is forced. This is not needed with `ack all`, nor with
    ///   `election fenced` if a leader never commits alone.
    fn may_remove(&self, step: &Leading<'_>, member: ReplicaId) -> bool {
        !step.policy.may_split()
            || !step.others().contains(member)
            || step.leader.matched(member) >= step.leader.epoch_start
    }

    /// Whether `joiner` can no longer take over without an acknowledged write.
    ///
    /// # Other settings
    /// - `ack all`: a replica may have missed its removal, or the undoing of its addition. If it
    ///   can promote itself, it would be followed as soon as it is added, and could lack
    ///   acknowledged writes. So whatever `joining` is, it stays a learner (step 2 of rule 5.3)
    ///   until its `matched` reaches the base, the last membership change and `epoch_start`.
    /// - `ack majority`: the same applies to the second member, because a majority of two is both.
    fn may_join(&self, step: &Leading<'_>, joiner: ReplicaId) -> bool {
        let is_pair = step.policy.commits_by_majority() && step.replica.members.len() == 1;
        let may_usurp = step.policy.has_impostors() && (step.policy.waits_for_all() || is_pair);
        let needed = || step.replica.last_change().max(step.leader.epoch_start);
        !may_usurp || step.leader.matched(joiner) >= needed()
    }

    /// Only if its vote could keep the others from electing a leader.
    fn may_stand_while_leaving(&self, step: &StepContext<'_>) -> bool {
        step.policy.leaver_has_a_veto() && !election::follows_the_only_member(step)
    }

    /// A removed follower would otherwise promote itself when the heartbeats end.
    fn told_of_removal(&self, removed: ReplicaSet) -> ReplicaSet {
        removed
    }
}

/// Whether this replica was the leader of its epoch before the crash. A vote for itself is not
/// enough, because it is saved before the replica leads, so its log must end with an entry of
/// that epoch. The cluster's first leader is the exception, since it appends no entry when it
/// starts. Earlier releases let any replica lead any epoch, so the owner is checked, too.
fn has_led(step: &StepContext<'_>) -> bool {
    let Durable { epoch, vote, log, .. } = &step.replica.durable;
    let is_first = (*epoch, step.me) == (FIRST_EPOCH, FIRST_LEADER);
    *vote == Some(step.me)
        && owner(*epoch) == step.me
        && (is_first || log.last_id().epoch == *epoch)
}
