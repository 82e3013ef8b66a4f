//! The connection to one peer: keys, sequence numbers, replay protection and queues.

use std::collections::VecDeque;

use holdfast_models::vocabulary::ReplicaId;

use super::acquaintance::{Acquaintance, Answer};
use super::arriving::Arriving;
use super::frame::{FRAME_OVERHEAD, Frame, HANDSHAKE_LENGTH, RECEIVED_AT_MOST, Salt};
use super::header::{Boot, GREETED_AT, HEADER_LENGTH, Header, TAG_LENGTH};
use super::keys::Key;
use super::transfer::Leaving;
use super::window::ReplayWindow;
use super::{Delivery, Dropped};
use crate::config::Secret;
use crate::moment::Moment;

/// The maximum number of messages that wait for the next flush.
const WAITING_AT_MOST: usize = 4_096;

pub(super) struct Link {
    secret: Secret,
    outgoing: Key,
    /// The number of the last sent datagram.
    sequence: u64,
    /// The length of all frames in one datagram.
    capacity: usize,
    waiting: VecDeque<Vec<u8>>,
    leaving: Leaving,
    /// The state of the peer, once an authentic datagram has arrived.
    incoming: Option<Incoming>,
    message_limit: usize,
    /// The frames that begin each datagram of this flush.
    preamble: Vec<u8>,
    /// Whether messages reach only the boot of the peer that this replica knows.
    pub(super) is_bound: bool,
    pub(super) acquaintance: Acquaintance,
}

/// How a message is ordered relative to other messages to the same peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
    /// A control message, such as a heartbeat or a vote. If it fits a datagram, it never waits for
    /// other messages.
    Control,
    /// The message waits for the first transmission of earlier long messages, while the peer
    /// acknowledges pieces.
    Usual,
    /// The message is of no use before the long messages that were sent earlier.
    InOrder,
    /// A short message of a burst that no client waits for. It is under flow control, and is
    /// dropped if the queue is long.
    Background,
    /// A large transfer, which other messages may overtake.
    Bulk,
}

/// The state of the peer since its boot.
struct Incoming {
    boot: Boot,
    key: Key,
    window: ReplayWindow,
    arriving: Arriving,
}

impl Link {
    pub(super) fn new(
        secret: Secret,
        outgoing: Key,
        datagram_limit: usize,
        message_limit: usize,
    ) -> Self {
        let capacity = datagram_limit - HEADER_LENGTH - TAG_LENGTH;
        Self {
            secret,
            outgoing,
            sequence: 0,
            capacity,
            waiting: VecDeque::new(),
            leaving: Leaving::new(capacity - FRAME_OVERHEAD).bundling_within(message_limit),
            incoming: None,
            message_limit,
            preamble: Vec::new(),
            is_bound: true,
            acquaintance: Acquaintance::default(),
        }
    }

    /// Queues a message. Returns whether there was room for it.
    pub(super) fn send(&mut self, message: Vec<u8>, way: Way, now: Moment) -> bool {
        let is_long = message.len() + FRAME_OVERHEAD > self.capacity;
        let waits = match way {
            Way::Control => false,
            Way::Usual | Way::Bulk => self.leaving.would_be_overtaken(now),
            Way::InOrder => self.leaving.is_busy(),
            Way::Background if self.leaving.has_long_queue() => return false,
            Way::Background => true,
        };
        if is_long || waits {
            if is_long && matches!(way, Way::Control | Way::Usual) && self.leaving.has(&message) {
                // This repeats a message that is still in transit.
                return true;
            }
            let is_bulk = way == Way::Bulk;
            return message.len() <= self.message_limit && self.leaving.add(message, is_bulk, now);
        }
        let has_room = self.waiting.len() < WAITING_AT_MOST;
        if has_room {
            self.waiting.push_back(message);
        }
        has_room
    }

    pub(super) const fn leaving(&self) -> &Leaving {
        &self.leaving
    }

    pub(super) fn deadline(&self) -> Option<Moment> {
        self.leaving.deadline().into_iter().chain(self.acquaintance.inquires_at()).min()
    }

    /// The boot of the peer, once it was heard.
    pub(super) fn boot(&self) -> Option<Boot> {
        self.incoming.as_ref().map(|known| known.boot)
    }

