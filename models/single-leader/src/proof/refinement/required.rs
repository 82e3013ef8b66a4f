//! Finds the actions that a replica is required to take on an input (`obliged` in the code), but
//! has not taken in its step. A replica may omit such an action only if the action's precondition
//! (its guard) is false.

use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Epoch, LogId, LogPosition, Outcome, Refusal, ReplicaId, ReplicaSet,
};
use holdfast_prove::refinement::{Side, Thing};

use super::registry::is_stopped;
use super::things::id_at;
use super::{Step, Theorem};
use crate::check::predicates::{is_promised, replay};
use crate::{Contact, Election, Leader, Message, Timer};

impl Step<'_, '_> {
    pub(super) fn omissions(&mut self) {
        if self.is.replica.is_none() {
            return;
        }
        match self.message {
            Some((from, Message::RequestVote { epoch, last, .. })) => {
                self.omit_vote(from, *epoch, *last)
            }
            Some((from, Message::Vote { granted: true, incarnation, .. }))
                if *incarnation == self.was.durable.incarnation =>
            {
                self.omit_victory(from)
            }
            Some((_, Message::Append { epoch, .. })) => self.omit_reception(*epoch, false),
            Some((_, Message::Snapshot { epoch, .. })) => self.omit_reception(*epoch, true),
            Some((_, Message::Confirm { epoch, round, .. })) => {
                self.omit_confirmation(*epoch, *round)
            }
            Some(_) | None => {}
        }
        self.omit_candidacy();
        if let (Some(was), Some(is)) = (self.was.leader(), self.is.leader())
            && self.keeps_leading()
        {
            self.omit_append();
            if !is_stopped(self.step.protocol, is) {
                self.omit_commits(was);
            }
            self.omit_answers(was, is);
            self.omit_returns(was, is);
        }
    }

    #[track_caller]
    fn omit(&mut self, action: &str, arguments: &[Thing]) {
        self.things.account.omit(action, &[&[self.things.me], arguments].concat());
    }

    fn has_sent(&self, is_it: impl Fn(&Message) -> bool) -> bool {
        self.step.sent.iter().any(|(_, message)| is_it(message))
    }

    /// Whether a lease keeps it from voting, of which the theorems know nothing.
    fn is_bound(&self) -> bool {
        self.was
            .replica
            .is_some_and(|it| is_promised(self.step.protocol, it, self.step.before.reading()))
    }

    /// A member stands at its timeout; with pre-vote, once a majority misses the leader.
    fn omit_candidacy(&mut self) {
        let (policy, Some(was)) = (self.step.protocol, self.was.replica) else { return };
        let is_due = match (self.step.input, was.contact) {
            (Some(Input::Timeout(Timer::Suspect)), _) => {
                policy.election == Election::Majority
                    && self.was.leader().is_none()
                    && !self.is_bound()
            }
            (
                Some(Input::Message { from, message: Message::PreVoted { epoch } }),
                Contact::Missed(by),
            ) => *epoch == was.durable.epoch && policy.can_decide(was, by.with(*from)),
            _ => false,
        };
        if is_due && was.durable.members().contains(self.step.me) {
            let epoch = self.things.epoch(was.durable.epoch.next());
            let last = self.things.entry(was.durable.log.last_id());
            self.omit("stand", &[epoch, last]);
        }
    }

    fn omit_vote(&mut self, candidate: ReplicaId, epoch: Epoch, last: LogId) {
        let votes = self.has_sent(|it| matches!(it, Message::Vote { granted: true, .. }));
        if !votes && !self.is_bound() && self.things.theorem != Theorem::InSyncSet {
            let things = &mut *self.things;
            let (candidate, epoch) = (things.replica(candidate), things.epoch(epoch));
            let (theirs, own) = (things.entry(last), things.entry(self.was.durable.log.last_id()));
            self.omit("vote", &[candidate, epoch, theirs, own]);
        }
    }

    fn omit_victory(&mut self, voter: ReplicaId) {
        let Some(votes) = self.was.votes().filter(|_| self.is.leader().is_none()) else { return };
        let (was, things) = (self.was.durable, &mut *self.things);
        let (epoch, last) = (things.epoch(was.epoch), things.entry(was.log.last_id()));
        let quorum = things.quorum(votes.with(voter), was, was.log.last_id());
        let action = match things.theorem {
            Theorem::Raft => "count",
            Theorem::ReplicatedLog | Theorem::JointConsensus => "win",
            Theorem::RaftRecovery => "lead",
            Theorem::InSyncSet | Theorem::Synchronous => return,
        };
        self.omit(action, &[epoch, quorum, last]);
    }

