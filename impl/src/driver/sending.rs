//! Sends messages to the network and replies to the waiting clients, once they no longer have to wait for the disk.

use holdfast_models::vocabulary::{ClientId, ReplicaId, Reply};
use postcard::experimental::serialized_size;

use super::Driver;
use super::bulk::Unsent;
use super::heartbeats;
use super::outbox::LONG;
use super::waiting::Whereabouts;
use crate::disk::Disk;
use crate::hosted::{Carried, Hosted};
use crate::moment::Moment;
use crate::wire::{Dropped, Way, Wire};

/// The greatest length of a message with several log entries or updates: a longer one would keep its receiver busy too long.
const LONGEST_AT_ONCE: usize = 512 << 10;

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
                    "this replica is writing a snapshot from the leader to disk, and redirects clients to the leader meanwhile"
                );
            }
            (false, true) => tracing::warn!(
                after = ?patience_with_disk,
                "the disk hangs: this replica sends no messages until a sync completes, and redirects clients to the leader \
                 if there is one"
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
            if P::needs_whole_disk(&message) && self.wire.is_inquiring() {
                self.wire.reject(Dropped::NotSent);
            } else if P::is_bulky(&message) {
                self.send_bulk(to, message, now);
            } else if let Some(carried) = P::carried(&message).filter(|it| it.count > 0) {
                self.send_entries(to, message, carried, now);
            } else if let Some(message) = self.offer_page(to, message, now) {
                self.send(to, &message, now);
            }
        }
        self.send_encoded(now);
        self.keep_alive(now);
        self.send_pieces(now);
        self.answer_piece(now);
        self.tell_updates();
        self.wire.tell_synced(self.store.told_synced());
        self.wire.flush(now, transmit);
        if !replies.is_empty() {
            self.answer_all(replies);
        }
    }

    /// Tells the network layer how many updates of each replica are on the disk, so that it can detect an old copy. If the policy has
    /// no recovery, the numbers are left out, because each detection would restart the node without repairing anything.
    fn tell_updates(&mut self) {
        let Some(durable) = self.store.durable().filter(|_| P::NAMES_UPDATES) else { return };
        let can_recover = self.protocol.doubting(durable, true, 0).is_some();
        self.wire
            .tell_updates(|author| P::applied_updates(durable, author).filter(|_| can_recover));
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

    /// Sends those log entries of a message that are not in flight, as far as the link has room for them. The protocol offers the
    /// others again with its next heartbeat. Entries behind a gap are held back too, since the receiver would reject them.
    fn send_entries(
        &mut self,
        to: ReplicaId,
        mut message: P::Message,
        carried: Carried,
        now: Moment,
    ) {
        let in_flight = self.repeats.on_their_way(to, &carried, self.wire.in_transit(to), now);
        if in_flight == carried.count
            || self.wire.is_congested(to)
            || self.repeats.leaves_gap(to, &carried)
        {
            if !self.repeats.holds_earlier(to, &carried) {
                self.send_sign_of_life(to, &message, now);
            }
            return;
        }
        P::leave_out(&mut message, in_flight);
        for part in in_parts::<P>(message) {
            let Some(carried) = P::carried(&part) else { return };
            if self.wire.is_congested(to)
                || !self.hand_over(to, P::kind(&part), encode(&part), Way::InOrder, now)
            {
                return;
            }
            // A single datagram may be lost, and the next heartbeat repeats it.
            let patience = self.settings.timers.heartbeat * 9 / 10;
            self.repeats.sent(to, &carried, self.wire.in_transit(to), now, patience);
        }
    }

    /// Sends any other message. A congested link drops a long one: protocols repeat their messages, and the repetitions would
    /// queue up behind it.
    pub(super) fn send(&mut self, to: ReplicaId, message: &P::Message, now: Moment) {
        let bytes = encode(message);
        let way = if P::is_control(message) { Way::Control } else { Way::Usual };
        if way == Way::Usual && bytes.len() > self.wire.room() && self.wire.is_congested(to) {
            return self.wire.reject(Dropped::NotSent);
        }
        self.hand_over(to, P::kind(message), bytes, way, now);
    }

    /// Sends a bulky message, unless the last one is still under way. Meanwhile the receiver gets heartbeats.
    fn send_bulk(&mut self, to: ReplicaId, mut message: P::Message, now: Moment) {
        if self.goes_in_pieces(to, &mut message, now) {
            self.send_sign_of_life(to, &message, now);
            return self.offer_snapshot(to, message, now);
        }
        let Some(message) = self.offer_differences(to, message, now) else { return };
        let (kind, timers) = (P::kind(&message), &self.settings.timers);
        let is_under_way = self.bulk.offer(to, kind, now) || self.wire.is_bulk_under_way(to);
        if is_under_way {
            self.bulk.is_under_way(to, now);
        }
        let answered_within = self.wire.round_trip(to) + timers.heartbeat * 2;
        let is_free = !is_under_way && self.bulk.is_due(to, answered_within, now);
        if !self.bulk.turns(to).take(kind, is_free, timers, now) {
            self.wire.reject(Dropped::NotSent);
            return self.send_sign_of_life(to, &message, now);
        }
        let parts = move || in_parts::<P>(message).iter().map(encode).collect();
        self.bulk.is_encoding(to, kind, self.workers.start(parts));
    }

    fn send_sign_of_life(&mut self, to: ReplicaId, instead: &P::Message, now: Moment) {
        if let Some(sign) = P::sign_of_life(instead)
            && self.bulk.is_silent(to, now, self.settings.timers.heartbeat)
        {
            self.hand_over(to, P::kind(&sign), encode(&sign), Way::Control, now);
        }
    }

    /// Sends the parts of bulky messages whose encoding has finished, as far as their links have room.
    fn send_encoded(&mut self, now: Moment) {
        for (to, kind, parts) in self.bulk.take_encoded() {
            let could_leave = parts.iter().all(|part| part.len() <= self.settings.limits.message);
            self.bulk.encoded(to, parts.iter().map(Vec::len).sum(), could_leave, now);
            self.bulk.unsent().insert(to, Unsent { kind, parts, offered_at: now });
        }
        for (to, mut unsent) in std::mem::take(self.bulk.unsent()) {
            while !self.wire.has_backlog(to)
                && let Some(part) = unsent.parts.pop_front()
            {
                // The wire keeps the order of the parts. So the message is under way as long as its last part is.
                let way = if unsent.parts.is_empty() { Way::Bulk } else { Way::InOrder };
                self.hand_over(to, unsent.kind, part, way, now);
            }
            let is_wanted = now < unsent.offered_at + self.grace() + self.wire.round_trip(to);
            if is_wanted && !unsent.parts.is_empty() {
                self.bulk.unsent().insert(to, unsent);
            }
        }
    }

    /// Gives a message to the wire. Returns whether it was sent.
    pub(super) fn hand_over(
        &mut self,
        to: ReplicaId,
        kind: usize,
        bytes: Vec<u8>,
        way: Way,
        now: Moment,
    ) -> bool {
        if !self.fits(to, kind, bytes.len()) {
            return false;
        }
        self.messages.count_sent(kind);
        self.wire.queue(to, bytes, way, now)
    }

    /// Whether a message of `length` bytes is within the limit. If it is not, that is logged.
    pub(super) fn fits(&mut self, to: ReplicaId, kind: usize, length: usize) -> bool {
        let limit = self.settings.limits.message;
        if length > limit {
            let (to, kind) = (to.0, P::kinds()[kind]);
            tracing::error!(
                to,
                kind,
                length,
                limit,
                "a message exceeds `message` under [limits] and was not sent, so its receiver cannot catch up: raise that limit"
            );
            self.wire.reject(Dropped::Oversized);
        }
        length <= limit
    }
}

/// Splits a message, as far as the protocol can, until no part is longer than [`LONGEST_AT_ONCE`].
fn in_parts<P: Hosted>(mut message: P::Message) -> Vec<P::Message> {
    let is_long = serialized_size(&message).is_ok_and(|length| length > LONGEST_AT_ONCE);
    match is_long.then(|| P::split(&mut message)).flatten() {
        Some(rest) => [message, rest].into_iter().flat_map(in_parts::<P>).collect(),
        None => vec![message],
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
