//! Whether the machine that runs takes the steps of the [`proof`](crate::proof), and no others.
//!
//! Each part of a replica's state that the proof speaks of may change by some of its actions only. What an action needs
//! is looked up in the other replicas. What they have left behind, such as the log of an earlier candidate, cannot be
//! looked up, and counts as if it was there.

mod in_sync;

use super::predicates::{durable_of, leads, replica_of};
use crate::{Durable, Remembered, Replica, Role, SingleLeader};
use holdfast_cluster::{Property, View, properties};
use holdfast_contract::vocabulary::{LogMark, LogPosition, ReplicaId, ReplicaSet, is_majority};

/// Every step of a replica, with its messages and replies, is allowed by the actions of the theorem `raft`.
pub const REFINES_THE_PROOF: Property<SingleLeader> =
    Property::refinement(|view| view.every_step(SingleLeader::raft_allows));

properties! { for SingleLeader;

    /// Every step of a replica is a step of the proved protocol, or changes nothing that the proof speaks of.
    pub const STEPS_ARE_PROVED = transition("steps-are-proved", |before, after| {
        let is_proved = |id| match (replica_of(before, id), replica_of(after, id)) {
            (Some(was), Some(is)) => was == is || Step { before, id, was, is }.is_proved(),
            (None, Some(is)) => returns_as_it_was(before, id, is),
            (Some(_) | None, None) => true,
        };
        before.ids().all(is_proved) && in_sync::is_a_step_of_the_registry(before, after)
    });
}

/// A step of one replica.
struct Step<'a, 'b> {
    before: &'a View<'b, SingleLeader>,
    id: ReplicaId,
    was: &'a Replica,
    is: &'a Replica,
}

/// "step down": a replica that restarts is a follower with what its disk holds. No proof counts restarts.
fn returns_as_it_was(before: &View<'_, SingleLeader>, id: ReplicaId, is: &Replica) -> bool {
    let written = before.disk(id).written.as_deref().and_then(Remembered::durable);
    let is_same = |written: &Durable| {
        *written == Durable { incarnation: written.incarnation, ..is.durable.clone() }
    };
    matches!(is.role, Role::Follower) && written.is_some_and(is_same)
}

impl Step<'_, '_> {
    fn is_proved(&self) -> bool {
        let leads_as_proved = if self.has_registry() {
            self.is_appointed() && self.waits_as_proved()
        } else {
            self.is_a_vote() && self.is_a_victory() && self.is_a_change()
        };
        self.was.durable.epoch <= self.is.durable.epoch
            && leads_as_proved
            && self.is_replication()
            && self.is_a_commit()
    }

    fn has_registry(&self) -> bool {
        self.before.protocol().controller().is_some()
    }

    /// Whether the replica begins to lead.
    fn takes_office(&self) -> bool {
        leads(self.is) && (!leads(self.was) || self.joins())
    }

    /// Whether the replica is in another epoch than before.
    fn joins(&self) -> bool {
        self.was.durable.epoch < self.is.durable.epoch
    }

    /// The leader of its epoch that it follows, if that one still leads.
    fn leader(&self) -> Option<&Replica> {
        let leader = replica_of(self.before, self.is.leader?)?;
        (leads(leader) && leader.durable.epoch == self.is.durable.epoch).then_some(leader)
    }

    /// "stand", "vote" or "recognise": one vote in an epoch, for a log that is not behind; or one more for the winner.
    fn is_a_vote(&self) -> bool {
        let (was, is) = (&self.was.durable, &self.is.durable);
        let Some(candidate) = is.vote else { return self.joins() || was.vote.is_none() };
        if !self.joins() && was.vote == is.vote {
            return true;
        }
        let is_first = self.joins() || was.vote.is_none();
        if candidate == self.id {
            return self.joins() && !matches!(self.is.role, Role::Follower);
        }
        if durable_of(self.before, candidate).is_none_or(|of| of.epoch < is.epoch) {
            // It has not stood in this epoch.
            return false;
        }
        let known = replica_of(self.before, candidate).filter(|of| of.durable.epoch == is.epoch);
        match known.map(|of| (&of.role, of.durable.log.last_mark())) {
            Some((Role::Candidate(_), last)) => is_first && last >= was.log.last_mark(),
            Some((Role::Leader(_), _)) => true,
            Some((Role::Follower, _)) | None => is_first || self.is.leader == Some(candidate),
        }
    }

