//! Properties of epochs, votes and leases. Each tries inputs on a copy of a replica, so it judges a rule also in a
//! scenario that is too small for the harm.

use super::judging::replica;
use super::{FIRST_EPOCH, Message, Participant, ReadRule, Replica, SingleLeader, Timer};
use holdfast_cluster::properties;
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{Epoch, ReplicaId, Timestamp};

properties! { for SingleLeader;

    /// A message of an earlier epoch changes nothing.
    pub const EARLIER_EPOCHS_ARE_IGNORED = invariant("earlier-epochs-are-ignored", |view| {
        view.every_running(|view, me, participant| {
            let trial = Trial { policy: view.protocol(), me, participant };
            let mut stale = replica(participant).into_iter().flat_map(stale_messages);
            stale.all(|message| trial.others().all(|from| trial.ignores(from, message.clone())))
        })
    });

    /// A replica that has voted gives no other candidate its vote in that epoch.
    pub const REPLICAS_VOTE_ONCE = invariant("replicas-vote-once", |view| {
        view.every_running(|view, me, participant| {
            let trial = Trial { policy: view.protocol(), me, participant };
            let Some(Replica { durable, .. }) = replica(participant) else { return true };
            let (epoch, last) = (durable.epoch, durable.log.last_mark());
            let is_rival = |id: &ReplicaId| durable.vote.is_some_and(|vote| vote != *id);
            let mut rivals = trial.others().filter(is_rival);
            rivals.all(|from| trial.ignores(from, Message::RequestVote { epoch, last }))
        })
    });

    /// A replica that has just promised a lease does not stand for election.
    pub const PROMISED_LEASES_ARE_HONOURED = invariant("promised-leases-are-honoured", |view| {
        view.every_running(|view, me, participant| {
            let trial = Trial { policy: view.protocol(), me, participant };
            let Some(Replica { promised_at, .. }) = replica(participant) else { return true };
            !matches!(trial.policy.read, ReadRule::Lease { promise: 1.., .. })
                || trial.changes_nothing(*promised_at, Input::Timeout(Timer::Suspect))
        })
    });
}

/// A participant that is given inputs on trial.
struct Trial<'a> {
    policy: &'a SingleLeader,
    me: ReplicaId,
    participant: &'a Participant,
}

impl Trial<'_> {
    fn others(&self) -> impl Iterator<Item = ReplicaId> {
        self.policy.replica_ids().filter(|id| *id != self.me)
    }

    /// Whether `message` is ignored, so late that no lease is the reason.
    fn ignores(&self, from: ReplicaId, message: Message) -> bool {
        self.changes_nothing(Timestamp(u64::MAX), Input::Message { from, message })
    }

    /// Whether `input` changes nothing but timers.
    fn changes_nothing(&self, now: Timestamp, input: Input<SingleLeader>) -> bool {
        let (mut after, mut effects) = (self.participant.clone(), Effects::none());
        self.policy.step(self.me, &mut after, now, input, &mut effects);
        after == *self.participant && effects.outward_count() == 0
    }
}

/// Messages of the epoch before that of `replica`, which would count in its own.
fn stale_messages(replica: &Replica) -> Vec<Message> {
    let (durable, log) = (&replica.durable, &replica.durable.log);
    if durable.epoch == FIRST_EPOCH {
        return Vec::new();
    }
    let (epoch, last) = (Epoch(durable.epoch.0 - 1), log.last_mark());
    let (snapshot, entries) = (durable.snapshot.clone(), log.entries().clone());
    vec![
        Message::RequestVote { epoch, last },
        Message::Vote { epoch, granted: true },
        Message::Append { epoch, previous: last, entries: Vec::new(), commit: last.position },
        Message::Snapshot { epoch, snapshot, entries, commit: last.position },
        Message::Appended { epoch, position: last.position, incarnation: 0 },
        Message::Confirm { epoch, round: 1, asked_at: Timestamp(0) },
        Message::Confirmed { epoch, round: 1, asked_at: Timestamp(0) },
    ]
}