    /// A follower takes entries that continue its log, or that come with a snapshot. It
    /// acknowledges those that it has.
    fn omit_reception(&mut self, epoch: Epoch, is_whole: bool) {
        let Some(heard) = &self.heard else { return };
        let (first, last, is) = (heard.0[0], heard.0[heard.0.len() - 1], self.is.durable);
        let is_compacted = last.position < is.log.base().position;
        let continues = is_whole || self.things.precedes(first, self.was.durable.log.last_id());
        let own = if is_compacted && last != LogId::default() { is.log.base() } else { last };
        let things = &mut *self.things;
        let (epoch, entry, own) = (things.epoch(epoch), things.entry(last), things.entry(own));
        if continues && !is_compacted {
            self.omit("receive", &[epoch, entry]);
        }
        if !self.has_sent(
            |it| matches!(it, Message::Appended { position, .. } if *position >= last.position),
        ) {
            self.omit("acknowledge", &[epoch, entry, own]);
        }
        if let Some(nonce) = self.is.nonce {
            let arguments = self.things.rejoining(self.is, nonce);
            if self.has_sent(|it| matches!(it, Message::AppendedInDoubt { .. })) {
                self.omit("rejoin", &arguments);
            }
        }
    }

    fn omit_confirmation(&mut self, epoch: Epoch, round: u64) {
        let confirms = self.has_sent(
            |it| matches!(it, Message::Confirmed { round: given, .. } if *given == round),
        );
        if !confirms && self.things.theorem.has_reads() {
            let (epoch, round) = (self.things.epoch(epoch), self.things.round(round));
            self.omit("confirm", &[epoch, round]);
        }
    }

    /// A leader appends a new update of data, unless its settings let it refuse.
    fn omit_append(&mut self) {
        let Some(Input::Request { from, request }) = self.step.input else { return };
        let (was, is, last) = (self.was.durable, self.is.durable, self.was.durable.log.last_id());
        let is_known =
            replay(was, last.position).answered(*from).is_some_and(|it| it.request >= request.id);
        let refusal = self.step.reply_to(*from, request.id).map(|reply| &reply.outcome);
        let may_refuse =
            self.step.protocol.lag_limit.is_some() || self.things.theorem == Theorem::InSyncSet;
        let is_excused = match refusal {
            Some(Outcome::Refused(Refusal::Unavailable)) => may_refuse,
            _ => {
                replay(was, last.position).after(&request.operation).1
                    == Outcome::Refused(Refusal::Unsupported)
            }
        };
        let is_update = request.operation.is_update() && request.operation.concerns_data();
        if is_update && !is_known && !is_excused && is.log.last_id() == last {
            let things = &mut *self.things;
            let new = things.entry(LogId { epoch: is.epoch, position: last.position.next() });
            // The request is new, so it is no duplicate.
            things.account.show(Side::Before, "blank", &[new]);
            let (epoch, last) = (things.epoch(is.epoch), things.entry(last));
            self.omit("append", &[epoch, last, new]);
        }
    }

    /// A leader commits when an acknowledgement completes a quorum.
    fn omit_commits(&mut self, was: &Leader) {
        let (me, is) = (self.step.me, self.is.durable);
        let Some((from, &Message::Appended { epoch, position, incarnation })) = self.step.message()
        else {
            return;
        };
        let is_current =
            from == me || was.followers.get(&from).is_some_and(|it| it.incarnation <= incarnation);
        let Some(committed) = self.is.committed().filter(|_| is_current && epoch == is.epoch)
        else {
            return;
        };
        let last = is.log.last_id();
        for position in (committed.position.0 + 1..=position.0).map(LogPosition) {
            let Some(log_id) = id_at(is, position) else { continue };
            let is_unheard =
                self.step.protocol.awaits_own_disk() && from != me && was.synced < position;
            let holders = self.holders(position);
            // It also waits for a member that is returning to the in-sync set. Should that one fall
            // silent, it is evicted like any other.
            let learners = self.is.leader().map_or(ReplicaSet::EMPTY, |it| it.learners);
            if !learners.intersection(is.members()).is_subset(holders) {
                return;
            }
            let holders = if is_unheard { holders.without(me) } else { holders };
            let things = &mut *self.things;
            let (epoch, quorum) = (things.epoch(is.epoch), things.quorum(holders, is, last));
            let (entry, last) = (things.entry(log_id), things.entry(last));
            self.omit("commit", &[epoch, entry, quorum, last]);
        }
    }

    /// A client is answered once its entry is decided. A joint change is answered when it has
    /// ended.
    fn omit_answers(&mut self, was: &Leader, is: &Leader) {
        let durable = self.is.durable;
        for update in was.pending.iter().chain(&is.pending) {
            let is_latest =
                is.tip.answered(update.client).is_some_and(|it| it.request == update.request);
            let waits =
                self.step.protocol.changes_jointly() && durable.changes_members(update.position);
            if is_latest && !waits && self.step.reply_to(update.client, update.request).is_none() {
                let entry = self.things.entry_of(durable, update.client, update.request);
                self.omit("answer", &[entry]);
            }
        }
    }

    /// A read is answered once its round is confirmed.
    fn omit_returns(&mut self, was: &Leader, is: &Leader) {
        let Some(committed) = self.is.committed().filter(|_| self.things.theorem.has_reads())
        else {
            return;
        };
        for read in was.reads.iter().chain(&is.reads) {
            if self.step.reply_to(read.client, read.request).is_none() {
                let arguments = self.returning(read.client, read.request, committed.position);
                self.omit("return", &arguments);
            }
        }
    }
}
