//! Authenticated, encrypted datagrams between replicas, with replay protection and fragmentation.
//!
//! ```text
//! header 48 bytes, in the clear, authenticated     body, encrypted                         tag
//! magic version from to cluster configuration      frame frame frame ...                   16
//! boot salt sequence                               each frame is a message, a fragment
//!                                                  of one, or an acknowledgement
//! ```
//!
//! Replicas are identified by their keys, not by their addresses. Each ordered pair of replicas has
//! a key, which is derived from the pair's secret and the sender's restart counter (boot number).
//! So a nonce (the sequence number) is never reused with the same key. Invalid datagrams are
//! counted and dropped, and only authentic datagrams change any state.
//!
//! Replicas of different releases communicate if they have the same wire version.
//!
//! Each message is addressed to one boot of its receiver: the latest one that the sender knows. As
//! with a TCP connection, a replica that has restarted therefore never receives the answer to a
//! question from before the restart.
//!
//! Short messages to the same peer share a datagram. A long message is split into pieces, with
//! acknowledgements and flow control: see `transfer`. The protocols tolerate message loss, so a
//! message is dropped if the queue is full.

mod acquaintance;
mod arriving;
mod counters;
mod delay;
mod flow;
mod frame;
mod header;
mod keys;
mod link;
mod transfer;
mod window;

#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;
use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

pub(crate) use arriving::Arriving;
pub use counters::{Counters, Dropped};
pub(crate) use header::GREETED_AT;
pub use header::{Boot, HEADER_LENGTH, Header};
pub(crate) use header::{TAG_LENGTH, VERSION};
pub(crate) use transfer::{Leaving, QueueNumber};
pub use window::REPLAY_WINDOW;

#[cfg(any(test, fuzzing))]
use crate::config::Secret;
use crate::config::{Keys, LONGEST_DATAGRAM};
use crate::lineage::{Lineage, Start};
use crate::moment::Moment;
use acquaintance::{Acquaintance, Answer};
use frame::FRAME_OVERHEAD;
use keys::Key;
use link::Link;
pub(crate) use link::Way;

/// The identity of a replica, which all its datagrams carry.
#[derive(Clone, Copy, Debug)]
pub struct Identity {
    /// The id of this replica.
    pub me: ReplicaId,
    /// The number of replicas.
    pub replicas: u8,
    /// The cluster's id, which is a digest of its name.
    pub cluster: u64,
    /// The digest of the cluster's policies.
    pub configuration: u64,
    /// The number and salt of the current boot.
    pub boot: Boot,
}

impl Identity {
    /// The header of datagrams to a peer, without their sequence numbers.
    const fn header(&self, to: ReplicaId) -> Header {
        let Self { me: from, replicas: _, cluster, configuration, boot } = *self;
        Header { version: VERSION, from, to, cluster, configuration, boot, sequence: 0 }
    }
}

/// The network layer of one replica: a link to each peer.
pub struct Wire {
    identity: Identity,
    /// The number of records that this replica's disk has synced, or 0 until that number is set.
    synced: u64,
    datagram_limit: usize,
    links: Vec<Option<Link>>,
    held: ReplicaSet,
    counters: Counters,
}

/// A received message with its sender.
pub type Delivery = (ReplicaId, Vec<u8>);

impl Wire {
    /// Links to all other replicas, with datagrams of at most `datagram` and messages of at most
    /// `message` bytes.
    #[must_use]
    pub fn new(identity: Identity, keys: &Keys, datagram: usize, message: usize) -> Self {
        let link = |other: ReplicaId| {
            let secret = keys.shared_with(other)?;
            let outgoing = Key::derive(secret, identity.me, other, identity.boot);
            Some(Link::new(secret.clone(), outgoing, datagram, message))
        };
        let others = |id: u8| (id != identity.me.0).then_some(ReplicaId(id));
        let links = (0..identity.replicas).map(|id| others(id).and_then(link)).collect();
        Self {
            identity,
            synced: 0,
            datagram_limit: datagram,
            links,
            held: ReplicaSet::EMPTY,
            counters: Counters::default(),
        }
    }

