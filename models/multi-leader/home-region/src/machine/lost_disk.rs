//! Recovers a region whose disk may have lost synced data, for example because it was restored from
//! a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3). The code calls the
//! state of such a region `doubt`.
//!
//! The region cannot simply continue. It would reuse the numbers of log entries that it has lost.
//! Also, the other regions have already discarded the entries that it once confirmed. So it serves
//! neither reads nor updates until it has completed two phases. First it merges the states of all
//! other regions. Then it sends them the merged state, because some of its lost entries may have
//! reached only one of them.

use super::state::{Durable, Recovery};
use super::step::Turn;
use crate::{HomeRegion, Message, RELAY, Safeguard, Told};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

impl HomeRegion {
    /// Decides at startup whether the region must recover lost data. Returns the durable state to
    /// start the recovery with, or `None`. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostEntriesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    /// If this region is recovering, sends `Recover` to the regions that have not answered yet.
    ///
    /// # Rule 3.1: Recover
    /// 1. If a region finds at startup that synced data is missing, and there are other regions, it
    ///    sets `doubt` to a new nonce and persists.
    /// 2. Whenever the region starts with `doubt` set, begin phase 1: send all other regions
    ///    `Recover` with the nonce and no state. As soon as all have answered, begin phase 2: send
    ///    them `Recover` with the nonce and this region's state.
    /// 3. While the region is recovering, each `Gossip` timeout begins by resending `Recover` to
    ///    the regions that have not answered in the current phase.
    /// 4. While the region is recovering, refuse every request with `Behind`, including forwarded
    ///    requests.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.doubt else { return };
        let Recovery { is_sharing, answered } = self.replica.recovery;
        let told = is_sharing.then(|| self.replica.durable.told());
        for other in self.policy.others(self.me).filter(|other| !answered.contains(*other)) {
            self.send(other, Message::Recover { nonce, told: told.clone() });
        }
    }

    /// Handles a message from a region that is recovering, or that passes on the log entries of an
    /// unresponsive third region.
    ///
    /// # Rule 3.2: On message `Recover`
    /// 1. If the message contains a state, *merge* it.
    /// 2. Answer `Recovered` with the message's nonce. Include this region's state in two cases:
    ///    the message contains no state, or a recovering sender still lacks entries of its own log.
    ///    The second case holds if the nonce is not 0, and `applied[sender]` is greater here than
    ///    in the received state.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if told.is_some_and(|told| self.merge(from, told)) {
            self.persist();
        }
        // Send our state again if we have entries of the recovering region's log that it still
        // lacks. A third region may have sent us such entries after our first answer, and then lost
        // them before it sent its own answer.
        let made = |told: &Told| told.applied.get(&from).copied().unwrap_or_default();
        let has_more = |told| nonce != RELAY && made(told) < self.replica.durable.applied(from);
        let told = told.is_none_or(has_more).then(|| self.replica.durable.told());
        self.send(from, Message::Recovered { nonce, told });
    }

    /// Handles another region's answer to `Recover`.
    ///
    /// # Rule 3.3: On message `Recovered`, if its nonce equals `doubt`
    /// 1. If the message contains a state, *merge* it.
    /// 2. In phase 1, count the sender as having answered only if the message contains a state. In
    ///    phase 2, count the sender only if the message contains no state.
    /// 3. Once all other regions have answered in phase 2, the recovery is complete: clear `doubt`,
    ///    and persist.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Option<&Told>) {
        if self.replica.durable.doubt != Some(nonce) {
            // ignored: the answer does not belong to a recovery that is in progress.
            return;
        }
        if told.is_some_and(|told| self.merge(from, told)) {
            self.persist();
        }
        let recovery = &mut self.replica.recovery;
        if recovery.is_sharing != told.is_none() {
            // ignored: the answer does not fit the current phase. Phase 1 waits for states, and
            // phase 2 for acknowledgements without a state.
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

    /// Merges the state of region `from` into this region's state. Returns whether anything
    /// changed.
    ///
    /// Each of the two states reflects a prefix of every region's log, so the merged state reflects
    /// the longer of the two prefixes.
    ///
    /// # Rule 3.4: *Merge* a state
    /// 1. Keep the greater of the local and the received value for `time`, for each region in
    ///    `applied`, and for each other region in `closed`. In `answered`, keep the later request
    ///    of each client.
    /// 2. Raise `closed[sender]` to the received `time`.
    /// 3. For each key whose received record differs from the local one, keep the greater pair
    ///    `(epoch, home)`. Add the received versions. Then drop old versions, as after applying an
    ///    entry (rule 2.2).
    /// 4. Persist if the durable state has changed.
    fn merge(&mut self, from: ReplicaId, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let Told { time, applied, closed, records, answered } = told;
        let durable = &mut self.replica.durable;
        durable.time = durable.time.max(*time);
        for (region, count) in applied {
            let own = durable.applied.entry(*region).or_default();
            *own = (*own).max(*count);
        }
        durable.merge_client_table(answered);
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
    /// A snapshot of this state for other regions to merge.
    #[doc(hidden)]
    pub fn told(&self) -> Told {
        let Self { time, applied, closed, records, answered, entries: _, doubt: _ } = self.clone();
        Told { time, applied, closed, records, answered }
    }
}
