//! Postconditions of the steps in which a replica exchanges complete states with its peers, or
//! takes part in a recovery.

use holdfast_cluster::recovery::Standing;
use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::recovery::RecoveryMessage;
use holdfast_contract::vocabulary::ReplicaId;

use super::{Postconditions, Verdict};
use crate::proof::refinement::merge;
use crate::{Convergent, Durable, Message, Replica, Timer, Told};

/// How far `replica` is with its recovery.
const fn standing(replica: &Replica) -> Standing {
    let Durable { recovering, generations, .. } = replica.durable;
    Standing { recovering, generations, recovery: replica.recovery }
}

/// A recovering replica asks the peers that have not answered in the current round.
pub(super) fn asks(step: &Handled<'_, Convergent>, is: &Replica) -> Verdict {
    let Some(question) = standing(is).question(is.durable.told()) else { return Ok(()) };
    let silent = step.others().difference(is.recovery.answered);
    demand(
        step.tells(silent.iter(), &Message::Recovery(question)),
        "ask the replicas that have not answered yet",
    )
}

impl Postconditions<'_> {
    /// It has all of its own state and of `told`, and nothing else.
    pub(super) fn merges(&self, told: Option<&Told>) -> Verdict {
        let was = if self.discards() { Durable::default().told() } else { self.was.durable.told() };
        let is = &self.is.durable;
        let Some(told) = told else {
            // The end of a round changes these, and `recovers` checks that.
            let mut now = Told { generations: was.generations, ..is.told() };
            if self.was.recovery.round != self.is.recovery.round {
                now.incarnations
                    .retain(|it| was.incarnations.contains(it) || it.replica != self.step.me);
                if was.seen != was.delivered {
                    (now.delivered, now.seen) = (was.delivered.clone(), was.seen.clone());
                }
            }
            return demand(now == was, "keep its state");
        };
        let mut delivered = was.delivered.clone();
        delivered.merge(&told.delivered);
        let mut answered = was.answered.iter().chain(told.answered.iter());
        let are_known = answered.all(|(client, last)| {
            is.answered.get(client).map(|it| it.request) >= Some(last.request)
        });
        let is_counted = is.delivered == delivered
            && is.time == was.time.max(told.time)
            && told.incarnations.is_subset(&is.incarnations)
            && told.generations.current <= is.generations.current;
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

    pub(super) fn helps(&self, from: ReplicaId, message: &RecoveryMessage<Told>) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let is_disregarded = !is.known.contains_key(&from) && is.waiting.is_empty();
        let is_question = message.answers().is_none();
        demand(
            is_disregarded || !is_question,
            "discard what a recovering replica reported earlier",
        )?;
        let is_lacking = |told: &Told| {
            let mut origins = [from].into_iter().chain(is.durable.recovering.map(|_| step.me));
            origins.any(|it| is.durable.delivered.contains(told.delivered.next(it)))
        };
        let states = [was, is].map(|it| it.durable.told());
        let right = standing(was).answer(message, states, is_lacking).map(Message::Recovery);
        let answers = step
            .sent_to(from)
            .filter(|it| matches!(it, Message::Recovery(it) if it.answers().is_some()));
        demand(answers.eq(&right), "send its state if and only if it was requested")?;
        self.merges(standing(was).merged(message))
    }

    /// The message of a recovery that the step handles, and its sender.
    fn heard(&self) -> Option<(ReplicaId, &RecoveryMessage<Told>)> {
        let (from, Message::Recovery(message)) = self.step.message()? else { return None };
        Some((from, message))
    }

    /// Whether an answer in the first round shows that its disk is from an earlier generation.
    pub(super) fn discards(&self) -> bool {
        self.heard()
            .is_some_and(|(_, it)| standing(self.was).is_outdated_by(it, |it| it.generations))
    }

    /// Each round counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let (before, after) = (standing(was), standing(is));
        let begins_a_round =
            before.leads_to(after, step.others(), self.heard(), self.discards())?;
        let continues = is.durable.taken == is.durable.seen.latest(step.me)
            && is.durable.taken == is.durable.delivered.counter(step.me);
        let has_ended = was.durable.recovering.is_some() && is.durable.recovering.is_none();
        demand(continues || !has_ended, "give its next update the id that follows its last one")?;
        let repeats = matches!(step.input, Some(Input::Timeout(Timer::Gossip)));
        if begins_a_round || repeats { asks(step, is) } else { Ok(()) }
    }
}
