//! The postconditions that a replica's step must satisfy when the replica acts as a participant.

use holdfast_cluster::demand;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Key, Outcome, Refusal};

use super::{Postconditions, Verdict};
use crate::{Claim, Conflict, Message, Prepared, ReadRule, Replica, Timer, Transaction};

/// The transactions that hold the lock of a key, or wait for it.
fn wanting(replica: &Replica) -> impl Iterator<Item = (Transaction, &Key)> {
    let waiting = replica
        .waiting
        .iter()
        .flat_map(|(key, all)| all.iter().map(move |it| (it.transaction, key)));
    waiting.chain(replica.locks.iter().map(|(key, lock)| (lock.holder, key)))
}

impl Postconditions<'_> {
    pub(super) fn participates(&self) -> Verdict {
        let Self { step, was, is } = *self;
        wanting(was).try_for_each(|(of, key)| self.keeps(of, key))?;
        self.grants()?;
        if let Some((_, Message::Decided { transaction, key, commit: true })) = step.message()
            && let Some(Prepared { change, .. }) =
                was.durable.prepared.get(key).filter(|it| it.transaction == *transaction)
        {
            let last = is.durable.answered.get(&change.author.client);
            demand(
                last.map(|it| it.request) >= Some(change.author.request),
                "record an applied request",
            )?;
        }
        match step.input {
            Some(Input::Message { message: Message::Lock(claim, key), .. }) => {
                self.locks(*claim, key)
            }
            Some(Input::Message {
                from,
                message: Message::Prepare { transaction, key, change, .. },
            }) => {
                let prepared =
                    is.durable.prepared.get(key).filter(|it| it.transaction == *transaction);
                let answer = if prepared.is_some() {
                    Message::Prepared(*transaction)
                } else {
                    Message::Refused(*transaction)
                };
                let votes = step.sent_to(*from).filter(|it| {
                    let (Message::Prepared(of) | Message::Refused(of)) = it else { return false };
                    of == transaction
                });
                demand(
                    votes.eq([&answer]) && prepared.is_none_or(|it| it.change == *change),
                    "vote on the change",
                )
            }
            Some(Input::Timeout(Timer::Repeat)) => {
                let prepared = was.durable.prepared.iter().map(|(key, it)| (it.transaction, key));
                let mut involved = wanting(was).chain(prepared);
                demand(
                    involved.all(|(of, key)| {
                        step.tells([of.coordinator], &Message::Inquire(of, key.clone()))
                    }),
                    "ask for decisions",
                )
            }
            Some(Input::Request { from, request }) if !request.operation.is_update() => {
                let right = match request.operation.key() {
                    None => Outcome::Refused(Refusal::Unsupported),
                    Some(key)
                        if step.protocol.read == ReadRule::Respectful
                            && was.durable.prepared.get(key).is_some() =>
                    {
                        Outcome::Refused(Refusal::Locked)
                    }
                    Some(key) => Outcome::Found(was.durable.cell(key).value),
                };
                demand(
                    step.reply_to(*from, request.id).map(|it| &it.outcome) == Some(&right),
                    "return its value unless a transaction is prepared to change it",
                )
            }
            Some(Input::Message { .. } | Input::Request { .. } | Input::Timeout(_)) | None => {
                Ok(())
            }
        }
    }

    /// Each new lock goes to the oldest waiting transaction.
    fn grants(&self) -> Verdict {
        let Self { step, was, is } = *self;
        for (key, lock) in is.locks.iter().filter(|(key, lock)| was.locks.get(*key) != Some(lock)) {
            let is_told = step.tells(
                [lock.holder.coordinator],
                &Message::Granted { transaction: lock.holder, grant: lock.grant },
            );
            let is_oldest = is
                .waiting
                .get(key)
                .into_iter()
                .flatten()
                .all(|it| (lock.since, lock.holder) < (it.since, it.transaction));
            demand(
                is_told && is_oldest && lock.grant > was.durable.cell(key).grants,
                "grant a lock to the oldest waiting transaction, with a new fencing token",
            )?;
        }
        Ok(())
    }

    /// Another's transaction keeps its lock or its place exactly until it is over, or prepared, or
    /// refused.
    fn keeps(&self, transaction: Transaction, key: &Key) -> Verdict {
        let is_over = match self.step.input {
            Some(Input::Message { message: Message::Decided { transaction: of, .. }, .. }) => {
                *of == transaction
            }
            Some(Input::Message { message: Message::Recover(_), .. }) => true,
            Some(Input::Timeout(Timer::Silence(silent))) => *silent == transaction.coordinator,
            Some(Input::Message { .. } | Input::Request { .. } | Input::Timeout(Timer::Repeat))
            | None => false,
        };
        let stays = wanting(self.is).any(|it| it == (transaction, key));
        let is_expired = self
            .was
            .locks
            .get(key)
            .is_some_and(|it| it.holder == transaction && self.has_expired(key));
        let may_go = self.is.durable.is_prepared(transaction, key)
            || is_expired
            || self.step.tells([transaction.coordinator], &Message::Refused(transaction));
        demand(
            if is_over { !stays } else { stays || may_go },
            "release a transaction's locks exactly when the transaction is over",
        )
    }

    fn has_expired(&self, key: &Key) -> bool {
        self.was
            .locks
            .get(key)
            .and_then(|lock| lock.until)
            .is_some_and(|until| until <= self.step.before.reading())
    }

    fn locks(&self, Claim { since, transaction }: Claim, key: &Key) -> Verdict {
        let Self { step, was, is } = *self;
        demand(is.durable.time >= transaction.time, "advance its logical time")?;
        let answers = |answer: Option<Message>| {
            step.sent_to(transaction.coordinator).filter(|it| matches!(it, Message::Granted { transaction: of, .. } | Message::Refused(of) if *of == transaction)).eq(&answer)
        };
        if let Some(lock) = is.locks.get(key).filter(|lock| lock.holder == transaction) {
            let is_free = was.locks.get(key).is_none_or(|it| it.holder == transaction)
                || self.has_expired(key);
            return demand(
                is_free && answers(Some(Message::Granted { transaction, grant: lock.grant })),
                "grant a lock if and only if the key is free",
            );
        }
        let holder = is
            .durable
            .prepared
            .get(key)
            .map(|it| it.transaction)
            .or(is.locks.get(key).map(|it| it.holder));
        let is_spent =
            was.durable.cell(key).granted.get(&transaction.coordinator) >= Some(&transaction.time);
        demand(
            is_spent || !self.has_expired(key) || is.locks.get(key) != was.locks.get(key),
            "take over an expired lock",
        )?;
        let waits = match step.protocol.conflict {
            _ if holder == Some(transaction) => {
                return demand(
                    answers(None),
                    "ignore a lock request from a transaction that is already prepared",
                );
            }
            _ if is_spent => false,
            Conflict::Wait => true,
            Conflict::WaitDie => holder.is_some_and(|holder| {
                (since, transaction)
                    < (is.locks.get(key).map_or(holder.time, |it| it.since), holder)
            }),
            Conflict::Die => false,
        };
        let is_queued = wanting(is).any(|it| it == (transaction, key));
        demand(
            (is_queued || !waits) && answers((!waits).then_some(Message::Refused(transaction))),
            "let a transaction wait if and only if the conflict rule allows it",
        )
    }
}
