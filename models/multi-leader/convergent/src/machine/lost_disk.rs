//! Recovers a replica whose disk may have lost synced data, for example because it was restored
//! from a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3). The code calls
//! the state of such a replica `doubt`.
//!
//! The recovery keeps this invariant: an id (dot) names only one update. A replica that simply
//! continued would reuse the ids of updates that it has lost, and that others may still have.
//! So the replica serves no clients until all others have answered it in three rounds:
//!
//! 1. It *announces* its loss, and merges their states. It discards its own disk if that is from an
//!    earlier generation (see `generation.rs`). Until then, it exchanges no data in any other way.
//! 2. It *proposes* a new generation, and sends them the merged state. A peer that is recovering
//!    too answers only after its own announcement, which has flushed its old messages from the
//!    network. So after this round, all that is in flight is also on its sender's disk.
//! 3. It *confirms* the generation, and collects whatever of its own has arrived anywhere since.
//!
//! If another peer announces a loss in between, the second round begins again.

use super::generation::Generation;
use super::gossip::RELAY;
use super::state::{Durable, Recovery, Replica};
use super::step::Turn;
use crate::{Convergent, Delivery, Message, Propagation, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// The distance between proposed generations. It keeps the nonces of their rounds apart from each
/// other, and from the small nonces with which models begin a recovery.
const STRIDE: u64 = 100;

/// The low bits of a node's nonce are random. The others grow with the time of day, which orders
/// generations even if every disk has lost the latest one.
const RANDOM_BITS: u32 = 16;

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

impl Durable {
    /// A number that grows with the time at which the recovery began.
    pub(crate) fn time_of_doubt(&self) -> u64 {
        self.doubt.unwrap_or_default() >> RANDOM_BITS
    }
}

impl Replica {
    /// Whether it is in the first round of a recovery, in which its disk may hold updates that the
    /// cluster has given up.
    pub(crate) const fn is_announcing(&self) -> bool {
        self.durable.doubt.is_some() && !self.recovery.is_sharing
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
    /// 2. Whenever the replica starts with `doubt` set, begin round 1: send all other replicas
    ///    `Recover` with the nonce and no state. In this round, drop `Events`, `Have` and `State`,
    ///    and send none. In rounds 2 and 3, `Recover` carries this replica's state.
    /// 3. While the replica is recovering, each `Gossip` timeout begins by resending `Recover` to
    ///    the replicas that have not answered in the current round.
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

    /// Handles a message from a replica that is recovering, or that passes on a state.
    ///
    /// # Rule 4.2: On message `Recover`
    /// 1. Unless the nonce is 0, discard `known[sender]`, because the sender may have lost updates.
    ///    Also clear `waiting`, because the sender may reuse the dots in those events.
    /// 2. If the message has no state, answer `Recovered` with its nonce and this replica's state.
    ///    In round 1 of its own recovery, the replica sends only its generation. In a later round,
    ///    it also *proposes* a generation again. Neither happens if the nonce is 0.
    /// 3. If the message has a state, drop it in round 1 of a recovery. Otherwise *merge* it, and
    ///    unless the nonce is 0, answer `Recovered`. Include this replica's state if it has updates
    ///    that the received state lacks, and whose origin is the sender, or is this replica while
    ///    it is recovering.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if nonce != RELAY {
            self.replica.known.remove(&from);
            self.replica.waiting.clear();
        }
        match told {
            // ignored: an empty state would pass for one that agrees with the sender's.
            None if nonce == RELAY && self.replica.is_announcing() => {}
            None => self.on_announcement(from, nonce),
            // ignored: the sender asks again.
            Some(_) if self.replica.is_announcing() => {}
            Some(told) => self.on_shared_state(from, nonce, told),
        }
    }

    /// Part of rule 4.2.
    fn on_announcement(&mut self, from: ReplicaId, nonce: u64) {
        let durable = &self.replica.durable;
        let told =
            if self.replica.is_announcing() { durable.generation_only() } else { durable.told() };
        self.send(from, Message::Recovered { nonce, told: Some(told) });
        if self.replica.recovery.is_sharing && nonce != RELAY {
            self.propose();
        }
    }

    /// Part of rule 4.2.
    fn on_shared_state(&mut self, from: ReplicaId, nonce: u64, told: &Told) {
        if self.merge(told) {
            self.persist();
        }
        let durable = &self.replica.durable;
        let lacks = |origin| told.delivered.counter(origin) < durable.delivered.counter(origin);
        // If a recovering replica restarts in the sender's new generation, it discards its disk.
        let has_more = lacks(from) || durable.doubt.is_some() && lacks(self.me);
        if nonce != RELAY {
            self.send(from, Message::Recovered { nonce, told: has_more.then(|| durable.told()) });
        }
    }

    /// Handles another replica's answer to `Recover`.
    ///
    /// # Rule 4.3: On message `Recovered`, if its nonce equals `doubt`
    /// 1. In round 1, if the message has a state of a later generation, replace the durable state
    ///    by an empty one with the same `doubt` and markers (step 4), and forget who has answered.
    ///    Drop the message instead if it has only that generation, because nothing would replace
    ///    the discarded data.
    /// 2. If the message contains a state, *merge* it.
    /// 3. In round 1, count the sender as having answered only if the message contains a state. In
    ///    the other rounds, count it only if the message contains none. Stop unless all other
    ///    replicas have answered.
    /// 4. After round 1, *propose* a generation. After round 2, raise the generation to `doubt`.
    ///    Record this replica's next dot in `removed`, under the marker `(me, 2⁴⁷ + doubt)`. Then
    ///    add 1 to `doubt`, and begin round 3, in which `recovery.answered` also has this replica.
    ///    After round 3, set `taken` to the number of this replica's own updates in `delivered`,
    ///    and clear `doubt`. Persist in each case.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: the answer belongs to a round that is no longer in progress.
            return;
        }
        if let Some(told) = told {
            let generation = Generation::Current.of(&told.removed);
            if Generation::Current.of(&self.replica.durable.removed) < generation {
                if Generation::Proposed.of(&told.removed) < generation {
                    // ignored: the sender has no data to give yet, and is asked again.
                    return;
                }
                self.discard_disk();
            }
            if self.merge(told) {
                self.persist();
            }
        }
        let (others, recovery) = (self.others(), &mut self.replica.recovery);
        if recovery.is_sharing != told.is_none() {
            // ignored: round 1 waits for states, and the others for acknowledgements without one.
            return;
        }
        recovery.answered = recovery.answered.with(from);
        if others.is_subset(recovery.answered) {
            self.end_round(nonce);
        }
    }

    fn discard_disk(&mut self) {
        let durable = &self.replica.durable;
        if self.replica.is_announcing() {
            let (doubt, removed) = (durable.doubt, durable.reuses().collect());
            self.replica.durable = Durable { doubt, removed, ..Durable::default() };
            self.replica.recovery = Recovery::default();
        }
    }

    fn end_round(&mut self, nonce: u64) {
        let Replica { durable, recovery, .. } = &mut *self.replica;
        if !recovery.is_sharing {
            return self.propose();
        }
        if recovery.answered.contains(self.me) {
            *recovery = Recovery::default();
            durable.taken = durable.delivered.counter(self.me);
            durable.doubt = None;
        } else {
            recovery.answered = ReplicaSet::EMPTY.with(self.me);
            Generation::Current.raise(&mut durable.removed, nonce);
            durable.record_reuse(self.me, nonce);
            durable.doubt = Some(nonce.saturating_add(1));
        }
        self.persist();
        self.recover();
    }

    /// # Rule 4.5: *Propose* a generation
    /// 1. Take the greater of the proposed generation and `doubt / 2¹⁶`, and add 100. Make that
    ///    number the proposed generation, and the new `doubt`. Persist, and begin round 2.
    fn propose(&mut self) {
        let durable = &mut self.replica.durable;
        let time = durable.time_of_doubt();
        let number = Generation::Proposed.of(&durable.removed).max(time).saturating_add(STRIDE);
        Generation::Proposed.raise(&mut durable.removed, number);
        durable.doubt = Some(number);
        self.replica.recovery = Recovery { is_sharing: true, answered: ReplicaSet::EMPTY };
        self.persist();
        self.recover();
    }
}
