//! Transfers a message that contains a large copy of the sender's key-value data, in the protocols that have no replicated log.
//! Only the [key ranges that differ](super::ranges) from the receiver's data are sent. Background jobs find those ranges, outside
//! the event loop.
//!
//! ```text
//! sender    --Page-->     receiver   digests of some key ranges, and the data that the previous `Wanted` asked for
//! receiver  --Wanted-->   sender     names the ranges whose digests differ, and asks the sender to continue
//! sender    --Rest-->     receiver   the original message without its key-value data; this ends the transfer
//! sender    --Poll-->     receiver   repeated while no answer comes
//! ```
//!
//! The receiving state machine gets the whole message once the last message of the transfer (`Rest`) has arrived. To the protocol, the
//! transfer is just a slow message.

use std::collections::BTreeMap;
use std::task::Poll;

use holdfast_models::vocabulary::ReplicaId;
use serde::{Deserialize, Serialize};

use super::Driver;
use super::job::Job;
use super::ranges::{KeyRange, Source, Target};
use super::sending::encode;
use super::snapshots::{LONGEST_PAUSE, Place};
use super::turns::Turns;
use crate::disk::Disk;
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::wire::{Dropped, WITH_DIFFERENCES, Way};

/// The beginning of a comparison. No message of a protocol begins so: it would be its variant 2³² − 2.
const MARK: [u8; 5] = [0xFE, 0xFF, 0xFF, 0xFF, 0x0F];

/// What the two sides send each other. `Page` and `Rest` are followed by their bytes.
#[derive(Serialize, Deserialize)]
enum Comparison {
    Page { place: Place, ranges: Vec<KeyRange> },
    Rest(Place),
    Poll(Place),
    Wanted { place: Place, differing: Vec<u32> },
}

impl Comparison {
    fn followed_by(&self, bytes: &[u8]) -> Vec<u8> {
        [&MARK[..], &encode(self), bytes].concat()
    }
}

/// The transfers of a replica: at most one to each other replica, and one from each.
pub(super) struct Differences<M> {
    outgoing: BTreeMap<ReplicaId, Outgoing<M>>,
    turns: BTreeMap<ReplicaId, Turns>,
    /// When the last transfer of each kind of message to each replica was complete.
    ended_at: BTreeMap<(ReplicaId, usize), Moment>,
    incoming: BTreeMap<ReplicaId, Incoming<M>>,
}

impl<M> Default for Differences<M> {
    fn default() -> Self {
        let (outgoing, turns, ended_at, incoming) = Default::default();
        Self { outgoing, turns, ended_at, incoming }
    }
}

impl<M> Differences<M> {
    /// Ends the transfers with a replica that has restarted.
    pub(super) fn forget(&mut self, replica: ReplicaId) {
        self.outgoing.remove(&replica);
        self.incoming.remove(&replica);
    }
}

struct Outgoing<M> {
    kind: usize,
    /// The present piece.
    place: Place,
    answered_at: Moment,
    stage: Sending<M>,
}

enum Sending<M> {
    Computing(Job<Piece<M>>),
    /// The piece waits for the link.
    Due(Piece<M>),
    Sent {
        piece: Piece<M>,
        poll_at: Moment,
    },
}

struct Piece<M> {
    bytes: Vec<u8>,
    /// The store and the rest of the message, unless this is the last piece.
    remaining: Option<(Source, M)>,
}

impl<M: Serialize> Piece<M> {
    fn next(
        (mut source, rest): (Source, M),
        place: Place,
        differing: &[u32],
        length: usize,
    ) -> Self {
        match source.next(differing, length) {
            Some((ranges, pairs)) => Self {
                bytes: Comparison::Page { place, ranges }.followed_by(&pairs),
                remaining: Some((source, rest)),
            },
            None => {
                Self { bytes: Comparison::Rest(place).followed_by(&encode(&rest)), remaining: None }
            }
        }
    }
}

struct Incoming<M> {
    /// The next piece.
    wanted: Place,
    heard_at: Moment,
    stage: Receiving<M>,
}

enum Receiving<M> {
    Computing(Job<Result<Taken<M>, Dropped>>),
    /// There is no target after the last piece.
    Waiting {
        target: Option<Target>,
        differing: Vec<u32>,
    },
}

/// The result of one piece.
enum Taken<M> {
    Page(Target, Vec<u32>),
    Whole(M),
}

