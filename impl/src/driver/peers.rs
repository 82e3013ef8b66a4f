//! The driver's end of the links to other replicas. It records when each peer was heard, and counts
//! messages.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::outbox::LONG;
use crate::moment::Moment;
use crate::wire::{Delivery, Dropped, GREETED_AT, Header, Way, Wire};

/// A peer counts as reachable for this long after its last datagram.
const REACHABLE_FOR: Duration = Duration::from_secs(1);

/// Numbers of messages, by the name of their kind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Messages {
    /// Received and given to the replica.
    pub received: Vec<(&'static str, u64)>,
    /// Sent by the replica.
    pub sent: Vec<(&'static str, u64)>,
}

pub(super) struct Peers {
    pub(super) wire: Wire,
    /// Called when another replica is heard for the first time.
    pub(super) meet: Box<dyn Fn(ReplicaId) + Send>,
    heard_at: BTreeMap<ReplicaId, Moment>,
    longest_message: usize,
    messages: Messages,
    bytes_received: u64,
}

impl Peers {
    pub(super) fn new(wire: Wire, kinds: &[&'static str], longest_message: usize) -> Self {
        let none: Vec<_> = kinds.iter().map(|kind| (*kind, 0)).collect();
        Self {
            wire,
            meet: Box::new(|_| ()),
            heard_at: BTreeMap::new(),
            longest_message,
            messages: Messages { received: none.clone(), sent: none },
            bytes_received: 0,
        }
    }

    /// Opens a datagram of any origin. Returns the messages that it completes, and its sender if
    /// that has restarted.
    pub(super) fn open(
        &mut self,
        datagram: &mut [u8],
        now: Moment,
    ) -> (Vec<Delivery>, Option<ReplicaId>) {
        let mut delivered = Vec::new();
        let header = Header::read(datagram).ok();
        let before = header.and_then(|header| self.wire.boot_of(header.from));
        // Errors are counted where they are found. A sender without authentication gets no answer.
        let is_opened = self.wire.open(datagram, now, &mut delivered).is_ok();
        let Some(Header { from, boot, .. }) = header else { return (delivered, None) };
        if is_opened && boot.count > GREETED_AT && self.heard_at.insert(from, now).is_none() {
            (self.meet)(from);
        }
        self.bytes_received += delivered.iter().map(|(_, it)| it.len() as u64).sum::<u64>();
        (delivered, (before.is_some() && before != self.wire.boot_of(from)).then_some(from))
    }

    /// Counts an encoded message, and gives it to the wire. Returns whether it was queued.
    pub(super) fn send(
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
        self.count_sent(kind);
        self.wire.queue(to, bytes, way, now)
    }

    /// Whether a message of `length` bytes is within the limit. If it is not, that is logged.
    pub(super) fn fits(&mut self, to: ReplicaId, kind: usize, length: usize) -> bool {
        let limit = self.longest_message;
        if length > limit {
            let (to, (kind, _)) = (to.0, self.messages.sent[kind]);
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

    /// The length up to which messages to `to` are merged. It may exceed one datagram while other
    /// messages are queued for that peer.
    pub(super) fn room(&self, to: ReplicaId) -> usize {
        if self.wire.has_backlog(to) { self.wire.room().max(LONG) } else { self.wire.room() }
    }

    pub(super) fn heard_at(&self, peer: ReplicaId) -> Option<Moment> {
        self.heard_at.get(&peer).copied()
    }

    pub(super) fn is_reachable(&self, peer: ReplicaId, now: Moment) -> bool {
        self.heard_at(peer).is_some_and(|at| now < at + REACHABLE_FOR)
    }

    pub(super) fn heard_within(&self, time: Duration, now: Moment) -> ReplicaSet {
        self.heard_at.iter().filter(|(_, at)| now < **at + time).map(|(peer, _)| *peer).collect()
    }

    pub(super) fn count_received(&mut self, kind: usize) {
        self.messages.received[kind].1 += 1;
    }

    pub(super) fn count_sent(&mut self, kind: usize) {
        self.messages.sent[kind].1 += 1;
    }

    pub(super) const fn messages(&self) -> &Messages {
        &self.messages
    }

    pub(super) const fn bytes_received(&self) -> u64 {
        self.bytes_received
    }
}