    /// Whether this is an authentic datagram of the peer, although it is dropped. A greeting or an
    /// inquiry gets an answer.
    pub(super) fn hear_stranger(
        &mut self,
        header: &Header,
        me: ReplicaId,
        datagram: &mut [u8],
        was_known: bool,
    ) -> bool {
        let key = Key::derive(&self.secret, header.from, me, header.boot);
        let Ok(mut rest) = unseal(&key, header, datagram) else { return false };
        while let Some((frame, after)) = Frame::read(rest) {
            rest = after;
            let later = self.boot().map(|boot| boot.count);
            if frame == Frame::Greeting {
                self.acquaintance.answer_greeting(was_known, later);
            } else if frame == Frame::Inquiry {
                self.acquaintance.answer_inquiry(header.boot, later);
            }
        }
        true
    }

    /// Opens a datagram of the peer. One that is not authentic changes no state.
    pub(super) fn open(
        &mut self,
        header: &Header,
        (me, boot): (ReplicaId, Boot),
        datagram: &mut [u8],
        now: Moment,
        delivered: &mut Vec<Delivery>,
    ) -> Result<(), Dropped> {
        let body = match &mut self.incoming {
            Some(known) if header.boot == known.boot => {
                known.window.check(header.sequence)?;
                let body = unseal(&known.key, header, datagram)?;
                known.window.mark(header.sequence);
                body
            }
            Some(known) if header.boot.count <= known.boot.count => {
                // The datagram may be the greeting of a disk that has missed some boots.
                self.hear_stranger(header, me, datagram, self.acquaintance.is_known);
                return Err(Dropped::OldBoot);
            }
            Some(_) | None => {
                let mut window = ReplayWindow::default();
                window.check(header.sequence)?;
                let key = Key::derive(&self.secret, header.from, me, header.boot);
                let body = unseal(&key, header, datagram)?;
                window.mark(header.sequence);
                if self.incoming.is_some() {
                    self.leaving.give_up();
                    self.waiting.clear();
                }
                self.acquaintance.hurry();
                let arriving = Arriving::new(self.message_limit).missing_lost_ones();
                self.incoming = Some(Incoming { boot: header.boot, key, window, arriving });
                body
            }
        };
        self.read(header, boot, body, now, delivered)
    }

    /// Handles the frames of an authentic datagram at the boot `me`.
    fn read(
        &mut self,
        header: &Header,
        me: Boot,
        mut rest: &[u8],
        now: Moment,
        delivered: &mut Vec<Delivery>,
    ) -> Result<(), Dropped> {
        let Self { incoming, acquaintance, leaving, .. } = self;
        let was_known = acquaintance.is_known;
        acquaintance.is_known |= header.boot.count > GREETED_AT;
        leaving.hear_peer(now);
        let Some(known) = incoming else { return Err(Dropped::Forged) };
        let (mut is_for_me, mut is_inquiring, mut knows_me) = (true, false, false);
        while !rest.is_empty() {
            let (frame, after) = Frame::read(rest).ok_or(Dropped::Malformed)?;
            rest = after;
            let is_open = is_for_me && !is_inquiring && acquaintance.inquires_at().is_none();
            match frame {
                Frame::For(salt) if salt == Salt::of(me) => knows_me = true,
                Frame::For(_) => {
                    is_for_me = false;
                    acquaintance.show_up();
                }
                Frame::Known { to, later, heard, applied } if to == Salt::of(me) => {
                    // A boot keeps its salt when it raises its number, so the "later" boot that a
                    // peer reports may be the current one.
                    acquaintance.on_known(me, later.filter(|_| !knows_me), heard, applied);
                }
                Frame::Greeting => acquaintance.on_greeting(was_known),
                Frame::HeardBefore { boot, synced } => {
                    *acquaintance.answered() = Answer { outlived: Some(boot), synced };
                }
                Frame::NeverHeard => _ = acquaintance.answered(),
                Frame::Inquiry => {
                    is_inquiring = true;
                    acquaintance.answer_inquiry(header.boot, None);
                }
                Frame::Synced(records) => acquaintance.note_synced(header.boot, records),
                Frame::Message(bytes) if is_open => delivered.push((header.from, bytes.to_vec())),
                Frame::Piece { transfer, index, count, bytes } if is_open => {
                    known.arriving.take(transfer, index, count, bytes, now)?;
                }
                Frame::Bundled { transfer, index, count, bytes } if is_open => {
                    known.arriving.take(transfer, index, count, bytes, now)?;
                    known.arriving.note_bundle(transfer);
                }
                Frame::Received { transfer, pieces } if is_for_me => {
                    leaving.received(transfer, &pieces, now);
                }
                Frame::Hello
                | Frame::Known { .. }
                | Frame::Message(_)
                | Frame::Piece { .. }
                | Frame::Bundled { .. }
                | Frame::Received { .. } => {}
            }
        }
        let complete = known.arriving.take_complete(now);
        delivered.extend(complete.into_iter().map(|message| (header.from, message)));
        Ok(())
    }

