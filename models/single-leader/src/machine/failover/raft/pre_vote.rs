//! Implements pre-vote and check-quorum. Together they keep a leader in place exactly as long as it
//! can exchange messages with a majority.
//!
//! With pre-vote, a replica whose election timeout fires first asks the others whether they would
//! vote for it, and only then increments its epoch (Ongaro, *Consensus*, 2014, §9.6). A replica
//! that still hears from the leader does not agree. So a leader that can send but not receive would
//! never be replaced. With check-quorum, that leader steps down by itself (§6.2). Neither mechanism
//! should be used without the other.

use super::election::{is_up_to_date, leaving, start_election};
use crate::machine::step_context::{Leading, StepContext};
use crate::{Contact, Election, Message, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId, ReplicaSet};

impl StepContext<'_> {
    /// Records that this replica has heard from the leader of its epoch, so that it refuses
    /// pre-votes.
    pub(crate) fn hear_leader(&mut self) {
        if self.policy.election == Election::PreVote {
            self.replica.contact = Contact::Heard;
        }
    }

    /// Starts a pre-vote after an election timeout: asks the other members whether they would vote
    /// for this replica.
    pub(super) fn ask_for_pre_votes(&mut self) {
        // A candidate whose election has timed out goes back to the pre-vote, and keeps its epoch.
        self.replica.role = Role::Follower;
        self.replica.contact = Contact::Missed(ReplicaSet::EMPTY.with(self.me));
        let epoch = self.replica.durable.epoch;
        let last = self.replica.durable.log.last_id();
        for member in self.others().union(leaving(self)).without(self.me).iter() {
            self.send(member, Message::PreVote { epoch, last });
        }
        self.effects.arm.push(Timer::Suspect);
        self.count_pre_votes();
    }

    /// Handles a request for a pre-vote.
    ///
    /// The receiver adopts a later epoch from this message, as from any other. Otherwise two
    /// replicas could refuse each other for ever: one with the longer log, and one with the later
    /// epoch.
    ///
    /// A cluster may mix replicas with and without pre-vote. A replica without it does not record
    /// whether it hears from the leader, so it grants pre-votes even while the leader is alive.
    ///
    /// # Core rule 2.2: On message `PreVote`
    /// 1. Answer `PreVoted` if this replica is not a leader, `contact ≠ Heard`, and the sender's
    ///    log is up to date. Otherwise send nothing.
    pub(crate) fn on_pre_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogId) {
        if !self.may_vote() || !self.observe_epoch(epoch) {
            // ignored: the pre-vote request gets no answer if this replica may not vote at present,
            // or if the sender's epoch is over.
            return;
        }
        let leads = matches!(self.replica.role, Role::Leader(_));
        let hears = leads || self.replica.contact == Contact::Heard;
        let keeps_leader = hears && self.policy.has(Safeguard::HeardLeaderKept);
        if !keeps_leader && is_up_to_date(self, last) {
            self.send(from, Message::PreVoted { epoch });
        }
    }

    /// Counts a pre-vote that another member has granted.
    ///
    /// # Core rule 2.3: On message `PreVoted`
    /// 1. If `contact` is `Missed`, count the sender's pre-vote. If the pre-votes, including this
    ///    replica's own, are a majority, *start an election*.
    pub(crate) fn on_pre_voted(&mut self, from: ReplicaId, epoch: Epoch) {
        if !self.observe_epoch(epoch) {
            return;
        }
        if let Contact::Missed(by) = &mut self.replica.contact {
            *by = by.with(from);
            self.count_pre_votes();
        }
    }

    fn count_pre_votes(&mut self) {
        if matches!(self.replica.contact, Contact::Missed(by) if self.can_decide(by)) {
            start_election(self);
        }
    }
}

impl Leading<'_> {
    /// Records that `follower` has answered. The leader needs to know who can help it to commit,
    /// for check-quorum and before it changes the members.
    pub(crate) fn count_answer(&mut self, follower: ReplicaId) {
        if self.policy.counts_answers() {
            self.leader.heard = self.leader.heard.with(follower);
        }
    }

    /// Check-quorum: the leader steps down unless a majority has answered it since the last check.
    /// Its heartbeats then stop, so that the followers time out and can elect another leader.
    ///
    /// # Core rule 2.8: On timer `CheckQuorum`, at a leader
    /// 1. If the leader and the followers in `heard` are a majority, clear `heard` and arm
    ///    `CheckQuorum`.
    /// 2. Otherwise step down: become a follower, clear `leader`, and arm `Suspect`. Without this
    ///    step, followers that still receive heartbeats would refuse every pre-vote, although the
    ///    leader cannot commit.
    pub(crate) fn on_check_quorum(&mut self) {
        let heard = std::mem::replace(&mut self.leader.heard, ReplicaSet::EMPTY).with(self.me);
        if self.can_decide(heard) || !self.policy.has(Safeguard::UnheardLeaderLeaves) {
            return self.effects.arm.push(Timer::CheckQuorum);
        }
        self.step_down(None);
    }
}
