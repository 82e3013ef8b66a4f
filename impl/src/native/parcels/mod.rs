//! Splits long client messages into pieces, each of which is acknowledged separately. This avoids
//! IP fragmentation, since many networks drop IP fragments.
//!
//! A client need not understand pieces. Until a peer has sent or acknowledged a piece, a long
//! message to it is therefore first sent as one datagram, if it fits.
//!
//! Pieces of different messages must never be joined, even if their sender has restarted at the
//! same address. So a sender numbers its messages starting from its clock in nanoseconds, and each
//! message ends with its CRC-32C.

mod backlog;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{ClientId, ReplicaId};
use postcard::ser_flavors::Size;

use super::{Body, MAX_DATAGRAM, MAX_OUTCOME, MAX_VALUE};
use crate::moment::Moment;
use crate::time;
use crate::wire::{Arriving, Leaving};
use backlog::Backlog;

/// The longest datagram that is sent whole: the least MTU of IPv6, without headers.
const WHOLE: usize = 1_280 - 48 - 32;

/// The bytes of a piece's datagram that identify and seal it.
const PIECE_HEADER: usize = 56;

/// Messages leave the backlog while fewer bytes than this wait for their first transmission.
const READY: usize = 32 << 10;

/// The longest message: a request with two values, or a long result.
const LONGEST: usize = 2 * MAX_VALUE + MAX_OUTCOME;

/// The number of clients with state for pieces. It bounds the memory that they can take. Replicas
/// always have room.
const MOST_CLIENTS: usize = 256;

/// How long the state of a silent peer is kept in any case: transfers repeat their pieces more
/// often.
const REMEMBERED: Duration = Duration::from_secs(2);

/// The minimum gap between the message numbers of two boots of a sender: a tenth of a millisecond
/// on its clock.
const ANOTHER_START: u64 = 100_000;

/// A peer: its address, and its replica id if it has proved one.
pub(crate) type Whom = (SocketAddr, Option<ReplicaId>);

/// Long messages to and from all peers.
pub(crate) struct Parcels {
    started: Instant,
    /// The longest datagram that is sent whole.
    whole: usize,
    peers: BTreeMap<Whom, Peer>,
    /// Peers with pieces or acknowledgements to send.
    active: BTreeSet<Whom>,
}

struct Peer {
    backlog: Backlog,
    leaving: Leaving,
    arriving: Arriving,
    /// The number of the message of which the last piece has arrived.
    arrived: u64,
    /// Whether the peer supports pieces.
    understands: bool,
    /// The last message that was sent to the peer whole.
    told_whole: Vec<u8>,
    used_at: Instant,
}

impl Parcels {
    pub(crate) fn new() -> Self {
        Self { started: time::now(), whole: WHOLE, peers: BTreeMap::new(), active: BTreeSet::new() }
    }

    /// The same for a network that drops datagrams of more than `longest` bytes.
    pub(crate) fn within(self, longest: usize) -> Self {
        Self { whole: self.whole.min(longest), ..self }
    }

    fn moment(&self, now: Instant) -> Moment {
        Moment(1) + now.saturating_duration_since(self.started)
    }

    fn peer(&mut self, whom: Whom, now: Instant) -> Option<&mut Peer> {
        let is_new = !self.peers.contains_key(&whom);
        if is_new && whom.1.is_some() {
            // The replica has left its earlier addresses.
            self.peers.retain(|other, peer| other.1 != whom.1 || now < peer.used_at + REMEMBERED);
        } else if is_new && !self.make_room(now) {
            return None;
        }
        let peer = self.peers.entry(whom).or_insert_with(|| Peer {
            backlog: Backlog::default(),
            leaving: leaving(whom, self.whole - PIECE_HEADER),
            arriving: arriving(whom),
            arrived: 0,
            understands: false,
            told_whole: Vec::new(),
            used_at: now,
        });
        peer.used_at = now;
        Some(peer)
    }

    /// If there are too many clients, drops the state of the one that has been silent the longest.
    /// Returns whether there is room for another client.
    fn make_room(&mut self, now: Instant) -> bool {
        let clients = self.peers.iter().filter(|((_, replica), _)| replica.is_none());
        let (count, oldest) =
            (clients.clone().count(), clients.min_by_key(|(_, peer)| peer.used_at));
        let Some((whom, peer)) = oldest.filter(|_| count >= MOST_CLIENTS) else { return true };
        let (whom, is_silent) = (*whom, now >= peer.used_at + REMEMBERED);
        if is_silent {
            self.peers.remove(&whom);
            self.active.remove(&whom);
        }
        is_silent
    }

