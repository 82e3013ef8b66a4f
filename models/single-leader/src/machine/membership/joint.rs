//! Implements joint consensus, which changes any number of members at once (Ongaro, *Consensus*,
//! 2014, §4.3).
//!
//! A *joint change* begins with the first entry that adds or removes a member. The members before
//! that entry are the *outgoing* members. During the change, commits, elections and read
//! confirmations need a majority of the outgoing members and a majority of the new members. Once
//! all entries of the change are committed, the leader appends a no-op entry, the *end* of the
//! change. From that entry on, only the new members count.
//!
//! A new leader commits an entry of its own epoch before it ends a change, and before it extends a
//! change that an earlier leader began. Otherwise an earlier leader, whose log has different
//! changes, could be elected again by a different set of members.

use crate::machine::step_context::Leading;
use crate::machine::step_context::StepContext;
use crate::{Changing, Durable, Replica, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Command, LogPosition, ReplicaSet, is_majority};

impl Durable {
    /// Whether the entry at `position` changes the members.
    pub(crate) fn changes_members(&self, position: LogPosition) -> bool {
        self.log.get(position).is_some_and(|entry| entry.command.changes_members())
    }

    /// The members that result from the log up to `position`.
    fn members_at(&self, position: LogPosition) -> ReplicaSet {
        let until = self.log.iter().take_while(|(at, _)| *at <= position);
        until
            .fold(self.snapshot.members, |members, (_, entry)| entry.command.members_after(members))
    }

    /// A position up to which all membership changes are known to be committed, or 0. A leader ends
    /// each joint-consensus change with a no-op, and appends that no-op only after committing the
    /// change. The result is the position before the last such no-op.
    fn ended_change(&self) -> LogPosition {
        let mut epoch = self.log.base().epoch;
        let mut ended = LogPosition::ZERO;
        for (position, entry) in self.log.iter() {
            if entry.command == Command::NewEpoch && entry.epoch == epoch {
                ended = position.previous();
            }
            epoch = entry.epoch;
        }
        ended
    }

    /// The old members of the joint-consensus change that is in progress at `position`, or the
    /// empty set if there is no such change.
    ///
    /// A log is never compacted up to a position inside a joint change, so no change is in progress
    /// at the base of the log.
    fn outgoing(&self, position: LogPosition) -> ReplicaSet {
        let mut members = self.snapshot.members;
        let mut outgoing = ReplicaSet::EMPTY;
        let mut epoch = self.log.base().epoch;
        for (_, entry) in self.log.iter().take_while(|(at, _)| *at <= position) {
            // The no-op that begins an epoch does not end a membership change, because a new leader
            // may append it before the change is committed.
            let ends = entry.command == Command::NewEpoch && entry.epoch == epoch;
            if ends {
                outgoing = ReplicaSet::EMPTY;
            } else if entry.command.changes_members() && outgoing.is_empty() {
                outgoing = members;
            }
            members = entry.command.members_after(members);
            epoch = entry.epoch;
        }
        outgoing
    }
}

impl SingleLeader {
    /// The old members of the joint-consensus change that is in progress at the end of the log, or
    /// the empty set if there is none.
    pub fn outgoing(&self, durable: &Durable) -> ReplicaSet {
        self.outgoing_at(durable, durable.log.last_position())
    }

    fn outgoing_at(&self, durable: &Durable, position: LogPosition) -> ReplicaSet {
        if self.changes_jointly() { durable.outgoing(position) } else { ReplicaSet::EMPTY }
    }

    /// Whether a membership change by joint consensus is under way at `position` of the log.
    pub(crate) fn is_joint(&self, replica: &Replica, position: LogPosition) -> bool {
        !self.outgoing_at(&replica.durable, position).is_empty()
    }

