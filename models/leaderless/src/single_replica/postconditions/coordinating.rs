//! Defines the postconditions that each step of a coordinator must satisfy in the single-replica
//! check.

use holdfast_cluster::demand;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, Refusal, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::{
    Agreement, Fallback, Message, PartialWrite, Pending, Stage, Tag, Timer, Versions, Wanted,
};

/// The replicas whose answers count for a stage.
pub(in crate::single_replica) fn counted(stage: &Stage) -> ReplicaSet {
    match stage {
        Stage::Asking { answers } | Stage::Preparing { promises: answers, .. } => {
            answers.keys().copied().collect()
        }
        Stage::Storing { holders, .. }
        | Stage::Accepting { accepted: holders, .. }
        | Stage::Settling { holders, .. } => *holders,
        Stage::Gathering { pieces, .. } => pieces.keys().copied().collect(),
    }
}

/// The message of a stage to the homes.
fn question(tag: Tag, key: &Key, stage: &Stage) -> Option<Message> {
    let key = key.clone();
    match stage {
        Stage::Asking { .. } => Some(Message::Ask { tag, key }),
        Stage::Storing { register, .. } => {
            Some(Message::Store { tag, key, register: register.clone() })
        }
        Stage::Preparing { ballot, .. } => Some(Message::Prepare { tag, key, ballot: *ballot }),
        Stage::Accepting { register, .. } => {
            Some(Message::Propose { tag, key, register: register.clone() })
        }
        Stage::Gathering { .. } | Stage::Settling { .. } => None,
    }
}

/// Whether `message` answers `question`.
fn answers(message: &Message, question: &Message) -> bool {
    match (question, message) {
        (Message::Ask { tag, .. }, Message::Answer { tag: of, .. }) => tag == of,
        (Message::Store { tag, register, .. }, Message::Stored { tag: of, versions }) => {
            tag == of && register.versions() == *versions
        }
        (
            Message::Prepare { tag, ballot, .. },
            Message::Promise { tag: of, ballot: promised, .. },
        ) => (tag, ballot) == (of, promised),
        (Message::Propose { tag, register, .. }, Message::Accepted { tag: of, ballot }) => {
            tag == of && register.versions() == [*ballot]
        }
        _ => false,
    }
}

