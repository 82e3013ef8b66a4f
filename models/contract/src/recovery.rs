//! The recovery that convergent replicas and home regions share. A replica runs it if its disk may
//! have lost synced data, for example after a restore from a backup (Liskov & Cowling 2012,
//! *Viewstamped Replication Revisited*, §4.3).
//!
//! In both protocols, each replica numbers its own updates. A replica that simply continued would
//! reuse the numbers of lost updates that others may still have. So it serves no client until all
//! other replicas have answered it in three [rounds](Round).
//!
//! Updates that no replica has are given up, but a backup may still hold them. Such a backup must
//! never be merged, so each recovery begins a new [generation](Generations).

use serde::{Deserialize, Serialize};

use crate::vocabulary::{ReplicaId, ReplicaSet};

/// The number of random bits at the end of a node's nonce. The others grow with the time of day.
const RANDOM_BITS: u32 = 16;

/// The numbers of the cluster's recoveries, which show whether a disk is from before one. Both are
/// 0 before the first recovery.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Generations {
    /// The generation of the state.
    pub current: u64,
    /// The highest generation that any recovery has proposed.
    pub proposed: u64,
}

impl Generations {
    /// Keeps the greater of each number.
    pub fn merge(&mut self, other: Self) {
        self.current = self.current.max(other.current);
        self.proposed = self.proposed.max(other.proposed);
    }
}

/// One pass through the rounds of a recovery. An answer counts only for the attempt that asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Attempt {
    /// The number that distinguishes this recovery from the replica's earlier ones.
    pub nonce: u64,
    /// How often this recovery has proposed a generation.
    pub proposals: u64,
}

impl Attempt {
    /// The attempt with which the recovery `nonce` begins.
    #[must_use]
    pub const fn first(nonce: u64) -> Self {
        Self { nonce, proposals: 0 }
    }

    /// A number below every generation that this recovery proposes. It grows with the nonce, which
    /// orders generations even if every disk has lost the latest one.
    #[must_use]
    pub const fn generation_floor(self) -> u64 {
        self.nonce >> RANDOM_BITS
    }
}

/// A round of a recovery.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum Round {
    /// The replica merges the states of all others, and exchanges no data in any other way.
    #[default]
    Announce,
    /// The replica proposes this generation, and shares the merged state. A peer that is recovering
    /// too answers only after its own announcement, which has flushed its old messages from the
    /// network. So after this round, all that is in flight is also on its sender's disk.
    Propose(u64),
    /// The replica begins the generation, and collects whatever of its own has arrived anywhere
    /// since.
    Confirm,
}

/// The progress of a recovery. A restart resets it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovery {
    /// The current round.
    pub round: Round,
    /// The replicas that have answered in that round.
    pub answered: ReplicaSet,
}

/// A message of a recovery. `S` is the protocol's type for the state of a replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum RecoveryMessage<S> {
    /// The sender may have lost data, and asks for the receiver's state.
    Announce(Attempt),
    /// The answer to `Announce`, with the sender's state.
    Offer(Attempt, S),
    /// The answer to `Announce` from a replica that is announcing too, with the generation of its
    /// disk. The disk may hold updates that were given up, so its data is not sent.
    Announcing(Attempt, u64),
    /// The merged state of the recovering sender, in the second or third round.
    Share(Attempt, Round, S),
    /// The answer to `Share`: the sender has stored the state.
    Stored(Attempt, Round),
    /// The answer to `Share` if the shared state lacks something, with the sender's state.
    Lacking(Attempt, Round, S),
}

impl<S> RecoveryMessage<S> {
    /// The state in the message, if it has one.
    pub const fn state(&self) -> Option<&S> {
        match self {
            Self::Offer(_, state) | Self::Share(.., state) | Self::Lacking(.., state) => {
                Some(state)
            }
            Self::Announce(_) | Self::Announcing(..) | Self::Stored(..) => None,
        }
    }

    /// As [`Self::state`], for a transport that sends the state in parts.
    pub const fn state_mut(&mut self) -> Option<&mut S> {
        match self {
            Self::Offer(_, state) | Self::Share(.., state) | Self::Lacking(.., state) => {
                Some(state)
            }
            Self::Announce(_) | Self::Announcing(..) | Self::Stored(..) => None,
        }
    }

    /// The attempt and the round that the message answers, unless it is a question.
    pub const fn answers(&self) -> Option<(Attempt, Round)> {
        match *self {
            Self::Offer(attempt, _) | Self::Announcing(attempt, _) => {
                Some((attempt, Round::Announce))
            }
            Self::Stored(attempt, round) | Self::Lacking(attempt, round, _) => {
                Some((attempt, round))
            }
            Self::Announce(_) | Self::Share(..) => None,
        }
    }

    /// The message in the words of a trace.
    pub const fn narration(&self) -> &'static str {
        match self {
            Self::Announce(_) => "my disk may have lost data: send me your state",
            Self::Offer(..) => "here is my state",
            Self::Announcing(..) => "I am recovering too",
            Self::Share(..) => "here is our merged state",
            Self::Stored(..) => "I have stored the merged state",
            Self::Lacking(..) => "I have more than that: here is my state",
        }
    }
}

/// The parts of a replica's state that a recovery changes.
pub struct Parts<'a> {
    /// The current attempt, if the replica is recovering. It is durable.
    pub recovering: &'a mut Option<Attempt>,
    /// The generations, which are durable.
    pub generations: &'a mut Generations,
    /// The progress of the current attempt.
    pub recovery: &'a mut Recovery,
}

