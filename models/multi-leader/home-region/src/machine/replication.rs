//! Log replication between regions: each region's entries are applied in order, without gaps.

use super::record::Stamp;
use super::state::{Change, Entry};
use super::step::Turn;
use crate::{Message, ReadRule, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, Key, ReplicaId};

impl Turn<'_> {
    /// Appends an entry to this region's log. Its time is later than that of every entry applied here,
    /// and than `seen`.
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

    /// # Rule 2.2: *Apply* an entry
    /// 1. Set the maker's count in `applied` to its number. Raise `time`, and another maker's `closed`, to its time. A
    ///    key without a record gets one, with its first home and epoch 1.
    /// 2. `Put` adds a version with the stamp (epoch, time, maker); `Move` adds the one that it carries. Only the
    ///    latest version is kept.
    /// 3. Raise the key's (`epoch`, `home`) to (the entry's epoch, the maker of a `Put` or the target of a `Move`).
    ///    Record its request in `answered`, with the outcome and the entry's time, unless that request or a later one
    ///    is there. A `Move` carries several such records.
    ///
    /// On the first page.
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
                durable.note_all(answered);
            }
        }
        let kept_from = self.kept_from();
        record.forget_before(kept_from);
        self.replica.durable.records.insert(key.clone(), record);
        if maker != self.me {
            self.close(maker, *time);
        }
    }

    /// Records the closed timestamp of `region`: all its later entries are later than `time`. Returns
    /// whether that is news.
    pub(crate) fn close(&mut self, region: ReplicaId, time: u64) -> bool {
        let closed = &mut self.replica.durable.closed;
        let is_new = closed.get(&region).is_none_or(|known| *known < time);
        if is_new {
            closed.insert(region, time);
        }
        is_new
    }

    /// The time of the snapshot that readers see, if they see snapshots.
    pub(crate) fn kept_from(&self) -> Option<u64> {
        match self.policy.read {
            ReadRule::Snapshot => Some(self.stable()),
            ReadRule::Copy | ReadRule::Home => None,
        }
    }

    /// Handles entries of another region.
    ///
    /// # Rule 2.1: On message `Entries`
    /// 1. *Apply* each entry that is the next of the sender's log, and drop the others.
    /// 2. If any entry was applied, persist. If the message also had `batch` entries or more, answer `Have`, as on
    ///    `Gossip`.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `batch N`: the most entries in one message.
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
            // ignored otherwise: it has been applied.
        }
        if self.replica.durable.applied(from) > before {
            self.persist();
            // If it received only one message for each of its timeouts, a region that was away
            // might never catch up while others go on.
            if may_be_more {
                self.say_how_far(from);
            }
        }
    }

    /// # Rule 2.3: On timer `Gossip`
    /// 1. Send each other region `Have`, and arm the timer. The message has the receiver's count in `applied`, the own
    ///    count as `made`, and `time`.
    ///
    /// On the first page.
    pub(crate) fn on_gossip(&mut self) {
        self.recover();
        for other in self.policy.others(self.me) {
            self.say_how_far(other);
        }
        self.effects.arm.push(Timer::Gossip);
    }

    fn say_how_far(&mut self, to: ReplicaId) {
        let durable = &self.replica.durable;
        let (made, time) = (durable.applied(self.me), durable.time);
        self.send(to, Message::Have { applied: durable.applied(to), made, time });
    }

    /// Handles another region's progress: it gets the entries that it lacks, oldest first.
    ///
    /// # Rule 2.4: On message `Have`
    /// 1. With three regions or more, arm the sender's `Silence`. Raise the sender's `known` to `m.applied`.
    /// 2. If at least `m.made` entries of the sender are applied, raise its `closed` to `m.time`. A sender that is
    ///    missing from `closed` is added, even with the time 0.
    /// 3. Drop the own entries that all others are known to have. Persist if `closed` or `entries` has changed.
    /// 4. Answer `Entries` with the first `batch` of `entries` after number `m.applied`, if there are any.
    ///
    /// On the first page.
    pub(crate) fn on_have(&mut self, from: ReplicaId, applied: u64, made: u64, time: u64) {
        if self.policy.relays() {
            self.effects.arm.push(Timer::Silence(from));
        }
        let has_all = self.replica.durable.applied(from) >= made;
        let counts = has_all || !self.policy.has(Safeguard::GapsNoticed);
        let is_later = counts && self.close(from, time);
        let known = self.replica.known.entry(from).or_default();
        *known = (*known).max(applied);
        if self.drop_what_all_have() || is_later {
            self.persist();
        }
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

    /// Drops entries that all other regions have. Returns whether there were any.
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