impl Postconditions<'_> {
    pub(super) fn coordinates(&self) -> Verdict {
        if let Some(Input::Request { from, request }) = self.step.input {
            let author = Author { client: *from, request: request.id };
            let last =
                self.was.answered.get(from).filter(|last| {
                    last.request >= request.id && self.was.durable.recovering.is_none()
                });
            let (reply, waits) =
                (self.step.reply_to(*from, request.id), self.is.pending.contains_key(&author));
            let is_right = match last {
                _ if self
                    .was
                    .pending
                    .keys()
                    .any(|it| it.client == *from && it.request >= request.id) =>
                {
                    self.was == self.is && reply.is_none()
                }
                Some(last) => {
                    self.was == self.is && reply == Some(last).filter(|it| it.request == request.id)
                }
                None => waits != reply.is_some(),
            };
            demand(is_right, "execute a request only once, and resend its reply to a duplicate")?;
        }
        self.was.pending.iter().try_for_each(|(author, it)| self.goes_on(*author, it))?;
        self.is.pending.iter().try_for_each(|(author, it)| self.asks(*author, it))
    }

    const fn tag(&self, author: Author) -> Tag {
        Tag { author, incarnation: self.was.durable.incarnation, homes: self.was.durable.homes }
    }

    fn question(&self, author: Author, pending: &Pending) -> Option<Message> {
        question(self.tag(author), pending.operation.key()?, &pending.stage)
    }

    /// The homes that a stage is for, and how many of them have to answer.
    fn quorum(&self, key: &Key, stage: &Stage) -> (ReplicaSet, usize) {
        let (homes, policy) = (self.policy.homes(key), self.policy);
        match stage {
            Stage::Storing { wanted: Wanted::All(homes), .. } => (*homes, homes.len()),
            Stage::Storing { .. } | Stage::Accepting { .. } => (homes, policy.write_quorum.into()),
            _ => (homes, policy.read_quorum.into()),
        }
    }

    /// A stage begins with a message to every home, which `Resend` repeats to the silent ones.
    fn asks(&self, author: Author, pending: &Pending) -> Verdict {
        let (Some(key), Some(question)) = (pending.operation.key(), self.question(author, pending))
        else {
            return Ok(());
        };
        let (homes, _) = self.quorum(key, &pending.stage);
        let is_new =
            self.was.pending.get(&author).and_then(|was| self.question(author, was)).as_ref()
                != Some(&question);
        if is_new {
            let has_timers = [Timer::Resend, Timer::Deadline]
                .iter()
                .all(|timer| self.step.armed.contains(timer));
            let counts_itself = counted(&pending.stage)
                .is_subset(homes.intersection(ReplicaSet::EMPTY.with(self.step.me)));
            demand(
                self.step.tells(homes.iter(), &question) && has_timers && counts_itself,
                "ask every replica of the key, and wait for them",
            )?;
            if let Stage::Storing { register, .. } | Stage::Accepting { register, .. } =
                &pending.stage
                && counted(&pending.stage).contains(self.step.me)
            {
                self.holds(key, register)?;
            }
        }
        let repeats = matches!(self.step.input, Some(Input::Timeout(Timer::Resend)));
        demand(
            !repeats
                || self.step.tells(homes.difference(counted(&pending.stage)).iter(), &question),
            "ask the replicas that have not answered again",
        )
    }

    /// A request counts exactly the answers to its present question, and goes on exactly with a
    /// quorum of them.
    fn goes_on(&self, author: Author, pending: &Pending) -> Verdict {
        let (Some(key), Some(question)) = (pending.operation.key(), self.question(author, pending))
        else {
            return Ok(());
        };
        let (now, reply) =
            (self.is.pending.get(&author), self.step.reply_to(author.client, author.request));
        demand(now.is_some() != reply.is_some(), "end a request exactly with its reply")?;
        let stays = now
            .filter(|now| self.question(author, now).as_ref() == Some(&question))
            .map(|now| counted(&now.stage));
        let outcome = reply.map(|reply| &reply.outcome);
        let (from, message) = match self.step.input {
            Some(Input::Timeout(Timer::Deadline)) => {
                return self.gives_up(pending, outcome, self.policy.partial);
            }
            Some(Input::Message { from, message }) => (*from, message),
            Some(Input::Timeout(_) | Input::Request { .. }) | None => return Ok(()),
        };
        if let Message::Preempted { tag, ballot, .. } = *message
            && (answers(&Message::Accepted { tag, ballot }, &question)
                || question == Message::Prepare { tag, key: key.clone(), ballot })
        {
            return self.gives_up(pending, outcome, PartialWrite::Indeterminate);
        }
        let mut heard = counted(&pending.stage);
        match message {
            Message::Kept { .. } => return Ok(()),
            Message::Disregard(_) if !matches!(pending.stage, Stage::Asking { .. }) => {
                return demand(
                    stays == Some(heard.without(from)),
                    "stop counting the answers of a recovering replica",
                );
            }
            _ if !answers(message, &question) => {
                return demand(stays == Some(heard), "ignore a response to another request");
            }
            _ => heard = heard.with(from),
        }
        let (homes, needed) = self.quorum(key, &pending.stage);
        let is_plain =
            matches!(pending.operation, Operation::Write { .. } | Operation::Delete { .. });
        let is_for_paxos = self.policy.agreement == Agreement::Everything
            || self.policy.agreement == Agreement::Conditional && !is_plain;
        let enough = match &pending.stage {
            Stage::Asking { .. } if self.policy.reads_from_stand_ins() && !is_for_paxos => heard,
            Stage::Storing { hinted, wanted: Wanted::Homes(_), .. }
                if self.policy.fallback == Fallback::CountsForWrites =>
            {
                heard.union(*hinted).intersection(homes)
            }
            _ => heard.intersection(homes),
        };
        let may_wait = matches!(
            (self.policy.versions, &pending.stage),
            (Versions::CommitWait { .. }, Stage::Storing { .. })
        );
        let is_right =
            if enough.len() < needed { stays == Some(heard) } else { stays.is_none() || may_wait };
        demand(is_right, "proceed exactly when it has a quorum")?;
        let has_lost_a_value = matches!(pending.operation, Operation::Take { .. });
        let gives_up = outcome == Some(&Outcome::Refused(Refusal::Unavailable))
            || outcome == Some(&Outcome::Indeterminate) && !has_lost_a_value;
        demand(!gives_up, "answer with a quorum's result")
    }

    fn gives_up(
        &self,
        pending: &Pending,
        outcome: Option<&Outcome>,
        partial: PartialWrite,
    ) -> Verdict {
        let has_written = pending.operation.is_update()
            && matches!(pending.stage, Stage::Storing { .. } | Stage::Accepting { .. });
        let is_open = has_written && partial == PartialWrite::Indeterminate;
        let right =
            if is_open { Outcome::Indeterminate } else { Outcome::Refused(Refusal::Unavailable) };
        // Without a reply, its time is not up yet.
        let clock_went_back = pending.since > Some(self.step.before.reading());
        let is_early = outcome.is_none()
            && (clock_went_back || self.policy.patience.is_some_and(|it| it.deadline > 0));
        demand(
            is_early || outcome == Some(&right),
            "report whether a request that it abandons may have an effect",
        )
    }
}
