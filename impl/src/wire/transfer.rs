//! Fragmentation of messages that exceed a datagram, with acknowledgements for each piece and a sliding window.
//!
//! A lost piece is retransmitted alone, and the window prevents that most of a thousand pieces are lost at once.
//! Memory and time are bounded on both sides: few messages are in flight. Those that wait for their turn leave as one *bundle*,
//! or a far peer would get only so few in a round trip (Nagle's algorithm, RFC 896).

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::time::Duration;

use super::flow::Flow;
use super::frame::Frame;
use crate::moment::Moment;

/// A peer with such a recent acknowledgement is reachable. Another one gets short messages without delay.
const NEAR: Duration = Duration::from_millis(50);

/// How long a message without new acknowledgements is kept.
pub(super) const GIVE_UP_AFTER: Duration = Duration::from_secs(5);

/// The greatest number of messages of several pieces in flight to one peer.
pub(super) const MESSAGES_AT_MOST: usize = 8;

/// The greatest number of messages in flight to one peer, with those of one piece.
const IN_FLIGHT_AT_MOST: usize = 128;

/// The greatest length of a bundle: so many of them fill the window.
const BUNDLE: usize = 96 << 10;

/// The size of the queue of long messages, in bytes. A single message may exceed it.
const WAITING_AT_MOST: usize = 64 << 20;

/// The greatest distance between the numbers of messages in flight. So late pieces are recognised: earlier messages
/// are complete or have timed out.
pub(super) const SPREAD: u64 = 1_024;

/// The place of a long message among those to one peer, in the order in which they were queued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Ticket(pub(crate) u64);

/// Long messages to one peer.
pub(crate) struct Leaving {
    piece_length: usize,
    last: u64,
    messages: VecDeque<Departure>,
    /// The greatest length of a bundle; 0 for a peer that knows none.
    bundle: usize,
    /// The ticket of the last queued message.
    issued: Ticket,
    /// Queued messages, each with its ticket unless it is bulky.
    waiting: VecDeque<(Vec<u8>, Option<Ticket>)>,
    /// Their length in bytes.
    waiting_length: usize,
    flow: Flow,
    /// The time of the peer's last acknowledgement.
    heard_at: Option<Moment>,
    /// When the latest of the acknowledged pieces was sent.
    arrived: Moment,
    /// The time of the last acknowledgement of a piece that was sent once.
    measured_at: Moment,
    /// The time of the peer's last datagram of any kind.
    peer_heard_at: Moment,
    /// Whether it was reported that no full datagram arrives, since the last one did.
    is_blocked: bool,
}

