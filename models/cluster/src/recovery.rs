//! What the single-replica check needs for [the recovery in three
//! rounds](holdfast_contract::recovery): the messages that peers may send, and the postconditions.
//! It uses only that module's types.

use holdfast_contract::recovery::{Attempt, Generations, Recovery, RecoveryMessage, Round};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use crate::demand;

/// The messages of another replica that recovers, and may have merged any of these `states`.
pub fn questions<'a, S: Clone + 'a>(
    states: impl IntoIterator<Item = &'a S>,
) -> impl Iterator<Item = RecoveryMessage<S>> {
    let attempt = Attempt::first(7);
    let shares = states.into_iter().flat_map(move |it| {
        [Round::Propose(1), Round::Confirm]
            .map(|round| RecoveryMessage::Share(attempt, round, it.clone()))
    });
    shares.chain([RecoveryMessage::Announce(attempt)])
}

/// The answers that a peer with one of these `states` may give, and two that come too late.
pub fn answers<'a, S: Clone + 'a>(
    attempt: Attempt,
    round: Round,
    states: impl IntoIterator<Item = &'a S>,
) -> impl Iterator<Item = RecoveryMessage<S>> {
    let other = Attempt { proposals: attempt.proposals + 1, ..attempt };
    let mut all = vec![RecoveryMessage::Stored(other, round)];
    let states = states.into_iter().cloned();
    if round == Round::Announce {
        all.extend(states.map(|it| RecoveryMessage::Offer(attempt, it)));
        all.extend([0, 1].map(|generation| RecoveryMessage::Announcing(attempt, generation)));
    } else {
        all.extend(states.map(|it| RecoveryMessage::Lacking(attempt, round, it)));
        all.extend([round, Round::Propose(0)].map(|it| RecoveryMessage::Stored(attempt, it)));
    }
    all.into_iter()
}

/// How far a replica is with its recovery.
#[derive(Clone, Copy, Debug)]
pub struct Standing {
    /// The current attempt, if the replica is recovering.
    pub recovering: Option<Attempt>,
    /// The generations on its disk.
    pub generations: Generations,
    /// The current round, and who has answered.
    pub recovery: Recovery,
}

impl Standing {
    fn is_announcing(self) -> bool {
        self.recovering.is_some() && self.recovery.round == Round::Announce
    }

    fn awaits(self, attempt: Attempt, round: Round) -> bool {
        self.recovering == Some(attempt) && self.recovery.round == round
    }

    /// What the replica has to ask, if it has this `state`.
    pub fn question<S>(self, state: S) -> Option<RecoveryMessage<S>> {
        Some(match self.recovery.round {
            Round::Announce => RecoveryMessage::Announce(self.recovering?),
            round => RecoveryMessage::Share(self.recovering?, round, state),
        })
    }

    /// What the replica has to answer, with its state `before` or `after` the step.
    pub fn answer<S>(
        self,
        message: &RecoveryMessage<S>,
        [before, after]: [S; 2],
        is_lacking: impl Fn(&S) -> bool,
    ) -> Option<RecoveryMessage<S>> {
        use RecoveryMessage::{Announce, Announcing, Lacking, Offer, Share, Stored};
        match (message, self.is_announcing()) {
            (Announce(of), true) => Some(Announcing(*of, self.generations.current)),
            (Announce(of), false) => Some(Offer(*of, before)),
            (Share(of, round, it), false) if is_lacking(it) => Some(Lacking(*of, *round, after)),
            (Share(of, round, _), false) => Some(Stored(*of, *round)),
            (Share(..), true) | (Offer(..) | Announcing(..) | Stored(..) | Lacking(..), _) => None,
        }
    }

    /// The state that the replica has to merge.
    pub fn merged<S>(self, message: &RecoveryMessage<S>) -> Option<&S> {
        use RecoveryMessage::{Announce, Announcing, Lacking, Offer, Share, Stored};
        match message {
            Offer(of, state) => self.awaits(*of, Round::Announce).then_some(state),
            Lacking(of, round, state) => self.awaits(*of, *round).then_some(state),
            Share(.., state) => (!self.is_announcing()).then_some(state),
            Announce(_) | Announcing(..) | Stored(..) => None,
        }
    }

    /// Whether `message` shows that the replica's disk is from an earlier generation.
    pub fn is_outdated_by<S>(
        self,
        message: &RecoveryMessage<S>,
        generations: impl Fn(&S) -> Generations,
    ) -> bool {
        let is_later = |state| generations(state).current > self.generations.current;
        self.is_announcing() && self.merged(message).is_some_and(is_later)
    }

    /// Checks that a step from this standing to `after` counts the answers of the current round,
    /// and ends it with those of all `others`. Returns whether a round has begun.
    ///
    /// # Errors
    /// With what the replica had to do.
    pub fn leads_to<S>(
        self,
        after: Self,
        others: ReplicaSet,
        heard: Option<(ReplicaId, &RecoveryMessage<S>)>,
        discards: bool,
    ) -> Result<bool, String> {
        use RecoveryMessage::{Announce, Announcing, Lacking, Offer, Share, Stored};
        let Some(attempt) = self.recovering else { return Ok(false) };
        let Recovery { round, answered } = self.recovery;
        let counts = |message: &RecoveryMessage<S>| match *message {
            Offer(of, _) => self.awaits(of, Round::Announce),
            Announcing(of, it) => {
                self.awaits(of, Round::Announce) && it <= self.generations.current
            }
            Stored(of, round) => self.awaits(of, round),
            Announce(_) | Share(..) | Lacking(..) => false,
        };
        let earlier = if discards { ReplicaSet::EMPTY } else { answered };
        let answered = heard.filter(|(_, it)| counts(it)).map_or(earlier, |it| earlier.with(it.0));
        let is_over = others.is_subset(answered);
        let again = round != Round::Announce && matches!(heard, Some((_, Announce(_))));
        let begin = |round| Recovery { round, answered: ReplicaSet::EMPTY };
        let Generations { current, proposed } = after.generations;
        let right = if again || is_over && round == Round::Announce {
            demand(discards || proposed > self.generations.proposed, "propose a new generation")?;
            let next = Attempt { proposals: attempt.proposals + 1, ..attempt };
            (Some(next), begin(Round::Propose(proposed)))
        } else if let (true, Round::Propose(generation)) = (is_over, round) {
            demand(current >= generation, "begin the generation that all have acknowledged")?;
            (Some(attempt), begin(Round::Confirm))
        } else if is_over {
            (None, Recovery::default())
        } else {
            (Some(attempt), Recovery { round, answered })
        };
        let waits = (after.recovering, after.recovery) == right;
        demand(waits, "wait for all other replicas in each round of its recovery")?;
        Ok(is_over || again)
    }
}
