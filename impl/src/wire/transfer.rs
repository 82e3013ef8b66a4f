//! Splits messages that exceed a datagram into pieces, and sends them with a sliding window and an
//! acknowledgement for each piece.
//!
//! Only lost pieces are retransmitted. The window keeps the sender from sending, say, a thousand
//! pieces in one burst, of which most would be lost. To bound memory and time on both sides, only a
//! few messages are in flight at once. That would limit a distant peer to a few messages per round
//! trip, so the waiting messages are sent together as one *bundle*, as in Nagle's algorithm (RFC
//! 896). The client protocol has no bundles, so between nodes it allows as many messages as fill
//! the window.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::time::Duration;

use super::flow::{Acknowledgement, Flow, MOST};
use super::frame::Frame;
use crate::moment::Moment;

/// How long a peer counts as reachable after an acknowledgement. Short messages to other peers do
/// not queue behind long ones.
const NEAR: Duration = Duration::from_millis(50);

/// How long a message without new acknowledgements is kept.
pub(super) const GIVE_UP_AFTER: Duration = Duration::from_secs(5);

/// The maximum number of messages of several pieces in flight to one peer.
pub(super) const MESSAGES_AT_MOST: usize = 8;

/// The limit on messages in flight without bundles. This many messages of two pieces fill the
/// largest window.
pub(super) const UNBUNDLED_AT_MOST: usize = MOST / 2;

/// The maximum number of messages in flight to one peer, with those of one piece.
const IN_FLIGHT_AT_MOST: usize = 128;

/// The maximum length of a bundle, chosen so that the bundles in flight can fill the window.
const BUNDLE: usize = 96 << 10;

/// The size of the queue of long messages, in bytes. A single message may exceed it.
const WAITING_AT_MOST: usize = 64 << 20;

/// A link is congested if it needs this long for the bytes that wait, and these are more than a few
/// messages.
const CONGESTED_FROM: (Duration, usize) = (Duration::from_millis(500), 256 << 10);

/// Background messages do not join a queue that takes this long.
const BUSY_FROM: Duration = Duration::from_millis(100);

/// The number of pieces that are retransmitted after a timeout.
const PROBES: usize = 2;

/// The time after which the round trip counts as unknown, if no piece that was sent once is
/// acknowledged.
const UNMEASURED: Duration = Duration::from_secs(1);

/// The maximum distance between the numbers of messages in flight. So late pieces are recognised:
/// earlier messages are complete or have timed out.
pub(super) const SPREAD: u64 = 1_024;

/// The place of a long message among those to one peer, in the order in which they were queued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct QueueNumber(pub(crate) u64);

/// Long messages to one peer.
pub(crate) struct Leaving {
    piece_length: usize,
    last: u64,
    messages: VecDeque<Departure>,
    /// The maximum number of messages in flight that have several pieces.
    most_messages: usize,
    /// The greatest length of a bundle; 0 in the client protocol, which has no bundles.
    bundle: usize,
    /// The queue number of the last queued message.
    issued: QueueNumber,
    /// Queued messages, each with its queue number unless it is bulky.
    waiting: VecDeque<(Vec<u8>, Option<QueueNumber>)>,
    /// The total length of the queued messages, in bytes.
    waiting_length: usize,
    flow: Flow,
    /// The time of the peer's last acknowledgement.
    heard_at: Option<Moment>,
    /// When a piece was last sent.
    sent_at: Moment,
    /// When the latest of the acknowledged pieces was sent.
    arrived: Moment,
    /// The time of the last acknowledgement of a piece that was sent once.
    measured_at: Moment,
    /// The time of the peer's last datagram of any kind.
    peer_heard_at: Moment,
    /// Whether the loss of full-size datagrams has been reported since one last arrived.
    is_blocked: bool,
}

struct Departure {
    transfer: u64,
    message: Vec<u8>,
    /// The message's queue number. A bundle has the queue number of its first message. A bulky
    /// message has none.
    queue_number: Option<QueueNumber>,
    is_bundle: bool,
    /// Pieces in flight.
    under_way: BTreeMap<u32, Sent>,
    /// The first piece that was never sent.
    unsent: u32,
    count: u32,
    progress_at: Moment,
}

/// The transmissions of a piece: the first, the last, and their number.
#[derive(Clone, Copy)]
struct Sent {
    first: Moment,
    last: Moment,
    count: u32,
    /// Whether the last transmission followed a timeout, without evidence of a loss.
    is_probe: bool,
}

impl Departure {
    /// Notes a transmission of a piece, and returns that piece.
    fn transmit(&mut self, index: u32, is_probe: bool, now: Moment) -> Due {
        if self.under_way.is_empty() {
            // Time spent waiting for the window does not count towards the message's timeout.
            self.progress_at = now;
        }
        let (first, count) = self.under_way.get(&index).map_or((now, 0), |it| (it.first, it.count));
        self.under_way.insert(index, Sent { first, last: now, count: count + 1, is_probe });
        Due { transfer: self.transfer, index, count: self.count, is_bundle: self.is_bundle }
    }
}