    /// Sends `body` to a peer. `seal` is called only if it may travel whole. `transmit` seals and
    /// sends the resulting datagrams.
    pub(crate) fn send(
        &mut self,
        whom: Whom,
        body: &Body,
        seal: impl FnOnce() -> Option<Vec<u8>>,
        now: Instant,
        mut transmit: impl FnMut(Whom, Sending<'_>),
    ) {
        let length = postcard::serialize_with_flavor(body, Size::default()).unwrap_or(LONGEST);
        let understands = || self.peers.get(&whom).is_some_and(|peer| peer.understands);
        let may_be_whole = length <= self.whole || length <= MAX_DATAGRAM && !understands();
        let datagram = may_be_whole.then(seal).flatten().filter(|it| it.len() <= MAX_DATAGRAM);
        let (moment, is_short) =
            (self.moment(now), datagram.as_ref().is_some_and(|it| it.len() <= self.whole));
        let Some(peer) = (!is_short).then(|| self.peer(whom, now)).flatten() else {
            return datagram
                .iter()
                .for_each(|datagram| transmit(whom, Sending::Datagram(datagram)));
        };
        if let Some(datagram) = datagram.filter(|it| !peer.understands && peer.told_whole != *it) {
            transmit(whom, Sending::Body(&Body::UNDERSTOOD));
            transmit(whom, Sending::Datagram(&datagram));
            peer.told_whole = datagram;
            return;
        }
        peer.told_whole = Vec::new();
        peer.backlog.add(body, length, peer.leaving.in_transit(), moment);
        self.active.insert(whom);
        self.flush(now, transmit);
    }

    /// Drops the waiting messages of a client whose request has ended.
    pub(crate) fn forget(&mut self, client: ClientId) {
        for whom in &self.active {
            self.peers.entry(*whom).and_modify(|peer| peer.backlog.forget(client));
        }
    }

    /// Handles a message of a peer. Returns it, or those that its piece completes.
    pub(crate) fn take_in(&mut self, whom: Whom, body: Body, now: Instant) -> Vec<Body> {
        let moment = self.moment(now);
        match body {
            Body::Piece { transfer, index, count, bytes } => {
                let Some(peer) = self.peer(whom, now) else { return Vec::new() };
                peer.understands = true;
                if std::mem::replace(&mut peer.arrived, transfer).abs_diff(transfer) > ANOTHER_START
                {
                    // The sender's clock may have been set back, and lower numbers would count as
                    // late.
                    peer.arriving = arriving(whom);
                }
                // Ignored if there are too many transfers: the piece is sent again.
                let _ = peer.arriving.take(transfer, index, count, &bytes, moment);
                let messages = peer.arriving.take_complete(moment);
                self.active.insert(whom);
                // Ignored if it is damaged: the request is repeated.
                messages.iter().filter_map(|message| decode(message)).collect()
            }
            Body::Received { transfer, pieces } => {
                let Some(peer) = self.peer(whom, now) else { return Vec::new() };
                let is_news = !std::mem::replace(&mut peer.understands, true);
                peer.leaving.received(transfer, &pieces, moment);
                if is_news && pieces.is_empty() {
                    // An empty acknowledgement shows the peer that this side also understands
                    // pieces.
                    peer.arriving.confirm_nothing();
                    self.active.insert(whom);
                }
                Vec::new()
            }
            other @ (Body::Open { .. }
            | Body::Opened { .. }
            | Body::Ask { .. }
            | Body::AskAfter { .. }
            | Body::Answer { .. }
            | Body::Busy { .. }
            | Body::Stranger { .. }
            | Body::TooLong { .. }) => vec![other],
        }
    }

    /// Sends pieces and acknowledgements that are due.
    pub(crate) fn flush(&mut self, now: Instant, mut transmit: impl FnMut(Whom, Sending<'_>)) {
        let moment = self.moment(now);
        let Self { peers, active, .. } = self;
        active.retain(|whom| {
            let Some(peer) = peers.get_mut(whom) else { return false };
            for (transfer, pieces) in peer.arriving.take_confirmations() {
                transmit(*whom, Sending::Body(&Body::Received { transfer, pieces }));
            }
            loop {
                peer.fill(moment);
                for due in peer.leaving.due(moment) {
                    let bytes = peer.leaving.bytes(&due);
                    let (transfer, index, count) = (due.transfer, due.index, due.count);
                    let piece = Body::Piece { transfer, index, count, bytes };
                    transmit(*whom, Sending::Body(&piece));
                }
                if peer.backlog.is_empty() || peer.leaving.has_backlog() {
                    break;
                }
            }
            peer.leaving.deadline().is_some()
        });
    }

    /// When the next retransmission is due.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        let leaving = self.active.iter().filter_map(|whom| self.peers.get(whom));
        let due = leaving.filter_map(|peer| peer.leaving.deadline()).min()?;
        Some(self.started + (due - Moment(1)))
    }
}

impl Peer {
    /// Encodes the messages that will soon be transmitted.
    fn fill(&mut self, now: Moment) {
        while !self.backlog.is_empty()
            && self.leaving.unsent() < READY
            && let Some(body) = self.backlog.take(self.leaving.next_queue_number(), now)
        {
            self.leaving.add(encode(&body), false, now);
        }
    }
}

/// A client has one request outstanding, but a node forwards those of all its clients, so it needs
/// many messages in flight.
fn leaving((_, replica): Whom, piece: usize) -> Leaving {
    let mut leaving = Leaving::new(piece).numbered_after(nanoseconds());
    if replica.is_some() {
        leaving.widen();
    }
    leaving
}

fn arriving((_, replica): Whom) -> Arriving {
    let mut arriving = Arriving::new(LONGEST);
    if replica.is_some() {
        arriving.widen();
    }
    arriving
}

fn nanoseconds() -> u64 {
    time::of_day().as_nanos() as u64
}

/// A message with its checksum.
fn encode(body: &Body) -> Vec<u8> {
    let mut message = postcard::to_stdvec(body).expect("bodies have no maps of unknown length");
    message.extend_from_slice(&crc32c::crc32c(&message).to_le_bytes());
    message
}

fn decode(message: &[u8]) -> Option<Body> {
    let (body, checksum) = postcard::take_from_bytes(message).ok()?;
    let content = &message[..message.len() - checksum.len()];
    (checksum == crc32c::crc32c(content).to_le_bytes()).then_some(body)
}

/// A datagram to send.
pub(crate) enum Sending<'a> {
    /// Sealed already.
    Datagram(&'a [u8]),
    /// To be sealed.
    Body(&'a Body),
}

#[cfg(test)]
mod tests;
