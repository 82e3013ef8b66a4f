//! Read-only transactions: all shards are read at one time, without locks.

use std::cmp::Ordering;

use super::part::outcome;
use super::step::Turn;
use crate::{Found, Message, Part, Read, ReadRule, Reading, Safeguard, Stamp};
use holdfast_contract::vocabulary::{Author, Operation, ReplicaId};

impl Turn<'_> {
    /// Coordinator: handles a client's read. It reads at its clock reading, and has to see writes up to the highest
    /// reading that another clock may show.
    pub(crate) fn begin_read(&mut self, author: Author, operation: Operation) {
        if self.replica.reading.contains_key(&author) {
            // ignored: it is under way.
            return;
        }
        let at = Stamp { time: self.now, count: 0 };
        let until = self.now.plus(self.policy.uncertainty);
        let reading = Reading { operation, at, until, found: Found::new() };
        self.replica.reading.insert(author, reading);
        self.ask_to_read(author);
        self.answer_read(author);
    }

    /// Coordinator: the reads whose answers are missing, by shard.
    fn missing(&self, author: Author) -> Vec<(ReplicaId, Read)> {
        let Some(reading) = self.replica.reading.get(&author) else { return Vec::new() };
        let Reading { operation, at, until, found } = reading;
        let parts = Part::by_shard(operation, self.policy).into_iter();
        let unread =
            parts.filter(|(_, part)| part.reads.iter().any(|key| !found.contains_key(key)));
        let read = |part: Part| Read { author, keys: part.reads, at: *at, until: *until };
        unread.map(|(shard, part)| (shard, read(part))).collect()
    }

    /// Coordinator: asks the shards whose answers are missing.
    pub(crate) fn ask_to_read(&mut self, author: Author) {
        for (shard, read) in self.missing(author) {
            self.send(shard, Message::Read(read));
        }
    }

    /// Coordinator: answers the client once all shards were read at the same time.
    fn answer_read(&mut self, author: Author) {
        if self.missing(author).is_empty()
            && let Some(Reading { operation, found, .. }) = self.replica.reading.remove(&author)
        {
            self.reply(author, outcome(&operation, &found));
        }
    }

    /// Coordinator: takes the values of a shard. If that was read at a later time, the others are read again.
    pub(crate) fn on_found(&mut self, author: Author, at: Stamp, found: Found) {
        let Some(reading) = self.replica.reading.get_mut(&author) else { return };
        match at.cmp(&reading.at) {
            Ordering::Less => {
                // ignored: the snapshot is a later one by now.
            }
            Ordering::Equal => reading.found.extend(found),
            Ordering::Greater => {
                (reading.at, reading.found) = (at, found);
                self.ask_to_read(author);
            }
        }
        self.answer_read(author);
    }

    /// Shard: answers the reads that wait for no prepared transaction.
    pub(crate) fn serve(&mut self) {
        let waiting = std::mem::take(&mut self.replica.waiting);
        let (blocked, ready) = waiting.into_iter().partition(|(_, read)| self.is_blocked(read));
        self.replica.waiting = blocked;
        for (coordinator, Read { author, keys, at, until }) in ready {
            let durable = &mut self.replica.durable;
            let at = durable.newest(&keys, Stamp::last_of(until)).max(at);
            if self.policy.has(Safeguard::ReadsRemembered) {
                durable.latest = durable.latest.max(at);
            }
            let found = durable.snapshot(&keys, at);
            self.send(coordinator, Message::Found { author, at, found });
        }
    }

    /// Whether a read may have to see a transaction that is prepared here.
    fn is_blocked(&self, read: &Read) -> bool {
        let mut prepared = self.replica.durable.prepared.iter().map(|(_, prepared)| prepared);
        match self.policy.read {
            ReadRule::Waits => prepared.any(|prepared| {
                prepared.stamp.time <= read.until && prepared.part.writes_any(&read.keys)
            }),
            ReadRule::Heedless => false,
        }
    }
}
