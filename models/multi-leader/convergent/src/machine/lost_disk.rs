//! Recovers a replica whose disk may have lost synced data, for example because it was restored
//! from a backup.
//!
//! The recovery keeps this invariant: an id (dot) names only one update. Its rounds are in
//! [`holdfast_contract::recovery`], and this file has what they do to a convergent replica.

use super::state::{Durable, Replica};
use super::step::StepContext;
use crate::{Convergent, Delivery, Incarnation, Message, Propagation, Safeguard, Told};
use holdfast_contract::recovery::{
    self, Attempt, Generations, Parts, Recovers, RecoveryMessage, Round,
};
use holdfast_contract::vocabulary::{Dot, ReplicaId, ReplicaSet};

impl Convergent {
    /// Whether these settings allow a replica to recover lost data by merging the states of the
    /// other replicas.
    #[must_use]
    pub fn can_recover(&self) -> bool {
        let has_no_gaps = self.propagation == Propagation::States || self.delivery != Delivery::Any;
        self.replicas > 1 && self.merge_is_idempotent() && has_no_gaps
    }

    /// Decides at startup whether the replica must recover lost data. Returns the durable state to
    /// start the recovery with, or `None`. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn begin_recovery(
        &self,
        durable: &Durable,
        is_short: bool,
        nonce: u64,
    ) -> Option<Durable> {
        let must_recover =
            is_short && self.can_recover() && self.has(Safeguard::LostUpdatesRecovered);
        must_recover.then(|| Durable { recovering: Some(Attempt::first(nonce)), ..durable.clone() })
    }
}

impl Replica {
    /// Whether it is in the first round of a recovery, in which its disk may hold updates that the
    /// cluster has given up.
    pub(crate) fn is_announcing(&self) -> bool {
        self.durable.recovering.is_some() && self.recovery.round == Round::Announce
    }
}

impl StepContext<'_> {
    /// If this replica is recovering, asks the replicas that have not answered yet.
    ///
    /// # Rule 4.1: Recover
    /// 1. If a replica finds at startup that synced data is missing, it sets `recovering` to the
    ///    first attempt with a new nonce, and persists. It does so only if recovery is possible:
    ///    there are other replicas, merging states is idempotent, and each replica's updates are
    ///    applied in order without gaps. The default settings meet the last two conditions.
    /// 2. If `recovering` is set, each start and each `Gossip` timeout begins by asking the other
    ///    replicas, as [the rounds of a recovery](common.md#recovery-in-three-rounds) describe.
    /// 3. In the round `Announce`, drop `Events`, `Have`, `State`, `Relay` and `Inspect`, and send
    ///    none of them.
    /// 4. While the replica is recovering, refuse every request with `Behind`. Return the request's
    ///    context unchanged, and do not record the refusal in `answered`.
    pub(crate) fn recover(&mut self) {
        recovery::ask(self);
    }

    /// # Rule 4.2: On message `Recovery`
    /// 1. Handle the message as [the rounds of a recovery](common.md#recovery-in-three-rounds)
    ///    describe.
    /// 2. On `Announce` and `Share`, first discard `known[sender]`, because the sender may have
    ///    lost updates. Also clear `waiting`, because the sender may reuse the dots in those
    ///    events.
    /// 3. A shared state is *lacking* if this replica has more updates of the sender, or if this
    ///    replica is recovering and has more of its own.
    /// 4. A replica that discards its disk keeps `incarnations`.
    /// 5. When the round `Propose` ends, add an incarnation with this replica, the generation and
    ///    the counter of this replica's next dot.
    /// 6. When the round `Confirm` ends, set `taken` to this replica's highest counter in `seen`,
    ///    and add all its dots up to that one to `delivered`. So no id is used again to which
    ///    another update refers.
    pub(crate) fn on_recovery(&mut self, from: ReplicaId, message: &RecoveryMessage<Told>) {
        recovery::on_message(self, from, message);
    }

    /// # Rule 4.3: On message `Relay`
    /// 1. *Merge* the state.
    pub(crate) fn on_relay(&mut self, told: &Told) {
        self.merge_state(told);
    }

    /// # Rule 4.5: On message `Inspect`
    /// 1. Answer `Inspected` with this replica's state.
    ///
    /// # Rule 4.7: On message `Inspected`
    /// 1. Drop it. Only a node sends `Inspect`, and it reads the answer itself.
    pub(crate) fn on_inspect(&mut self, from: ReplicaId) {
        self.send(from, Message::Inspected(self.state()));
    }
}

impl Recovers for StepContext<'_> {
    type State = Told;

    fn parts(&mut self) -> Parts<'_> {
        let Replica { durable: Durable { recovering, generations, .. }, recovery, .. } =
            self.replica;
        Parts { recovering, generations, recovery }
    }

    fn peers(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    fn state(&self) -> Told {
        self.replica.durable.told()
    }

    fn generations(state: &Told) -> Generations {
        state.generations
    }

    fn merge_state(&mut self, state: &Told) {
        if self.merge(state) {
            self.persist();
        }
    }

    fn is_lacking(&self, peer: ReplicaId, state: &Told) -> bool {
        let durable = &self.replica.durable;
        let lacks = |origin| state.delivered.counter(origin) < durable.delivered.counter(origin);
        // If a recovering replica restarts in the peer's new generation, it discards its disk.
        lacks(peer) || durable.recovering.is_some() && lacks(self.me)
    }

    fn disregard(&mut self, peer: ReplicaId, _: Round) {
        self.replica.known.remove(&peer);
        self.replica.waiting.clear();
    }

    fn discard_disk(&mut self) {
        let Durable { recovering, incarnations, .. } = std::mem::take(&mut self.replica.durable);
        self.replica.durable = Durable { recovering, incarnations, ..Durable::default() };
    }

    fn leave_round(&mut self, round: Round) {
        let (durable, replica) = (&mut self.replica.durable, self.me);
        let first = durable.delivered.next(replica).counter;
        match round {
            Round::Announce => {}
            Round::Propose(generation) => {
                durable.incarnations.insert(Incarnation { replica, generation, first });
            }
            Round::Confirm => {
                durable.taken = durable.seen.latest(replica);
                for counter in first..=durable.taken {
                    durable.delivered.insert(Dot { replica, counter });
                    durable.seen.insert(Dot { replica, counter });
                }
            }
        }
        self.persist();
    }

    fn send_recovery(&mut self, to: ReplicaId, message: RecoveryMessage<Told>) {
        self.send(to, Message::Recovery(message));
    }
}
