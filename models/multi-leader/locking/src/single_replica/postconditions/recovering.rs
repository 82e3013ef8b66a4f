//! The postconditions for a replica that recovers from a disk that has lost data, and for the
//! replicas that answer it.

use std::collections::BTreeMap;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Key, Outcome, Refusal, ReplicaId};

use super::{Postconditions, Verdict};
use crate::{Durable, Locking, Message, Replica, Timer, Told};

/// A replica in doubt asks those that are silent in its phase.
pub(super) fn asks(step: &Handled<'_, Locking>, is: &Replica) -> Verdict {
    let Some(nonce) = is.durable.doubt else { return Ok(()) };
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
    let Durable { time, cells, prepared, answered, doubt, .. } = durable.clone();
    Told { is_in_doubt: doubt.is_some(), time, cells, prepared, answered }
}

/// The states of replicas that are not recovering, beginning with those that lack no update.
fn best_sources(states: &BTreeMap<ReplicaId, Told>) -> Vec<&Told> {
    let mut trusted: Vec<_> = states.values().filter(|it| !it.is_in_doubt).collect();
    let updates: Vec<_> = trusted.iter().flat_map(|it| it.answered.iter()).collect();
    trusted.sort_by_key(|state| {
        updates.iter().any(|(client, last)| {
            let mut prepared = state.prepared.iter().map(|(_, it)| it.change.author);
            state.answered.get(client).map(|it| it.request) < Some(last.request)
                && !prepared.any(|it| (it.client, it.request) == (**client, last.request))
        })
    });
    trusted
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
            Some((from, Message::Recover(nonce))) => demand(
                step.tells([from], &Message::Recovered(*nonce, told(&was.durable))),
                "send its state",
            ),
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
                    && (*from > step.me || !told.is_in_doubt) =>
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
            is.doubt.is_none() && is_later && self.is.recovery == Default::default(),
            "finish its recovery with the latest logical time",
        )?;
        let trusted = best_sources(states);
        let sources = trusted
            .first()
            .map_or_else(|| states.values().chain([&own]).collect(), |first| vec![*first, &own]);
        let has_all = |state: &&Told| {
            let has_grants = state.cells.iter().all(|(key, theirs)| {
                let cell = is.cell(key);
                cell.grants >= theirs.grants
                    && theirs.granted.iter().all(|(of, time)| cell.granted.get(of) >= Some(time))
            });
            has_grants
                && state.answered.iter().all(|(client, last)| {
                    is.answered.get(client).map(|it| it.request) >= Some(last.request)
                })
        };
        demand(sources.iter().all(has_all), "keep the latest fencing tokens and requests")?;
        let Some(source) = trusted.first() else {
            let mut latest = sources
                .iter()
                .filter(|it| it.answered == is.answered && it.prepared.is_empty())
                .flat_map(|it| it.cells.iter());
            let is_agreed = |(key, it): (&Key, _)| {
                sources.iter().all(|state| state.prepared.get(key) == Some(it))
            };
            let mut agreed = own.prepared.iter().filter(|it| is_agreed(*it));
            let is_applied = agreed.all(|(key, it)| is.cell(key).value == it.change.value)
                && latest.all(|(key, it)| is.cell(key).value == it.value);
            return demand(
                is.prepared.is_empty() && is_applied,
                "adopt the most recent state if all replicas are recovering",
            );
        };
        self.decides_own(&trusted)?;
        source.cells.iter().try_for_each(|(key, cell)| {
            let prepared = source.prepared.get(key);
            let own = prepared.filter(|it| it.transaction.coordinator == self.step.me);
            let committed = own.filter(|it| is.decided.get(&it.transaction).is_some());
            let applied = prepared.filter(|it| {
                let (coordinator, author) = (it.transaction.coordinator, it.change.author);
                coordinator < self.step.me && {
                    let Told { cells, answered, .. } = &states[&coordinator];
                    cells.get(key).and_then(|it| it.value.clone()) == it.change.value
                        && answered.get(&author.client).map(|it| it.request) >= Some(author.request)
                }
            });
            let value = committed.or(applied).map_or(&cell.value, |it| &it.change.value);
            demand(
                is.cell(key).value == *value
                    && is.prepared.get(key) == prepared.filter(|_| own.is_none()),
                "adopt the state of a replica that is not recovering",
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
                let commit = self.was.durable.decided.get(&transaction).is_some()
                    || trusted.iter().all(has_it);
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
