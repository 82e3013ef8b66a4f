//! Membership changes, by entries of the log: one member at a time, or [jointly](super::joint).

use crate::machine::turn::Leading;
use crate::{AckRule, Durable, Election, Joining, Leader, Replica, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{
    LogPosition, Operation, Refusal, ReplicaId, ReplicaSet, Terms, is_majority,
};

impl SingleLeader {
    /// Whether a leader refuses a change of members unless enough of the new ones answer.
    pub(crate) const fn checks_changes(&self) -> bool {
        matches!(self.joining, Joining::AsLearner)
    }

    /// Whether a voter may be unknown to a candidate that it has to elect, or the reverse: see rule 2.9.
    pub(crate) fn tells_epochs(&self) -> bool {
        self.elects_by_majority() && self.members.len() < usize::from(self.replicas)
    }

    /// Whether a leader keeps track of the followers that answer: for that, or for check-quorum.
    pub(crate) const fn counts_answers(&self) -> bool {
        self.checks_changes() || matches!(self.election, Election::PreVote)
    }
}

impl Leading<'_> {
    /// Two majorities intersect if their sets differ by one member. So a change waits until the last one
    /// is committed (Ongaro, *Consensus*, 2014, §4.1), and until this leader has committed an entry of
    /// its own: an earlier leader's change may still be uncommitted (Ongaro, raft-dev, 10 July 2015).
    /// Joint consensus needs neither rule, but a change that an earlier leader began has to end first.
    ///
    /// # Rule 5.3: Check a change of members, before it is appended
    /// 1. Refuse with `ChangeImpossible` if the named replica is not in the configuration, no member would be left, or
    ///    the settings need more members. Adding a member, or removing a replica that is none, counts as a change.
    /// 2. A replica to add that is neither a member nor a learner becomes a learner, and is *replicated* to at once.
    ///    From then on it is among the others that are replicated to. Refuse with `ChangeUnderWay` at that request, and
    ///    until its `matched` is nine tenths of `commit_position`, rounded up.
    /// 3. Refuse with `ChangeUnderWay` while another change is not committed, or `commit_position` < `epoch_start`.
    /// 4. Refuse with `Unavailable` unless a majority of the new members is the leader, or in `heard` and has
    ///    acknowledged an entry, if any is committed. A request with `read_quorum` = 1 skips this step.
    /// 5. A change counts at each replica as soon as it is in its log, and until it is truncated. A learner without a
    ///    `Progress` gets one with `next` = the last position + 1. A removed follower keeps its `Progress`.
    ///
    /// # Other settings
    /// - `joining at-once`: 5.3 has no steps 2 and 4.
    /// - `arbiters`: 5.3 has no step 2 for an arbiter, which acknowledges no entry.
    /// - `ack k=N`, `ack all`, `ack in-sync=N`: in step 4 of 5.3, the members that answer must also be enough for 3.7. They
    ///   include N followers, or all of `in_sync` as it will be after the change, which has at least N replicas.
    /// - `members`: the first members. Other replicas take no part until they are added.
    /// - `replicas N`: the replicas that can be members.
    pub(crate) fn change_refusal(&self, operation: &Operation, terms: &Terms) -> Option<Refusal> {
        if !self.is_possible(operation) {
            return Some(Refusal::ChangeImpossible);
        }
        let waits = if self.policy.changes_jointly() {
            self.awaits_own_commit() && self.policy.is_joint(self.replica, self.leader.epoch_start)
        } else {
            self.is_changing() && self.policy.has(Safeguard::OneChangeAtATime)
                || self.awaits_own_commit()
        };
        if waits {
            return Some(Refusal::ChangeUnderWay);
        }
        (!terms.is_forced() && !self.could_go_on(operation)).then_some(Refusal::Unavailable)
    }

    /// Whether enough of the members after `change` answer. Otherwise the change would never commit, and no other one
    /// could undo it (etcd's `strict-reconfig-check`). A follower in doubt answers, and acknowledges nothing.
    fn could_go_on(&self, change: &Operation) -> bool {
        let mut members = self.replica.members;
        if let Operation::AddReplica(added) = *change {
            members = members.with(added);
        } else if let Operation::RemoveReplica(removed) = *change {
            members = members.without(removed);
        }
        let is_empty = self.replica.commit_position == LogPosition::ZERO;
        let acknowledges =
            |id: &ReplicaId| is_empty || self.leader.matched(*id) > LogPosition::ZERO;
        let answering: ReplicaSet = self.leader.heard.iter().filter(acknowledges).collect();
        let answering = answering.with(self.me);
        !self.policy.checks_changes()
            || is_majority(answering, members) && self.could_commit(answering, members)
    }

    /// Whether the `answering` replicas satisfy the acknowledgement rule once the cluster has these `members`.
    fn could_commit(&self, answering: ReplicaSet, members: ReplicaSet) -> bool {
        let joined = members.difference(self.replica.members);
        let in_sync = self.leader.in_sync.intersection(members).union(joined);
        let are_in_sync = in_sync.difference(answering).is_empty();
        match self.policy.ack {
            AckRule::Asynchronous | AckRule::Majority => true,
            AckRule::Followers(count) => {
                answering.intersection(members).without(self.me).len() >= usize::from(count)
            }
            AckRule::All => are_in_sync,
            AckRule::InSync { at_least } => are_in_sync && in_sync.len() >= usize::from(at_least),
        }
    }

    /// Whether this leader has committed no entry of its own epoch, and has to before it changes who decides.
    pub(crate) fn awaits_own_commit(&self) -> bool {
        self.replica.commit_position < self.leader.epoch_start
            && self.policy.has(Safeguard::ChangesAfterOwnCommit)
    }

    /// Whether a change of members is not committed yet.
    pub(crate) fn is_changing(&self) -> bool {
        let Durable { log, .. } = &self.replica.durable;
        let first = self.replica.commit_position.max(log.base().position).0 + 1;
        let uncommitted = (first..=log.last_position().0).map(LogPosition);
        uncommitted.filter_map(|at| log.get(at)).any(|entry| entry.command.changes_members())
    }

    /// Whether the members can acknowledge updates after the change. Where a controller
    /// appoints leaders, members do not change: the registry's sets decide.
    fn is_possible(&self, change: &Operation) -> bool {
        let members = self.replica.members;
        let is_enough =
            |members| members != ReplicaSet::EMPTY && self.policy.validate_with(members).is_ok();
        self.policy.controller().is_none()
            && match change {
                Operation::AddReplica(added) => {
                    added.0 < self.policy.replicas && is_enough(members.with(*added))
                }
                Operation::RemoveReplica(removed) => {
                    let has_successor =
                        *removed != self.me || self.policy.election != Election::Never;
                    // Candidates would ask any other one for its vote.
                    let exists =
                        ReplicaSet::first(self.policy.replicas).union(members).contains(*removed);
                    exists && has_successor && is_enough(members.without(*removed))
                }
                Operation::Read { .. }
                | Operation::Write { .. }
                | Operation::Delete { .. }
                | Operation::Add { .. }
                | Operation::CompareAndSet { .. }
                | Operation::Take { .. }
                | Operation::Clear
                | Operation::Edit { .. }
                | Operation::Transact { .. }
                | Operation::Certify(_)
                | Operation::Custom(_) => true,
            }
    }

    /// Whether the replica that `change` adds still has to copy the log. From then on it is a learner (Ongaro,
    /// *Consensus*, 2014, §4.2.1). While clients write, a far learner is always a round trip behind: so nine tenths are
    /// enough, as in etcd.
    pub(crate) fn has_to_learn(&mut self, change: &Operation) -> bool {
        let Operation::AddReplica(added) = *change else { return false };
        let is_member = self.replica.members.with(self.me).contains(added);
        let copies_log =
            self.policy.joining == Joining::AsLearner && !self.policy.arbiters.contains(added);
        if !copies_log || is_member || !self.is_possible(change) {
            return false;
        }
        let committed = self.replica.commit_position;
        let learns = self.leader.learners.contains(added);
        if learns && self.leader.matched(added).0 >= committed.0 - committed.0 / 10 {
            return false;
        }
        self.leader.learners = self.leader.learners.with(added);
        if !learns {
            self.send_entries(added);
        }
        true
    }

    /// A removed leader steps down once its removal is acknowledged (Ongaro, *Consensus*, 2014, §4.2.2):
    /// by then the others hold the entry, and hear that it is committed.
    ///
    /// # Rule 5.4: Leave
    /// 1. A replica is an outsider if it is a member neither by its log nor by `exposed`, and no uncommitted entry
    ///    removes it.
    /// 2. On `Suspect`, an outsider only clears `contact`, and does not arm the timer again. After a *commit*, a leader
    ///    that is an outsider replicates once more, clears `leader`, becomes a follower, and arms `Suspect`.
    /// 3. `PreVote` and `RequestVote` also go to replicas that an uncommitted entry removes. Their answers do not
    ///    count.
    pub(crate) fn leave_if_removed(&mut self) {
        let exposed = &self.replica.exposed;
        let is_removed = !self.replica.members.union(exposed.members).contains(self.me)
            && !self.replica.awaiting_removal().contains(self.me);
        let is_committed = exposed.applied.position <= self.replica.commit_position;
        if is_removed && is_committed && !self.awaits_end() {
            self.replicate();
            self.step_down(None);
        }
    }
}

impl Replica {
    /// The replicas that the log removes by entries that are not known to be committed. The store cannot tell: after a
    /// restart it is the snapshot, which may be from before they joined.
    pub(crate) fn awaiting_removal(&self) -> ReplicaSet {
        let all = ReplicaSet::first(ReplicaSet::CAPACITY);
        let uncommitted = self.durable.log.iter().filter(|(at, _)| *at > self.commit_position);
        uncommitted
            .flat_map(|(_, entry)| all.difference(entry.command.members_after(all)).iter())
            .collect()
    }
}

impl Leader {
    /// After a membership change, the leader waits for members that joined since `before`, and no longer
    /// for removed ones.
    pub(crate) fn wait_for_members(&mut self, before: ReplicaSet) {
        let after = self.tip.members;
        self.learners = self.learners.difference(after);
        self.in_sync =
            self.in_sync.union(after.difference(before)).difference(before.difference(after));
    }
}