/// A piece to send.
pub(crate) struct Due {
    pub(crate) transfer: u64,
    pub(crate) index: u32,
    pub(crate) count: u32,
    pub(super) is_bundle: bool,
}

impl Leaving {
    pub(crate) const fn new(piece_length: usize) -> Self {
        Self {
            piece_length,
            last: 0,
            messages: VecDeque::new(),
            most_messages: MESSAGES_AT_MOST,
            bundle: 0,
            issued: QueueNumber(0),
            waiting: VecDeque::new(),
            waiting_length: 0,
            flow: Flow::new(piece_length),
            heard_at: None,
            sent_at: Moment(0),
            arrived: Moment(0),
            measured_at: Moment(0),
            peer_heard_at: Moment(0),
            is_blocked: false,
        }
    }

    /// Makes transfer numbers begin after `last`. This is for a peer that has no other way to
    /// distinguish the boots of this process.
    pub(crate) fn numbered_after(self, last: u64) -> Self {
        Self { last, ..self }
    }

    /// Lets only the window limit the messages in flight.
    pub(crate) const fn widen(&mut self) {
        self.most_messages = UNBUNDLED_AT_MOST;
    }

    /// Allows bundles, for a peer that has room for `limit` bytes of incomplete messages.
    pub(super) fn bundling_within(self, limit: usize) -> Self {
        Self { bundle: BUNDLE.min(limit / (2 * MESSAGES_AT_MOST)), ..self }
    }

    /// Queues a message. Returns whether there was room for it.
    pub(crate) fn add(&mut self, message: Vec<u8>, is_bulk: bool, now: Moment) -> bool {
        let length = self.waiting_length + message.len();
        let has_room = length <= WAITING_AT_MOST || self.waiting.is_empty();
        if !has_room || is_bulk && self.has_bulk() {
            return false;
        }
        self.waiting_length = length;
        self.issued.0 += u64::from(!is_bulk);
        self.waiting.push_back((message, (!is_bulk).then_some(self.issued)));
        self.begin(now);
        true
    }

    /// Whether the message is queued or in flight.
    pub(crate) fn has(&self, message: &[u8]) -> bool {
        self.messages.iter().any(|departure| departure.message == message)
            || self.waiting.iter().any(|(waiting, _)| waiting == message)
    }

    pub(crate) fn has_bulk(&self) -> bool {
        self.queue_numbers().any(|queue_number| queue_number.is_none())
    }

    fn queue_numbers(&self) -> impl Iterator<Item = Option<QueueNumber>> {
        let waiting = self.waiting.iter().map(|(_, queue_number)| *queue_number);
        self.messages.iter().map(|departure| departure.queue_number).chain(waiting)
    }

    pub(crate) const fn round_trip(&self) -> Duration {
        self.flow.round_trip()
    }

    /// Whether a short message would overtake long ones to a reachable peer.
    pub(crate) fn would_be_overtaken(&self, now: Moment) -> bool {
        // During a snapshot, heartbeats must not wait, and other messages are of no use before it
        // is installed.
        let is_there = !self.has_bulk() && self.heard_at.is_some_and(|at| now < at + NEAR);
        is_there && self.has_backlog()
    }

    /// Whether pieces of a message that is not bulky wait for their first transmission.
    pub(crate) fn has_backlog(&self) -> bool {
        self.waiting.iter().any(|(_, queue_number)| queue_number.is_some())
            || self.messages.iter().any(|of| of.queue_number.is_some() && of.unsent < of.count)
    }

    /// The bytes that wait for their first transmission.
    pub(crate) fn unsent(&self) -> usize {
        let pieces: usize = self.messages.iter().map(|of| (of.count - of.unsent) as usize).sum();
        self.waiting_length + pieces * self.piece_length
    }

    /// Whether the bytes that wait for their first transmission need more than two round trips, and
    /// more than [`BUSY_FROM`].
    pub(super) fn has_long_queue(&self) -> bool {
        let (round_trips, round_trip) =
            (self.unsent() / (self.flow.window() * self.piece_length), self.flow.round_trip());
        round_trips >= 2 && (round_trip.is_zero() || round_trip * round_trips as u32 > BUSY_FROM)
    }

    /// The queue number that the next message gets, unless it is bulky.
    pub(crate) const fn next_queue_number(&self) -> QueueNumber {
        QueueNumber(self.issued.0 + 1)
    }

