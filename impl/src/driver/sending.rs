//! Release of messages and replies: to the network, and to waiting clients.

use holdfast_models::vocabulary::{ClientId, ReplicaId, Reply};

use super::Driver;
use super::heartbeats;
use super::outbox::LONG;
use super::waiting::Whereabouts;
use crate::disk::{Disk, Writing};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::wire::{Dropped, Way, Wire};

/// The greatest length of a message with several log entries: a longer one would keep its receiver busy too long.
const LONGEST_AT_ONCE: usize = 4 << 20;

/// The greatest number of replies that wait for forwarding.
const MOST_STRAYS: usize = 4_096;

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Releases the messages and replies that wait for nothing more.
    pub(super) fn release(&mut self, now: Moment, transmit: &mut impl FnMut(ReplicaId, &[u8])) {
        let patience = (now, self.settings.timers.linger);
        let patience_with_disk = heartbeats::patience(&self.settings.timers);
        let hangs = self.syncing_since.is_some_and(|since| now >= since + patience_with_disk);
        match (std::mem::replace(&mut self.hangs, hangs), hangs) {
            (false, true) if self.store.is_replacing() => {
                tracing::info!(
                    "this replica writes a snapshot of the leader, and sends clients there meanwhile"
                );
            }
            (false, true) => tracing::warn!(
                after = ?patience_with_disk,
                "the disk hangs: this replica is silent until a sync ends, and sends clients to the leader if there is one"
            ),
            (true, false) => tracing::info!("the disk has synced again"),
            (false, false) | (true, true) => {}
        }
        let mut replies = Vec::new();
        while !hangs && let Some(said) = self.outbox.take_ready(self.store.progress()) {
            self.lingering.add(&self.protocol, said.send, |to| room(&self.wire, to), patience);
            replies.extend(said.reply);
        }
        let interval = heartbeats::interval(&self.settings.timers);
        for (to, message) in self.lingering.due(now) {
            self.heartbeats.note(to, (now, interval), || P::sign_of_life(&message));
            if P::is_bulky(&message) {
                self.send_bulk(to, message, now);
            } else {
                self.send_news(to, message, now);
            }
        }
        self.keep_alive(now);
        self.send_pieces(now);
        self.answer_piece(now);
        self.wire.tell_synced(self.store.told_synced());
        self.wire.flush(now, transmit);
        if !replies.is_empty() {
            self.answer_all(replies);
        }
    }

    fn answer_all(&mut self, replies: Vec<(ClientId, Reply)>) {
        for (client, reply) in replies {
            self.tracer.iter_mut().for_each(|tracer| tracer.replied(client, &reply));
            match self.waiting.take(client, &reply) {
                Whereabouts::Here(answer) => {
                    self.work.answers += 1;
                    answer(reply);
                }
                Whereabouts::Elsewhere if self.strays.len() < MOST_STRAYS => {
                    self.strays.push((client, reply));
                }
                Whereabouts::Nowhere | Whereabouts::Elsewhere => self.work.late_answers += 1,
            }
        }
        (self.announce)();
    }

    /// Removes the replies to clients that wait at another replica, for
    /// [`Submitter::pass_on`](crate::submission::Submitter::pass_on).
    pub fn take_strays(&mut self) -> Vec<(ClientId, Reply)> {
        std::mem::take(&mut self.strays)
    }

    /// Delivers the reply of another replica, if its client waits here.
    pub fn answer(&mut self, client: ClientId, reply: Reply) {
        if let Whereabouts::Here(answer) = self.waiting.take(client, &reply) {
            self.work.answers += 1;
            answer(reply);
        }
    }

    /// Sends a message without the log entries that are already in flight. If nothing else is in it, the receiver
    /// gets a heartbeat now and then.
    fn send_news(&mut self, to: ReplicaId, mut message: P::Message, now: Moment) {
        let heartbeat = self.settings.timers.heartbeat;
        if let Some(carried) = P::carried(&message).filter(|carried| carried.count > 0) {
            let count = self.repeats.on_their_way(to, &carried, self.wire.in_transit(to), now);
            if count == carried.count && !self.bulk.is_silent(to, now, heartbeat) {
                return;
            }
            P::leave_out(&mut message, count);
        }
        let bytes = encode(&message);
        if bytes.len() > LONGEST_AT_ONCE
            && let Some(rest) = P::split(&mut message)
        {
            self.send_news(to, message, now);
            return self.send_news(to, rest, now);
        }
        let carried = P::carried(&message).filter(|carried| carried.count > 0);
        let way = if carried.is_some() { Way::InOrder } else { Way::Usual };
        if self.hand_over(to, P::kind(&message), bytes, way, now)
            && let Some(carried) = carried
        {
            // A single datagram may be lost, and the next heartbeat repeats it.
            self.repeats.sent(to, &carried, self.wire.in_transit(to), now, heartbeat * 9 / 10);
        }
    }

    pub(super) fn send(&mut self, to: ReplicaId, message: &P::Message, now: Moment) {
        self.hand_over(to, P::kind(message), encode(message), Way::Usual, now);
    }

    /// Sends a bulky message, unless the last one is still under way. Meanwhile the receiver gets heartbeats.
    fn send_bulk(&mut self, to: ReplicaId, mut message: P::Message, now: Moment) {
        if self.goes_in_pieces(to, &mut message, now) {
            self.send_sign_of_life(to, &message, now);
            return self.offer_snapshot(to, message, now);
        }
        let is_under_way = self.wire.is_bulk_under_way(to);
        if is_under_way {
            self.bulk.is_under_way(to, now);
        }
        let (kind, timers) = (P::kind(&message), &self.settings.timers);
        let is_free = !is_under_way && self.bulk.is_due(to, now);
        // Protocols repeat their messages within one of these times.
        let until = now + timers.heartbeat.max(timers.compare) * 2;
        if !self.bulk.take_turn((to, kind), is_free, now, until) {
            self.wire.reject(Dropped::NotSent);
            return self.send_sign_of_life(to, &message, now);
        }
        match self.store.writing() {
            Writing::AtOnce | Writing::WhenTold => {
                self.hand_over(to, kind, encode(&message), Way::Bulk, now);
            }
            Writing::Aside => self.bulk.encode_aside(to, kind, move || encode(&message)),
        }
    }

    fn send_sign_of_life(&mut self, to: ReplicaId, instead: &P::Message, now: Moment) {
        if let Some(sign) = P::sign_of_life(instead)
            && self.bulk.is_silent(to, now, self.settings.timers.heartbeat)
        {
            self.send(to, &sign, now);
        }
    }

    /// Sends the bulky messages whose encoding has finished.
    pub(super) fn send_encoded(&mut self, now: Moment) {
        for (to, kind, bytes) in self.bulk.take_encoded() {
            self.hand_over(to, kind, bytes, Way::Bulk, now);
        }
    }

    /// Gives a message to the wire. Returns whether it was sent.
    fn hand_over(
        &mut self,
        to: ReplicaId,
        kind: usize,
        bytes: Vec<u8>,
        way: Way,
        now: Moment,
    ) -> bool {
        let (length, limit) = (bytes.len(), self.settings.limits.message);
        if way == Way::Bulk {
            self.bulk.encoded(to, length, length <= limit, now);
        }
        if length > limit {
            let (to, kind) = (to.0, P::kinds()[kind]);
            tracing::error!(
                to,
                kind,
                length,
                limit,
                "longer than `message` under [limits], so not sent: the replica stays behind"
            );
            self.wire.reject(Dropped::Oversized);
            return false;
        }
        self.messages.count_sent(kind);
        self.wire.queue(to, bytes, way, now)
    }
}

/// The length up to which messages to `to` are merged. While others wait there for their turn, a datagram is no limit.
pub(super) fn room(wire: &Wire, to: ReplicaId) -> usize {
    if wire.has_backlog(to) { wire.room().max(LONG) } else { wire.room() }
}

pub(super) fn encode(message: &impl serde::Serialize) -> Vec<u8> {
    postcard::to_stdvec(message)
        .expect("a message is plain data, and memory is all that writing it needs")
}