    /// Lets messages reach any boot of their receiver, as in the model's networks, and makes no
    /// inquiries. `node reenact` needs this, because it delivers only the messages of a trace.
    pub(crate) fn unbind(&mut self) {
        self.links.iter_mut().flatten().for_each(|link| link.is_bound = false);
    }

    /// The counters of datagrams.
    #[must_use]
    pub const fn counters(&self) -> &Counters {
        &self.counters
    }

    /// Opens a datagram, and adds its complete messages to `delivered`.
    ///
    /// The body is decrypted in place. The error is the reason why the datagram was dropped.
    pub fn open(
        &mut self,
        datagram: &mut [u8],
        now: Moment,
        delivered: &mut Vec<Delivery>,
    ) -> Result<(), Dropped> {
        let result = self.try_open(datagram, now, delivered);
        match result {
            Ok(()) => self.counters.opened += 1,
            Err(reason) => self.reject(reason),
        }
        result
    }

    fn try_open(
        &mut self,
        datagram: &mut [u8],
        now: Moment,
        delivered: &mut Vec<Delivery>,
    ) -> Result<(), Dropped> {
        let Identity { me, cluster, configuration, boot, .. } = self.identity;
        // The limit of other replicas may be higher than this one's.
        if datagram.len() > LONGEST_DATAGRAM {
            return Err(Dropped::TooLong);
        }
        let header = Header::read(datagram)?;
        if let Err(reason) = header.meant_for(me, cluster, configuration) {
            if header.boot.count == GREETED_AT {
                // The datagram may be a greeting, which gets an answer.
                self.disagreeing(datagram);
            }
            return Err(reason);
        }
        let from = header.from;
        let link = self.links.get_mut(usize::from(from.0)).and_then(Option::as_mut);
        let link = link.ok_or(Dropped::UnknownSender)?;
        link.open(&header, (me, boot), datagram, now, delivered)
    }

    /// Queues a greeting to every peer for the next [`Self::flush`]. The answers show the peers'
    /// configuration.
    pub(crate) fn greet(&mut self) {
        self.links.iter_mut().flatten().for_each(|link| link.acquaintance.greet());
    }

    /// Asks each other replica whether it has heard of more than `lineage` has, until it answers.
    /// The two exchange no messages before.
    pub(crate) fn inquire(&mut self, lineage: &Lineage) {
        let links = self.links.iter_mut().flatten().filter(|link| link.is_bound);
        links.for_each(|link| link.acquaintance.inquire(lineage.clone()));
    }

    fn acquaintances(&self) -> impl Iterator<Item = (ReplicaId, &Acquaintance)> {
        self.links
            .iter()
            .zip(0..)
            .filter_map(|(link, id)| Some((ReplicaId(id), &link.as_ref()?.acquaintance)))
    }

    /// The boots of this replica that peers have heard, and that its lineage lacks in whole or in
    /// part.
    pub(crate) fn lacking(&self) -> Vec<(ReplicaId, Start)> {
        self.acquaintances().filter_map(|(peer, it)| Some((peer, it.lacking()?))).collect()
    }

    /// The peers that have found nothing missing on this replica's disk.
    pub(crate) fn connected(&self) -> ReplicaSet {
        self.acquaintances()
            .filter(|(_, it)| it.inquires_at().is_none())
            .map(|(peer, _)| peer)
            .collect()
    }

    /// The latest boot and the number of synced records that each peer has reported.
    pub(crate) fn heard(&self) -> impl Iterator<Item = (ReplicaId, Start)> {
        self.acquaintances().filter_map(|(peer, it)| Some((peer, it.heard?)))
    }

    /// Restores what a peer had reported before this boot.
    pub(crate) fn recall(&mut self, peer: ReplicaId, heard: Start) {
        if let Some(Some(link)) = self.links.get_mut(usize::from(peer.0)) {
            (link.acquaintance.is_known, link.acquaintance.heard) = (true, Some(heard));
        }
    }