struct Departure {
    transfer: u64,
    message: Vec<u8>,
    /// That of the first message of a bundle. A bulky message has none.
    ticket: Option<Ticket>,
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
            bundle: 0,
            issued: Ticket(0),
            waiting: VecDeque::new(),
            waiting_length: 0,
            flow: Flow::new(piece_length),
            heard_at: None,
            arrived: Moment(0),
            measured_at: Moment(0),
            peer_heard_at: Moment(0),
            is_blocked: false,
        }
    }

    /// The same with numbers after `last`, for a peer that cannot tell the starts of this process apart otherwise.
    pub(crate) fn numbered_after(self, last: u64) -> Self {
        Self { last, ..self }
    }

    /// Allows bundles, for a peer that has room for `limit` bytes of incomplete messages.
    pub(super) fn bundle_within(&mut self, limit: usize) {
        self.bundle = BUNDLE.min(limit / (2 * MESSAGES_AT_MOST));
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
        self.tickets().any(|ticket| ticket.is_none())
    }

    fn tickets(&self) -> impl Iterator<Item = Option<Ticket>> {
        let waiting = self.waiting.iter().map(|(_, ticket)| *ticket);
        self.messages.iter().map(|departure| departure.ticket).chain(waiting)
    }

    pub(crate) const fn round_trip(&self) -> Duration {
        self.flow.round_trip()
    }

    /// Whether a short message would overtake long ones to a reachable peer.
    pub(crate) fn would_be_overtaken(&self, now: Moment) -> bool {
        // During a snapshot, heartbeats must not wait, and other messages are of no use before it is installed.
        let is_there = !self.has_bulk() && self.heard_at.is_some_and(|at| now < at + NEAR);
        is_there && self.has_backlog()
    }

    /// Whether pieces of a message that is not bulky wait for their first transmission.
    pub(crate) fn has_backlog(&self) -> bool {
        self.waiting.iter().any(|(_, ticket)| ticket.is_some())
            || self.messages.iter().any(|of| of.ticket.is_some() && of.unsent < of.count)
    }

    /// Whether the peer has not acknowledged all of a message that is not bulky.
    pub(crate) fn is_busy(&self) -> bool {
        self.in_transit().is_some()
    }

    /// From the first such message to the last that was queued. Earlier ones have arrived, or were given up.
    pub(crate) fn in_transit(&self) -> Option<RangeInclusive<Ticket>> {
        self.tickets().flatten().next().map(|first| first..=self.issued)
    }

    /// Whether the next queued message may be sent.
    fn has_turn(&self) -> bool {
        let is_near = |first: &Departure| self.last + 1 < first.transfer + SPREAD;
        !self.waiting.is_empty()
            && self.messages.len() < IN_FLIGHT_AT_MOST
            && self.messages.iter().filter(|of| of.count > 1).count() < MESSAGES_AT_MOST
            && self.messages.front().is_none_or(is_near)
    }

    fn begin(&mut self, now: Moment) {
        while self.has_turn() {
            let Some((message, ticket)) = self.waiting.pop_front() else { return };
            self.waiting_length -= message.len();
            let bundle = ticket.and_then(|_| self.bundle_behind(&message));
            let (is_bundle, message) = (bundle.is_some(), bundle.unwrap_or(message));
            self.last += 1;
            let count = message.len().div_ceil(self.piece_length) as u32;
            self.messages.push_back(Departure {
                transfer: self.last,
                message,
                ticket,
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
        while let Some((next, _)) =
            self.waiting.pop_front_if(|(next, ticket)| ticket.is_some() && next.len() < room)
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

    /// Whether it is news that a message is about to time out although the peer is there: its first piece, which fills a
    /// datagram, is not acknowledged, and the peer is heard, or has acknowledged the short last one.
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
        if self.messages.iter().any(|departure| now >= departure.progress_at + GIVE_UP_AFTER) {
            // The peer is down: queued messages would be outdated after its restart.
            self.give_up();
        }
        self.begin(now);
        let mut due = Vec::new();
        let mut under_way: usize = self.messages.iter().map(|of| of.under_way.len()).sum();
        for departure in &mut self.messages {
            let Departure { transfer, count, is_bundle, .. } = *departure;
            let progress_at = departure.progress_at;
            for (index, Sent { last: sent_at, count: times, .. }) in &mut departure.under_way {
                // Later ones have arrived: it is lost (RFC 8985).
                let is_overtaken = self.arrived >= *sent_at + self.flow.reordering();
                if is_overtaken || now >= *sent_at + self.flow.patience(progress_at, *sent_at) {
                    *sent_at = now;
                    *times += 1;
                    self.flow.on_loss(now);
                    due.push(Due { transfer, index: *index, count, is_bundle });
                }
            }
            while under_way < self.flow.window() && departure.unsent < count {
                under_way += 1;
                departure
                    .under_way
                    .insert(departure.unsent, Sent { first: now, last: now, count: 1 });
                due.push(Due { transfer, index: departure.unsent, count, is_bundle });
                departure.unsent += 1;
            }
        }
        due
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
        // Ignored for an unknown message: it is complete, or has timed out.
        for departure in self.messages.iter_mut().filter(|of| of.transfer == transfer) {
            for piece in pieces {
                if let Some(sent) = departure.under_way.remove(piece) {
                    departure.progress_at = now;
                    self.heard_at = Some(now);
                    self.is_blocked &= *piece + 1 == departure.count;
                    // An earlier acknowledgement is one of the piece's first transmission.
                    if now - sent.last >= self.flow.round_trip() / 2 {
                        self.arrived = self.arrived.max(sent.last);
                    }
                    if sent.count == 1 {
                        self.measured_at = now;
                    }
                    // If every piece is retransmitted before it is acknowledged, the first transmission has arrived.
                    let is_late = self.measured_at < sent.first;
                    let measured = if is_late { sent.first } else { sent.last };
                    let since = (sent.count > 1).then(|| now - sent.last);
                    self.flow.on_arrival(now - measured, since);
                }
            }
        }
        self.messages.retain(|of| of.unsent < of.count || !of.under_way.is_empty());
    }

    /// Drops all messages: the peer has restarted and lost its pieces, or is down.
    pub(crate) fn give_up(&mut self) {
        self.messages.clear();
        self.waiting.clear();
        self.waiting_length = 0;
    }

    /// When the next piece is due.
    pub(crate) fn deadline(&self) -> Option<Moment> {
        if self.has_turn() {
            return Some(Moment(0));
        }
        let under_way: usize = self.messages.iter().map(|of| of.under_way.len()).sum();
        let has_more = self.messages.iter().any(|of| of.unsent < of.count);
        if has_more && under_way < self.flow.window() {
            return Some(Moment(0));
        }
        let due = |of: &Departure| {
            let progress_at = of.progress_at;
            let due = |sent: &Sent| sent.last + self.flow.patience(progress_at, sent.last);
            of.under_way.values().map(due).min()
        };
        self.messages.iter().filter_map(due).min()
    }
}

#[cfg(test)]
mod tests;
