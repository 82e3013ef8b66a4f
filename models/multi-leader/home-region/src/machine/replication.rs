//! Replicates logs between regions. Each region sends its own log to all others, which apply it in
//! order and without gaps.

use super::record::Stamp;
use super::state::{Change, Entry};
use super::step::StepContext;
use crate::{Message, ReadRule, Safeguard, Timer};
use holdfast_contract::recovery::Recovers;
use holdfast_contract::vocabulary::{Epoch, Key, ReplicaId};

impl StepContext<'_> {
    /// Appends an entry to this region's log, and applies it. The entry's time is later than that
    /// of every entry applied here, and later than `seen`, the latest time that the client has seen
    /// (its session token).
    pub(crate) fn make(&mut self, key: Key, epoch: Epoch, change: Change, seen: u64) -> Entry {
        let durable = &self.replica.durable;
        let number = durable.applied(self.me).saturating_add(1);
        let time = durable.time.max(seen).saturating_add(1);
        let entry = Entry { number, time, key, epoch, change };
        self.apply(self.me, &entry);
        if self.policy.replicas > 1 {
            self.replica.durable.entries.insert(number, entry.clone());
        }
        entry
    }

    /// Sends new entries to all other regions.
    pub(crate) fn tell(&mut self, new: &[Entry]) {
        for other in self.policy.others(self.me) {
            self.send(other, Message::Entries(new.to_vec()));
        }
    }

    /// Applies a log entry. `maker` is the entry's origin: the region whose log it belongs to.
    ///
    /// # Core rule 2.2: *Apply* an entry
    /// 1. Set `applied[origin] := entry.number` and `time := max(time, entry.time)`. If the origin
    ///    is another region, also set `closed[origin] := max(closed[origin], entry.time)`.
    /// 2. If the key has no record yet, create one with epoch 1 and the key's first home.
    /// 3. A `Put` adds a version with the stamp `(entry.epoch, entry.time, origin)`. A `Move` adds
    ///    the version that it carries, if any. Then keep only the key's latest version.
    /// 4. For a `Put`, update the key's record:
    ///    `(epoch, home) := max((epoch, home), (entry.epoch, origin))`. For a `Move`, do the same
    ///    with the new home `to` in place of the origin.
    /// 5. For a `Put` or a `Keep`, record the request in `answered`, with its outcome and the
    ///    entry's time. Skip this if `answered` already has that request or a later one of the same
    ///    client. A `Move` carries a whole client table: record each of its rows under the same
    ///    condition.
    fn apply(&mut self, maker: ReplicaId, entry: &Entry) {
        let Entry { number, time, key, epoch, change } = entry;
        let mut record = self.replica.durable.record(self.policy, key);
        let durable = &mut self.replica.durable;
        durable.applied.insert(maker, *number);
        durable.time = durable.time.max(*time);
        match change {
            Change::Put { value, settled } => {
                record.put(Stamp { epoch: *epoch, time: *time, home: maker }, value.clone());
                durable.note(settled, *time);
            }
            Change::Keep(settled) => durable.note(settled, *time),
            Change::Move { to, latest, answered } => {
                record.versions.extend(latest.clone());
                record.move_to(*epoch, *to);
                durable.merge_client_table(answered);
            }
        }
        let kept_from = self.kept_from();
        record.forget_before(kept_from);
        self.replica.durable.records.insert(key.clone(), record);
        if maker != self.me {
            self.close(maker, *time);
        }
    }

    /// Records `time` as the closed timestamp of `region`: all its entries up to `time` have been
    /// applied here, and its future entries will have later times. Returns whether this changed
    /// `closed`.
    pub(crate) fn close(&mut self, region: ReplicaId, time: u64) -> bool {
        let closed = &mut self.replica.durable.closed;
        let is_new = closed.get(&region).is_none_or(|known| *known < time);
        if is_new {
            closed.insert(region, time);
        }
        is_new
    }

    /// The time of the oldest snapshot that a read may still use, or `None` if reads use no
    /// snapshots. It is the stable time, up to which this region has every entry.
    pub(crate) fn kept_from(&self) -> Option<u64> {
        match self.policy.read {
            ReadRule::Snapshot => Some(self.stable()),
            ReadRule::Copy | ReadRule::Home => None,
        }
    }

    /// Handles entries of another region's log.
    ///
    /// # Core rule 2.1: On message `Entries`
    /// 1. Go through the entries in order. *Apply* an entry if it is the next one of the sender's
    ///    log (`entry.number = applied[sender] + 1`), and drop it otherwise.
    /// 2. If any entry was applied, persist. If in addition the message held at least `batch`
    ///    entries, the sender may have more, so send it the `Have` that the timer `Gossip` would
    ///    send.
    ///
    /// # Other settings
    /// - `batch N`: the maximum number of entries in one message.
    /// - `replicas N`: the number of regions.
    pub(crate) fn on_entries(&mut self, from: ReplicaId, entries: Vec<Entry>) {
        let before = self.replica.durable.applied(from);
        let may_be_more = entries.len() >= usize::from(self.policy.batch);
        for entry in entries {
            let Some(next) = self.replica.durable.applied(from).checked_add(1) else { break };
            if entry.number == next {
                self.apply(from, &entry);
            } else if entry.number > next {
                self.on_early_entry(&entry);
            }
            // ignored otherwise: the entry has already been applied.
        }
        if self.replica.durable.applied(from) > before {
            self.persist();
            // After a full batch, ask for more at once. With only one batch per timeout, a region
            // that was down might never catch up while the sender keeps accepting writes.
            if may_be_more {
                self.send_progress(from);
            }
        }
    }

    /// # Core rule 2.3: On timer `Gossip`
    /// 1. If `awaited > time`, set `time := awaited`, and persist. Clear `awaited`.
    /// 2. Send `Have` to each other region `r`, with `m.applied := applied[r]`,
    ///    `m.made := applied[me]` and `m.time := time`.
    /// 3. Arm the timer again.
    pub(crate) fn on_gossip(&mut self) {
        self.recover();
        let awaited = std::mem::take(&mut self.replica.awaited);
        if self.advance_clock(awaited) {
            self.persist();
        }
        for other in self.policy.others(self.me) {
            self.send_progress(other);
        }
        self.effects.arm.push(Timer::Gossip);
    }

    /// Raises the clock to `time`. Returns whether it was behind.
    fn advance_clock(&mut self, time: u64) -> bool {
        let clock = &mut self.replica.durable.time;
        std::mem::replace(clock, time.max(*clock)) < time
    }

    fn send_progress(&mut self, to: ReplicaId) {
        let durable = &self.replica.durable;
        let (made, time) = (durable.applied(self.me), durable.time);
        if durable.recovering.is_none() {
            self.send(to, Message::Have { applied: durable.applied(to), made, time });
        }
    }

    /// Handles another region's progress report, and sends that region the entries that it is
    /// missing, oldest first.
    ///
    /// # Core rule 2.4: On message `Have`
    /// 1. If there are at least three regions, restart `Silence` for the sender. In any case, set
    ///    `known[sender] := max(known[sender], m.applied)` and `time := max(time, m.time)`.
    /// 2. If `applied[sender] >= m.made`, this region has every entry that the sender had created,
    ///    so set `closed[sender] := max(closed[sender], m.time)`. If `closed` has no value for the
    ///    sender yet, store one, even if `m.time` is 0.
    /// 3. Remove from `entries` each entry that every other region has applied, according to
    ///    `known`. Persist if `entries`, `closed` or `time` has changed.
    /// 4. If `entries` has entries with numbers above `m.applied`, send up to `batch` of them back
    ///    in `Entries`, oldest first.
    /// 5. After any recovery in the cluster, the entry after `known[sender]` may be applied here
    ///    but not in `entries`. In that case, first send this region's state in a `Relay`.
    pub(crate) fn on_have(&mut self, from: ReplicaId, applied: u64, made: u64, time: u64) {
        if self.policy.relays() {
            self.effects.arm.push(Timer::Silence(from));
        }
        let has_all = self.replica.durable.applied(from) >= made;
        let counts = has_all || !self.policy.has(Safeguard::GapsNoticed);
        let is_later = counts && self.close(from, time);
        let has_advanced = self.advance_clock(time);
        let known = self.replica.known.entry(from).or_default();
        *known = (*known).max(applied);
        if self.drop_what_all_have() || is_later || has_advanced {
            self.persist();
        }
        self.relay_own_entries(from);
        let lacking: Vec<_> = self
            .replica
            .durable
            .entries
            .after(Some(&applied))
            .take(usize::from(self.policy.batch))
            .map(|(_, entry)| entry.clone())
            .collect();
        if !lacking.is_empty() {
            self.send(from, Message::Entries(lacking));
        }
    }

    /// An entry that this region has got back within a state cannot be sent as an entry. Part of
    /// rule 2.4.
    fn relay_own_entries(&mut self, to: ReplicaId) {
        let durable = &self.replica.durable;
        let next = self.replica.known.get(&to).map_or(1, |known| known.saturating_add(1));
        if durable.generations.proposed > 0
            && next <= durable.applied(self.me)
            && durable.entries.get(&next).is_none()
        {
            self.send(to, Message::Relay(self.state()));
        }
    }

    /// Drops the entries of this region's log that all other regions have confirmed. Returns
    /// whether any were dropped.
    fn drop_what_all_have(&mut self) -> bool {
        let known = |region| self.replica.known.get(&region).copied().unwrap_or_default();
        let everywhere = self.policy.others(self.me).map(known).min().unwrap_or_default();
        let numbers = self.replica.durable.entries.iter().map(|(number, _)| *number);
        let done: Vec<_> = numbers.take_while(|number| *number <= everywhere).collect();
        for number in &done {
            self.replica.durable.entries.remove(number);
        }
        !done.is_empty()
    }
}