    /// The new and the old members that `replica` uses for its quorums. With the setting
    /// `changing jointly-once-committed`, only membership changes that the replica knows to be
    /// committed count.
    fn counted(&self, replica: &Replica) -> (ReplicaSet, ReplicaSet) {
        let durable = &replica.durable;
        if self.changing != Changing::JointlyOnceCommitted || !self.changes_jointly() {
            return (replica.members, self.outgoing(durable));
        }
        let mut known = replica.commit_position;
        if self.has(Safeguard::EndProvesCommit) {
            // A restart resets the commit index, so the no-op that ends a membership change may be
            // the replica's only evidence that the change is committed.
            known = known.max(durable.ended_change());
        }
        (durable.members_at(known), durable.outgoing(known))
    }

    /// All replicas whose votes count at `replica`: the members and, during joint consensus, the
    /// old members too.
    pub fn voters(&self, replica: &Replica) -> ReplicaSet {
        let (members, outgoing) = self.counted(replica);
        members.union(outgoing)
    }

    /// The sets that must each agree by a majority: the members and, during joint consensus, the
    /// old members too.
    pub(crate) fn electorates(&self, replica: &Replica) -> (ReplicaSet, Option<ReplicaSet>) {
        let (members, outgoing) = self.counted(replica);
        if outgoing.is_empty() {
            (members, None)
        } else if !self.has(Safeguard::MajoritiesCountedApart) {
            (members.union(outgoing), None)
        } else if !self.has(Safeguard::IncomingMembersCount) {
            (outgoing, None)
        } else {
            (members, Some(outgoing))
        }
    }

    /// Whether the replicas in `some` are a majority of the members and, during joint consensus,
    /// also of the old members.
    pub(crate) fn can_decide(&self, replica: &Replica, some: ReplicaSet) -> bool {
        let (members, outgoing) = self.electorates(replica);
        is_majority(some, members) && outgoing.is_none_or(|outgoing| is_majority(some, outgoing))
    }
}

impl<L> StepContext<'_, L> {
    /// All replicas whose votes count: the members and, during joint consensus, the old members
    /// too.
    pub(crate) fn voters(&self) -> ReplicaSet {
        self.policy.voters(self.replica)
    }

    /// Whether the replicas in `some` are a majority. During a joint change, they must be a
    /// majority of both sets of members.
    pub(crate) fn can_decide(&self, some: ReplicaSet) -> bool {
        self.policy.can_decide(self.replica, some)
    }
}

impl Leading<'_> {
    /// Appends the no-op entry that ends a joint change, if all entries of that change are
    /// committed. Returns whether it appended one.
    ///
    /// # Other settings
    /// - `changing jointly`: members change by joint consensus. From the first entry that changes
    ///   the members, every majority has to be both a majority of the old members and a majority of
    ///   the new members. The leader accepts further changes at once. But if an earlier leader
    ///   began the joint change, the leader must first commit an entry of its own epoch
    ///   (`commit_position ≥ epoch_start`). Once it has committed such an entry and all changes, it
    ///   appends `NewEpoch` to end the joint change. The operator gets the reply when that entry is
    ///   committed.
    /// - `changing jointly-once-committed`: members change by joint consensus, as with
    ///   `changing jointly`. But a replica uses a membership change for its majorities only once it
    ///   knows that the change is committed, or has the entry that ends the change.
    pub(crate) fn end_joint_change(&mut self) -> bool {
        // Return early if no membership change is in progress. This function runs for every update,
        // and the search for uncommitted changes below is slow when many updates wait.
        if self.policy.outgoing(&self.replica.durable).is_empty() {
            return false;
        }
        let waits = self.is_changing() && self.policy.has(Safeguard::JointUntilCommitted)
            || self.awaits_own_commit();
        if waits {
            return false;
        }
        self.append(Command::NewEpoch);
        self.replicate();
        true
    }

    /// Whether a joint change is committed, but the no-op entry that ends it is not. Until that
    /// entry is committed, the old members are still needed.
    pub(crate) fn awaits_end(&self) -> bool {
        self.policy.is_joint(self.replica, self.replica.commit_position)
    }
}
