//! Defines the postconditions that each step of a replica must satisfy. They add requirements that
//! the safety theorems do not make. They say which replicas the step must send messages to, what
//! those messages must carry, and which timers it must arm. Any correct variant of the protocol
//! satisfies them, whereas the test vectors record the exact outputs of this implementation.

mod election;
mod following;
mod leading;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Epoch, Outcome, ReplicaId, ReplicaSet};

use crate::check::predicates::{leads, voter};
use crate::{Election, Message, Replica, SingleLeader, Timer};

type Verdict = Result<(), String>;

/// A step of a replica that runs before and after it.
struct Postconditions<'a> {
    step: &'a Handled<'a, SingleLeader>,
    policy: &'a SingleLeader,
    was: &'a Replica,
    is: &'a Replica,
}

/// Whether `step` does what the rules demand, with any settings.
pub(super) fn are_done(step: &Handled<'_, SingleLeader>) -> Verdict {
    let Some((was, is)) = step.replicas().and_then(|(was, is)| voter(was).zip(voter(is))) else {
        return Ok(());
    };
    let postconditions = Postconditions { step, policy: step.protocol, was, is };
    if let Some((from, message)) = step.message().filter(|(from, _)| *from != step.me) {
        if postconditions.is_from_a_stranger(from, message) {
            return Ok(());
        }
        if is_stale(message, was) {
            return postconditions.ignores();
        }
        postconditions.observes(from, message)?;
        postconditions.follows(from, message)?;
    }
    if let Some(Input::Request { from, request }) = step.input {
        let reply = step.reply_to(*from, request.id);
        demand(leads(was) || reply.is_some(), "answer a client")?;
        let has_copy = was.recovering.is_none() && was.members.contains(step.me);
        let refuses = reply.is_some_and(|it| matches!(it.outcome, Outcome::Refused(_)));
        demand(
            leads(was) || has_copy || refuses,
            "serve no client from a copy that is not kept up to date",
        )?;
    }
    postconditions.keeps_what_it_needs()?;
    postconditions.elects()?;
    postconditions.leads()
}

/// Whether `message` is of an epoch that `replica` has left.
pub(super) fn is_stale(message: &Message, replica: &Replica) -> bool {
    epoch_of(message).is_some_and(|epoch| epoch < replica.durable.epoch)
}

const fn epoch_of(message: &Message) -> Option<Epoch> {
    match *message {
        Message::Append { epoch, .. }
        | Message::Appended { epoch, .. }
        | Message::NotAppended { epoch, .. }
        | Message::Snapshot { epoch, .. }
        | Message::RequestVote { epoch, .. }
        | Message::Vote { epoch, .. }
        | Message::Confirm { epoch, .. }
        | Message::Confirmed { epoch, .. }
        | Message::AppendedInDoubt { epoch, .. }
        | Message::Remind { epoch, .. }
        | Message::Readmit { epoch, .. }
        | Message::NewerEpoch { epoch }
        | Message::PreVote { epoch, .. }
        | Message::PreVoted { epoch }
        | Message::TakeOver { epoch, .. } => Some(epoch),
        Message::Propose { .. } | Message::Register { .. } | Message::Announce(_) => None,
    }
}

/// Whether its receiver may count `message` towards a majority.
const fn agrees(message: &Message) -> bool {
    matches!(
        message,
        Message::Appended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::Vote { granted: true, .. }
            | Message::PreVoted { .. }
            | Message::Confirmed { .. }
    )
}

impl Postconditions<'_> {
    /// The other members by its log.
    fn others(&self) -> ReplicaSet {
        self.is.durable.members().without(self.step.me)
    }

    /// Whether each of `receivers` is sent such a message.
    fn sends(&self, receivers: ReplicaSet, is_it: impl Fn(&Message) -> bool) -> bool {
        receivers.iter().all(|to| self.step.sent_to(to).any(&is_it))
    }

    fn keeps_what_it_needs(&self) -> Verdict {
        let Self { step, policy, was, is } = *self;
        let (log, base) = (&is.durable.log, is.durable.log.base());
        if policy.without_data().contains(step.me) {
            let is_empty =
                log.entries().is_empty() && is.durable.snapshot.registers().next().is_none();
            return demand(is_empty, "stay without data");
        }
        let applied = is.exposed.applied.position;
        let is_due = applied > was.exposed.applied.position
            && policy.compact_after.is_some_and(|limit| applied.0 - base.position.0 >= limit)
            && base == was.durable.log.base()
            && policy.ack_timeout != crate::AckTimeout::Expose
            && !policy.is_joint(is, applied);
        demand(!is_due || is.compacts_to.is_some(), "choose its next snapshot")?;
        let compacts = base.position > was.durable.log.base().position
            && was.durable.log.agrees_with(base) == Some(true);
        demand(!compacts || !policy.is_joint(was, base.position), "keep a joint change in its log")
    }

    fn ignores(&self) -> Verdict {
        demand(self.was == self.is, "keep its state on a message of an earlier epoch")?;
        demand(
            !self.step.armed.contains(&Timer::Suspect),
            "leave its election timeout unchanged on a message of an earlier epoch",
        )?;
        demand(
            !self.step.sent.iter().any(|(_, sent)| agrees(sent)),
            "agree to no message of an earlier epoch",
        )
    }

    /// Whether `message` comes from a leader that no majority has elected, and that is no member by
    /// the replica's log. Whether to follow it is left to the guarantees.
    fn is_from_a_stranger(&self, from: ReplicaId, message: &Message) -> bool {
        let is_chosen = self.policy.elects_by_majority() || self.policy.controller().is_some();
        let is_from_leader = matches!(
            message,
            Message::Append { .. } | Message::Snapshot { .. } | Message::Confirm { .. }
        );
        is_from_leader && !is_chosen && !self.was.members.contains(from)
    }

    fn observes(&self, from: ReplicaId, message: &Message) -> Verdict {
        let binds = match message {
            Message::RequestVote { .. } | Message::PreVote { .. } => {
                self.policy.elects_by_majority()
                    && self.may_vote()
                    && self.was.members.contains(from)
            }
            Message::TakeOver { .. } => self.policy.elects_by_majority(),
            Message::Vote { incarnation, .. } => *incarnation == self.was.durable.incarnation,
            Message::NewerEpoch { .. } => {
                self.was.members.contains(from) && self.was.members.contains(self.step.me)
            }
            other => !matches!(other, Message::Remind { .. } | Message::Readmit { .. }),
        };
        let epoch = epoch_of(message).filter(|_| binds);
        demand(epoch.is_none_or(|epoch| self.is.durable.epoch >= epoch), "adopt a later epoch")
    }

    /// Whether followers suspect their leader.
    const fn has_election_timeouts(&self) -> bool {
        !matches!(self.policy.election, Election::Never | Election::Appointed { .. })
    }
}
