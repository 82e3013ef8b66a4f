//! Transfers one message as a series of pieces, each of which is acknowledged before the next is
//! computed (stop-and-wait).
//!
//! ```text
//! sender    --Piece-->   receiver   repeated, or followed by `Poll`, until it is answered
//! receiver  --Wanted-->  sender     says what the next piece needs; the index 0 means that the transfer is unknown
//! ```
//!
//! This module numbers, repeats and times out pieces. A [`Source`] and a [`Target`] decide what is
//! in them.

use std::task::Poll;
use std::time::Duration;

use super::Link;
use super::envelope::{Cargo, Envelope, Format, Malformed, Need, PieceId};
use super::job::Job;
use crate::driver::views::Divisible;
use crate::moment::Moment;
use crate::wire::{Dropped, Way};

/// The longest pause after which a transfer resumes. Meanwhile it holds an earlier version of the
/// store in memory.
const LONGEST_PAUSE: Duration = Duration::from_secs(120);

/// Cuts a message into pieces.
pub(super) trait Source: Send {
    /// The next piece, with a payload of about `length` bytes at most.
    fn next(&mut self, need: &Need, length: usize) -> (Cargo, Vec<u8>);
}

/// Rebuilds a message from its pieces.
pub(super) trait Target<P: Divisible>: Send {
    fn add(&mut self, cargo: Cargo, payload: &[u8]) -> Result<Added<P::Message>, Malformed>;
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Added<M> {
    Needs(Need),
    Complete(M),
}

/// The sender's side.
pub(super) struct Outgoing {
    pub(super) kind: usize,
    /// When the protocol last sent a message of this kind.
    pub(super) offered_at: Moment,
    format: Format,
    piece_id: PieceId,
    answered_at: Moment,
    /// The present piece, once `job` has computed it.
    piece: Option<Piece>,
    job: Job<Piece>,
    /// When the link was last busy with that piece. It is `None` while the piece is due.
    sent_at: Option<Moment>,
}

struct Piece {
    bytes: Vec<u8>,
    /// The source of further pieces, unless this is the last.
    remaining: Option<Box<dyn Source>>,
}

fn cut(mut source: Box<dyn Source>, piece_id: PieceId, need: Need, link: &Link<'_>) -> Job<Piece> {
    let length = link.piece_length();
    link.workers.start(move || {
        let (cargo, payload) = source.next(&need, length);
        let remaining = (!cargo.is_last()).then_some(source);
        Piece { bytes: Envelope::Piece(piece_id, cargo).wrap(&payload), remaining }
    })
}

impl Outgoing {
    pub(super) fn begin(
        kind: usize,
        format: Format,
        source: Box<dyn Source>,
        link: &mut Link<'_>,
    ) -> Self {
        link.peers.count_sent(kind);
        if format == Format::Snapshot {
            tracing::info!(to = link.peer.0, "sending a snapshot to a replica");
        }
        let (piece_id, now) = (PieceId { transfer: link.random.next(), index: 0 }, link.now);
        let (job, piece) = (cut(source, piece_id, format.acknowledgement(), link), None);
        Self {
            kind,
            offered_at: now,
            format,
            piece_id,
            answered_at: now,
            piece,
            job,
            sent_at: None,
        }
    }

    /// Whether the message is of no use at present. A leader repeats a snapshot with each heartbeat
    /// as long as it is needed.
    pub(super) fn is_paused(&self, link: &Link<'_>) -> bool {
        self.format == Format::Snapshot && link.now >= self.offered_at + link.grace()
    }

    /// Handles the receiver's answer. Returns whether the transfer goes on.
    pub(super) fn on_wanted(&mut self, wanted: PieceId, need: Need, link: &Link<'_>) -> bool {
        if let Some(piece) = self.piece.take_if(|_| wanted == self.piece_id.next()) {
            let Some(source) = piece.remaining else { return false };
            (self.piece_id, self.answered_at, self.sent_at) = (wanted, link.now, None);
            self.job = cut(source, wanted, need, link);
        } else if wanted == self.piece_id && self.format.has_polls() && !link.is_busy() {
            self.sent_at = None;
        }
        self.piece_id.index == 0 || wanted != PieceId { index: 0, ..self.piece_id }
    }

