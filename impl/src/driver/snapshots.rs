//! Transfers a snapshot to another replica in [chunks](super::pieces), which the code calls *pieces*.
//!
//! ```text
//! sender    --Piece-->   receiver   one chunk, resent until it is answered
//! receiver  --Wanted-->  sender     asks for the next chunk; the last chunk is answered once the snapshot is on disk
//! ```
//!
//! Both sides remember their progress, so a transfer resumes after a pause. The receiving state machine gets one message when all
//! pieces have arrived. To the protocol, the transfer is just a slow message.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{Map, ReplicaId, StateMachine};
use serde::{Deserialize, Serialize};

use super::Driver;
use super::pieces::{Cutting, Holds, Joining, Malformed};
use super::sending::encode;
use crate::disk::Disk;
use crate::hosted::{Contents, Hosted};
use crate::moment::Moment;
use crate::wire::{Dropped, WITH_PIECES, Way};

/// The beginning of a note. No message of a protocol with snapshots begins so: it would be its variant 2³² − 1.
const MARK: [u8; 5] = [0xFF, 0xFF, 0xFF, 0xFF, 0x0F];

/// The length of a piece in bytes, unless that is more than half the longest message. A round trip carries one, so it
/// has to fill the wire's window.
const PIECE: usize = 1 << 20;

/// The longest pause after which a transfer goes on. Meanwhile it holds an earlier version of the store in memory.
pub(super) const LONGEST_PAUSE: Duration = Duration::from_secs(120);

/// The number of heartbeats for which a transfer goes on after the protocol has last sent its snapshot, and for which
/// the next one waits, since the receiver's acknowledgement may be under way.
const HEARTBEATS: u32 = 10;

/// The messages between the sender and the receiver of a snapshot. The note for a piece is followed by that piece's bytes.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Note {
    Piece { place: Place, holds: Holds },
    Wanted(Place),
}

/// A piece of a transfer.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Place {
    /// A random number, so that no other start of the sender has it.
    pub(super) transfer: u64,
    /// From 0.
    pub(super) index: u64,
}

impl Place {
    pub(super) const fn next(self) -> Self {
        Self { index: self.index + 1, ..self }
    }
}

/// The transfers of a replica.
pub(super) struct Snapshots<P: Hosted> {
    outgoing: BTreeMap<ReplicaId, Outgoing<P>>,
    /// When the last one to each replica was complete.
    ended_at: BTreeMap<ReplicaId, Moment>,
    incoming: Option<Incoming>,
    /// The size of the store when the last one began, in bytes.
    pub(super) size: u64,
    /// Whether the replica has installed a snapshot that is too long for a record, and is not written yet.
    pub(super) is_installed: bool,
}

struct Outgoing<P: Hosted> {
    cutting: Cutting<P>,
    /// The piece under way: its note with its bytes, and whether it is the last.
    place: Place,
    piece: Vec<u8>,
    is_last: bool,
    send_at: Moment,
    /// When the protocol last sent a snapshot.
    offered_at: Moment,
}

struct Incoming {
    from: ReplicaId,
    wanted: Place,
    /// Nothing once all pieces are there.
    joining: Option<Joining>,
    length: usize,
    heard_at: Moment,
    owes_answer: bool,
}

impl<P: Hosted> Default for Snapshots<P> {
    fn default() -> Self {
        let (outgoing, ended_at) = Default::default();
        Self { outgoing, ended_at, incoming: None, size: 0, is_installed: false }
    }
}

impl<P: Hosted> Outgoing<P> {
    fn cut_next(&mut self, length: usize, now: Moment) {
        let (holds, bytes) = self.cutting.next(length);
        self.piece =
            [&MARK[..], &encode(&Note::Piece { place: self.place, holds }), &bytes].concat();
        (self.is_last, self.send_at) = (holds == Holds::Rest, now);
    }
}

