//! Implements membership changes, which are entries of the log. They change one member at a time,
//! unless the settings choose [joint consensus](super::joint).
//!
//! A new replica first catches up as a non-voting learner, because a lagging member would stall
//! every commit that needs it.

use crate::machine::step_context::Leading;
use crate::{AckRule, Election, Joining, Leader, Replica, Safeguard, SingleLeader, Timer};
use holdfast_contract::vocabulary::{
    Command, LogPosition, Operation, Refusal, ReplicaId, ReplicaSet, RequestOptions, is_majority,
};

impl SingleLeader {
    /// Whether a leader checks, before a membership change, that enough of the resulting members
    /// are answering it.
    pub(crate) const fn checks_changes(&self) -> bool {
        matches!(self.joining, Joining::AsLearner)
    }

    /// Whether a leader records which followers answer it. Check-quorum needs that, and so does the
    /// check before a membership change.
    pub(crate) const fn counts_answers(&self) -> bool {
        self.checks_changes() || matches!(self.election, Election::PreVote)
    }
}

impl Leading<'_> {
    /// The reason to refuse a membership change, or `None` if the leader can append it now.
    ///
    /// Majorities of two sets of members are only sure to overlap if the sets differ by at most one
    /// member. So a change waits until the previous change is committed (Ongaro, *Consensus*, 2014,
    /// §4.1). It also waits until this leader has committed an entry of its own epoch, because
    /// another replica may hold an uncommitted change of an earlier leader (Ongaro, raft-dev, 10
    /// July 2015). Joint consensus needs neither rule, except that a new leader must commit an
    /// entry of its own before it extends an earlier leader's change.
    ///
    /// # Rule 5.3: Check a membership change, before it is appended
    /// 1. Refuse with `ChangeImpossible` if the named replica is not in the configuration, if no
    ///    member would be left, or if the settings need more members than would be left. It is not
    ///    an error to add a replica that is already a member, or to remove one that is not.
    /// 2. If the replica to add is neither a member nor a learner, add it to `learners`, *begin a
    ///    round* (rule 5.14), *replicate* to it at once, and refuse with `ChangeUnderWay`. From
    ///    then on, replicate to it whenever a rule replicates to the other members. Refuse further
    ///    requests to add it in the same way, until its `matched` is at least `catch_up_to`, and at
    ///    least nine tenths of `commit_position`, rounded up.
    /// 3. Refuse with `ChangeUnderWay` if the log has an uncommitted membership change, or if this
    ///    leader has not yet committed an entry of its own epoch (`commit_position < epoch_start`).
    /// 4. Refuse with `Unavailable` unless a majority of the resulting members is responsive,
    ///    because the change could not be committed otherwise. The leader itself is responsive. A
    ///    follower is responsive if it is in `heard` and has `matched > 0`. The second condition is
    ///    dropped while nothing is committed. An operator can skip this step by marking the
    ///    request as `forced`.
    /// 5. A change takes effect at each replica as soon as its entry is in that replica's log, and
    ///    is undone if the entry is truncated. If the leader has no `Progress` for a replica that
    ///    is joining as a learner, it creates one with `next := last_position + 1`. The leader
    ///    keeps the `Progress` of a removed follower.
    ///
    /// # Other settings
    /// - `joining at-once`: a replica is added without first copying the log. The leader also does
    ///   not check that a majority of the resulting members is responsive (steps 2 and 4 of rule
    ///   5.3).
    /// - `arbiters`: an arbiter is added without first copying the log (step 2 of rule 5.3),
    ///   because it acknowledges no entries.
    /// - `ack k=N`, `ack all`, `ack in-sync=N`: the leader accepts a membership change only if the
    ///   responsive members are also enough to commit (step 4 of rule 5.3). With `ack k=N`, they
    ///   must include N followers. With the other two settings, they must include the whole in-sync
    ///   set as it will be after the change, and with `ack in-sync=N` that set must have at least N
    ///   replicas.
    /// - `members`: this setting lists the replicas that are members when the cluster is created.
    ///   The other replicas take no part until they are added.
    /// - `replicas N`: the number of replicas, which have the ids 0 to N − 1. Only these can become
    ///   members.
    pub(crate) fn change_refusal(
        &self,
        operation: &Operation,
        terms: &RequestOptions,
    ) -> Option<Refusal> {
        if !self.is_possible(operation) {
            return Some(Refusal::ChangeImpossible);
        }
        let waits = if self.policy.changes_jointly() {
            self.awaits_own_commit() && self.policy.is_joint(self.replica, self.leader.epoch_start)
        } else {
            self.is_changing() && self.policy.has(Safeguard::OneChangeAtATime)
                || self.awaits_own_commit()
        };
        if waits || !self.policy.failover().may_change(self, operation) {
            return Some(Refusal::ChangeUnderWay);
        }
        let splits = matches!(*operation, Operation::RemoveReplica(member) if !self.policy.failover().may_remove(self, member));
        let is_safe = !splits && self.keeps_a_quorum(operation);
        (!is_safe && !terms.forced).then_some(Refusal::Unavailable)
    }

    /// Whether enough of the members that result from `change` are answering the leader. Otherwise
    /// the change would never be committed, and no later change could undo it (etcd's
    /// `strict-reconfig-check`). A recovering follower does not count, because it answers but
    /// acknowledges nothing.
    fn keeps_a_quorum(&self, change: &Operation) -> bool {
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

    /// Whether the `answering` replicas satisfy the acknowledgement rule once the cluster has these
    /// `members`.
    fn could_commit(&self, answering: ReplicaSet, members: ReplicaSet) -> bool {
        let joined = members.difference(self.replica.members);
        let in_sync = self.leader.in_sync.intersection(members).union(joined);
        let are_in_sync =
            in_sync.union(self.leader.learners.intersection(members)).is_subset(answering);
        match self.policy.ack {
            AckRule::Asynchronous | AckRule::Majority => true,
            AckRule::Followers(count) => {
                answering.intersection(members).without(self.me).len() >= usize::from(count)
            }
            AckRule::All => are_in_sync,
            AckRule::InSync { at_least } => are_in_sync && in_sync.len() >= usize::from(at_least),
        }
    }

    /// Whether this leader must still commit an entry of its own epoch before it may change the
    /// members.
    pub(crate) fn awaits_own_commit(&self) -> bool {
        self.replica.commit_position < self.leader.epoch_start
            && self.policy.has(Safeguard::ChangesAfterOwnCommit)
    }

    /// Whether this leader has committed a membership change or its first entry, although no
    /// majority has stored that entry. Its members may then be two changes away from those of the
    /// others, and both could elect a leader.
    ///
    /// # Other settings
    /// - `ack async`, `ack k=N`, `ack all`, `ack in-sync=N`, `ack-timeout degrade`: if leaders are
    ///   elected by a majority, a membership change is refused with `ChangeUnderWay` (step 3 of
    ///   rule 5.3) until a majority has stored the last membership change and `epoch_start`. While
    ///   no majority has that change, the leader compacts (rule 5.1) only what a majority has.
    pub(crate) fn is_ahead_of_majority(&self) -> bool {
        self.policy.may_outrun_majority() && {
            let stored = self.held_by_majority();
            stored < self.leader.epoch_start || self.changes_after(stored)
        }
    }

    /// Whether this leader may compact its log up to `position`. A snapshot would not show that no
    /// majority has the last change yet.
    pub(crate) fn may_compact(&self, position: LogPosition) -> bool {
        !self.policy.may_outrun_majority() || {
            let stored = self.held_by_majority();
            position <= stored || !self.changes_after(stored)
        }
    }

    /// Whether the log has a membership change that is not yet committed.
    pub(crate) fn is_changing(&self) -> bool {
        self.changes_after(self.replica.commit_position)
    }

    fn changes_after(&self, position: LogPosition) -> bool {
        self.replica.commands_after(position).any(Command::changes_members)
    }

    /// Whether `change` names an existing replica, and leaves enough members to commit updates.
    fn is_possible(&self, change: &Operation) -> bool {
        let members = self.replica.members;
        let is_enough =
            |members| members != ReplicaSet::EMPTY && self.policy.validate_with(members).is_ok();
        self.policy.failover().supports_change(self, change)
            && match change {
                Operation::AddReplica(added) => {
                    added.0 < self.policy.replicas && is_enough(members.with(*added))
                }
                Operation::RemoveReplica(removed) => {
                    // Refuse to remove an id that does not exist. Candidates send vote requests to
                    // replicas whose removal is uncommitted, so they would send to that id.
                    let exists =
                        ReplicaSet::first(self.policy.replicas).union(members).contains(*removed);
                    exists && is_enough(members.without(*removed))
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
                | Operation::Custom(_)
                | Operation::Timed(_) => true,
            }
    }

    /// Whether the replica that `change` adds must first catch up. If so, this makes it a learner
    /// and starts sending it the log (Ongaro, *Consensus*, 2014, §4.2.1). While clients write, a
    /// distant learner is always a round trip behind. So it has caught up once it is at most one
    /// election timeout behind, and has nine tenths of the committed entries, as in etcd.
    pub(crate) fn joiner_must_catch_up(&mut self, change: &Operation) -> bool {
        let Operation::AddReplica(added) = *change else { return false };
        let is_member = self.replica.members.with(self.me).contains(added);
        let copies_log =
            self.policy.joining == Joining::AsLearner && !self.policy.arbiters.contains(added);
        if is_member || !self.is_possible(change) {
            return false;
        }
        let (committed, matched) = (self.replica.commit_position, self.leader.matched(added));
        let learns = self.leader.learners.contains(added);
        let needed = self.leader.catch_up_to.max(LogPosition(committed.0 - committed.0 / 10));
        let has_copied = !copies_log || learns && matched >= needed;
        if has_copied && self.policy.failover().may_join(self, added) {
            return false;
        }
        self.leader.learners = self.leader.learners.with(added);
        if !learns {
            self.on_catch_up();
            self.send_entries(added);
        }
        true
    }

    /// Begins a round in which learners can catch up. One that completes it in time is less than
    /// an election timeout behind.
    ///
    /// # Rule 5.14: On timer `CatchUp`, at a leader
    /// 1. If some learner is not a member, *begin a round*: set `catch_up_to := commit_position`,
    ///    and arm `CatchUp`, which lasts as long as the longest election timeout.
    pub(crate) fn on_catch_up(&mut self) {
        if self.policy.checks_changes() && !self.leader.learners.is_subset(self.replica.members) {
            self.leader.catch_up_to = self.replica.commit_position;
            self.effects.arm.push(Timer::CatchUp);
        }
    }

    /// Steps down if this leader's own removal is committed (Ongaro, *Consensus*, 2014, §4.2.2). It
    /// first replicates once more, so that the followers learn of that commit.
    ///
    /// # Rule 5.4: Leave the cluster
    /// 1. A replica is an *outsider* if it is neither in `members` nor a member in `exposed`, and
    ///    its log has no uncommitted entry that removes it. A replica whose removal is uncommitted
    ///    is not yet an outsider, because it may have to become leader to commit that removal.
    /// 2. When `Suspect` fires at an outsider, clear `contact`, and start no election. Only *spread
    ///    the epoch*.
    /// 3. If a *commit* makes the leader an outsider, it replicates to the members once more, so
    ///    that they learn of the commit. Then it clears `leader`, becomes a follower, and arms
    ///    `Suspect`.
    /// 4. A replica that asks for votes also sends `PreVote` and `RequestVote` to each replica
    ///    whose removal is uncommitted, so that those replicas learn the epoch. Their answers do
    ///    not count.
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
    /// The position of the last membership change in the log, or else of the base.
    pub(crate) fn last_change(&self) -> LogPosition {
        let log = &self.durable.log;
        let changes = log.iter().filter(|(_, it)| it.command.changes_members());
        changes.last().map_or(log.base().position, |(at, _)| at)
    }

    /// The commands in the log after `position`. Earlier entries cost no time.
    pub(crate) fn commands_after(&self, position: LogPosition) -> impl Iterator<Item = &Command> {
        let log = &self.durable.log;
        let later = position.max(log.base().position).0 + 1..=log.last_position().0;
        later.filter_map(|at| log.get(LogPosition(at))).map(|entry| &entry.command)
    }

    /// The replicas that are removed by entries after the commit index. This reads the log rather
    /// than comparing with the applied state. After a restart, the applied state is the snapshot,
    /// which may be from before those replicas joined.
    pub(crate) fn awaiting_removal(&self) -> ReplicaSet {
        let all = ReplicaSet::first(ReplicaSet::CAPACITY);
        let uncommitted = self.commands_after(self.commit_position);
        uncommitted.flat_map(|it| all.difference(it.members_after(all)).iter()).collect()
    }
}

impl Leader {
    /// Updates the in-sync set and the learners after a membership change. `before` holds the
    /// previous members. From then on, the leader waits for added members, and no longer waits for
    /// removed ones.
    pub(crate) fn wait_for_members(&mut self, before: ReplicaSet) {
        let after = self.tip.members;
        let (added, removed) = (after.difference(before), before.difference(after));
        self.learners = self.learners.difference(added.union(removed));
        self.in_sync = self.in_sync.union(added).difference(removed);
    }
}
