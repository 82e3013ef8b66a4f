//! Checks what a leader must have done after each of its steps.

use holdfast_cluster::demand;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    ClientId, Log, LogPosition, Operation, ReplicaId, ReplicaSet, Request, RequestId,
};

use super::{Postconditions, Verdict};
use crate::{
    AckRule, Leader, Message, Persistence, Progress, ReadRule, Rejoin, Role, Timer, Visibility,
};

impl Postconditions<'_> {
    pub(super) fn leads(&self) -> Verdict {
        let same_epoch = self.was.durable.epoch == self.is.durable.epoch;
        let was = if let Role::Leader(was) = &self.was.role {
            Some(&**was).filter(|_| same_epoch)
        } else {
            None
        };
        let Role::Leader(is) = &self.is.role else {
            return was.map_or(Ok(()), |was| self.leaves(was));
        };
        self.step.sent.iter().try_for_each(|(to, message)| self.copies_its_log(*to, message))?;
        let Some(was) = was else { return Ok(()) };
        self.confirms(is)?;
        self.times_acknowledgements((was, is))?;
        self.times_learners((was, is))?;
        match self.step.input {
            Some(Input::Timeout(Timer::Heartbeat)) => self.beats(was),
            Some(Input::Timeout(Timer::CheckQuorum)) => {
                let is_heard = self.policy.can_decide(self.was, was.heard.with(self.step.me));
                demand(is_heard && is.heard.is_empty(), "count the answers since the last check")
            }
            Some(Input::Message { from, message }) if *from != self.step.me => {
                self.needs_no_pause((was, is), *from, message)?;
                self.hears((was, is), *from, message)
            }
            Some(Input::Request { from, request }) => self.takes_up((was, is), *from, request),
            Some(Input::Message { .. } | Input::Timeout(_)) | None => Ok(()),
        }
    }

    /// The time limit for acknowledgements begins anew whenever the oldest waiting update changes.
    fn times_acknowledgements(&self, (was, is): (&Leader, &Leader)) -> Verdict {
        let is_new = match (was.pending.first(), is.pending.first()) {
            (Some(before), Some(oldest)) => before.position < oldest.position,
            (_, oldest) => oldest.is_some(),
        };
        let is_limited = self.policy.ack_timeout != crate::AckTimeout::Block;
        let is_armed = self.step.armed.contains(&Timer::AckTimeout);
        demand(!is_new || !is_limited || is_armed, "restart the timer for acknowledgements")
    }

    /// A learner is added only with the entries that were committed when its last round began.
    fn times_learners(&self, (was, is): (&Leader, &Leader)) -> Verdict {
        if !self.policy.checks_changes() {
            return Ok(());
        }
        let joining = is.learners.difference(self.is.members);
        let has_fired = matches!(self.step.input, Some(Input::Timeout(Timer::CatchUp)));
        let begins = !joining.is_subset(was.learners) || has_fired && !joining.is_empty();
        let is_timed =
            self.step.armed.contains(&Timer::CatchUp) && is.catch_up_to == self.is.commit_position;
        demand(!begins || is_timed, "time how long its learners take to catch up")?;
        let added = self.is.members.difference(self.was.members).intersection(was.learners);
        let has_caught_up =
            |id| self.policy.arbiters.contains(id) || was.matched(id) >= was.catch_up_to;
        demand(added.iter().all(has_caught_up), "add no learner that is an election timeout behind")
    }

    /// Under steady load, some entries are always on their way to a follower. That must not keep it
    /// out of the in-sync set, nor the leader asynchronous.
    fn needs_no_pause(
        &self,
        (was, is): (&Leader, &Leader),
        from: ReplicaId,
        message: &Message,
    ) -> Verdict {
        let Some(&Progress { matched, next, .. }) = is.followers.get(&from) else { return Ok(()) };
        let log = &self.is.durable.log;
        let is_close = matches!(message, Message::Appended { .. })
            && self.others().contains(from)
            && was.matched(from) < matched
            && log.base().position <= matched
            && log.last_position() < next;
        if !is_close {
            return Ok(());
        }
        let is_awaited = is.in_sync.union(is.learners).contains(from);
        demand(is_awaited, "wait for a follower that lacks only the entries in flight")?;
        let is_first = self.others().iter().all(|id| was.matched(id) <= was.matched(from));
        let is_enough = self.policy.ack == AckRule::Followers(1)
            && (matched <= is.synced || !self.policy.awaits_own_disk());
        demand(!(is_first && is_enough && is.degraded), "wait for acknowledgements again")
    }

    /// A leader gives up its epoch only unheard, removed, or to hand over.
    fn leaves(&self, was: &Leader) -> Verdict {
        let has_cause = match self.step.input {
            Some(Input::Timeout(Timer::CheckQuorum)) => {
                !self.policy.can_decide(self.was, was.heard.with(self.step.me))
            }
            Some(&Input::Timeout(Timer::HandOver(to))) => {
                let request = Message::TakeOver {
                    epoch: self.is.durable.epoch,
                    last: self.is.durable.log.last_id(),
                };
                self.step.sent_to(to).any(|it| *it == request)
            }
            _ => {
                !self.is.exposed.members.contains(self.step.me)
                    && self.sends(self.others(), carries_log)
            }
        };
        demand(has_cause, "keep leading")
    }

    fn copies_its_log(&self, to: ReplicaId, message: &Message) -> Verdict {
        let durable = &self.is.durable;
        let (previous, entries): (_, Vec<_>) = match message {
            Message::Append { previous, entries, .. } => (*previous, entries.iter().collect()),
            Message::Snapshot { snapshot, entries, .. } => {
                (snapshot.applied, entries.iter().collect())
            }
            _ => return Ok(()),
        };
        // Entries of this step may follow the message, or be compacted since.
        let is_copy = |log: &Log| {
            let own = (previous.position.0 + 1..).map(|at| log.get(LogPosition(at)));
            log.epoch_at(previous.position) == Some(previous.epoch)
                && own.zip(&entries).all(|(own, sent)| own == Some(*sent))
        };
        let is_changed = self.was.durable.log != durable.log && self.step.sent_to(to).count() > 1;
        let is_copied = is_copy(&durable.log) || is_copy(&self.was.durable.log) || is_changed;
        demand(is_copied, "send only entries of its log")
    }

    fn beats(&self, was: &Leader) -> Verdict {
        let (last, committed) = (self.was.durable.log.last_position(), self.is.commit_position);
        for to in self.others().union(was.learners).iter() {
            let known = was.followers.get(&to).map(|it| it.matched.max(it.held));
            let has_data = !self.policy.without_data().contains(to);
            let repeats = self.step.sent_to(to).any(|message| match message {
                Message::Append { previous, entries, commit, .. } => {
                    let end = previous.position.plus(entries.len());
                    let tells = self.policy.visibility == Visibility::Committed
                        || (committed.min(end)..=committed).contains(commit);
                    let goes_on =
                        |known| previous.position <= known && (end > known || known >= last);
                    tells && (!has_data || known.is_none_or(goes_on))
                }
                other => carries_log(other),
            });
            demand(repeats, "repeat what a follower has not acknowledged, with its commit index")?;
        }
        Ok(())
    }

    /// Reads wait for a round that has begun, and every heartbeat asks for it.
    fn confirms(&self, is: &Leader) -> Verdict {
        if self.policy.read != ReadRule::ReadIndex || is.reads.is_empty() {
            return Ok(());
        }
        demand(
            is.reads.iter().any(|read| read.round <= is.round),
            "begin a round of confirmations for a read",
        )?;
        let is_due = matches!(self.step.input, Some(Input::Timeout(Timer::Heartbeat)));
        let asks =
            |it: &Message| matches!(it, Message::Confirm { round, .. } if *round == is.round);
        demand(
            !is_due || self.sends(self.others(), asks),
            "ask every member to confirm its leadership",
        )
    }

    fn hears(&self, (was, is): (&Leader, &Leader), from: ReplicaId, message: &Message) -> Verdict {
        let (Some(&known), Some(&now)) = (was.followers.get(&from), is.followers.get(&from)) else {
            return Ok(());
        };
        match *message {
            Message::Appended { position, incarnation, .. } if incarnation >= known.incarnation => {
                let earlier = if incarnation == known.incarnation {
                    known.matched
                } else {
                    LogPosition::ZERO
                };
                demand(now.matched == earlier.max(position), "record an acknowledgement")?;
            }
            Message::AppendedInDoubt { incarnation, nonce, position, .. }
                if incarnation >= known.incarnation =>
            {
                let recorded = is.tip.answered(ClientId::of(from)).map(|last| last.request);
                demand(
                    recorded == Some(RequestId(nonce)) && now.held >= position,
                    "record in its log that a recovering follower has returned",
                )?;
                return demand(is.heard == was.heard, "not count a recovering follower's answer");
            }
            Message::NotAppended { resume, incarnation, .. } => {
                self.goes_back(from, known, (resume, incarnation))?
            }
            Message::Appended { .. } => {
                demand(now == known, "ignore an acknowledgement from before a restart")?;
            }
            Message::Confirmed { round, .. } => {
                demand(now.round == known.round.max(round), "record a read confirmation")?
            }
            _ => return Ok(()),
        }
        demand(!self.policy.counts_answers() || is.heard.contains(from), "count an answer")
    }

    fn goes_back(
        &self,
        from: ReplicaId,
        known: Progress,
        (resume, incarnation): (Option<LogPosition>, u64),
    ) -> Verdict {
        let mut sent = self.step.sent_to(from);
        let is_shorter = resume.is_some_and(|resume| resume < known.matched);
        if incarnation < known.incarnation || incarnation == known.incarnation && is_shorter {
            let (epoch, position) = (self.is.durable.epoch, known.matched);
            let reminder = Message::Remind { epoch, position, incarnation: known.incarnation };
            let forgets =
                [Persistence::LogOnly, Persistence::Nothing].contains(&self.policy.persistence);
            let is_due = forgets
                && incarnation == known.incarnation
                && self.policy.without_data().is_empty();
            demand(
                !is_due || self.step.sent_to(from).any(carries_log),
                "replace what a deposed leader may have sent to a follower that has restarted",
            )?;
            let is_done = resume.is_none() && self.policy.rejoin == Rejoin::Trusted
                || sent.any(|it| *it == reminder);
            return demand(is_done, "remind a follower that claims less than it has acknowledged");
        }
        let reminds = self.step.sent_to(from).any(|it| matches!(it, Message::Remind { .. }));
        demand(!reminds, "trust a follower that claims all that it has acknowledged")?;
        let log = &self.is.durable.log;
        let resume =
            resume.map(|it| it.min(log.last_position())).filter(|it| *it >= log.base().position);
        let continues = sent.any(|message| match message {
            Message::Append { previous, .. } => Some(previous.position) == resume,
            other => carries_log(other),
        });
        let is_due = incarnation >= known.incarnation && !self.policy.without_data().contains(from);
        demand(!is_due || continues, "resume replication at the position that the follower reports")
    }

    /// A request is answered or waits, unless its client has gone on.
    fn takes_up(
        &self,
        (was, is): (&Leader, &Leader),
        client: ClientId,
        request: &Request,
    ) -> Verdict {
        let is_it = |other: ClientId, id: RequestId| (other, id) == (client, request.id);
        let waits = is.pending.iter().any(|it| is_it(it.client, it.request))
            || is.reads.iter().any(|it| is_it(it.client, it.request));
        let latest = was
            .tip
            .answered(client)
            .map(|it| it.request)
            .max(was.served.get(&client).map(|it| it.request));
        let is_answered = self.step.reply_to(client, request.id).is_some();
        demand(waits || is_answered || latest > Some(request.id), "process a request")?;
        if latest >= Some(request.id) {
            return Ok(());
        }
        match request.operation {
            Operation::AddReplica(added)
                if added.0 < self.policy.replicas && !self.was.members.contains(added) =>
            {
                // A leader that is removing itself has the log already.
                let is_me = added == self.step.me;
                let learns = is.learners.union(self.is.members).contains(added);
                demand(
                    !self.has_plain_majorities()
                        || !self.policy.checks_changes()
                        || learns
                        || is_me,
                    "add a new replica as a learner first",
                )?;
                self.changes_members(was, self.was.members.with(added), request)
            }
            Operation::RemoveReplica(removed) => {
                self.changes_members(was, self.was.members.without(removed), request)
            }
            _ => Ok(()),
        }
    }

    fn has_plain_majorities(&self) -> bool {
        let policy = self.policy;
        policy.ack == AckRule::Majority
            && policy.elects_by_majority()
            && policy.without_data().is_empty()
            && policy.lag_limit.is_none()
    }

    /// A leader that has committed its whole log begins a change if all new members answer and hold
    /// that log. It begins none that lacks a majority of such, unless the operator forces it.
    fn changes_members(&self, was: &Leader, members: ReplicaSet, request: &Request) -> Verdict {
        let (last, others) = (self.was.durable.log.last_position(), members.without(self.step.me));
        // A former member has to become a learner like any other replica.
        let is_known =
            |id| !self.policy.checks_changes() || self.was.members.union(was.learners).contains(id);
        let is_ready = |id| is_known(id) && was.heard.contains(id) && was.matched(id) == last;
        let is_easy =
            self.was.commit_position == last && !others.is_empty() && others.iter().all(is_ready);
        let is_begun = self.is.members == members;
        demand(!self.has_plain_majorities() || !is_easy || is_begun, "begin a change of members")?;
        let answering = members.intersection(was.heard.with(self.step.me)).len();
        let is_checked = self.policy.checks_changes() && members != self.was.members;
        demand(
            !is_checked || request.terms.forced || !is_begun || 2 * answering > members.len(),
            "refuse a change that cannot commit",
        )
    }
}

const fn carries_log(message: &Message) -> bool {
    matches!(message, Message::Append { .. } | Message::Snapshot { .. })
}