    /// Whether some replica has not yet said what it knows of this one's disk.
    pub(crate) fn is_inquiring(&self) -> bool {
        self.links.iter().flatten().any(|link| link.acquaintance.inquires_at().is_some())
    }

    /// The boot of `peer`, once it was heard.
    pub(crate) fn boot_of(&self, peer: ReplicaId) -> Option<Boot> {
        self.links.get(usize::from(peer.0))?.as_ref()?.boot()
    }

    /// Sends nothing to these `peers` until the next call. Their messages wait.
    pub(crate) const fn hold(&mut self, peers: ReplicaSet) {
        self.held = peers;
    }

    /// The replica of this cluster with another configuration that sent a datagram, if it is
    /// authentic.
    pub(crate) fn disagreeing(&mut self, datagram: &mut [u8]) -> Option<ReplicaId> {
        let Identity { me, cluster, configuration, .. } = self.identity;
        let header = Header::read(datagram).ok()?;
        let is_other = header.configuration != configuration;
        if header.cluster != cluster || header.to != me || !is_other {
            return None;
        }
        let link = self.links.get_mut(usize::from(header.from.0))?.as_mut()?;
        link.hear_stranger(&header, me, datagram, false).then_some(header.from)
    }

    /// Notes that replicas were heard before this boot.
    pub(crate) fn remember(&mut self, heard: ReplicaSet) {
        for replica in heard.iter() {
            let link = self.links.get_mut(usize::from(replica.0)).and_then(Option::as_mut);
            link.into_iter().for_each(|link| link.acquaintance.is_known = true);
        }
    }

    /// Whether a peer has answered a greeting by reporting that this replica has run before.
    pub(crate) fn is_outlived(&self) -> bool {
        self.latest_known_start().is_some()
    }

    /// The highest boot number of this replica in the answers to its greeting.
    pub(crate) fn latest_known_start(&self) -> Option<u64> {
        self.answers().filter_map(|answer| answer.outlived).max()
    }

    /// The highest number of synced records in the answers to this replica's greeting.
    pub(crate) fn heard_synced(&self) -> u64 {
        self.answers().map(|answer| answer.synced).max().unwrap_or_default()
    }

    fn answers(&self) -> impl Iterator<Item = Answer> {
        self.links.iter().flatten().filter_map(|link| link.acquaintance.answer)
    }

    /// Sets the number of updates that this replica has of each replica, itself included. Inquiries
    /// compare these numbers.
    pub(crate) fn report_updates(&mut self, count: impl Fn(ReplicaId) -> Option<u64>) {
        let own = count(self.identity.me);
        for (link, id) in self.links.iter_mut().zip(0..) {
            let Some(Link { acquaintance, .. }) = link else { continue };
            acquaintance.updates.own = own;
            acquaintance.updates.of_peer = count(ReplicaId(id)).unwrap_or_default();
        }
    }

    /// Sets the number of synced records that this replica's datagrams report.
    pub(crate) const fn report_synced(&mut self, records: u64) {
        self.synced = records;
    }

    /// The replicas that have answered a greeting, or are starting themselves.
    pub(crate) fn answered(&self) -> ReplicaSet {
        let ids = (0_u8..).map(ReplicaId).zip(&self.links);
        let answered = ids.filter(|(_, link)| {
            link.as_ref().is_some_and(|link| link.acquaintance.answer.is_some())
        });
        answered.fold(ReplicaSet::EMPTY, |all, (replica, _)| all.with(replica))
    }

    /// The longest message that fits into one datagram.
    #[must_use]
    pub(crate) const fn room(&self) -> usize {
        self.datagram_limit - HEADER_LENGTH - TAG_LENGTH - FRAME_OVERHEAD
    }

    /// Counts a dropped datagram. If the reason indicates a configuration error, logs the first,
    /// tenth, hundredth drop and so on.
    pub fn reject(&mut self, reason: Dropped) {
        self.counters.count(reason);
        let count = self.counters.dropped(reason);
        if let Some(mistake) = reason.mistake()
            && count == 10_u64.pow(count.ilog10())
        {
            tracing::warn!(reason = reason.name(), count, "datagrams are dropped: {mistake}");
        }
    }

