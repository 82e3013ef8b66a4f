//! Defines what must be true after each step in the single-replica check (its postconditions). That
//! check runs one replica in isolation. The postconditions cover the requirements of the
//! specification that the safety theorem leaves out: which snapshot a transaction uses, which keys
//! it compares, and who receives each message. The reference checks its results.

use std::collections::BTreeSet;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::{Effects, Input, Protocol, SyncPolicy};
use holdfast_contract::vocabulary::{
    Author, Executed, Key, LogPosition, Operation, Outcome, Refusal, ReplicaId, Timed,
};
use holdfast_single_leader::{self as single_leader, Role, SingleLeader};

use crate::{Asked, Certificate, Certification, Message, Replica, SnapshotRule, Timer};

type Verdict = Result<(), String>;

/// A step of a replica that has a copy of the log before and after it.
struct Postconditions<'a> {
    step: &'a Handled<'a, Certification>,
    was: &'a Replica,
    is: &'a Replica,
    copies: [&'a single_leader::Replica; 2],
}

/// Whether `step` does what the rules demand.
pub(super) fn are_done(step: &Handled<'_, Certification>) -> Verdict {
    let is_armed = step.after.process.as_ref().is_none_or(|it| it.timers.contains(&Timer::Repeat));
    demand(is_armed, "keep its timer armed")?;
    let Some((was, is)) = step.replicas() else { return Ok(()) };
    let Some(copies) = was.copy().zip(is.copy()).map(Into::into) else { return Ok(()) };
    let (postconditions, mut asked) = (Postconditions { step, was, is, copies }, was.asked.clone());
    match step.input {
        Some(Input::Request { from, request }) => {
            let author = Author { client: *from, request: request.id };
            if !was
                .asked
                .keys()
                .chain(was.pending.keys())
                .any(|it| it.client == *from && *it >= author)
            {
                asked.retain(|it, _| it.client != *from);
                asked.insert(
                    author,
                    Asked {
                        operation: request.operation.clone(),
                        seen: request.token.0,
                        end: None,
                    },
                );
            }
        }
        Some(Input::Message { from, message }) => match message {
            Message::Log(message) => {
                postconditions.runs_log(Input::Message { from: *from, message: message.clone() })?
            }
            Message::Submit(author, _) => {
                demand(!was.leads() || postconditions.is_ordered(*author), "append a transaction")?
            }
            Message::End(author) => postconditions.sends_end(*from, *author)?,
            Message::EndsAt(author, end) => {
                asked.get_mut(author).into_iter().for_each(|it| it.end = it.end.or(Some(*end)))
            }
        },
        Some(Input::Timeout(Timer::Log(timer))) => {
            postconditions.runs_log(Input::Timeout(*timer))?
        }
        Some(Input::Timeout(Timer::Repeat)) => postconditions.repeats()?,
        None => {}
    }
    for (author, asking) in &was.ends {
        asking
            .without(step.me)
            .iter()
            .try_for_each(|from| postconditions.sends_end(from, *author))?;
    }
    asked.iter().try_for_each(|(author, it)| postconditions.begins(*author, it))
}

