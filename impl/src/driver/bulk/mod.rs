//! Bulk transfer: carries messages that hold much data. The receiving state machine gets each
//! message as it was sent, so to the protocol a transfer is just a slow message.
//!
//! | The message holds | It travels |
//! |---|---|
//! | a large [`snapshot`] of a log | as a [`stream`] of pieces |
//! | a large store without a log | as a stream, in which a [`comparison`] finds the ranges that differ |
//! | a page of a store | as an [`offer`] of its digest |
//! | anything else | [`whole`] |
//!
//! A range or page that differs travels as a [`delta`]. Protocols repeat their messages until they
//! are acknowledged, so a peer is sent one stream and one whole message at a time, and further ones
//! are dropped meanwhile.

mod comparison;
mod delta;
mod envelope;
mod job;
mod offer;
mod snapshot;
mod stream;
mod turns;
mod whole;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

pub(crate) use envelope::Envelope;
pub(super) use envelope::{Page, Paging};
pub(super) use whole::in_parts;

use super::Settings;
use super::peers::Peers;
use super::views::Divisible;
use crate::disk::Writing;
use crate::hosted::Contents;
use crate::moment::Moment;
use crate::random::Random;
use crate::wire::{Dropped, Way};
use comparison::{Listing, Matching};
use envelope::{Format, Malformed, decode};
use job::Workers;
use offer::Offers;
use snapshot::{Cutting, Joining};
use stream::{Incoming, Outgoing, Source, Target};
use turns::Turns;
use whole::Whole;

/// The length of a piece in bytes, unless that is more than half the longest message. A round trip
/// carries one, so it has to fill the wire's window.
const PIECE: usize = 1 << 20;

/// The number of heartbeats for which a message counts as needed after the protocol has last sent
/// it. A finished transfer is not repeated for as long, because the protocol's acknowledgement may
/// be in flight.
const GRACE: u32 = 10;

pub(super) struct Bulk<P: Divisible> {
    settings: Settings,
    workers: Workers,
    random: Random,
    sending: BTreeMap<ReplicaId, Sending>,
    incoming: BTreeMap<ReplicaId, Incoming<P>>,
    /// The size of the store when the last stream began, in bytes.
    streamed: u64,
}

/// What is being sent to one peer.
#[derive(Default)]
struct Sending {
    /// Streams and whole messages queue separately, so that long updates can leave between the
    /// pieces of a stream.
    stream_turns: Turns,
    whole_turns: Turns,
    stream: Option<Outgoing>,
    /// When the last stream of each kind of message ended.
    ended_at: BTreeMap<usize, Moment>,
    whole: Whole,
    offers: Offers,
}

/// A received message that has passed validation.
pub(super) struct Arrival<M> {
    pub(super) from: ReplicaId,
    pub(super) message: M,
    /// The number of bytes that were received for the message.
    length: usize,
}

/// The link to one peer at one moment, with everything else that a transfer uses.
struct Link<'a> {
    peer: ReplicaId,
    now: Moment,
    peers: &'a mut Peers,
    settings: &'a Settings,
    workers: &'a Workers,
    random: &'a mut Random,
}

enum Route<M> {
    Whole(M),
    Stream(Format, Box<dyn Source>),
    /// The peer has to be heard first.
    Unknown,
}

/// Chooses how a message from a large store travels.
fn route<P: Divisible>(mut message: P::Message, link: &Link<'_>) -> Route<P::Message> {
    if P::snapshot_in(&mut message).is_some() && !link.peers.is_reachable(link.peer, link.now) {
        Route::Unknown
    } else if let Some(cutting) = Cutting::of::<P>(&mut message) {
        Route::Stream(Format::Snapshot, Box::new(cutting))
    } else if let Some(store) = P::take_store(&mut message) {
        match link.peers.wire.boot_of(link.peer) {
            Some(_) => Route::Stream(Format::Comparison, Box::new(Listing::new(store, message))),
            None => Route::Unknown,
        }
    } else {
        Route::Whole(message)
    }
}

/// The receiving end of a stream, which begins with a clone of the receiver's `own` store.
fn target<P: Divisible>(format: Format, own: Contents, link: &mut Link<'_>) -> Box<dyn Target<P>> {
    match format {
        Format::Snapshot => Box::new(Joining::onto(own)),
        Format::Comparison => {
            Box::new(Matching::new(own, link.random.next(), link.settings.limits.message))
        }
    }
}

impl<P: Divisible> Bulk<P> {
    pub(super) fn new(settings: Settings, writing: Writing) -> Self {
        let workers = Workers { writing, wake: Arc::new(|| ()) };
        let (random, (sending, incoming)) = (Random::new(!settings.seed), Default::default());
        Self { settings, workers, random, sending, incoming, streamed: 0 }
    }