    /// Queues a message for the next [`Self::flush`]. Returns whether there was room.
    pub fn send(&mut self, to: ReplicaId, message: Vec<u8>, is_bulk: bool, now: Moment) -> bool {
        self.queue(to, message, if is_bulk { Way::Bulk } else { Way::Usual }, now)
    }

    pub(crate) fn queue(&mut self, to: ReplicaId, message: Vec<u8>, way: Way, now: Moment) -> bool {
        let link = self.links.get_mut(usize::from(to.0)).and_then(Option::as_mut);
        let has_room = link.is_some_and(|link| link.send(message, way, now));
        if !has_room {
            self.counters.count(Dropped::NotSent);
        }
        has_room
    }

    /// Whether a bulky message to `to` would be dropped, because another is in flight.
    #[must_use]
    pub(crate) fn is_bulk_under_way(&self, to: ReplicaId) -> bool {
        self.leaving(to).is_some_and(Leaving::has_bulk)
    }

    /// Whether pieces of a long message that is not bulky wait for their first transmission.
    #[must_use]
    pub(crate) fn has_backlog(&self, to: ReplicaId) -> bool {
        self.leaving(to).is_some_and(Leaving::has_backlog)
    }

    /// Whether so many bytes wait for `to` that further ones should be held back.
    pub(crate) fn is_congested(&self, to: ReplicaId) -> bool {
        self.leaving(to).is_some_and(Leaving::is_congested)
    }

    /// The first and the last long message that is not bulky and has not arrived, if there are any.
    pub(crate) fn in_transit(&self, to: ReplicaId) -> Option<RangeInclusive<QueueNumber>> {
        self.leaving(to)?.in_transit()
    }

    /// The time until `to` acknowledges a piece; zero if none was sent.
    #[must_use]
    pub(crate) fn round_trip(&self, to: ReplicaId) -> Duration {
        self.leaving(to).map_or(Duration::ZERO, Leaving::round_trip)
    }

    /// The longest round-trip time to any peer.
    #[must_use]
    pub(crate) fn slowest_round_trip(&self) -> Duration {
        let links = self.links.iter().flatten();
        links.map(|link| link.leaving().round_trip()).max().unwrap_or_default()
    }

    fn leaving(&self, to: ReplicaId) -> Option<&Leaving> {
        self.links.get(usize::from(to.0))?.as_ref().map(Link::leaving)
    }

    /// Seals queued messages and pieces that are due, and gives each datagram to `transmit`.
    pub fn flush(&mut self, now: Moment, mut transmit: impl FnMut(ReplicaId, &[u8])) {
        for (id, link) in self.links.iter_mut().enumerate() {
            let to = ReplicaId(id as u8);
            let Some(link) = link.as_mut().filter(|_| !self.held.contains(to)) else { continue };
            let template = self.identity.header(to);
            self.counters.sealed +=
                link.flush(template, self.synced, now, |datagram| transmit(to, datagram));
        }
    }

    /// When [`Self::flush`] has to be called next, if nothing happens before.
    #[must_use]
    pub(crate) fn deadline(&self) -> Option<Moment> {
        let links =
            self.links.iter().zip(0..).filter(|(_, id)| !self.held.contains(ReplicaId(*id)));
        links.filter_map(|(link, _)| link.as_ref()?.deadline()).min()
    }
}

/// A datagram with an arbitrary body, sealed with the key of `from`.
#[cfg(any(test, fuzzing))]
pub(crate) fn seal_any(
    from: &Identity,
    secret: &Secret,
    to: ReplicaId,
    sequence: u64,
    body: &[u8],
) -> Vec<u8> {
    seal_with(&Header { sequence, ..from.header(to) }, secret, body)
}

#[cfg(any(test, fuzzing))]
fn seal_with(header: &Header, secret: &Secret, body: &[u8]) -> Vec<u8> {
    let mut datagram = [&header.bytes()[..], body].concat();
    Key::derive(secret, header.from, header.to, header.boot).seal(header.sequence, &mut datagram);
    datagram
}