impl Postconditions<'_> {
    /// The effects of the log are among its own.
    fn runs_log(&self, input: Input<SingleLeader>) -> Verdict {
        let (step, mut effects) = (self.step, Effects::none());
        step.protocol.log.step(
            step.me,
            &mut self.was.log.clone(),
            step.before.reading(),
            input,
            &mut effects,
        );
        let is_sent = effects.send.into_iter().all(|(to, it)| step.tells([to], &Message::Log(it)));
        let is_armed = effects.arm.into_iter().all(|it| step.armed.contains(&Timer::Log(it)));
        let disk = &step.after.disk;
        let is_written = effects.persist.is_none_or(|it| {
            (self.is.leads() || disk.written.as_deref() == Some(&it.durable))
                && (it.sync == SyncPolicy::Lazy || disk.synced == disk.written)
        });
        demand(is_sent && is_armed && is_written, "behave as its embedded log replica does")
    }

    /// Whether the leader's log has the request, or may refuse it.
    fn is_ordered(&self, author: Author) -> bool {
        let Role::Leader(leader) = &self.copies[1].role else { return true };
        let policy = &self.step.protocol.log;
        let may_refuse = policy.lag_limit.is_some() || policy.controller().is_some();
        may_refuse
            || leader.tip.answered(author.client).is_some_and(|last| last.request >= author.request)
    }

    /// Whether the leader that it knows is sent `message`.
    fn sends_to_leader(&self, message: &Message) -> bool {
        self.step.tells(self.copies[1].leader, message)
    }

    fn sends_end(&self, to: ReplicaId, author: Author) -> Verdict {
        let end = self.step.sent_to(to).find_map(|it| {
            if let Message::EndsAt(of, end) = it { (*of == author).then_some(*end) } else { None }
        });
        let is_later = |it: &Author| it.client == author.client && *it > author;
        let has_served_later = matches!(&self.copies[1].role, Role::Leader(leader)
            if leader.served.get(&author.client).is_some_and(|it| it.request > author.request));
        let is_superseded = has_served_later || self.is.ends.keys().any(is_later);
        let waits = self.is.ends.get(&author).is_some_and(|asking| asking.contains(to));
        let may_refuse = !self.is.leads()
            || is_superseded
            || self.step.protocol.log.read != single_leader::ReadRule::ReadIndex;
        demand(end.is_some() || waits || may_refuse, "report where its log ends")?;
        demand(
            end.is_none_or(|end| end <= self.copies[1].durable.log.last_position()),
            "report an end position that is within its log",
        )
    }

    fn repeats(&self) -> Verdict {
        let batch = usize::from(self.step.protocol.log.batch);
        let mut pending = self.was.pending.iter().take(batch);
        let is_submitted = pending.all(|(author, it)| {
            self.sends_to_leader(&Message::Submit(*author, it.clone())) && self.is_ordered(*author)
        });
        let open = self.was.asked.iter().filter(|(_, it)| {
            it.end.is_none() && self.step.protocol.snapshot == SnapshotRule::Barrier
        });
        demand(
            is_submitted
                && open.take(batch).all(|(author, _)| self.sends_to_leader(&Message::End(*author))),
            "repeat its requests to the leader",
        )
    }

    /// A request waits exactly until its snapshot is complete. Then it is executed on that.
    fn begins(&self, author: Author, asked: &Asked) -> Verdict {
        let (store, reply) =
            (&self.copies[1].exposed, self.step.reply_to(author.client, author.request));
        let is_refused = reply.is_some_and(|it| {
            matches!(it.outcome, Outcome::Refused(Refusal::Unsupported | Refusal::ChangeImpossible))
        });
        let is_transaction = matches!(asked.operation, Operation::Transact { .. })
            || Timed::of(&asked.operation).is_some();
        if !self.copies[0].members.contains(self.step.me) {
            return demand(reply.is_some(), "redirect a client, because it is no member");
        } else if asked.operation.key().is_none() && !is_transaction {
            return demand(is_refused, "refuse a request that is not a transaction");
        } else if store.answered(author.client).is_some_and(|last| last.request >= author.request) {
            return demand(
                !self.is.pending.contains_key(&author) || reply.is_none(),
                "execute a request once",
            );
        }
        // A leader tells itself where the log ends.
        let end = self
            .is
            .asked
            .get(&author)
            .map_or(asked.end.or(self.is.leads().then_some(LogPosition::ZERO)), |it| it.end);
        let has_barrier = self.step.protocol.snapshot == SnapshotRule::Barrier;
        let needed =
            if has_barrier { end.map(|end| end.max(asked.seen)) } else { Some(asked.seen) };
        let is_ready = needed.is_some_and(|it| it <= store.applied.position);
        let waits = self.is.asked.get(&author).is_some_and(|it| {
            (&it.operation, it.seen) == (&asked.operation, asked.seen) && it.end >= asked.end
        });
        demand(waits != is_ready, "begin a transaction exactly once its snapshot is complete")?;
        let is_behind = reply.is_some_and(|it| it.outcome == Outcome::Refused(Refusal::Behind));
        let is_recovering = self.copies[1].recovering.is_some();
        demand(!is_recovering || waits || is_behind, "serve no client while it is recovering")?;
        match (self.is.pending.get(&author), reply) {
            (None, None) if waits => Ok(()),
            (Some(executed), None) => self.submits(author, &asked.operation, executed),
            (None, Some(_)) => Ok(()),
            (Some(_), Some(_)) | (None, None) => {
                demand(false, "submit a transaction, or answer it")
            }
        }
    }

    fn submits(&self, author: Author, operation: &Operation, executed: &Executed) -> Verdict {
        let applied = self.copies[1].exposed.applied.position;
        demand(executed.snapshot == applied, "submit the position of its snapshot")?;
        let written = executed.writes.iter().map(|(key, _)| key);
        // The reference checks that reads are compared whenever a key has expired.
        let owners = || operation.keys().map(|key| key.timed().unwrap_or_else(|| key.clone()));
        let may_expire = owners().any(|key| self.copies[1].exposed.deadline(&key).is_some());
        let compares_reads = self.step.protocol.certificate == Certificate::ReadsAndWrites
            || may_expire && owners().all(|key| executed.compared.contains(&key));
        let named = operation.keys().filter(|_| compares_reads);
        let updated = operation.key().filter(|_| operation.is_update()).cloned();
        let updated = updated.or(Timed::of(operation).map(|it| it.key));
        let named = named.chain(&updated);
        // A TTL is written together with its key.
        let [needed, compared] =
            [Vec::from_iter(written.chain(named)), Vec::from_iter(&executed.compared)].map(
                |keys| {
                    BTreeSet::from_iter(
                        keys.into_iter().map(|key| key.timed().unwrap_or_else(|| key.clone())),
                    )
                },
            );
        demand(
            compared == needed,
            "submit exactly the keys that the conflict check has to compare",
        )?;
        let conditions = if let Operation::Transact { unchanged, .. } = operation {
            &unchanged[..]
        } else {
            &[]
        };
        let is_kept = |(key, since): &(Key, LogPosition)| {
            // A condition that holds on the snapshot may begin there instead.
            executed
                .unchanged
                .iter()
                .any(|(other, at)| other == key && [*since, executed.snapshot].contains(at))
        };
        demand(
            conditions.iter().all(is_kept) && executed.unchanged.len() == conditions.len(),
            "submit the conditions of the transaction",
        )?;
        demand(
            self.sends_to_leader(&Message::Submit(author, executed.clone()))
                && self.is_ordered(author),
            "submit a transaction to the leader",
        )
    }
}