    /// Sets the function that wakes the event loop when a background job has finished.
    pub(super) fn wake_by(&mut self, wake: impl Fn() + Send + Sync + 'static) {
        self.workers.wake = Arc::new(wake);
    }

    /// Begins to send a bulky message from a store of `size` bytes, unless it has to wait for its
    /// turn. Returns whether it leaves whole. Otherwise the peer's state machine hears nothing for
    /// a while.
    pub(super) fn send(
        &mut self,
        peer: ReplicaId,
        message: P::Message,
        size: u64,
        peers: &mut Peers,
        now: Moment,
    ) -> bool {
        let Self { settings, workers, random, sending, .. } = self;
        let link = &mut Link { peer, now, peers, settings, workers, random };
        let Sending { stream_turns, whole_turns, stream, ended_at, whole, .. } =
            sending.entry(peer).or_default();
        let kind = P::kind(&message);
        if let Some(stream) = stream.as_mut().filter(|it| it.kind == kind) {
            stream.offered_at = now;
            return false;
        }
        stream.take_if(|it| it.is_paused(link));
        let is_large = size > link.piece_length() as u64;
        match if is_large { route::<P>(message, link) } else { Route::Whole(message) } {
            Route::Whole(message) => {
                whole.on_repetition(kind, link);
                let is_free = whole.is_idle() && !link.is_busy() && whole.is_due(link);
                if whole_turns.take(kind, is_free, &link.settings.timers, now) {
                    whole.begin::<P>(message, link);
                    return true;
                }
                link.peers.wire.reject(Dropped::NotSent);
            }
            Route::Stream(format, source) => {
                let is_new = ended_at.get(&kind).is_none_or(|at| now >= *at + link.grace());
                if is_new && stream_turns.take(kind, stream.is_none(), &link.settings.timers, now) {
                    *stream = Some(Outgoing::begin(kind, format, source, link));
                    self.streamed = size;
                }
            }
            Route::Unknown => {}
        }
        false
    }

    /// Offers a message by its digest, if it has a long page. Returns whether it was offered.
    pub(super) fn offer(
        &mut self,
        peer: ReplicaId,
        message: &P::Message,
        peers: &mut Peers,
        now: Moment,
    ) -> bool {
        let Some(rest) = P::without_page(message) else { return false };
        let Self { settings, workers, random, sending, .. } = self;
        let link = &mut Link { peer, now, peers, settings, workers, random };
        sending.entry(peer).or_default().offers.offer::<P>(message, &rest, link)
    }

    /// Handles whatever a peer has sent, and returns the message if there is one. `own` gives this
    /// replica's store.
    pub(super) fn receive(
        &mut self,
        protocol: &P,
        (peer, bytes): (ReplicaId, &[u8]),
        own: impl FnOnce() -> Contents,
        peers: &mut Peers,
        now: Moment,
    ) -> Result<Option<Arrival<P::Message>>, Dropped> {
        let Self { settings, workers, random, sending, incoming, .. } = self;
        let link = &mut Link { peer, now, peers, settings, workers, random };
        let malformed = |Malformed| Dropped::Malformed;
        let arrival = |bytes: &[u8]| {
            let message = Some(decode(bytes).map_err(malformed)?);
            let message =
                message.filter(|it| protocol.is_plausible(it)).ok_or(Dropped::Implausible)?;
            Ok(Some(Arrival { from: peer, message, length: bytes.len() }))
        };
        let (envelope, payload) = Envelope::open(bytes).map_err(malformed)?;
        match envelope {
            Envelope::Plain => return arrival(payload),
            Envelope::Piece(piece_id, cargo) => {
                let format = cargo.format();
                if piece_id.index == 0
                    && !incoming.get(&peer).is_some_and(|it| it.includes(piece_id))
                {
                    // Half a snapshot from an earlier leader would only take memory.
                    incoming.retain(|_, it| it.format != Format::Snapshot);
                    incoming.insert(
                        peer,
                        Incoming::begin(format, piece_id, target(format, own(), link), now),
                    );
                }
                match incoming.get_mut(&peer).filter(|it| it.includes(piece_id)) {
                    Some(stream) => stream.on_piece(protocol, (piece_id, cargo), payload, link),
                    None => stream::refuse(format, piece_id, link),
                }
            }
            Envelope::Poll(piece_id) => {
                match incoming.get_mut(&peer).filter(|it| it.includes(piece_id)) {
                    Some(stream) => stream.on_poll(now),
                    None => stream::refuse(Format::Comparison, piece_id, link),
                }
            }
            Envelope::Wanted(piece_id, need) => {
                sending
                    .entry(peer)
                    .or_default()
                    .advance(now, |it| it.on_wanted(piece_id, need, link));
            }
            // The driver has taken those of a protocol that lists keys.
            Envelope::Listing(..) => return Err(Dropped::Implausible),
            Envelope::Offer(offer) => {
                let fill = |rest| protocol.with_page(rest, &own());
                let whole = sending
                    .entry(peer)
                    .or_default()
                    .offers
                    .receive::<P>(offer, payload, fill, link);
                return whole.map_err(malformed)?.map_or(Ok(None), |it| arrival(&it));
            }
        }
        Ok(None)
    }