/// The sender's side.
impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Takes a message with a large store, and begins to transfer it unless that would be a repetition. Returns any other
    /// message, and those for a replica of an earlier release: they travel whole.
    pub(super) fn offer_differences(
        &mut self,
        to: ReplicaId,
        mut message: P::Message,
        now: Moment,
    ) -> Option<P::Message> {
        // The version of a replica is unknown until it was heard once. It may have been silent since.
        let (length, is_known) = (self.piece_length(), self.wire.boot_of(to).is_some());
        let is_older = is_known && self.wire.version(to) < WITH_DIFFERENCES;
        if self.store.size() <= length as u64 || is_older {
            return Some(message);
        }
        let Some(store) = P::take_store(&mut message) else { return Some(message) };
        let (kind, grace, timers) = (P::kind(&message), self.grace(), &self.settings.timers);
        let Differences { outgoing, turns, ended_at, .. } = &mut self.differences;
        let has_arrived = ended_at.get(&(to, kind)).is_some_and(|at| now < *at + grace);
        let is_free = !outgoing.contains_key(&to);
        if is_known && !has_arrived && turns.entry(to).or_default().take(kind, is_free, timers, now)
        {
            let place = Place { transfer: self.random.next(), index: 0 };
            let first = move || Piece::next((Source::new(store), message), place, &[], length);
            let stage = Sending::Computing(self.workers.start(first));
            outgoing.insert(to, Outgoing { kind, place, answered_at: now, stage });
            self.messages.count_sent(kind);
        }
        None
    }

    fn on_piece_wanted(
        &mut self,
        from: ReplicaId,
        wanted: Place,
        differing: Vec<u32>,
        now: Moment,
    ) {
        let Some(mut outgoing) = self.differences.outgoing.remove(&from) else { return };
        let (present, length) = (outgoing.place, self.piece_length());
        outgoing.stage = match outgoing.stage {
            Sending::Sent { piece, .. } if wanted == present.next() => {
                let Some(remaining) = piece.remaining else {
                    self.differences.ended_at.insert((from, outgoing.kind), now);
                    return;
                };
                (outgoing.place, outgoing.answered_at) = (wanted, now);
                let next = move || Piece::next(remaining, wanted, &differing, length);
                Sending::Computing(self.workers.start(next))
            }
            Sending::Sent { piece, .. }
                if wanted == present && !self.wire.is_bulk_under_way(from) =>
            {
                Sending::Due(piece)
            }
            // The receiver has given the transfer up.
            _ if present.index > 0 && wanted == (Place { index: 0, ..present }) => return,
            unchanged => unchanged,
        };
        self.differences.outgoing.insert(from, outgoing);
    }

    /// Sends the piece or the poll that is due. Returns the transfer, unless it has failed.
    fn go_on_sending(
        &mut self,
        to: ReplicaId,
        outgoing: Outgoing<P::Message>,
        now: Moment,
    ) -> Option<Outgoing<P::Message>> {
        let mut stage = outgoing.stage;
        if let Sending::Computing(job) = &stage
            && let Poll::Ready(piece) = job.poll()
        {
            stage = Sending::Due(piece.filter(|it| self.fits(to, outgoing.kind, it.bytes.len()))?);
        }
        let is_free = !self.wire.is_bulk_under_way(to);
        let next_poll = now + self.settings.timers.heartbeat * 2 + self.wire.round_trip(to);
        let stage = match stage {
            Sending::Due(piece) if is_free => {
                self.wire.queue(to, piece.bytes.clone(), Way::Bulk, now);
                Sending::Sent { piece, poll_at: next_poll }
            }
            Sending::Sent { piece, poll_at } if is_free && now >= poll_at => {
                let poll = Comparison::Poll(outgoing.place).followed_by(&[]);
                self.wire.queue(to, poll, Way::Control, now);
                Sending::Sent { piece, poll_at: next_poll }
            }
            unchanged => unchanged,
        };
        (now < outgoing.answered_at + LONGEST_PAUSE).then_some(Outgoing { stage, ..outgoing })
    }
}