    /// Sends the piece or the poll that is due. Returns whether the transfer goes on.
    pub(super) fn flush(&mut self, link: &mut Link<'_>) -> bool {
        if self.piece.is_none() {
            let Poll::Ready(piece) = self.job.poll() else { return true };
            self.piece = piece.filter(|it| link.peers.fits(link.peer, self.kind, it.bytes.len()));
        }
        let Some(piece) = &self.piece else { return false };
        let is_due = self.sent_at.is_none_or(|at| link.now >= at + link.answer_time());
        if link.is_busy() {
            self.sent_at = self.sent_at.and(Some(link.now));
        } else if is_due && !self.is_paused(link) {
            if self.sent_at.replace(link.now).is_none() || !self.format.has_polls() {
                link.queue(piece.bytes.clone(), Way::Bulk);
            } else {
                link.queue(Envelope::Poll(self.piece_id).wrap(&[]), Way::Control);
            }
        }
        let active_at = match self.format {
            // A follower answers no piece while it installs a snapshot, however long that takes.
            Format::Snapshot => {
                self.offered_at.min(link.peers.heard_at(link.peer).unwrap_or_default())
            }
            Format::Comparison => self.answered_at,
        };
        link.now < active_at + LONGEST_PAUSE
    }
}

/// The receiver's side.
pub(super) struct Incoming<P: Divisible> {
    pub(super) format: Format,
    wanted: PieceId,
    need: Need,
    owes_answer: bool,
    heard_at: Moment,
    /// The bytes of all payloads so far.
    length: usize,
    /// The partly rebuilt message. It is `None` while `job` owns it, and after the last piece.
    target: Option<Box<dyn Target<P>>>,
    job: Option<Job<Result<Step<P>, Dropped>>>,
}

struct Step<P: Divisible>(Box<dyn Target<P>>, Added<P::Message>);

impl<P: Divisible> Incoming<P> {
    pub(super) fn begin(
        format: Format,
        wanted: PieceId,
        target: Box<dyn Target<P>>,
        now: Moment,
    ) -> Self {
        let (need, target) = (format.acknowledgement(), Some(target));
        Self {
            format,
            wanted,
            need,
            owes_answer: false,
            heard_at: now,
            length: 0,
            target,
            job: None,
        }
    }

    pub(super) const fn includes(&self, piece_id: PieceId) -> bool {
        self.wanted.transfer == piece_id.transfer
    }

    /// Notes that the sender waits for an answer.
    pub(super) const fn on_poll(&mut self, now: Moment) {
        (self.owes_answer, self.heard_at) = (true, now);
    }

    pub(super) fn on_piece(
        &mut self,
        protocol: &P,
        (piece_id, cargo): (PieceId, Cargo),
        payload: &[u8],
        link: &Link<'_>,
    ) {
        if piece_id == self.wanted || !self.format.has_polls() {
            self.on_poll(link.now);
        }
        let Some(mut target) = self.target.take_if(|_| piece_id == self.wanted) else { return };
        (self.wanted, self.length) = (piece_id.next(), self.length + payload.len());
        let (protocol, payload) = (protocol.clone(), payload.to_vec());
        let add = move || match target.add(cargo, &payload) {
            Err(Malformed) => Err(Dropped::Malformed),
            Ok(Added::Complete(it)) if !protocol.is_plausible(&it) => Err(Dropped::Implausible),
            Ok(added) => Ok(Step(target, added)),
        };
        self.job = Some(match self.format {
            // The sender of a snapshot repeats a piece that is not answered soon.
            Format::Snapshot => Job::finished(add()),
            Format::Comparison => link.workers.start(add),
        });
    }

    /// Collects the result of the last piece. Returns the message and its length once it is
    /// complete.
    pub(super) fn collect(&mut self) -> Result<Option<(P::Message, usize)>, Dropped> {
        let Some(Poll::Ready(step)) = self.job.as_ref().map(Job::poll) else { return Ok(None) };
        let Step(target, added) = step.ok_or(Dropped::TooMuch)??;
        (self.job, self.need) = (None, self.format.acknowledgement());
        match added {
            Added::Needs(need) => (self.target, self.need) = (Some(target), need),
            Added::Complete(message) => return Ok(Some((message, self.length))),
        }
        Ok(None)
    }

    /// Sends the answer that is due. Returns whether the transfer goes on.
    pub(super) fn flush(&mut self, link: &mut Link<'_>) -> bool {
        if self.job.is_none() && std::mem::take(&mut self.owes_answer) {
            link.queue(Envelope::Wanted(self.wanted, self.need.clone()).wrap(&[]), Way::Control);
        }
        link.now < self.heard_at + LONGEST_PAUSE
    }
}

/// Answers a piece or a poll of a transfer that this replica does not know.
pub(super) fn refuse(format: Format, piece_id: PieceId, link: &mut Link<'_>) {
    let first = PieceId { index: 0, ..piece_id };
    link.queue(Envelope::Wanted(first, format.acknowledgement()).wrap(&[]), Way::Control);
}