    /// The messages whose streams have become complete.
    pub(super) fn collect(&mut self, peers: &mut Peers) -> Vec<Arrival<P::Message>> {
        let mut arrivals = Vec::new();
        self.incoming.retain(|&from, stream| {
            let Ok(complete) = stream.collect().map_err(|it| peers.wire.reject(it)) else {
                return false;
            };
            arrivals.extend(complete.map(|(message, length)| Arrival { from, message, length }));
            true
        });
        arrivals
    }

    /// Sends what is due. No piece is answered while the disk `is_installing` a snapshot, so that
    /// the leader begins no other.
    pub(super) fn flush(&mut self, is_installing: bool, peers: &mut Peers, now: Moment) {
        let Self { settings, workers, random, sending, incoming, .. } = self;
        for (&peer, sending) in sending {
            let link = &mut Link { peer, now, peers, settings, workers, random };
            sending.advance(now, |it| it.flush(link));
            sending.whole.flush(link);
        }
        incoming.retain(|&peer, stream| {
            is_installing || stream.flush(&mut Link { peer, now, peers, settings, workers, random })
        });
    }

    /// Ends the transfers with a peer that has restarted.
    pub(super) fn forget(&mut self, peer: ReplicaId) {
        self.incoming.remove(&peer);
        if let Some(sending) = self.sending.get_mut(&peer) {
            (sending.stream, sending.offers) = Default::default();
            sending.whole.cancel();
        }
    }

    /// Whether a peer is receiving or applying a bulky message. After a snapshot, it will need the
    /// log entries that follow.
    pub(super) fn is_awaited(&self, peers: &Peers, now: Moment) -> bool {
        self.sending.iter().any(|(peer, Sending { stream, ended_at, whole, .. })| {
            let mut active_at = stream.iter().map(|it| &it.offered_at).chain(ended_at.values());
            active_at.any(|at| now < *at + self.settings.timers.heartbeat * GRACE)
                || whole.is_awaited(*peer, peers, now)
        })
    }

    /// The length of the longest recent transfer, in bytes.
    pub(super) fn longest(&self) -> u64 {
        self.sending.values().map(|it| it.whole.length() as u64).fold(self.streamed, u64::max)
    }

    /// Whether a replica with the store `own` would install a message as a snapshot that is too
    /// long for a log record.
    pub(super) fn is_long_snapshot(
        &self,
        arrival: &mut Arrival<P::Message>,
        own: impl FnOnce() -> Contents,
    ) -> bool {
        arrival.length as u64 > self.settings.limits.log.min(PIECE as u64)
            && P::snapshot_in(&mut arrival.message)
                .is_some_and(|(store, _)| store.applied > snapshot::store_of(own()).applied)
    }
}

impl Sending {
    /// Lets the stream take a step, which returns whether the stream goes on.
    fn advance(&mut self, now: Moment, step: impl FnOnce(&mut Outgoing) -> bool) {
        if let Some(ended) = self.stream.take_if(|it| !step(it)) {
            self.ended_at.insert(ended.kind, now);
        }
    }
}

impl Link<'_> {
    /// Whether the wire still holds a piece or a bulky message. It takes only one at a time.
    fn is_busy(&self) -> bool {
        self.peers.wire.is_bulk_under_way(self.peer)
    }

    fn piece_length(&self) -> usize {
        PIECE.min(self.settings.limits.message / 2)
    }

    fn grace(&self) -> Duration {
        self.settings.timers.heartbeat * GRACE
    }

    /// The time within which the peer usually answers.
    fn answer_time(&self) -> Duration {
        self.peers.wire.round_trip(self.peer) + self.settings.timers.heartbeat * 2
    }

    /// Sends bytes that count as a message of this `kind` in the metrics.
    fn send(&mut self, kind: usize, bytes: Vec<u8>, way: Way) {
        self.peers.send(self.peer, kind, bytes, way, self.now);
    }

    fn queue(&mut self, bytes: Vec<u8>, way: Way) {
        self.peers.wire.queue(self.peer, bytes, way, self.now);
    }
}
