//! Sends the messages that no longer wait for the disk. It batches them, leaves out log entries
//! that are in flight, passes long messages to [`Bulk`], and sends heartbeats in place of whatever
//! it holds back.

mod heartbeats;
mod lingering;
mod repeats;
mod resends;

use std::collections::BTreeMap;

use holdfast_models::vocabulary::ReplicaId;

pub(super) use heartbeats::patience_with_disk;

use super::bulk::{Bulk, Envelope, in_parts};
use super::peers::Peers;
use super::views::{Divisible, Routed};
use crate::config::Timers;
use crate::hosted::Carried;
use crate::moment::Moment;
use crate::wire::{Dropped, Way};
use heartbeats::{Heartbeats, interval};
use lingering::Lingering;
use repeats::Repeats;
use resends::Resends;

pub(super) struct Sender<P: Routed> {
    me: ReplicaId,
    /// For each peer and origin, the number of the latest update that was announced to the peer.
    announced: BTreeMap<(ReplicaId, ReplicaId), u64>,
    lingering: Lingering<P>,
    repeats: Repeats,
    resends: Resends,
    heartbeats: Heartbeats<P::Message>,
    /// When each peer was last sent a heartbeat in place of another message.
    substituted_at: BTreeMap<ReplicaId, Moment>,
}

impl<P: Routed + Divisible> Sender<P> {
    pub(super) fn new(me: ReplicaId) -> Self {
        let (lingering, repeats, resends, heartbeats, substituted_at) = Default::default();
        Self {
            me,
            announced: BTreeMap::new(),
            lingering,
            repeats,
            resends,
            heartbeats,
            substituted_at,
        }
    }

    pub(super) fn add(
        &mut self,
        protocol: &P,
        messages: Vec<(ReplicaId, P::Message)>,
        peers: &Peers,
        timers: &Timers,
        now: Moment,
    ) {
        self.lingering.add(protocol, messages, |to| peers.room(to), (now, timers.linger));
    }

    /// Sends the messages that are due.
    pub(super) fn flush(
        &mut self,
        protocol: &P,
        (bulk, store_size): (&mut Bulk<P>, u64),
        peers: &mut Peers,
        timers: &Timers,
        now: Moment,
    ) {
        for (to, message) in self.lingering.due(now) {
            self.heartbeats.note(to, (now, interval(timers)), || P::sign_of_life(&message));
            let is_new = peers.is_reachable(to, now) && self.announce(protocol, to, &message);
            if P::needs_whole_disk(&message) && peers.wire.is_inquiring() {
                peers.wire.reject(Dropped::NotSent);
            } else if is_new && P::is_bulky(&message) {
                // The throttle keeps this queue short.
                for part in in_parts::<P>(message) {
                    peers.send(to, P::kind(&part), Envelope::plain(&part), Way::Usual, now);
                }
            } else if P::is_bulky(&message) {
                let sign = P::sign_of_life(&message);
                if !bulk.send(to, message, store_size, peers, now) {
                    self.send_sign_of_life(to, sign, peers, timers, now);
                }
            } else if let Some(carried) = P::carried(&message).filter(|it| it.count > 0) {
                self.send_entries(to, message, carried, peers, timers, now);
            } else if !bulk.offer(to, &message, peers, now) {
                self.send(to, &message, peers, now);
            }
        }
    }

    /// Notes the updates that a message announces. Returns whether one of them is new to the peer.
    fn announce(&mut self, protocol: &P, to: ReplicaId, message: &P::Message) -> bool {
        let mut is_new = false;
        for dot in protocol.announced(self.me, message) {
            let latest = self.announced.entry((to, dot.replica)).or_default();
            is_new |= dot.counter > *latest;
            *latest = dot.counter.max(*latest);
        }
        is_new
    }

    /// When the delayed messages are due, if there are any.
    pub(super) const fn deadline(&self) -> Option<Moment> {
        self.lingering.deadline()
    }

    /// Repeats the last heartbeats, for a replica whose later messages wait for the disk.
    pub(super) fn keep_alive(&mut self, peers: &mut Peers, timers: &Timers, now: Moment) {
        for (to, heartbeat) in self.heartbeats.due(now, interval(timers)) {
            self.send(to, &heartbeat, peers, now);
        }
    }

    pub(super) fn keep_alive_deadline(&self, timers: &Timers) -> Option<Moment> {
        self.heartbeats.deadline(interval(timers))
    }

    /// Notes a peer's message. If it rejects log entries, they are repeated sooner.
    pub(super) fn hear(
        &mut self,
        from: ReplicaId,
        message: &P::Message,
        peers: &Peers,
        now: Moment,
    ) {
        if P::is_refusal(message) {
            self.repeats.refused(from, peers.wire.round_trip(from), now);
        }
    }

    pub(super) fn drop_messages_to(&mut self, to: ReplicaId) {
        self.lingering.drop_messages_to(to);
        self.resends.forget(to);
    }

    /// Sends those log entries of a message that are not in flight, as far as the link has room for
    /// them. The protocol offers the others again with its next heartbeat. Entries behind a gap are
    /// held back too, since the receiver would reject them.
    fn send_entries(
        &mut self,
        to: ReplicaId,
        mut message: P::Message,
        carried: Carried,
        peers: &mut Peers,
        timers: &Timers,
        now: Moment,
    ) {
        let in_flight = self.repeats.on_their_way(to, &carried, peers.wire.in_transit(to), now);
        if in_flight == carried.count
            || peers.wire.is_congested(to)
            || self.repeats.leaves_gap(to, &carried)
        {
            if !self.repeats.holds_earlier(to, &carried) {
                self.send_sign_of_life(to, P::sign_of_life(&message), peers, timers, now);
            }
            return;
        }
        P::leave_out(&mut message, in_flight);
        for part in in_parts::<P>(message) {
            let Some(carried) = P::carried(&part) else { return };
            if peers.wire.is_congested(to)
                || !peers.send(to, P::kind(&part), Envelope::plain(&part), Way::InOrder, now)
            {
                return;
            }
            // A single datagram may be lost, and the next heartbeat repeats it.
            let patience = timers.heartbeat * 9 / 10;
            self.repeats.sent(to, &carried, peers.wire.in_transit(to), now, patience);
        }
    }

    /// Sends any other message. A congested link drops a long one: protocols repeat their messages,
    /// and the repetitions would queue up behind it.
    fn send(&mut self, to: ReplicaId, message: &P::Message, peers: &mut Peers, now: Moment) {
        let bytes = Envelope::plain(message);
        let is_long = bytes.len() > peers.wire.room();
        let usual =
            if P::is_background(message) && !is_long { Way::Background } else { Way::Usual };
        let way = if P::is_control(message) { Way::Control } else { usual };
        if way == Way::Usual && is_long && peers.wire.is_congested(to) {
            return peers.wire.reject(Dropped::NotSent);
        }
        if P::request_in(message)
            .is_none_or(|author| self.resends.admit(to, author, bytes.len(), now))
        {
            peers.send(to, P::kind(message), bytes, way, now);
        }
    }

    fn send_sign_of_life(
        &mut self,
        to: ReplicaId,
        sign: Option<P::Message>,
        peers: &mut Peers,
        timers: &Timers,
        now: Moment,
    ) {
        if let Some(sign) = sign
            && self.substituted_at.get(&to).is_none_or(|at| now >= *at + timers.heartbeat / 2)
        {
            self.substituted_at.insert(to, now);
            peers.send(to, P::kind(&sign), Envelope::plain(&sign), Way::Control, now);
        }
    }
}
