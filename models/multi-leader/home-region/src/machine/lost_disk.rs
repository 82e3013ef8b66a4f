//! Recovers a region whose disk may have lost synced data, for example because it was restored from
//! a backup.
//!
//! The recovery keeps this invariant: a number in a region's log names only one entry. Its rounds
//! are in [`holdfast_contract::recovery`], and this file has what they do to a region.

use super::state::{Durable, Replica};
use super::step::StepContext;
use crate::{HomeRegion, Message, ReadRule, Record, Safeguard, Told};
use holdfast_contract::recovery::{
    self, Attempt, Generations, Parts, Recovers, RecoveryMessage, Round,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl HomeRegion {
    /// Decides at startup whether the region must recover lost data. Returns the durable state to
    /// start the recovery with, or `None`. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn begin_recovery(
        &self,
        durable: &Durable,
        is_short: bool,
        nonce: u64,
    ) -> Option<Durable> {
        let must_recover =
            is_short && self.replicas > 1 && self.has(Safeguard::LostEntriesRecovered);
        must_recover.then(|| Durable { recovering: Some(Attempt::first(nonce)), ..durable.clone() })
    }
}

impl Replica {
    /// Whether it is in the first round of a recovery, in which its disk may hold entries that the
    /// cluster has given up.
    pub(crate) fn is_announcing(&self) -> bool {
        self.durable.recovering.is_some() && self.recovery.round == Round::Announce
    }
}

impl StepContext<'_> {
    /// If this region is recovering, asks the regions that have not answered yet.
    ///
    /// # Rule 3.1: Recover
    /// 1. If a region finds at startup that synced data is missing, and there are other regions, it
    ///    sets `recovering` to the first attempt with a new nonce, and persists.
    /// 2. If `recovering` is set, each start and each `Gossip` timeout begins by asking the other
    ///    regions, as [the rounds of a recovery](common.md#recovery-in-three-rounds) describe.
    /// 3. In the round `Announce`, drop `Entries`, `Have` and `Relay`. Send no `Have` in any round,
    ///    because the region may still get back entries from before the time that it would close.
    /// 4. While the region is recovering, refuse every request with `Behind`, including forwarded
    ///    requests.
    pub(crate) fn recover(&mut self) {
        recovery::ask(self);
    }

    /// # Rule 3.2: On message `Recovery`
    /// 1. Handle the message as [the rounds of a recovery](common.md#recovery-in-three-rounds)
    ///    describe. On `Announce`, first discard `known[sender]`.
    /// 2. A region that is not recovering adds its `time` to `closed` in every state that it sends.
    /// 3. A shared state is *lacking* if this region has more entries of the sender's log, or of
    ///    its own log while it is recovering. It is also lacking if its `time` is below
    ///    `closed[sender]`, or if the sender takes itself for the home of a key that has moved on.
    pub(crate) fn on_recovery(&mut self, from: ReplicaId, message: &RecoveryMessage<Told>) {
        recovery::on_message(self, from, message);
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

    /// Merges another region's state into this region's state. Returns whether anything changed.
    ///
    /// Each of the two states reflects a prefix of every region's log, so the merged state reflects
    /// the longer of the two prefixes.
    ///
    /// # Rule 3.4: *Merge* a state
    /// 1. Keep the greater of the local and the received value for `time` and `generations`,
    ///    for each region in `applied`, and for each other region in `closed`. In `answered`, keep
    ///    the later request of each client.
    /// 2. Raise `time` to the received `closed` of this region, so that its future entries are
    ///    later than any time that it has closed.
    /// 3. For each key whose received record differs from the local one, keep the greater pair
    ///    `(epoch, home)`. Add the received versions. Then drop old versions, as after applying an
    ///    entry (rule 2.2).
    /// 4. Persist if the durable state has changed.
    ///
    /// # Other settings
    /// - `read snapshot`: a recovering region also merges its own entry of `closed` (rule 3.4),
    ///   which begins as its `time` before the first merge or proposal. Until the recovery ends and
    ///   removes it, that entry bounds the stable time. So the states that the region sends have
    ///   every version that their receivers' snapshots need.
    fn merge(&mut self, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let Told { time, applied, closed, records, answered, generations } = told;
        let closes_own = self.hold_back_snapshots();
        let durable = &mut self.replica.durable;
        durable.generations.merge(*generations);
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

    /// Keeps the stable time of a recovering region from passing entries of its own that it has
    /// not got back yet. Returns whether the region needs that. Part of rule 3.4.
    fn hold_back_snapshots(&mut self) -> bool {
        let durable = &mut self.replica.durable;
        let is_needed = durable.recovering.is_some() && self.policy.read == ReadRule::Snapshot;
        if is_needed {
            durable.closed.entry(self.me).or_insert(durable.time);
        }
        is_needed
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

    /// A state lacks old versions, so it must also close this region's time, or the receiver's
    /// snapshot could stop at a time that needs them. A recovering region closes no new time.
    fn state(&self) -> Told {
        let mut told = self.replica.durable.told();
        if self.replica.durable.recovering.is_none() {
            told.closed.insert(self.me, told.time);
        }
        told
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
        let lacks = |region| state.applied.get(&region) < durable.applied.get(&region);
        // If a recovering region restarts in the peer's new generation, it discards its disk.
        lacks(peer)
            || durable.recovering.is_some() && lacks(self.me)
            || Some(&state.time) < durable.closed.get(&peer)
            || self.knows_of_a_move(peer, state)
    }

    fn disregard(&mut self, peer: ReplicaId, round: Round) {
        if round == Round::Announce {
            self.replica.known.remove(&peer);
        }
    }

    fn discard_disk(&mut self) {
        self.replica.durable =
            Durable { recovering: self.replica.durable.recovering, ..Durable::default() };
    }

    fn leave_round(&mut self, _: Round) {
        if !self.hold_back_snapshots() {
            self.replica.durable.closed.remove(&self.me);
        }
        self.persist();
    }

    fn send_recovery(&mut self, to: ReplicaId, message: RecoveryMessage<Told>) {
        self.send(to, Message::Recovery(message));
    }
}

impl Durable {
    /// A snapshot of this state for other regions to merge.
    pub fn told(&self) -> Told {
        let Self { time, applied, closed, records, answered, generations, .. } = self.clone();
        Told { time, applied, closed, records, answered, generations }
    }
}