/// What a recovery needs from a protocol, during one step of one replica.
pub trait Recovers {
    /// The state of a replica, in the form in which another one can merge it.
    type State: Clone;

    /// The parts of the replica's state that a recovery changes.
    fn parts(&mut self) -> Parts<'_>;
    /// All other replicas.
    fn peers(&self) -> ReplicaSet;
    /// This replica's state.
    fn state(&self) -> Self::State;
    /// The generations in `state`.
    fn generations(state: &Self::State) -> Generations;
    /// Merges `state` with its generations, and persists if that changes anything.
    fn merge_state(&mut self, state: &Self::State);
    /// Whether the `state` of the recovering `peer` lacks something that the peer has to get.
    fn is_lacking(&self, peer: ReplicaId, state: &Self::State) -> bool;
    /// Stops relying on what `peer` has reported, because it is in this `round` of a recovery.
    fn disregard(&mut self, peer: ReplicaId, round: Round);
    /// Drops the data and the generations of a disk from an earlier generation.
    fn discard_disk(&mut self);
    /// Changes the protocol's own state when `round` is over, and persists. A replica that proposes
    /// again leaves `Announce` again.
    fn leave_round(&mut self, round: Round);
    /// Sends a message.
    fn send_recovery(&mut self, to: ReplicaId, message: RecoveryMessage<Self::State>);
}

/// If the replica is recovering, asks the peers that have not answered in the current round.
pub fn ask<T: Recovers>(step: &mut T) {
    let Parts {
        recovering: &mut Some(attempt), recovery: &mut Recovery { round, answered }, ..
    } = step.parts()
    else {
        return;
    };
    let question = match round {
        Round::Announce => RecoveryMessage::Announce(attempt),
        Round::Propose(_) | Round::Confirm => RecoveryMessage::Share(attempt, round, step.state()),
    };
    for peer in step.peers().difference(answered).iter() {
        step.send_recovery(peer, question.clone());
    }
}

/// Handles a message of this replica's recovery, or of the recovery of its sender.
pub fn on_message<T: Recovers>(step: &mut T, from: ReplicaId, message: &RecoveryMessage<T::State>) {
    let Parts { recovering, generations, recovery } = step.parts();
    let (own, generation) =
        (recovering.map(|attempt| (attempt, recovery.round)), generations.current);
    let is_announcing = matches!(own, Some((_, Round::Announce)));
    match *message {
        // ignored: the answer belongs to a round that is no longer in progress.
        _ if message.answers().is_some_and(|asked| Some(asked) != own) => {}
        RecoveryMessage::Announce(attempt) if is_announcing => {
            step.disregard(from, Round::Announce);
            step.send_recovery(from, RecoveryMessage::Announcing(attempt, generation));
        }
        RecoveryMessage::Announce(attempt) => {
            step.disregard(from, Round::Announce);
            step.send_recovery(from, RecoveryMessage::Offer(attempt, step.state()));
            // The sender may have lost the state that this replica has shared with it.
            propose(step);
        }
        RecoveryMessage::Offer(_, ref state) => {
            if generation < T::generations(state).current {
                step.discard_disk();
                step.parts().recovery.answered = ReplicaSet::EMPTY;
            }
            step.merge_state(state);
            count(step, from);
        }
        // ignored: nothing would replace the discarded data yet, so the sender is asked again.
        RecoveryMessage::Announcing(_, theirs) if generation < theirs => {}
        RecoveryMessage::Announcing(..) | RecoveryMessage::Stored(..) => count(step, from),
        // The sender asks again.
        RecoveryMessage::Share(_, round, _) if is_announcing => step.disregard(from, round),
        RecoveryMessage::Share(attempt, round, ref state) => {
            step.disregard(from, round);
            step.merge_state(state);
            let answer = if step.is_lacking(from, state) {
                RecoveryMessage::Lacking(attempt, round, step.state())
            } else {
                RecoveryMessage::Stored(attempt, round)
            };
            step.send_recovery(from, answer);
        }
        RecoveryMessage::Lacking(.., ref state) => step.merge_state(state),
    }
}

/// Counts the answer of `peer`, and ends the round if it was the last.
fn count<T: Recovers>(step: &mut T, peer: ReplicaId) {
    let peers = step.peers();
    let Parts { recovering, generations, recovery } = step.parts();
    recovery.answered = recovery.answered.with(peer);
    if !peers.is_subset(recovery.answered) {
        return;
    }
    let Recovery { round, .. } = std::mem::take(recovery);
    match round {
        Round::Announce => return propose(step),
        Round::Propose(generation) => {
            generations.current = generations.current.max(generation);
            recovery.round = Round::Confirm;
        }
        Round::Confirm => *recovering = None,
    }
    step.leave_round(round);
    ask(step);
}

/// If the replica is recovering, proposes a generation above every one that is known here.
fn propose<T: Recovers>(step: &mut T) {
    let Parts { recovering: Some(attempt), generations, recovery } = step.parts() else { return };
    attempt.proposals = attempt.proposals.saturating_add(1);
    generations.proposed = generations.proposed.max(attempt.generation_floor()).saturating_add(1);
    *recovery = Recovery { round: Round::Propose(generations.proposed), ..Recovery::default() };
    step.leave_round(Round::Announce);
    ask(step);
}
