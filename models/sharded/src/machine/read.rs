//! Implements read-only transactions, which read all their shards at the same timestamp and take no
//! locks.

use std::cmp::Ordering;

use super::part::outcome;
use super::step::StepContext;
use crate::{Found, Message, Part, Read, ReadRule, Reading, Safeguard, Stamp};
use holdfast_contract::vocabulary::{Author, Operation, ReplicaId};

impl StepContext<'_> {
    /// On the coordinator: starts a client's read, with the current clock reading as the timestamp
    /// of its snapshot. Other clocks may be up to `uncertainty` ahead, so the read must also see
    /// writes with timestamps up to that much later.
    pub(crate) fn begin_read(&mut self, author: Author, operation: Operation) {
        if self.replica.reading.contains_key(&author) {
            // ignored: this is a duplicate of a read that is still in progress.
            return;
        }
        let at = Stamp { time: self.now, count: 0 };
        let until = self.now.plus(self.policy.uncertainty);
        let reading = Reading { operation, at, until, found: Found::new() };
        self.replica.reading.insert(author, reading);
        self.ask_to_read(author);
        self.answer_read(author);
    }

    /// On the coordinator: builds a `Read` request for each shard that has not yet answered at the
    /// current snapshot timestamp.
    fn missing(&self, author: Author) -> Vec<(ReplicaId, Read)> {
        let Some(reading) = self.replica.reading.get(&author) else { return Vec::new() };
        let Reading { operation, at, until, found } = reading;
        let parts = Part::by_shard(operation, self.policy).into_iter();
        let unread =
            parts.filter(|(_, part)| part.reads.iter().any(|key| !found.contains_key(key)));
        let read = |part: Part| Read { author, keys: part.reads, at: *at, until: *until };
        unread.map(|(shard, part)| (shard, read(part))).collect()
    }

    /// On the coordinator: sends `Read` to each shard that has not yet answered at the current
    /// snapshot.
    pub(crate) fn ask_to_read(&mut self, author: Author) {
        for (shard, read) in self.missing(author) {
            self.send(shard, Message::Read(read));
        }
    }

    /// On the coordinator: replies to the client once all shards have answered at the same
    /// timestamp.
    fn answer_read(&mut self, author: Author) {
        if self.missing(author).is_empty()
            && let Some(Reading { operation, found, .. }) = self.replica.reading.remove(&author)
        {
            self.reply(author, outcome(&operation, &found));
        }
    }

    /// On the coordinator: records the values from one shard. If the shard has answered at a later
    /// timestamp, the snapshot moves to that timestamp, and the other shards are read again.
    pub(crate) fn on_found(&mut self, author: Author, at: Stamp, found: Found) {
        let Some(reading) = self.replica.reading.get_mut(&author) else { return };
        match at.cmp(&reading.at) {
            Ordering::Less => {
                // ignored: this answer is outdated, because the snapshot has moved to a later
                // timestamp since the shard was asked.
            }
            Ordering::Equal => reading.found.extend(found),
            Ordering::Greater => {
                (reading.at, reading.found) = (at, found);
                self.ask_to_read(author);
            }
        }
        self.answer_read(author);
    }

    /// On a shard: answers each waiting read that is not blocked by a prepared transaction.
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

    /// Whether `read` must wait for a transaction that is prepared on this shard. It must if the
    /// transaction writes one of the read's keys, and may commit at a timestamp that the read has
    /// to see.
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
