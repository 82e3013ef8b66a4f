//! Recovery of a region whose disk may have forgotten part of what was synced (Liskov & Cowling 2012, *Viewstamped
//! Replication Revisited*, §4.3).
//!
//! Such a region would number entries a second time, and the others no longer keep what it said it had. So it is in
//! doubt, and decides and shows nothing, until it has merged the states of all others and has shared the result: one of
//! them may lack entries of this region that only another one has kept.

use super::state::{Durable, Recovery};
use super::step::Turn;
use crate::{HomeRegion, Message, RELAY, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl HomeRegion {
    /// See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostEntriesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    /// Asks the regions that have not answered, if this one is in doubt.
    ///
    /// # Rule 3.1: Recover
    /// 1. At a start at which something is missing that was synced, persist `doubt` = a new nonce, if there are other
    ///    regions. It stays through restarts: every start in doubt takes step 2.
    /// 2. Send `Recover` to the other regions that have not answered in this phase. The first phase sends no state.
    ///    Once all have answered it, the second phase begins at once, and sends the own state.
    /// 3. In doubt, refuse requests with `Behind`, also forwarded ones. `Gossip` first repeats step 2.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.doubt else { return };
        let Recovery { is_sharing, answered } = self.replica.recovery;
        let told = is_sharing.then(|| self.replica.durable.told());
        for other in self.policy.others(self.me).filter(|other| !answered.contains(*other)) {
            self.send(other, Message::Recover { nonce, told: told.clone() });
        }
    }

    /// Another region is in doubt.
    ///
    /// # Rule 3.2: On message `Recover`
    /// 1. *Merge* its state, if it has one. Answer `Recovered` with `m.nonce`. Include the own state if the message has
    ///    no state, or if the nonce is not 0 and its `applied` counts fewer of the sender's entries than the own does.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if told.is_some_and(|told| self.merge(from, told)) {
            self.persist();
        }
        // They may have come since the first answer, from a region that has forgotten them before it gave its own.
        let made = |told: &Told| told.applied.get(&from).copied().unwrap_or_default();
        let has_more = |told| nonce != RELAY && made(told) < self.replica.durable.applied(from);
        let told = told.is_none_or(has_more).then(|| self.replica.durable.told());
        self.send(from, Message::Recovered { nonce, told });
    }

    /// Another region has answered.
    ///
    /// # Rule 3.3: On message `Recovered`, with its nonce
    /// 1. *Merge* its state, if it has one. Count the sender if it answers the present phase: the first with a state,
    ///    and the second without one. Once all have answered the second phase, clear `doubt`, and persist.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: this region is not in that doubt.
            return;
        }
        if told.is_some_and(|told| self.merge(from, told)) {
            self.persist();
        }
        let recovery = &mut self.replica.recovery;
        if recovery.is_sharing != told.is_none() {
            // ignored: an answer of the phase before.
            return;
        }
        recovery.answered = recovery.answered.with(from);
        if recovery.answered != ReplicaSet::first(self.policy.replicas).without(self.me) {
            return;
        }
        if !self.replica.recovery.is_sharing {
            self.replica.recovery = Recovery { is_sharing: true, answered: ReplicaSet::EMPTY };
            return self.recover();
        }
        self.replica.recovery = Recovery::default();
        self.replica.durable.doubt = None;
        self.persist();
    }

    /// Merges the state of region `from`. Each consists of the first entries of every region, so the result does,
    /// too. Returns whether that changes anything.
    ///
    /// # Rule 3.4: *Merge* a state
    /// 1. Take the greater `time`, `applied`, `closed` of each other region, request of each client, and (`epoch`,
    ///    `home`) of each key. The sender's `closed` rises to its `time`.
    /// 2. Where its record differs from the own, add its versions, as those of an entry are added. Persist if anything has
    ///    changed.
    fn merge(&mut self, from: ReplicaId, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let Told { time, applied, closed, records, answered } = told;
        let durable = &mut self.replica.durable;
        durable.time = durable.time.max(*time);
        for (region, count) in applied {
            let own = durable.applied.entry(*region).or_default();
            *own = (*own).max(*count);
        }
        durable.note_all(answered);
        for (region, time) in closed {
            if *region != self.me {
                self.close(*region, *time);
            }
        }
        self.close(from, *time);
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
    /// The state that is sent to other regions.
    pub(crate) fn told(&self) -> Told {
        let Self { time, applied, closed, records, answered, entries: _, doubt: _ } = self.clone();
        Told { time, applied, closed, records, answered }
    }
}
