//! Recovers a region whose disk may have lost synced data, for example because it was restored from
//! a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3). The code calls the
//! state of such a region `doubt`.
//!
//! The recovery keeps this invariant: a number in a region's log names only one entry. A region
//! that simply continued would reuse the numbers of lost entries that others may still have.
//! So the region serves no clients until all others have answered it in three rounds:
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
use super::state::{Durable, Recovery, Replica};
use super::step::Turn;
use crate::{HomeRegion, Message, RELAY, ReadRule, Record, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// The distance between proposed generations. It keeps the nonces of their rounds apart from each
/// other, and from the small nonces with which models begin a recovery.
const STRIDE: u64 = 100;

/// The low bits of a node's nonce are random. The others grow with the time of day, which orders
/// generations even if every disk has lost the latest one.
const RANDOM_BITS: u32 = 16;

/// A recovery sets the Lamport clock to this multiple of its generation. On nodes, that product
/// grows by two million a second, and so stays ahead of the entries of earlier generations.
const TIME_PER_GENERATION: u64 = 128;

impl HomeRegion {
    /// Decides at startup whether the region must recover lost data. Returns the durable state to
    /// start the recovery with, or `None`. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostEntriesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Replica {
    /// Whether it is in the first round of a recovery, in which its disk may hold entries that the
    /// cluster has given up.
    pub(crate) const fn is_announcing(&self) -> bool {
        self.durable.doubt.is_some() && !self.recovery.is_sharing
    }
}

impl Turn<'_> {
    /// If this region is recovering, sends `Recover` to the regions that have not answered yet.
    ///
    /// # Rule 3.1: Recover
    /// 1. If a region finds at startup that synced data is missing, and there are other regions, it
    ///    sets `doubt` to a new nonce and persists.
    /// 2. Whenever the region starts with `doubt` set, begin round 1: send all other regions
    ///    `Recover` with the nonce and no state. In this round, drop `Entries` and `Have`. In
    ///    rounds 2 and 3, `Recover` carries this region's state.
    /// 3. While the region is recovering, each `Gossip` timeout resends `Recover` to the regions
    ///    that have not answered in the current round. The region sends no `Have`, because it may
    ///    still get back entries from before the time that this message would close.
    /// 4. While the region is recovering, refuse every request with `Behind`, including forwarded
    ///    requests.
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

    /// Handles a message from a region that is recovering, or that passes on log entries within its
    /// state.
    ///
    /// # Rule 3.2: On message `Recover`
    /// 1. If the message has no state, discard `known[sender]`, and answer `Recovered` with the
    ///    message's nonce and this region's state. A region that is not recovering adds its `time`
    ///    to `closed` in every state that it sends. In round 1 of its own recovery, the region
    ///    sends only its generation. In a later round, it also *proposes* a generation again.
    /// 2. If the message has a state, drop it in round 1 of a recovery. Otherwise *merge* it, and
    ///    unless the nonce is 0, answer `Recovered`. Include this region's state if the received
    ///    one lacks entries of the sender's log, or of this region's log while it is recovering.
    ///    Also include it if the received `time` is below `closed[sender]`, or if the sender takes
    ///    itself for the home of a key that has moved on.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        match told {
            None => self.on_announcement(from, nonce),
            // ignored: the sender asks again.
            Some(_) if self.replica.is_announcing() => {}
            Some(told) => self.on_shared_state(from, nonce, told),
        }
    }

    /// This region's state, for another region to merge. It lacks old versions, so it must also
    /// close this region's time, or the receiver's snapshot could stop at a time that needs them. A
    /// recovering region closes no new time (rule 3.1).
    pub(crate) fn told(&self) -> Told {
        let mut told = self.replica.durable.told();
        if self.replica.durable.doubt.is_none() {
            told.closed.insert(self.me, told.time);
        }
        told
    }

    /// Part of rule 3.2.
    fn on_announcement(&mut self, from: ReplicaId, nonce: u64) {
        self.replica.known.remove(&from);
        let is_announcing = self.replica.is_announcing();
        let told = if is_announcing { self.replica.durable.generation_only() } else { self.told() };
        self.send(from, Message::Recovered { nonce, told: Some(told) });
        if self.replica.recovery.is_sharing {
            self.propose();
        }
    }

    /// Part of rule 3.2.
    fn on_shared_state(&mut self, from: ReplicaId, nonce: u64, told: &Told) {
        if self.merge(told) {
            self.persist();
        }
        let durable = &self.replica.durable;
        let lacks = |region| told.applied.get(&region) < durable.applied.get(&region);
        // If a recovering region restarts in the sender's new generation, it discards its disk.
        let has_more = lacks(from)
            || durable.doubt.is_some() && lacks(self.me)
            || Some(&told.time) < durable.closed.get(&from)
            || self.knows_of_a_move(from, told);
        if nonce != RELAY {
            self.send(from, Message::Recovered { nonce, told: has_more.then(|| self.told()) });
        }
    }

    /// Whether a key has left the region `from`, which is its home in the state `told`. The entry
    /// that moved it may be lost, so that only a version by a later home shows that.
    fn knows_of_a_move(&self, from: ReplicaId, told: &Told) -> bool {
        told.records.differing(&self.replica.durable.records).any(|(key, own)| {
            let first = Record::new(self.policy.first_home(key));
            let theirs = told.records.get(key).unwrap_or(&first);
            theirs.home == from && (theirs.epoch, theirs.home) < (own.epoch, own.home)
        })
    }

    /// Handles another region's answer to `Recover`.
    ///
    /// # Rule 3.3: On message `Recovered`, if its nonce equals `doubt`
    /// 1. In round 1, if the message has a state of a later generation, replace the durable state
    ///    by an empty one with the same `doubt`, and forget who has answered. Drop the message
    ///    instead if it has only that generation, because nothing would replace the discarded data.
    /// 2. If the message contains a state, *merge* it.
    /// 3. In round 1, count the sender as having answered only if the message contains a state. In
    ///    the other rounds, count it only if the message contains none. Stop unless all other
    ///    regions have answered.
    /// 4. After round 1, *propose* a generation. After round 2, raise the generation to `doubt`,
    ///    add 1 to `doubt`, and begin round 3, in which `recovery.answered` also has this region.
    ///    After round 3, clear `doubt`. Persist in each case.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: the answer belongs to a round that is no longer in progress.
            return;
        }
        if let Some(told) = told {
            let generation = Generation::Current.of(&told.answered);
            if Generation::Current.of(&self.replica.durable.answered) < generation {
                if Generation::Proposed.of(&told.answered) < generation {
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
            self.replica.durable = Durable { doubt: durable.doubt, ..Durable::default() };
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
            durable.doubt = None;
            durable.closed.remove(&self.me);
        } else {
            recovery.answered = ReplicaSet::EMPTY.with(self.me);
            Generation::Current.raise(&mut durable.answered, nonce);
            durable.doubt = Some(nonce.saturating_add(1));
        }
        self.persist();
        self.recover();
    }

    /// # Rule 3.5: *Propose* a generation
    /// 1. Take the greater of the proposed generation and `doubt / 2¹⁶`, and add 100. Make that
    ///    number the proposed generation, and the new `doubt`.
    /// 2. Raise `time` to 128 times that number. A session may hold the time of a lost entry as its
    ///    token, and cannot read until the regions have closed that time. Persist, and begin
    ///    round 2.
    fn propose(&mut self) {
        let durable = &mut self.replica.durable;
        let time = durable.doubt.unwrap_or_default() >> RANDOM_BITS;
        let number = Generation::Proposed.of(&durable.answered).max(time).saturating_add(STRIDE);
        Generation::Proposed.raise(&mut durable.answered, number);
        durable.doubt = Some(number);
        durable.time = durable.time.max(number.saturating_mul(TIME_PER_GENERATION));
        self.replica.recovery = Recovery { is_sharing: true, answered: ReplicaSet::EMPTY };
        self.persist();
        self.recover();
    }

    /// Merges another region's state into this region's state. Returns whether anything changed.
    ///
    /// Each of the two states reflects a prefix of every region's log, so the merged state reflects
    /// the longer of the two prefixes.
    ///
    /// # Rule 3.4: *Merge* a state
    /// 1. Keep the greater of the local and the received value for `time`, for each region in
    ///    `applied`, and for each other region in `closed`. In `answered`, keep the later request
    ///    of each client.
    /// 2. Raise `time` to the received `closed` of this region, so that its future entries are
    ///    later than any time that it has closed.
    /// 3. For each key whose received record differs from the local one, keep the greater pair
    ///    `(epoch, home)`. Add the received versions. Then drop old versions, as after applying an
    ///    entry (rule 2.2).
    /// 4. Persist if the durable state has changed.
    ///
    /// # Other settings
    /// - `read snapshot`: a recovering region also merges its own entry of `closed` (rule 3.4),
    ///   which begins as its `time` before the first merge. Until the recovery ends and removes it,
    ///   that entry bounds the stable time. So the states that the region sends have every version
    ///   that their receivers' snapshots need.
    fn merge(&mut self, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let Told { time, applied, closed, records, answered } = told;
        let durable = &mut self.replica.durable;
        let closes_own = durable.doubt.is_some() && self.policy.read == ReadRule::Snapshot;
        if closes_own {
            durable.closed.entry(self.me).or_insert(durable.time);
        }
        durable.time = durable.time.max(*time).max(closed.get(&self.me).copied().unwrap_or(0));
        for (region, count) in applied {
            let own = durable.applied.entry(*region).or_default();
            *own = (*own).max(*count);
        }
        durable.merge_client_table(answered);
        for (region, time) in closed {
            if *region != self.me || closes_own {
                self.close(*region, *time);
            }
        }
        let kept_from = self.kept_from();
        for (key, theirs) in before.records.differing(records) {
            let mut record = self.replica.durable.record(self.policy, key);
            record.move_to(theirs.epoch, theirs.home);
            record.versions.extend(theirs.versions.clone());
            record.forget_before(kept_from);
            self.replica.durable.records.insert(key.clone(), record);
        }
        self.replica.durable != before
    }
}

impl Durable {
    /// A snapshot of this state for other regions to merge.
    pub fn told(&self) -> Told {
        let Self { time, applied, closed, records, answered, entries: _, doubt: _ } = self.clone();
        Told { time, applied, closed, records, answered }
    }
}