    /// Seals queued frames into as few datagrams as possible. Returns their number.
    pub(super) fn flush(
        &mut self,
        template: Header,
        synced: u64,
        now: Moment,
        mut transmit: impl FnMut(&[u8]),
    ) -> u64 {
        let sequence = self.sequence;
        let mut datagram = Vec::new();
        self.write_preamble(synced);
        if let Some(known) = &mut self.incoming {
            for (transfer, pieces) in known.arriving.take_confirmations() {
                for pieces in pieces.chunks(RECEIVED_AT_MOST) {
                    let frame = Frame::Received { transfer, pieces: pieces.to_vec() };
                    self.pack(&frame, 5 * pieces.len(), template, &mut datagram, &mut transmit);
                }
            }
        }
        let handshake = [self.acquaintance.take_known(), self.acquaintance.take_note(now)];
        for frame in handshake.into_iter().flatten() {
            self.pack(&frame, HANDSHAKE_LENGTH, template, &mut datagram, &mut transmit);
        }
        while let Some(message) = self.waiting.pop_front() {
            let frame = Frame::Message(&message);
            self.pack(&frame, message.len(), template, &mut datagram, &mut transmit);
        }
        if self.leaving.take_blocked(now) {
            let (replica, datagram) = (template.to.0, self.capacity + HEADER_LENGTH + TAG_LENGTH);
            tracing::warn!(
                replica,
                datagram,
                "a replica is reachable, but no datagram of this length arrives there. If the MTU of the network is too \
                 small, lower `datagram` under [limits]"
            );
        }
        for piece in self.leaving.due(now) {
            let bytes = self.leaving.bytes(&piece);
            let (transfer, index, count) = (piece.transfer, piece.index, piece.count);
            let frame = if piece.is_bundle {
                Frame::Bundled { transfer, index, count, bytes: &bytes }
            } else {
                Frame::Piece { transfer, index, count, bytes: &bytes }
            };
            self.pack(&frame, bytes.len(), template, &mut datagram, &mut transmit);
        }
        self.seal(&mut datagram, template, &mut transmit);
        self.sequence - sequence
    }

    /// Writes the frames that begin each datagram: the inquiry while it lasts, the peer's boot, and
    /// the number of `synced` records.
    fn write_preamble(&mut self, synced: u64) {
        self.preamble.clear();
        let is_inquiring = self.acquaintance.inquires_at().is_some();
        if is_inquiring {
            Frame::Inquiry.write(&mut self.preamble);
        }
        if let Some(boot) = self.boot().filter(|_| self.is_bound) {
            Frame::For(Salt::of(boot)).write(&mut self.preamble);
        }
        if synced > 0 && !is_inquiring {
            Frame::Synced(synced).write(&mut self.preamble);
        }
    }

    /// Adds a frame to `datagram`, which is sent first if it is full.
    fn pack(
        &mut self,
        frame: &Frame<'_>,
        length: usize,
        template: Header,
        datagram: &mut Vec<u8>,
        transmit: &mut impl FnMut(&[u8]),
    ) {
        if datagram.len() + length + FRAME_OVERHEAD > HEADER_LENGTH + self.capacity {
            self.seal(datagram, template, transmit);
        }
        if datagram.is_empty() {
            datagram.resize(HEADER_LENGTH, 0);
            datagram.extend_from_slice(&self.preamble);
        }
        frame.write(datagram);
    }

    fn seal(&mut self, datagram: &mut Vec<u8>, template: Header, transmit: &mut impl FnMut(&[u8])) {
        if datagram.is_empty() {
            return;
        }
        self.sequence += 1;
        let header = Header { sequence: self.sequence, ..template };
        datagram[..HEADER_LENGTH].copy_from_slice(&header.bytes());
        self.outgoing.seal(self.sequence, datagram);
        transmit(datagram);
        datagram.clear();
    }
}

/// The body of a datagram, if it is authentic.
fn unseal<'a>(key: &Key, header: &Header, datagram: &'a mut [u8]) -> Result<&'a [u8], Dropped> {
    key.open(header.sequence, datagram).ok_or(Dropped::Forged)
}
