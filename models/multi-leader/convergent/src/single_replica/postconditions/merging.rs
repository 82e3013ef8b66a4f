//! Postconditions of the steps in which a replica exchanges complete states with its peers, or
//! takes part in a recovery.

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::machine::generation::Generation;
use crate::proof::refinement::merge;
use crate::{Convergent, Durable, Message, Recovery, Replica, Timer, Told};

/// A recovering replica asks the peers that have not answered in the current round.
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
        let was = if self.discards() { Durable::default().told() } else { self.was.durable.told() };
        let is = &self.is.durable;
        let Some(told) = told else {
            let is_kept = Told { removed: is.removed.clone(), ..was } == is.told()
                && self.was.durable.tombstones() == is.tombstones();
            return demand(is_kept, "keep its state");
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
        let Self { step, was, is, .. } = *self;
        let is_disregarded = !is.known.contains_key(&from) && is.waiting.is_empty();
        demand(is_disregarded || nonce == 0, "discard what a recovering replica reported earlier")?;
        let answer = |told| Some(Message::Recovered { nonce, told });
        let right = match told {
            None if was.is_announcing() => {
                answer(Some(was.durable.generation_only())).filter(|_| nonce != 0)
            }
            None => answer(Some(was.durable.told())),
            Some(_) if was.is_announcing() || nonce == 0 => None,
            Some(told) => {
                let origins = [from].into_iter().chain(is.durable.doubt.map(|_| step.me));
                let mut lacking = origins.map(|it| told.delivered.next(it));
                answer(
                    lacking.any(|it| is.durable.delivered.contains(it)).then(|| is.durable.told()),
                )
            }
        };
        let answers = step.sent_to(from).filter(|it| matches!(it, Message::Recovered { .. }));
        demand(answers.eq(&right), "send its state if and only if it was requested")?;
        self.merges(told.filter(|_| !was.is_announcing()))
    }

    /// Whether an answer in the first round shows that its disk is from an earlier generation.
    pub(super) fn discards(&self) -> bool {
        let Some((_, Message::Recovered { nonce, told: Some(told) })) = self.step.message() else {
            return false;
        };
        let (was, generation) = (self.was, |of| Generation::Current.of(of));
        was.is_announcing()
            && was.durable.doubt == Some(*nonce)
            && generation(&told.removed) > generation(&was.durable.removed)
            && !self.is_put_off()
    }

    /// Whether an answer shows a later generation, but none of its data.
    pub(super) fn is_put_off(&self) -> bool {
        let Some((_, Message::Recovered { told: Some(told), .. })) = self.step.message() else {
            return false;
        };
        let known = Generation::Current.of(&self.was.durable.removed);
        Generation::Current.of(&told.removed) > known.max(Generation::Proposed.of(&told.removed))
    }

    /// Each round counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let Some(nonce) = was.durable.doubt else { return Ok(()) };
        let (mut doubt, mut right) = (Some(nonce), was.recovery);
        let mut starts_again = false;
        match step.message() {
            Some((from, Message::Recovered { nonce: of, told }))
                if *of == nonce && right.is_sharing == told.is_none() && !self.is_put_off() =>
            {
                let earlier = if self.discards() { ReplicaSet::EMPTY } else { right.answered };
                right.answered = earlier.with(from);
            }
            Some((_, Message::Recover { nonce: 1.., told: None })) => {
                starts_again = right.is_sharing
            }
            Some(_) | None => {}
        }
        let is_over = step.others().is_subset(right.answered);
        if starts_again || is_over && !right.is_sharing {
            let proposed = Generation::Proposed.of(&is.durable.removed);
            demand(
                self.discards() || proposed > Generation::Proposed.of(&was.durable.removed),
                "propose a new generation",
            )?;
            (doubt, right) = (Some(proposed), Recovery { is_sharing: true, ..Recovery::default() });
        } else if is_over && right.answered.contains(step.me) {
            (doubt, right) = (None, Recovery::default());
            let continues = is.durable.taken == is.durable.delivered.counter(step.me);
            demand(continues, "give its next update the id that follows its last one")?;
        } else if is_over {
            let generation = Generation::Current.of(&is.durable.removed);
            demand(generation >= nonce, "begin the generation that all have acknowledged")?;
            (doubt, right.answered) = (Some(nonce + 1), ReplicaSet::EMPTY.with(step.me));
        }
        demand(
            (is.durable.doubt, is.recovery) == (doubt, right),
            "wait for all other replicas in each round of its recovery",
        )?;
        let repeats = matches!(step.input, Some(Input::Timeout(Timer::Gossip)));
        if is_over || starts_again || repeats { asks(step, is) } else { Ok(()) }
    }
}
