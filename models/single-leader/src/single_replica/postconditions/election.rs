//! Checks what a replica must have done after each step of an election by majority.

use holdfast_cluster::demand;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::check::predicates::{is_promised, leads};
use crate::{Contact, Election, Message, Role, Timer};

impl Postconditions<'_> {
    pub(super) fn elects(&self) -> Verdict {
        let Self { step, policy, was, is } = *self;
        if !policy.elects_by_majority() {
            return Ok(());
        }
        let has_cause = match step.input {
            Some(Input::Timeout(Timer::Suspect)) if !leads(was) => self.times_out()?,
            Some(&Input::Message { from, message: Message::PreVoted { epoch } }) => {
                self.counts(from, epoch)?
            }
            Some(&Input::Message { message: Message::TakeOver { epoch, last }, .. }) => {
                self.takes_over(epoch, last)?
            }
            Some(&Input::Message { from, message: Message::PreVote { epoch, last } }) => {
                return self.grants_pre_vote(from, epoch, last);
            }
            Some(Input::Message { .. } | Input::Request { .. } | Input::Timeout(_)) | None => false,
        };
        if !self.starts_election() {
            return Ok(());
        }
        demand(has_cause && self.may_start_election(), "wait for its turn to start an election")?;
        let request = Message::RequestVote {
            epoch: is.durable.epoch,
            last: was.durable.log.last_id(),
            incarnation: is.durable.incarnation,
        };
        demand(self.sends(self.asked(), |it| *it == request), "ask every voter")?;
        demand(step.armed.contains(&Timer::Suspect), "arm its election timeout")
    }

    pub(super) fn may_vote(&self) -> bool {
        self.was.recovering.is_none()
            && !is_promised(self.policy, self.was, self.step.before.reading())
    }

    /// The voters, and the replicas whose removal may be undone.
    fn asked(&self) -> ReplicaSet {
        self.policy.voters(self.was).union(self.was.awaiting_removal()).without(self.step.me)
    }

    /// Whether it is no outsider, and keeps data.
    fn could_lead(&self) -> bool {
        let (me, was) = (self.step.me, self.was);
        let known =
            self.policy.voters(was).union(was.exposed.members).union(was.awaiting_removal());
        known.difference(self.policy.without_data()).contains(me)
    }

    fn may_start_election(&self) -> bool {
        // A pre-vote was granted before a later lease or recovery.
        self.could_lead() && (self.may_vote() || matches!(self.was.contact, Contact::Missed(_)))
    }

    fn starts_election(&self) -> bool {
        self.is.durable.epoch > self.was.durable.epoch && self.is.durable.vote == Some(self.step.me)
    }

    /// Returns whether the timeout lets it stand.
    fn times_out(&self) -> Result<bool, String> {
        let Self { step, policy, was, is } = *self;
        if !self.could_lead() {
            return demand(is.contact == Contact::None, "stop treating its leader as alive")
                .map(|()| false);
        }
        demand(step.armed.contains(&Timer::Suspect), "arm its election timeout")?;
        let me = ReplicaSet::EMPTY.with(step.me);
        let is_due = self.may_vote()
            && (policy.election == Election::Majority || policy.can_decide(was, me));
        demand(!is_due || self.starts_election(), "start an election")?;
        let question =
            Message::PreVote { epoch: was.durable.epoch, last: was.durable.log.last_id() };
        let asks = self.sends(self.asked(), |it| *it == question)
            && matches!(is.contact, Contact::Missed(_));
        demand(is_due || !self.may_vote() || asks, "ask every voter for a pre-vote")?;
        Ok(is_due)
    }

    /// Returns whether the pre-vote completes a majority.
    fn counts(&self, voter: ReplicaId, epoch: Epoch) -> Result<bool, String> {
        let Contact::Missed(by) = self.was.contact else { return Ok(false) };
        let is_current = epoch == self.was.durable.epoch;
        let is_enough = is_current && self.policy.can_decide(self.was, by.with(voter));
        let is_counted = if is_enough {
            self.starts_election()
        } else {
            self.is.contact == Contact::Missed(by.with(voter))
        };
        demand(!is_current || is_counted, "count a pre-vote").map(|()| is_enough)
    }

    /// Returns whether the request lets it stand.
    fn takes_over(&self, epoch: Epoch, last: LogId) -> Result<bool, String> {
        let follows = self.was.role == Role::Follower || epoch > self.was.durable.epoch;
        let is_due = follows
            && self.could_lead()
            && self.may_vote()
            && self.was.durable.log.last_id() >= last;
        demand(!is_due || self.starts_election(), "take over").map(|()| is_due)
    }

    fn grants_pre_vote(&self, from: ReplicaId, epoch: Epoch, last: LogId) -> Verdict {
        let was = self.was;
        let has_a_leader =
            epoch == was.durable.epoch && (leads(was) || was.contact == Contact::Heard);
        let is_due = self.may_vote() && !has_a_leader && last >= was.durable.log.last_id();
        let grants = self.step.sent_to(from).any(|it| *it == Message::PreVoted { epoch });
        demand(
            grants == is_due,
            "grant a pre-vote exactly if it no longer hears from the leader and would vote for the candidate",
        )
    }
}
