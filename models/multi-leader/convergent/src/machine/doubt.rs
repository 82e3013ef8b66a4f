//! Recovery of a replica whose disk may have forgotten part of what was synced (Liskov & Cowling 2012, *Viewstamped
//! Replication Revisited*, §4.3).
//!
//! Such a replica would give names of updates a second time, and the others no longer keep what it said it had. So it is
//! in doubt, and serves no client, until it has merged the states of all others and has shared the result: one of them
//! may lack updates that this replica would have passed on.

use super::state::{Durable, Recovery};
use super::step::Turn;
use crate::{Convergent, Delivery, Message, Propagation, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl Convergent {
    /// Whether a replica can recover what its disk has forgotten: it merges states of others.
    #[must_use]
    pub fn can_recover(&self) -> bool {
        let has_no_gaps = self.propagation == Propagation::States || self.delivery != Delivery::Any;
        self.replicas > 1 && self.merges_once() && has_no_gaps
    }

    /// See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.can_recover() && self.has(Safeguard::LostUpdatesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    /// Asks the replicas that have not answered, if this one is in doubt.
    ///
    /// # Rule 4.1: Recover
    /// 1. At a start at which something is missing that was synced, persist `doubt` = a new nonce, if there are other
    ///    replicas and the rules merge states idempotently and without gaps. It stays through restarts: every start in
    ///    doubt takes step 2.
    /// 2. Send `Recover` to the other replicas that have not answered in this phase. The first phase sends no state.
    ///    Once all have answered it, the second phase begins at once, and sends the own state.
    /// 3. In doubt, refuse requests with `Behind` and their own context, and record nothing in `answered`. `Gossip`
    ///    first repeats step 2.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.doubt else { return };
        let Recovery { is_sharing, answered } = self.replica.recovery;
        let told = is_sharing.then(|| self.replica.durable.told());
        for other in self.others().difference(answered).iter() {
            self.send(other, Message::Recover { nonce, told: told.clone() });
        }
    }

    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// Another replica is in doubt.
    ///
    /// # Rule 4.2: On message `Recover`
    /// 1. Forget the sender's `known`, and its events in `waiting`. *Merge* its state, if it has one.
    /// 2. Answer `Recovered` with `m.nonce`. Include the own state if the message has no state, or if its `delivered`
    ///    counts fewer of the sender's updates than the own does.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        // It may have forgotten what it said it had.
        self.replica.known.remove(&from);
        // Its updates that wait here are in no state that it gets, so it may give their names to others.
        self.replica.waiting.retain(|dot, _| dot.replica != from);
        if told.is_some_and(|told| self.merge(told)) {
            self.persist();
        }
        // They may have come since the first answer, from a replica that has forgotten them before it gave its own.
        let has_more = |told: &Told| {
            told.delivered.counter(from) < self.replica.durable.delivered.counter(from)
        };
        let told = told.is_none_or(has_more).then(|| self.replica.durable.told());
        self.send(from, Message::Recovered { nonce, told });
    }

    /// Another replica has answered.
    ///
    /// # Rule 4.3: On message `Recovered`, with its nonce
    /// 1. *Merge* its state, if it has one. Count the sender if it answers the present phase: the first with a state,
    ///    and the second without one.
    /// 2. Once all have answered the second phase, set `taken` to the own count in `delivered`, clear `doubt`, and
    ///    persist.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: this replica is not in that doubt.
            return;
        }
        if told.is_some_and(|told| self.merge(told)) {
            self.persist();
        }
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        if recovery.is_sharing != told.is_none() {
            // ignored: an answer of the phase before.
            return;
        }
        recovery.answered = recovery.answered.with(from);
        if recovery.answered != others {
            return;
        }
        if !self.replica.recovery.is_sharing {
            self.replica.recovery = Recovery { is_sharing: true, answered: ReplicaSet::EMPTY };
            return self.recover();
        }
        self.replica.recovery = Recovery::default();
        let durable = &mut self.replica.durable;
        durable.taken = durable.delivered.counter(self.me);
        durable.doubt = None;
        self.persist();
    }
}