    /// Whether so many bytes wait for their first transmission that further ones should be held
    /// back.
    pub(crate) fn is_congested(&self) -> bool {
        let waiting = self.unsent();
        let round_trips = waiting / (self.flow.window() * self.piece_length);
        let (time, bytes) = CONGESTED_FROM;
        waiting > bytes && self.flow.round_trip() * round_trips as u32 > time
    }

    /// Whether the peer has not acknowledged all of a message that is not bulky.
    pub(crate) fn is_busy(&self) -> bool {
        self.in_transit().is_some()
    }

    /// The queue numbers from the first unacknowledged message that is not bulky to the last queued
    /// message. Earlier ones have arrived, or were given up.
    pub(crate) fn in_transit(&self) -> Option<RangeInclusive<QueueNumber>> {
        self.queue_numbers().flatten().next().map(|first| first..=self.issued)
    }

    /// Whether the next queued message may be sent.
    fn has_turn(&self) -> bool {
        let is_near = |first: &Departure| self.last + 1 < first.transfer + SPREAD;
        !self.waiting.is_empty()
            && self.messages.len() < IN_FLIGHT_AT_MOST.max(self.most_messages)
            && self.messages.iter().filter(|of| of.count > 1).count() < self.most_messages
            && self.messages.front().is_none_or(is_near)
    }

    fn begin(&mut self, now: Moment) {
        while self.has_turn() {
            let Some((message, queue_number)) = self.waiting.pop_front() else { return };
            self.waiting_length -= message.len();
            let bundle = queue_number.and_then(|_| self.bundle_behind(&message));
            let (is_bundle, message) = (bundle.is_some(), bundle.unwrap_or(message));
            self.last += 1;
            let count = message.len().div_ceil(self.piece_length) as u32;
            self.messages.push_back(Departure {
                transfer: self.last,
                message,
                queue_number,
                is_bundle,
                under_way: BTreeMap::new(),
                unsent: 0,
                count,
                progress_at: now,
            });
        }
    }

    /// `first` with the queued messages that fit into a bundle, if there are any.
    fn bundle_behind(&mut self, first: &[u8]) -> Option<Vec<u8>> {
        let (mut room, mut bundle) = (self.bundle.saturating_sub(first.len()), None);
        while let Some((next, _)) = self
            .waiting
            .pop_front_if(|(next, queue_number)| queue_number.is_some() && next.len() < room)
        {
            (room, self.waiting_length) = (room - next.len(), self.waiting_length - next.len());
            let bundle = bundle.get_or_insert_with(|| {
                let mut bundle = Vec::new();
                Frame::Message(first).write(&mut bundle);
                bundle
            });
            Frame::Message(&next).write(bundle);
        }
        bundle
    }

    pub(super) const fn hear_peer(&mut self, now: Moment) {
        self.peer_heard_at = now;
    }

    /// Returns true once if full-size datagrams seem to be blocked. The sign is a message that is
    /// about to time out with its first piece unacknowledged, although the peer sends datagrams or
    /// has acknowledged the short last piece.
    pub(super) fn take_blocked(&mut self, now: Moment) -> bool {
        let is_blocked = self.messages.iter().any(|of| {
            let has_last = of.unsent == of.count && !of.under_way.contains_key(&(of.count - 1));
            let is_there = has_last || self.peer_heard_at > of.progress_at + GIVE_UP_AFTER / 2;
            now >= of.progress_at + GIVE_UP_AFTER
                && of.count > 1
                && of.under_way.contains_key(&0)
                && is_there
        });
        is_blocked && !std::mem::replace(&mut self.is_blocked, true)
    }

    /// The pieces to send or retransmit now.
    pub(crate) fn due(&mut self, now: Moment) -> Vec<Due> {
        let is_stuck =
            |of: &Departure| !of.under_way.is_empty() && now >= of.progress_at + GIVE_UP_AFTER;
        if self.messages.iter().any(is_stuck) {
            // The peer is down: queued messages would be outdated after its restart.
            self.give_up();
        }
        self.begin(now);
        let mut due = if self.timeout_at().is_some_and(|at| at <= now) {
            self.probe(now)
        } else {
            Vec::new()
        };
        let lost: Vec<_> = self.unacknowledged().filter(|(_, sent)| self.is_lost(sent)).collect();
        lost.iter().for_each(|(_, sent)| self.flow.on_loss(sent.last, now));
        let mut room = self.room();
        for ((message, index), _) in lost.into_iter().take(room) {
            due.push(self.messages[message].transmit(index, false, now));
            room -= 1;
        }
        for departure in &mut self.messages {
            while room > 0 && departure.unsent < departure.count {
                due.push(departure.transmit(departure.unsent, false, now));
                (departure.unsent, room) = (departure.unsent + 1, room - 1);
            }
        }
        if !due.is_empty() {
            self.sent_at = now;
        }
        due
    }