/// The receiver's side, and what both have in common.
impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Collects the results of jobs, and sends what is due. A message that has become complete goes to the replica.
    pub(super) fn go_on_comparing(&mut self, now: Moment) {
        for (to, outgoing) in std::mem::take(&mut self.differences.outgoing) {
            let outgoing = self.go_on_sending(to, outgoing, now);
            self.differences.outgoing.extend(outgoing.map(|it| (to, it)));
        }
        for (from, incoming) in std::mem::take(&mut self.differences.incoming) {
            let incoming = self.go_on_receiving(from, incoming, now);
            self.differences.incoming.extend(incoming.map(|it| (from, it)));
        }
    }

    /// Handles a message if it belongs to a comparison. Returns whether it does.
    pub(super) fn on_comparison(&mut self, from: ReplicaId, bytes: &[u8], now: Moment) -> bool {
        let Some(Ok((comparison, bytes))) =
            bytes.strip_prefix(&MARK).map(postcard::take_from_bytes)
        else {
            return false;
        };
        let bytes = bytes.to_vec();
        match comparison {
            Comparison::Wanted { place, differing } => {
                self.on_piece_wanted(from, place, differing, now)
            }
            Comparison::Poll(place) => self.answer_poll(from, place, now),
            Comparison::Page { place, ranges } => {
                self.take_piece(from, place, now, move |mut target| {
                    let differing = target.add(ranges, &bytes).map_err(|_| Dropped::Malformed)?;
                    Ok(Taken::Page(target, differing))
                })
            }
            Comparison::Rest(place) => {
                let protocol = self.protocol.clone();
                self.take_piece(from, place, now, move |target| whole(&protocol, target, &bytes));
            }
        }
        true
    }

    /// Starts the job `take` for a piece, if that is the wanted one.
    fn take_piece(
        &mut self,
        from: ReplicaId,
        place: Place,
        now: Moment,
        take: impl FnOnce(Target) -> Result<Taken<P::Message>, Dropped> + Send + 'static,
    ) {
        let known = self.differences.incoming.get_mut(&from);
        let target = match known.filter(|it| it.wanted.transfer == place.transfer) {
            Some(Incoming { wanted, stage: Receiving::Waiting { target, .. }, .. }) => {
                target.take_if(|_| *wanted == place)
            }
            Some(_) => None,
            None => (place.index == 0).then(|| Target::new(self.machine.contents())),
        };
        // Otherwise the sender polls, and learns what is wanted.
        let Some(target) = target else { return };
        let stage = Receiving::Computing(self.workers.start(move || take(target)));
        self.differences
            .incoming
            .insert(from, Incoming { wanted: place.next(), heard_at: now, stage });
    }

    fn answer_poll(&mut self, from: ReplicaId, place: Place, now: Moment) {
        let known = self.differences.incoming.get(&from);
        let (place, differing) = match known.filter(|it| it.wanted.transfer == place.transfer) {
            None => (Place { index: 0, ..place }, Vec::new()),
            Some(Incoming { wanted, stage: Receiving::Waiting { differing, .. }, .. }) => {
                (*wanted, differing.clone())
            }
            Some(Incoming { stage: Receiving::Computing(_), .. }) => return,
        };
        self.want(from, place, differing, now);
    }

    fn want(&mut self, from: ReplicaId, place: Place, differing: Vec<u32>, now: Moment) {
        let wanted = Comparison::Wanted { place, differing }.followed_by(&[]);
        self.wire.queue(from, wanted, Way::Control, now);
    }

    /// Answers a piece whose job has ended. Returns the transfer, unless it has failed.
    fn go_on_receiving(
        &mut self,
        from: ReplicaId,
        incoming: Incoming<P::Message>,
        now: Moment,
    ) -> Option<Incoming<P::Message>> {
        let Receiving::Computing(job) = &incoming.stage else {
            return (now < incoming.heard_at + LONGEST_PAUSE).then_some(incoming);
        };
        let Poll::Ready(taken) = job.poll() else { return Some(incoming) };
        let (target, differing) = match taken?.map_err(|reason| self.wire.reject(reason)).ok()? {
            Taken::Page(target, differing) => (Some(target), differing),
            Taken::Whole(message) => {
                self.accept(from, message, now);
                (None, Vec::new())
            }
        };
        self.want(from, incoming.wanted, differing.clone(), now);
        Some(Incoming { stage: Receiving::Waiting { target, differing }, ..incoming })
    }
}

/// The message whose store is in `target`, and whose other parts are encoded in `rest`.
fn whole<P: Hosted>(
    protocol: &P,
    target: Target,
    rest: &[u8],
) -> Result<Taken<P::Message>, Dropped> {
    let parts = postcard::from_bytes(rest).ok().zip(target.finish());
    let message = parts.and_then(|(rest, store)| P::with_store(rest, store));
    let message = message.ok_or(Dropped::Malformed)?;
    if protocol.is_plausible(&message) {
        Ok(Taken::Whole(message))
    } else {
        Err(Dropped::Implausible)
    }
}
