//! The postconditions for a replica that recovers from a disk that has lost data, and for the
//! replicas that answer it.

use std::collections::BTreeMap;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId};

use super::{Postconditions, Verdict};
use crate::{Durable, Locking, Message, Replica, Timer, Told};

/// A recovering replica asks those that are silent in its phase.
pub(super) fn asks(step: &Handled<'_, Locking>, is: &Replica) -> Verdict {
    let Some(nonce) = is.durable.recovering else { return Ok(()) };
    let (question, done) = if is.recovery.disregarding == step.others() {
        (Message::Recover(nonce), is.recovery.told.keys().copied().collect())
    } else {
        (Message::Disregard(nonce), is.recovery.disregarding)
    };
    let is_only = step.sent.iter().all(|(_, it)| *it == question);
    demand(
        is_only && step.tells(step.others().difference(done).iter(), &question),
        "ask the replicas that have not answered yet, phase by phase",
    )
}

fn told(durable: &Durable) -> Told {
    let Durable { time, cells, prepared, answered, recovering, .. } = durable.clone();
    Told { is_recovering: recovering.is_some(), time, cells, prepared, answered }
}

impl Postconditions<'_> {
    pub(super) fn helps(&self) -> Verdict {
        let Self { step, was, is } = *self;
        match step.message() {
            Some((from, Message::Disregard(nonce))) => {
                let is_disregarded =
                    is.pending.is_empty() && is.heard.values().all(|it| !it.contains(from));
                demand(
                    is_disregarded && step.tells([from], &Message::Disregarded(*nonce)),
                    "stop counting on the locks and votes of a recovering replica",
                )
            }
            Some((from, Message::Recover(nonce))) => {
                let may_answer =
                    was.durable.recovering.is_none() || was.recovery.disregarding == step.others();
                let answers = step.tells([from], &Message::Recovered(*nonce, told(&was.durable)));
                demand(answers == may_answer, "send its state once no replica has an earlier one")?;
                demand(is.locks.is_empty(), "prepare nothing after it has sent its state")
            }
            Some(_) | None => Ok(()),
        }
    }

    pub(super) fn recovers(&self, nonce: u64) -> Verdict {
        let Self { step, was, is } = *self;
        let (mut right, others) = (was.clone(), step.others());
        match step.input {
            Some(Input::Message { from, message: Message::Disregarded(of) }) if *of == nonce => {
                right.recovery.disregarding = was.recovery.disregarding.with(*from)
            }
            Some(Input::Message { from, message: Message::Recovered(of, told) })
                if *of == nonce
                    && was.recovery.disregarding == others
                    && (*from > step.me || !told.is_recovering) =>
            {
                right.recovery.told.insert(*from, told.clone());
            }
            Some(Input::Message { from, message: Message::Disregard(_) }) => {
                right.recovery.told.remove(from);
            }
            Some(Input::Request { .. }) => {
                let outcomes = step.replies.iter().map(|(_, it)| &it.outcome);
                demand(
                    outcomes.eq([&Outcome::Refused(Refusal::Behind)]),
                    "refuse requests while it is recovering",
                )?;
            }
            Some(Input::Timeout(Timer::Repeat)) => asks(step, is)?,
            Some(Input::Message { .. } | Input::Timeout(Timer::Silence(_))) | None => {}
        }
        if right.recovery.told.len() == others.len() {
            return self.ends_recovery(&right.recovery.told);
        }
        let is_silent = step.sent.iter().all(|(_, it)| {
            matches!(
                it,
                Message::Disregard(_)
                    | Message::Disregarded(_)
                    | Message::Recover(_)
                    | Message::Recovered(..)
            )
        });
        demand(
            *is == right && is_silent,
            "stay out of transactions until all other replicas have answered",
        )?;
        if was.recovery.disregarding != others && is.recovery.disregarding == others {
            asks(step, is)
        } else {
            Ok(())
        }
    }

    fn ends_recovery(&self, states: &BTreeMap<ReplicaId, Told>) -> Verdict {
        let (own, is) = (told(&self.was.durable), &self.is.durable);
        let is_later = states.values().all(|it| it.time <= is.time);
        demand(
            is.recovering.is_none() && is_later && self.is.recovery == Default::default(),
            "finish its recovery with the latest logical time",
        )?;
        let intact = Vec::from_iter(states.values().filter(|it| !it.is_recovering));
        let Some(first) = intact.first() else {
            let all = || states.values().chain([&own]);
            let is_source = |state: &Told| {
                let written = |key| state.prepared.get(key).map(|it| &it.change.value);
                let mut cells = state.cells.iter();
                cells.all(|(key, it)| is.cell(key).value == *written(key).unwrap_or(&it.value))
            };
            let is_as_late = |state: &Told| {
                let last = |client| is.answered.get(client).map(|it| it.request);
                state.answered.iter().all(|(client, it)| last(client) >= Some(it.request))
            };
            let has_a_latest = all().any(|one| {
                all().all(|other| {
                    other.answered.iter().all(|it| one.answered.iter().any(|own| own == it))
                })
            });
            return demand(
                is.prepared.is_empty()
                    && all().any(is_source)
                    && (!has_a_latest || all().all(is_as_late)),
                "adopt the most recent state if all replicas are recovering",
            );
        };
        self.decides_own(&intact)?;
        let mut requests = intact.iter().flat_map(|it| it.answered.iter());
        demand(
            requests.all(|(client, last)| {
                is.answered.get(client).map(|it| it.request) >= Some(last.request)
            }),
            "know every request that another replica has applied",
        )?;
        first.cells.iter().try_for_each(|(key, _)| {
            let source = intact.iter().find(|it| it.prepared.get(key).is_none()).unwrap_or(first);
            let (cell, prepared) = (source.cells.get(key).cloned(), source.prepared.get(key));
            let own = prepared.filter(|it| it.transaction.coordinator == self.step.me);
            let committed = own.filter(|it| is.decided.get(&it.transaction).is_some());
            let mut right = cell.unwrap_or_default();
            right.value = committed.map_or(right.value, |it| it.change.value.clone());
            demand(
                is.cell(key) == right && is.prepared.get(key) == prepared.filter(|_| own.is_none()),
                "take each key from a replica that has finished its transaction, if there is one",
            )
        })
    }

    fn decides_own(&self, trusted: &[&Told]) -> Verdict {
        let prepared = trusted.iter().flat_map(|state| state.prepared.iter());
        prepared.filter(|(_, it)| it.transaction.coordinator == self.step.me).try_for_each(
            |(key, prepared)| {
                let (transaction, author) = (prepared.transaction, prepared.change.author);
                let has_it = |it: &&Told| {
                    it.prepared.get(key) == Some(prepared)
                        || it.cells.get(key).and_then(|it| it.value.as_ref())
                            == prepared.change.value.as_ref()
                            && it.answered.get(&author.client).map(|it| it.request)
                                >= Some(author.request)
                };
                let commit = trusted.iter().all(has_it);
                let is_told = self.step.tells(
                    self.step.others().iter(),
                    &Message::Decided { transaction, key: key.clone(), commit },
                );
                demand(
                    is_told && self.is.durable.decided.get(&transaction).is_some() == commit,
                    "commit exactly the transactions for which all other replicas may have voted",
                )
            },
        )
    }
}
