//! Recovers a replica whose disk may have lost synced data, for example because it was restored
//! from a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3). The code calls
//! the state of such a replica `doubt`.
//!
//! The replica cannot simply continue. It would reuse the ids (dots) of updates that it has lost.
//! Also, the other replicas no longer retransmit the updates that it once confirmed. So it serves
//! no clients until it has completed two phases. First it merges the states of all other replicas.
//! Then it sends them the merged state, because some of its lost updates may have reached only some
//! of them.

use super::state::{Durable, Recovery};
use super::step::Turn;
use crate::{Convergent, Delivery, Message, Propagation, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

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
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.can_recover() && self.has(Safeguard::LostUpdatesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    /// If this replica is recovering, sends `Recover` to the replicas that have not answered yet.
    ///
    /// # Rule 4.1: Recover
    /// 1. If a replica finds at startup that synced data is missing, it sets `doubt` to a new nonce
    ///    and persists. It does so only if recovery is possible: there are other replicas, merging
    ///    states is idempotent, and each replica's updates are applied in order without gaps. The
    ///    default settings meet the last two conditions.
    /// 2. Whenever the replica starts with `doubt` set, begin phase 1: send all other replicas
    ///    `Recover` with the nonce and no state. As soon as all have answered, begin phase 2: send
    ///    them `Recover` with the nonce and this replica's state.
    /// 3. While the replica is recovering, each `Gossip` timeout begins by resending `Recover` to
    ///    the replicas that have not answered in the current phase.
    /// 4. While the replica is recovering, refuse every request with `Behind`. Return the request's
    ///    context unchanged, and do not record the refusal in `answered`.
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

    /// Handles a message from a replica that is recovering.
    ///
    /// # Rule 4.2: On message `Recover`
    /// 1. Discard `known[sender]`, because the sender may have lost updates. Drop the events in
    ///    `waiting` whose origin is the sender, because it may reuse their dots.
    /// 2. If the message contains a state, *merge* it.
    /// 3. Answer `Recovered` with the message's nonce. Include this replica's state in two cases:
    ///    the message contains no state, or the sender still lacks updates that it once created.
    ///    The sender lacks some if the local `delivered` has more of the sender's updates than the
    ///    received `delivered`.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        // The sender may have lost updates that it had reported as applied.
        self.replica.known.remove(&from);
        // Drop the sender's updates that are buffered here but not applied. They are not in the
        // state that we send back, so the recovering sender may reuse their ids for new updates.
        self.replica.waiting.retain(|dot, _| dot.replica != from);
        if told.is_some_and(|told| self.merge(told)) {
            self.persist();
        }
        // Send our state again if we have updates that the recovering replica created and still
        // lacks. A third replica may have sent us such updates after our first answer, and then
        // lost them before it sent its own answer.
        let has_more = |told: &Told| {
            told.delivered.counter(from) < self.replica.durable.delivered.counter(from)
        };
        let told = told.is_none_or(has_more).then(|| self.replica.durable.told());
        self.send(from, Message::Recovered { nonce, told });
    }

    /// Handles another replica's answer to `Recover`.
    ///
    /// # Rule 4.3: On message `Recovered`, if its nonce equals `doubt`
    /// 1. If the message contains a state, *merge* it.
    /// 2. In phase 1, count the sender as having answered only if the message contains a state. In
    ///    phase 2, count the sender only if the message contains no state.
    /// 3. Once all other replicas have answered in phase 2, the recovery is complete. Set `taken`
    ///    to the number of this replica's own updates in `delivered`, clear `doubt`, and persist.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: the answer belongs to a recovery that is no longer in progress.
            return;
        }
        if told.is_some_and(|told| self.merge(told)) {
            self.persist();
        }
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        if recovery.is_sharing != told.is_none() {
            // ignored: the answer does not fit the current phase. Phase 1 waits for states, and
            // phase 2 for acknowledgements without a state.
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