    /// "win": a majority voted for it.
    fn is_a_victory(&self) -> bool {
        if !self.takes_office() {
            return true;
        }
        let epoch = self.is.durable.epoch;
        let voted =
            |of: &Durable| of.epoch > epoch || of.epoch == epoch && of.vote == Some(self.id);
        self.decide(&self.was.durable, voted)
    }

    /// Whether `is_so` of a majority of the members as of this log, and during a joint change of the old ones, too.
    fn decide(&self, durable: &Durable, is_so: impl Fn(&Durable) -> bool) -> bool {
        let outgoing = self.before.protocol().outgoing(durable);
        let sets = [durable.members(), outgoing].into_iter().filter(|set| !set.is_empty());
        sets.into_iter().all(|members| is_majority(self.with(members, &is_so), members))
    }

    /// "append" at a leader; "receive" at a follower, whose log becomes the leader's if it lacked an entry.
    fn is_replication(&self) -> bool {
        let (was, is) = (&self.was.durable.log, &self.is.durable.log);
        if was == is {
            return true;
        }
        let epoch = self.is.durable.epoch;
        if leads(self.is) {
            let is_new = |(at, _): &(_, _)| *at > was.last_position();
            return is.agrees_with(was.last_mark()) == Some(true)
                && is.iter().filter(is_new).all(|(_, entry)| entry.epoch == epoch);
        }
        let last = is.last_mark();
        let is_sent = |leader: &Replica| leader.durable.log.agrees_with(last) == Some(true);
        was.agrees_with(last) != Some(true) && self.leader().is_none_or(is_sent)
    }

    /// "change" and "end": a leader adds to a joint change only if it began it, and ends it once both sets of members have
    /// committed an entry of its own after the last change.
    fn is_a_change(&self) -> bool {
        let (policy, Durable { epoch, log, .. }) = (self.before.protocol(), &self.is.durable);
        if !leads(self.is) || !policy.changes_jointly() {
            return true;
        }
        let is_joint = |position: LogPosition| policy.is_joint(self.is, position);
        let own = || log.iter().filter(|(_, entry)| entry.epoch == *epoch);
        let first = own().next().map_or(log.last_position(), |(position, _)| position);
        let began = |at: LogPosition| {
            (first.previous().0..at.0).map(LogPosition).any(|earlier| !is_joint(earlier))
        };
        let committed = self.is.commit_position;
        let last_change = |at: LogPosition| {
            let earlier = log.iter().take_while(|(position, _)| *position < at);
            let changes = earlier.filter(|(_, entry)| entry.command.changes_members());
            changes.last().map_or(LogPosition::ZERO, |(position, _)| position)
        };
        let is_new = |(at, _): &(LogPosition, _)| *at > self.was.durable.log.last_position();
        own().filter(is_new).all(|(at, entry)| {
            let ends = is_joint(at.previous()) && !is_joint(at);
            let is_committed =
                last_change(at) <= committed && log.epoch_at(committed) == Some(*epoch);
            (!ends || is_committed) && (!entry.command.changes_members() || began(at))
        })
    }

    /// "commit": enough replicas acknowledged an entry of the leader's own epoch. Followers are told.
    fn is_a_commit(&self) -> bool {
        let reached = self.is.commit_position;
        if reached <= self.was.commit_position {
            return true;
        }
        if !leads(self.is) {
            return self.leader().is_none_or(|leader| reached <= leader.commit_position);
        }
        let Durable { epoch, log, .. } = &self.is.durable;
        let mark = LogMark { epoch: *epoch, position: reached };
        let holds = |of: &Durable| {
            of.epoch > *epoch || of.epoch == *epoch && of.log.agrees_with(mark) == Some(true)
        };
        let policy = self.before.protocol();
        let is_enough = if self.has_registry() {
            self.all_in_sync_hold(mark)
        } else if policy.changes_jointly() {
            // The change may have ended in this step.
            self.decide(&self.was.durable, holds) || self.decide(&self.is.durable, holds)
        } else {
            Some(self.with(policy.members, holds).len()) >= policy.copies()
        };
        log.agrees_with(mark) == Some(true) && is_enough
    }

    /// This replica, and the other `members` whose durable state satisfies `is_so`.
    fn with(&self, members: ReplicaSet, is_so: impl Fn(&Durable) -> bool) -> ReplicaSet {
        let is_one =
            |id: &ReplicaId| *id == self.id || durable_of(self.before, *id).is_some_and(&is_so);
        members.iter().filter(is_one).collect()
    }
}