/// The sender's side.
impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Whether a message is a snapshot that is not sent whole. Replicas of earlier releases get whole ones, once it is known
    /// that they are.
    pub(super) fn goes_in_pieces(
        &self,
        to: ReplicaId,
        message: &mut P::Message,
        now: Moment,
    ) -> bool {
        P::snapshot_in(message).is_some()
            && (self.store.size() > self.piece_length() as u64
                || self.snapshots.outgoing.contains_key(&to))
            && (self.wire.version(to) >= WITH_PIECES || !self.bulk.is_there(to, now))
    }

    /// Begins to transfer a snapshot to a replica that is there, unless one is under way or has just arrived.
    pub(super) fn offer_snapshot(&mut self, to: ReplicaId, message: P::Message, now: Moment) {
        if let Some(outgoing) = self.snapshots.outgoing.get_mut(&to) {
            outgoing.offered_at = now;
            return;
        }
        let has_arrived =
            self.snapshots.ended_at.get(&to).is_some_and(|at| now < *at + self.grace());
        let kind = P::kind(&message);
        if !has_arrived
            && self.bulk.is_there(to, now)
            && let Some(cutting) = Cutting::of(message)
        {
            let (place, piece) = (Place { transfer: self.random.next(), index: 0 }, Vec::new());
            let mut outgoing =
                Outgoing { cutting, place, piece, is_last: false, send_at: now, offered_at: now };
            outgoing.cut_next(self.piece_length(), now);
            self.snapshots.outgoing.insert(to, outgoing);
            self.snapshots.size = self.store.size();
            self.messages.count_sent(kind);
            tracing::info!(to = to.0, "sending a snapshot to a replica");
        }
    }

    fn on_wanted(&mut self, from: ReplicaId, wanted: Place, now: Moment) {
        let length = self.piece_length();
        let outgoing = self.snapshots.outgoing.get_mut(&from);
        let Some(outgoing) = outgoing.filter(|of| of.place.transfer == wanted.transfer) else {
            return;
        };
        if wanted.index == 0 {
            // The receiver has restarted. The next transfer has the store of now.
            self.snapshots.outgoing.remove(&from);
        } else if wanted.index > outgoing.place.index && outgoing.is_last {
            self.snapshots.outgoing.remove(&from);
            self.snapshots.ended_at.insert(from, now);
        } else if wanted.index > outgoing.place.index {
            outgoing.place.index += 1;
            outgoing.cut_next(length, now);
        }
    }

    /// Sends the pieces that are due. The protocol's heartbeats see to it that this is called.
    pub(super) fn send_pieces(&mut self, now: Moment) {
        let (grace, again_at) = (self.grace(), now + self.settings.timers.heartbeat * 2);
        self.snapshots.outgoing.retain(|to, outgoing| {
            now < outgoing.offered_at + LONGEST_PAUSE
                && self.bulk.heard_within(LONGEST_PAUSE, now).contains(*to)
        });
        for (to, outgoing) in &mut self.snapshots.outgoing {
            let is_due = now >= outgoing.send_at && now < outgoing.offered_at + grace;
            if is_due && !self.wire.is_bulk_under_way(*to) && self.wire.version(*to) >= WITH_PIECES
            {
                self.wire.queue(*to, outgoing.piece.clone(), Way::Bulk, now);
                outgoing.send_at = again_at;
            }
        }
    }

    /// Whether a replica is being sent a snapshot: it will need the entries after it.
    pub(super) fn sends_snapshot(&self, now: Moment) -> bool {
        let offered = self.snapshots.outgoing.values().map(|outgoing| &outgoing.offered_at);
        offered.chain(self.snapshots.ended_at.values()).any(|at| now < *at + self.grace())
    }

    pub(super) fn piece_length(&self) -> usize {
        PIECE.min(self.settings.limits.message / 2)
    }

    pub(super) fn grace(&self) -> Duration {
        self.settings.timers.heartbeat * HEARTBEATS
    }
}

/// The receiver's side.
impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Handles a message if it is a note of a transfer. Returns whether it is.
    pub(super) fn on_note(&mut self, from: ReplicaId, bytes: &[u8], now: Moment) -> bool {
        let note = bytes.strip_prefix(&MARK).map(postcard::take_from_bytes);
        match note {
            Some(Ok((Note::Wanted(wanted), _))) => self.on_wanted(from, wanted, now),
            Some(Ok((Note::Piece { place, holds }, bytes))) => {
                self.on_piece(from, (place, holds), bytes, now)
            }
            Some(Err(_)) | None => return false,
        }
        true
    }

    fn on_piece(
        &mut self,
        from: ReplicaId,
        (place, holds): (Place, Holds),
        bytes: &[u8],
        now: Moment,
    ) {
        let is_known = |of: &Incoming| of.from == from && of.wanted.transfer == place.transfer;
        let mut incoming = match self.snapshots.incoming.take_if(|of| is_known(of)) {
            Some(incoming) => incoming,
            None if place.index == 0 => {
                let joining =
                    Some(Joining::onto(self.own_store().replace_registers(Map::default())));
                Incoming {
                    from,
                    wanted: place,
                    joining,
                    length: 0,
                    heard_at: now,
                    owes_answer: true,
                }
            }
            None => return self.ask_for(from, Place { index: 0, ..place }, now),
        };
        (incoming.heard_at, incoming.owes_answer) = (now, true);
        if let Some(joining) = incoming.joining.as_mut().filter(|_| place == incoming.wanted) {
            incoming.wanted.index += 1;
            incoming.length += bytes.len();
            match joining.add::<P>(holds, bytes) {
                Ok(None) => {}
                Ok(Some(message)) => {
                    incoming.joining = None;
                    self.receive(from, message, incoming.length, now);
                }
                Err(Malformed) => return self.wire.reject(Dropped::Malformed),
            }
        }
        self.snapshots.incoming = Some(incoming);
    }

    /// Answers the last piece that has arrived.
    pub(super) fn answer_piece(&mut self, now: Moment) {
        self.snapshots.incoming.take_if(|incoming| now >= incoming.heard_at + LONGEST_PAUSE);
        if let Some(incoming) = &mut self.snapshots.incoming
            && !self.store.is_replacing()
            && std::mem::take(&mut incoming.owes_answer)
        {
            let (from, wanted) = (incoming.from, incoming.wanted);
            self.ask_for(from, wanted, now);
        }
    }

    fn ask_for(&mut self, to: ReplicaId, wanted: Place, now: Moment) {
        self.wire.queue(
            to,
            [&MARK[..], &encode(&Note::Wanted(wanted))].concat(),
            Way::Control,
            now,
        );
    }

    /// Whether the replica would install a message of `length` bytes as a snapshot that is too long for a record.
    pub(super) fn is_long_snapshot(&self, message: &mut P::Message, length: usize) -> bool {
        length as u64 > self.settings.limits.log.min(PIECE as u64)
            && P::snapshot_in(message)
                .is_some_and(|(store, _)| store.applied > self.own_store().applied)
    }

    fn own_store(&self) -> StateMachine {
        if let Contents::Log(store) = self.machine.contents() {
            store
        } else {
            StateMachine::default()
        }
    }
}
