//! Postconditions of the steps in which a replica exchanges complete states with its peers, or
//! takes part in a recovery.

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::proof::refinement::merge;
use crate::{Convergent, Message, Recovery, Replica, Timer, Told};

/// A replica in doubt asks those that are silent in its phase.
pub(super) fn asks(step: &Handled<'_, Convergent>, is: &Replica) -> Verdict {
    let Some(nonce) = is.durable.doubt else { return Ok(()) };
    let question =
        Message::Recover { nonce, told: is.recovery.is_sharing.then(|| is.durable.told()) };
    demand(
        step.tells(step.others().difference(is.recovery.answered).iter(), &question),
        "ask the replicas that have not answered yet",
    )
}

impl Postconditions<'_> {
    /// It has all of its own state and of `told`, and nothing else.
    pub(super) fn merges(&self, told: Option<&Told>) -> Verdict {
        let (was, is) = (self.was.durable.told(), &self.is.durable);
        let Some(told) = told else {
            return demand(was == is.told(), "keep its state");
        };
        let mut delivered = was.delivered.clone();
        delivered.merge(&told.delivered);
        let mut answered = was.answered.iter().chain(told.answered.iter());
        let are_known = answered.all(|(client, last)| {
            is.answered.get(client).map(|it| it.request) >= Some(last.request)
        });
        let is_counted = is.delivered == delivered && is.time == was.time.max(told.time);
        let are_remembered = told.removed.iter().all(|(addition, _)| {
            is.removed.get(addition).is_some()
                || self.policy.set == crate::SetRule::Context && delivered.contains(*addition)
        });
        demand(
            is_counted && are_known && are_remembered,
            "record the updates, requests and tombstones of a state that it merges",
        )?;
        if self.policy.merge_is_idempotent() {
            merge::is_right(self.policy, [&was, told], &is.cells)
        } else {
            Ok(())
        }
    }

    pub(super) fn takes_state(&self, from: ReplicaId, told: &Told) -> Verdict {
        let Self { step, policy, was, is } = *self;
        let is_passed_on = step.tells(
            policy.passes_on(step.me, from, from).iter(),
            &Message::State(is.durable.told()),
        );
        demand(was.durable == is.durable || is_passed_on, "pass a new state on")?;
        self.merges(Some(told))
    }

    pub(super) fn helps(&self, from: ReplicaId, nonce: u64, told: Option<&Told>) -> Verdict {
        let is = self.is;
        let is_disregarded =
            !is.known.contains_key(&from) && is.waiting.keys().all(|dot| dot.replica != from);
        demand(is_disregarded, "discard what a recovering replica reported earlier")?;
        let is_wanted = told
            .is_none_or(|told| told.delivered.counter(from) < is.durable.delivered.counter(from));
        let answer = Message::Recovered { nonce, told: is_wanted.then(|| is.durable.told()) };
        let answers = self.step.sent_to(from).filter(|it| matches!(it, Message::Recovered { .. }));
        demand(answers.eq([&answer]), "send its state if and only if it was requested")?;
        self.merges(told)
    }

    /// Each phase counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let (mut doubt, mut right) = (was.durable.doubt, was.recovery);
        if let Some((from, Message::Recovered { nonce, told })) = step.message()
            && doubt == Some(*nonce)
            && right.is_sharing == told.is_none()
        {
            right.answered = right.answered.with(from);
        }
        let is_over = doubt.is_some() && right.answered == step.others();
        if is_over {
            (doubt, right) = (
                doubt.filter(|_| !right.is_sharing),
                Recovery { is_sharing: !right.is_sharing, answered: ReplicaSet::EMPTY },
            );
        }
        demand(
            (is.durable.doubt, is.recovery) == (doubt, right),
            "wait for all other replicas in each phase of its recovery",
        )?;
        let continues = is.durable.taken == is.durable.delivered.counter(step.me);
        demand(
            !is_over || doubt.is_some() || continues,
            "give its next update the id that follows its last one",
        )?;
        if is_over || matches!(step.input, Some(Input::Timeout(Timer::Gossip))) {
            asks(step, is)
        } else {
            Ok(())
        }
    }
}
