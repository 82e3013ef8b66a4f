//! Pre-vote and check-quorum: a leader stays exactly while a majority hears it, and it hears a majority.
//!
//! A replica that misses the leader asks whether others do, before it raises its epoch (pre-vote; Ongaro,
//! *Consensus*, 2014, §9.6). Those that hear the leader do not agree. So a leader that is heard and hears no follower would
//! stay for ever, unless it steps down by itself (check-quorum, §6.2). Each of the rules does harm without the others.

use crate::machine::turn::Leading;
use crate::machine::turn::Turn;
use crate::{Contact, Election, Message, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, LogMark, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// The leader of this epoch is there.
    pub(crate) fn hear_leader(&mut self) {
        if self.policy.election == Election::PreVote {
            self.replica.contact = Contact::Heard;
        }
    }

    /// Election timeout: asks the others whether they miss the leader, too.
    pub(crate) fn ask_for_pre_votes(&mut self) {
        // A candidate without enough votes begins anew, in the same epoch.
        self.replica.role = Role::Follower;
        self.replica.contact = Contact::Missed(ReplicaSet::EMPTY.with(self.me));
        let epoch = self.replica.durable.epoch;
        let last = self.replica.durable.log.last_mark();
        for member in self.others().union(self.leaving()).without(self.me).iter() {
            self.send(member, Message::PreVote { epoch, last });
        }
        self.effects.arm.push(Timer::Suspect);
        self.count_pre_votes();
    }

    /// Handles the question of a follower that misses the leader.
    ///
    /// It spreads its epoch, as every message does: otherwise a long log of an older epoch and a short one of a newer
    /// epoch would refuse each other for ever. A replica whose own elections begin without a pre-vote agrees whether it
    /// hears the leader or not, so that the two policies work together.
    ///
    /// # Rule 2.2: On message `PreVote`
    /// 1. Answer `PreVoted`, unless it leads, `contact` is `Heard`, or its last mark is above `m.last`.
    ///
    /// On the first page.
    pub(crate) fn on_pre_vote(&mut self, from: ReplicaId, epoch: Epoch, last: LogMark) {
        self.tell_epoch(from, epoch);
        if !self.policy.elects_by_majority()
            || self.has_promised()
            || self.keeps_back(Safeguard::NoVoteInDoubt)
            || !self.observe_epoch(epoch)
        {
            // ignored: it would not vote, or the epoch has passed.
            return;
        }
        let leads = matches!(self.replica.role, Role::Leader(_));
        let hears = leads || self.replica.contact == Contact::Heard;
        let keeps_leader = hears && self.policy.has(Safeguard::HeardLeaderKept);
        if !keeps_leader && self.is_up_to_date(last) {
            self.send(from, Message::PreVoted { epoch });
        }
    }

    /// Handles the answer of a member that misses the leader, too.
    ///
    /// # Rule 2.3: On message `PreVoted`
    /// 1. While `contact` is `Missed`, count the sender. With a majority, itself included, *stand*.
    ///
    /// On the first page.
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
            self.ask_for_votes(self.voters());
        }
    }
}

impl Leading<'_> {
    /// A follower answers this leader.
    pub(crate) fn count_answer(&mut self, follower: ReplicaId) {
        if self.policy.counts_answers() {
            self.leader.heard = self.leader.heard.with(follower);
        }
    }

    /// A leader that no majority has answered since the last time steps down. Its followers then miss it.
    ///
    /// # Rule 2.8: On timer `CheckQuorum`, at a leader
    /// 1. If `heard` and itself are a majority, clear `heard` and arm the timer. Otherwise become a follower of no
    ///    leader, and arm `Suspect`.
    ///
    /// On the first page.
    pub(crate) fn on_check_quorum(&mut self) {
        let heard = std::mem::replace(&mut self.leader.heard, ReplicaSet::EMPTY).with(self.me);
        if self.can_decide(heard) || !self.policy.has(Safeguard::UnheardLeaderLeaves) {
            return self.effects.arm.push(Timer::CheckQuorum);
        }
        self.step_down(None);
    }
}
