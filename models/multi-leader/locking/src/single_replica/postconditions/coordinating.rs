//! The postconditions that a replica's step must satisfy when the replica acts as a coordinator.

use holdfast_cluster::demand;
use holdfast_cluster::judging::executed;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Author, ClientId, Outcome, Refusal, Request};

use super::{Postconditions, Verdict};
use crate::{Change, Claim, Conflict, Message, Pending, Timer, Transaction};

impl Postconditions<'_> {
    pub(super) fn coordinates(&self) -> Verdict {
        let Self { step, was, is } = *self;
        is.pending.iter().try_for_each(|(of, pending)| self.asks(*of, pending))?;
        was.pending.iter().try_for_each(|(of, pending)| self.ends(*of, pending))?;
        match step.input {
            Some(Input::Request { from, request }) if request.operation.is_update() => {
                self.takes_up(*from, request)
            }
            Some(Input::Message { from, message: Message::Inquire(transaction, key) }) => {
                let commit = was.durable.decided.get(transaction).is_some();
                let decision =
                    Message::Decided { transaction: *transaction, key: key.clone(), commit };
                demand(
                    step.tells([*from], &decision) != was.pending.contains_key(transaction),
                    "send its decision",
                )
            }
            Some(Input::Message { from, message: Message::Applied(transaction) }) => {
                let is_counted =
                    is.heard.get(transaction).is_some_and(|heard| heard.contains(*from));
                demand(
                    is_counted == is.durable.decided.get(transaction).is_some(),
                    "count who has applied a decision",
                )
            }
            Some(Input::Timeout(Timer::Repeat)) => {
                was.durable.decided.iter().try_for_each(|(transaction, key)| {
                    let silent = step
                        .others()
                        .difference(was.heard.get(transaction).copied().unwrap_or_default());
                    let decision = Message::Decided {
                        transaction: *transaction,
                        key: key.clone(),
                        commit: true,
                    };
                    let is_own_applied = !is.durable.is_prepared(*transaction, key);
                    demand(
                        step.tells(silent.iter(), &decision) && is_own_applied,
                        "repeat a decision",
                    )
                })
            }
            Some(Input::Message { .. } | Input::Request { .. } | Input::Timeout(_)) | None => {
                Ok(())
            }
        }
    }

    fn takes_up(&self, client: ClientId, request: &Request) -> Verdict {
        let Self { step, was, is } = *self;
        let outcome = step.reply_to(client, request.id).map(|reply| &reply.outcome);
        let of_client = |it: &&Pending| it.client == client;
        let is_right = if let Some(last) =
            was.durable.answered.get(&client).filter(|it| it.request >= request.id)
        {
            was == is && outcome == (last.request == request.id).then_some(&last.outcome)
        } else if was.pending.values().filter(of_client).any(|it| it.request.id >= request.id) {
            was == is && outcome.is_none()
        } else if request.operation.register().is_none() {
            was == is && matches!(outcome, Some(Outcome::Refused(_)))
        } else {
            let waits = is.pending.values().filter(of_client).map(|it| &it.request).eq([request]);
            let is_refused = outcome == Some(&Outcome::Refused(Refusal::Locked));
            let earlier = was.aborted.get(&client).filter(|(id, _)| *id == request.id);
            let since = earlier.map_or(is.durable.time, |(_, since)| *since);
            let keeps_age = is.pending.values().filter(of_client).all(|it| it.since == since);
            demand(keeps_age, "give a retry the age of its first attempt")?;
            is.durable.time > was.durable.time
                && (waits && outcome.is_none() || is_refused || step.protocol.replicas == 1)
        };
        demand(
            is_right,
            "start a transaction only once for a request, and repeat its answer to a retry",
        )
    }

    /// Each phase counts its answers, and `Repeat` asks the silent replicas.
    fn asks(&self, transaction: Transaction, pending: &Pending) -> Verdict {
        let Self { step, was, is } = *self;
        let Some(key) = pending.request.operation.key() else { return Ok(()) };
        let (earlier, repeats) = (
            was.pending.get(&transaction),
            matches!(step.input, Some(Input::Timeout(Timer::Repeat))),
        );
        let is_counted = match step.message() {
            Some((from, &Message::Granted { transaction: of, grant }))
                if of == transaction && earlier.is_some_and(|it| it.change.is_none()) =>
            {
                pending.granted.get(&from) >= Some(&grant)
            }
            Some((from, Message::Prepared(of))) if *of == transaction => {
                pending.prepared.contains(from)
            }
            Some((_, Message::Refused(of))) => *of != transaction,
            Some(_) | None => true,
        };
        demand(is_counted, "count a replica's answer")?;
        let Some(change) = &pending.change else {
            let is_due = repeats && pending.granted.contains_key(&step.me);
            let silent =
                step.others().iter().filter(|it| is_due && !pending.granted.contains_key(it));
            return demand(
                step.tells(
                    silent,
                    &Message::Lock(Claim { since: pending.since, transaction }, key.clone()),
                ),
                "ask for all locks",
            );
        };
        let is_new = earlier.is_none_or(|it| it.change.is_none());
        let (value, outcome) = executed(&pending.request.operation, is.durable.cell(key).value);
        let author = Author { client: pending.client, request: pending.request.id };
        let is_done =
            is.durable.answered.get(&author.client).is_some_and(|it| it.request >= author.request);
        demand(
            !is_new || !is_done && *change == Change { value, author, outcome },
            "execute a new request on the key's current value",
        )?;
        let mut silent =
            pending.granted.iter().filter(|(to, _)| repeats && !pending.prepared.contains(**to));
        let is_asked = silent.all(|(to, grant)| {
            step.tells(
                [*to],
                &Message::Prepare {
                    transaction,
                    key: key.clone(),
                    grant: *grant,
                    change: change.clone(),
                },
            )
        });
        demand(is_asked, "ask for all votes")
    }

    /// A transaction ends with one decision, and aborts only for a cause.
    fn ends(&self, transaction: Transaction, pending: &Pending) -> Verdict {
        let Self { step, was, is } = *self;
        let (false, Some(key)) =
            (is.pending.contains_key(&transaction), pending.request.operation.key())
        else {
            return Ok(());
        };
        let commit = is.durable.decided.get(&transaction).is_some();
        let contrary = Message::Decided { transaction, key: key.clone(), commit: !commit };
        let is_kept = step.sent.iter().all(|(_, it)| *it != contrary);
        demand(is_kept && !is.durable.is_prepared(transaction, key), "apply its own decision")?;
        let is_asked = pending.change.is_some();
        let locked =
            Some(if is_asked { Outcome::Indeterminate } else { Outcome::Refused(Refusal::Locked) });
        let known =
            is.durable.answered.get(&pending.client).filter(|it| it.request >= pending.request.id);
        let has_lock = was.locks.get(key).is_some_and(|it| it.holder == transaction)
            || was.durable.is_prepared(transaction, key);
        let right = match step.input {
            _ if commit => pending.change.as_ref().map(|it| it.outcome.clone()),
            Some(Input::Request { from, request })
                if *from == pending.client && request.id > pending.request.id =>
            {
                None
            }
            Some(Input::Message { message: Message::Disregard(_), .. }) => locked,
            Some(Input::Message { message: Message::Refused(of), .. }) if *of == transaction => {
                let noted =
                    is.aborted.get(&pending.client) == Some(&(pending.request.id, pending.since));
                demand(
                    noted || step.protocol.conflict != Conflict::WaitDie,
                    "remember the age of a refused request",
                )?;
                locked
            }
            Some(Input::Message { message: Message::Granted { transaction: of, .. }, .. })
                if *of == transaction && known.is_some() =>
            {
                known.filter(|it| it.request == pending.request.id).map(|it| it.outcome.clone())
            }
            _ if !has_lock => locked,
            _ => {
                return demand(false, "continue a transaction that no replica has refused");
            }
        };
        let outcome = step.reply_to(pending.client, pending.request.id).map(|reply| &reply.outcome);
        demand(outcome == right.as_ref(), "answer with the outcome of the transaction")
    }
}
