//! Joint consensus: any number of members change at once.
//!
//! From the first change on, the outgoing members decide, too: those before it. Acknowledgements, votes and confirmations
//! need a majority of both sets. Once every change is committed, the leader appends an empty entry, and from there on
//! the outgoing members no longer count (Ongaro, *Consensus*, 2014, §4.3).
//!
//! A new leader commits an entry of its own epoch before it ends a change, and before it adds to one that an earlier
//! leader began. Otherwise an earlier leader, whose log has other changes, may be elected by other members.

use crate::machine::turn::Leading;
use crate::machine::turn::Turn;
use crate::{Changing, Durable, Replica, Safeguard, SingleLeader};
use holdfast_contract::vocabulary::{Command, LogPosition, ReplicaSet, is_majority};

impl Durable {
    /// Whether the entry at `position` changes the members.
    pub(crate) fn changes_members(&self, position: LogPosition) -> bool {
        self.log.get(position).is_some_and(|entry| entry.command.changes_members())
    }

    /// The members as of `position`.
    fn members_at(&self, position: LogPosition) -> ReplicaSet {
        let until = self.log.iter().take_while(|(at, _)| *at <= position);
        until
            .fold(self.snapshot.members, |members, (_, entry)| entry.command.members_after(members))
    }

    /// The position of the last change that was committed when a leader appended its end.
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

    /// The outgoing members as of `position`: none unless a joint change is under way there.
    ///
    /// No log is compacted up to an entry in a joint change, so a change before its base is over.
    fn outgoing(&self, position: LogPosition) -> ReplicaSet {
        let mut members = self.snapshot.members;
        let mut outgoing = ReplicaSet::EMPTY;
        let mut epoch = self.log.base().epoch;
        for (_, entry) in self.log.iter().take_while(|(at, _)| *at <= position) {
            // The empty entry with which a leader begins its epoch ends no change: it may come before the commit.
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
    /// The members that a joint change is about to replace.
    pub(crate) fn outgoing(&self, durable: &Durable) -> ReplicaSet {
        self.outgoing_at(durable, durable.log.last_position())
    }

    fn outgoing_at(&self, durable: &Durable, position: LogPosition) -> ReplicaSet {
        if self.changes_jointly() { durable.outgoing(position) } else { ReplicaSet::EMPTY }
    }

    /// Whether a joint change is under way at `position` of the log.
    pub(crate) fn is_joint(&self, replica: &Replica, position: LogPosition) -> bool {
        !self.outgoing_at(&replica.durable, position).is_empty()
    }

    /// The members that count at `replica`, and the outgoing ones.
    fn counted(&self, replica: &Replica) -> (ReplicaSet, ReplicaSet) {
        let durable = &replica.durable;
        if self.changing != Changing::JointlyOnceCommitted || !self.changes_jointly() {
            return (replica.members, self.outgoing(durable));
        }
        let mut known = replica.commit_position;
        if self.has(Safeguard::EndProvesCommit) {
            // After a restart, a replica may know no other proof.
            known = known.max(durable.ended_change());
        }
        (durable.members_at(known), durable.outgoing(known))
    }

    /// The members that vote as far as `replica` knows and, during a joint change, the outgoing ones.
    pub(crate) fn voters(&self, replica: &Replica) -> ReplicaSet {
        let (members, outgoing) = self.counted(replica);
        members.union(outgoing)
    }

    /// The sets of which a majority each has to agree: the members and, during a joint change, the outgoing ones.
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

    /// Whether the replicas in `some` are a majority, of both sets during a joint change.
    pub(crate) fn can_decide(&self, replica: &Replica, some: ReplicaSet) -> bool {
        let (members, outgoing) = self.electorates(replica);
        is_majority(some, members) && outgoing.is_none_or(|outgoing| is_majority(some, outgoing))
    }
}

impl<L> Turn<'_, L> {
    /// The members and, during a joint change, the outgoing ones.
    pub(crate) fn voters(&self) -> ReplicaSet {
        self.policy.voters(self.replica)
    }

    /// Whether the replicas in `some` are a majority.
    pub(crate) fn can_decide(&self, some: ReplicaSet) -> bool {
        self.policy.can_decide(self.replica, some)
    }
}

impl Leading<'_> {
    /// Ends a joint change whose entries are committed. Returns whether there was one.
    ///
    /// # Other settings
    /// - `changing jointly`: from the first change on, a majority means one of the old members and one of the new.
    ///   Further changes may follow at once, unless the change is an earlier leader's and `commit_position` <
    ///   `epoch_start`. Once all are committed, and `epoch_start` too, the leader appends `NewEpoch`, which ends the
    ///   change. The operator is answered when that is committed.
    /// - `changing jointly-once-committed`: as `jointly`, but a replica counts by a change only once it knows it to be
    ///   committed, or holds its end.
    pub(crate) fn end_joint_change(&mut self) -> bool {
        // First: this runs for each update, and looking for uncommitted changes takes longer the more updates wait.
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

    /// Whether other members may count since the commit index was at `known`.
    pub(crate) fn counts_others_since(&self, known: LogPosition) -> bool {
        self.policy.changing == Changing::JointlyOnceCommitted
            && self.replica.commit_position > known
    }

    /// Whether a joint change is committed and its end is not. Only then may the outgoing members go.
    pub(crate) fn awaits_end(&self) -> bool {
        self.policy.is_joint(self.replica, self.replica.commit_position)
    }
}