    /// The pieces that were sent and are not acknowledged, each with the index of its message and
    /// its own.
    fn unacknowledged(&self) -> impl DoubleEndedIterator<Item = ((usize, u32), Sent)> {
        self.messages.iter().enumerate().flat_map(|(message, of)| {
            of.under_way.iter().map(move |(index, sent)| ((message, *index), *sent))
        })
    }

    /// A piece is lost if one that was sent later has arrived (RFC 8985).
    fn is_lost(&self, sent: &Sent) -> bool {
        self.arrived >= sent.last + self.flow.reordering()
    }

    /// The number of pieces that the window has room for.
    fn room(&self) -> usize {
        let in_flight = self.unacknowledged().filter(|(_, sent)| !self.is_lost(sent)).count();
        self.flow.window().saturating_sub(in_flight)
    }

    /// When the retransmission timeout ends. Each acknowledgement restarts it, because a narrow
    /// link spaces them out.
    fn timeout_at(&self) -> Option<Moment> {
        let first = self.messages.iter().find(|of| !of.under_way.is_empty())?;
        let progress_at = self.heard_at.unwrap_or_default().max(first.progress_at);
        let since = self.sent_at.max(progress_at);
        Some(since + self.flow.timeout(since - progress_at))
    }

    /// Retransmits the last pieces. Their acknowledgements show which others are lost (RFC 8985,
    /// §7). Retransmitting all would flood a link that is merely slow.
    fn probe(&mut self, now: Moment) -> Vec<Due> {
        let last: Vec<_> = self.unacknowledged().rev().take(PROBES).collect();
        let transmit = |((message, index), _): ((usize, u32), Sent)| {
            self.messages[message].transmit(index, true, now)
        };
        last.into_iter().rev().map(transmit).collect()
    }

    pub(crate) fn bytes(&self, due: &Due) -> Vec<u8> {
        let departure = self.messages.iter().find(|departure| departure.transfer == due.transfer);
        let message = departure.map_or(Cow::default(), |of| Cow::Borrowed(&of.message));
        let start = due.index as usize * self.piece_length;
        let end = message.len().min(start + self.piece_length);
        message[start..end].to_vec()
    }

    /// Handles an acknowledgement of `pieces`.
    pub(crate) fn received(&mut self, transfer: u64, pieces: &[u32], now: Moment) {
        let is_window_used = self.has_unsent()
            || self.messages.iter().map(|of| of.under_way.len()).sum::<usize>() * 2
                >= self.flow.window();
        let (arrived, reordering) = (self.arrived, self.flow.reordering());
        // Ignored for an unknown message: it is complete, or has timed out.
        for departure in self.messages.iter_mut().filter(|of| of.transfer == transfer) {
            for piece in pieces {
                if let Some(sent) = departure.under_way.remove(piece) {
                    departure.progress_at = now;
                    self.heard_at = Some(now);
                    self.is_blocked &= *piece + 1 == departure.count;
                    // An earlier acknowledgement is one of the piece's first transmission.
                    let is_early = sent.count > 1 && now - sent.last < self.flow.fastest_answer();
                    if !is_early {
                        self.arrived = self.arrived.max(sent.last);
                    }
                    // A halved window may have had no room to retransmit the piece.
                    if is_early || sent.count == 1 && arrived >= sent.last + reordering {
                        self.flow.on_spurious_loss(sent.first);
                    }
                    if sent.count == 1 {
                        self.measured_at = now;
                    }
                    // If nothing but probes is acknowledged for long, the timeout is too short: the
                    // first transmissions arrive.
                    let is_late = sent.is_probe && self.measured_at + UNMEASURED < now;
                    let measured = if is_late { sent.first } else { sent.last };
                    let acknowledgement = Acknowledgement {
                        round_trip: now - measured,
                        was_retransmitted: sent.count > 1,
                        is_window_used,
                    };
                    self.flow.on_acknowledgement(acknowledgement, now);
                }
            }
        }
        self.messages.retain(|of| of.unsent < of.count || !of.under_way.is_empty());
    }

    /// Drops all messages: the peer has restarted and lost its pieces, or is down.
    pub(crate) fn give_up(&mut self) {
        // From the gap in the numbers, the peer knows that it need not wait for the dropped
        // messages.
        self.last += SPREAD;
        self.messages.clear();
        self.waiting.clear();
        self.waiting_length = 0;
    }

    /// When the next piece is due.
    pub(crate) fn deadline(&self) -> Option<Moment> {
        let has_more = self.has_unsent() || self.unacknowledged().any(|(_, it)| self.is_lost(&it));
        if self.has_turn() || has_more && self.room() > 0 {
            return Some(Moment(0));
        }
        self.timeout_at()
    }

    fn has_unsent(&self) -> bool {
        self.messages.iter().any(|of| of.unsent < of.count)
    }
}

#[cfg(test)]
mod tests;
