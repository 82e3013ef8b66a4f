//! Handles the UDP socket of Holdfast's native client protocol. The socket serves native clients,
//! and carries the operations that this node forwards to other nodes.

use std::cell::RefCell;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use holdfast_models::vocabulary::{Author, ClientId, Outcome, Refusal, ReplicaId, Reply, Request};

use super::Config;
use super::clients::{ClientIds, gateway_of};
use super::counters::{Counter, Counters};
use super::mailbox::{Mailbox, Notification};
use super::seals::Seals;
use crate::access::{Guard, is_near};
use crate::bounds::is_given_out;
use crate::hosted::Coordination;
use crate::native::{Body, MAX_DATAGRAM, Parcels, Sending, Whom, fits_answer, fits_within};
use crate::submission::{Submission, Submitter};
use crate::{refusals, time};

/// The number of datagrams that are handled before connections have their turn.
const MOST_AT_ONCE: usize = 256;

/// A socket for datagrams that does not block. Its methods are those of [`std::net::UdpSocket`].
#[expect(missing_docs, clippy::missing_errors_doc, reason = "see there")]
pub trait Datagrams: Send {
    fn send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<usize>;

    fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)>;

    fn local_addr(&self) -> io::Result<SocketAddr>;
}

pub(super) struct Native {
    me: ReplicaId,
    socket: Option<Box<dyn Datagrams>>,
    seals: Seals,
    coordination: Coordination,
    /// See [`Config::reports_aborts`].
    reports_aborts: bool,
    submitter: Submitter,
    mailbox: Arc<Mailbox>,
    counters: Arc<Counters>,
    parcels: RefCell<Parcels>,
    /// The longest value that may be written.
    longest_value: usize,
    guard: Guard,
}

impl Native {
    pub(super) fn new(
        me: ReplicaId,
        socket: Option<Box<dyn Datagrams>>,
        (coordination, config): (Coordination, &Config),
        submitter: Submitter,
        mailbox: Arc<Mailbox>,
        counters: Arc<Counters>,
    ) -> Self {
        let parcels = RefCell::new(Parcels::new().within(submitter.longest_datagram()));
        Self {
            me,
            socket,
            seals: config.seals.clone(),
            coordination,
            reports_aborts: config.service.reports_aborts,
            submitter,
            mailbox,
            counters,
            parcels,
            longest_value: config.longest_value,
            guard: config.guard(),
        }
    }

    /// Sends a message to the gateway of `replica`, or to a native client. An error counts as a
    /// lost datagram: the request is repeated.
    pub(super) fn send(&self, to: SocketAddr, replica: Option<ReplicaId>, body: &Body) {
        let seal = || self.seals.seal(replica, body);
        let transmit = |whom, sending: Sending<'_>| self.transmit(whom, &sending);
        self.parcels.borrow_mut().send((to, replica), body, seal, time::now(), transmit);
    }

    /// Drops the long request of a client that no longer waits, unless its transfer has begun.
    pub(super) fn forget(&self, client: ClientId) {
        self.parcels.borrow_mut().forget(client);
    }

    fn transmit(&self, (to, replica): Whom, sending: &Sending<'_>) {
        let Some(socket) = &self.socket else { return };
        let _ = match sending {
            Sending::Datagram(datagram) => socket.send_to(datagram, to),
            Sending::Body(body) => match self.seals.seal(replica, body) {
                Some(datagram) => socket.send_to(&datagram, to),
                None => return,
            },
        };
    }

    /// Sends pieces of long messages that are due.
    pub(super) fn flush(&self, now: Instant) {
        self.parcels.borrow_mut().flush(now, |whom, sending| self.transmit(whom, &sending));
    }

    /// When pieces are due again.
    pub(super) fn next_due(&self) -> Option<Instant> {
        self.parcels.borrow().deadline()
    }

    /// Handles datagrams, and gives answers of other replicas to `on_answer`. Returns whether there
    /// may be more.
    pub(super) fn receive(
        &self,
        ids: &mut ClientIds,
        buffer: &mut [u8; MAX_DATAGRAM],
        mut on_answer: impl FnMut(&Self, Body),
    ) -> bool {
        let Some(socket) = &self.socket else { return false };
        for _ in 0..MOST_AT_ONCE {
            let (length, from) = match socket.recv_from(buffer) {
                Ok(received) => received,
                Err(error) => return error.kind() != io::ErrorKind::WouldBlock,
            };
            let Ok((body, sender)) = self.seals.open(&buffer[..length]) else {
                self.counters.count(Counter::DatagramsDropped);
                refusals::warn_rarely(
                    Some(from),
                    "a datagram at the `client` port is ignored: its sender needs this cluster's name, and the `key` under \
                     [clients] if there is one",
                );
                continue;
            };
            if sender.is_none()
                && let Some(reason) = self.refusal(from)
            {
                self.counters.count(Counter::DatagramsDropped);
                refusals::warn_rarely(Some(from), reason);
                continue;
            }
            // A node is known by its key, and may send from another IP address than it listens at.
            // Another port at the same address is one that its operator has changed.
            let known = sender.and_then(|it| self.submitter.redirect(it)?.client());
            let from = known.filter(|known| known.ip() != from.ip()).unwrap_or(from);
            let bodies = self.parcels.borrow_mut().take_in((from, sender), body, time::now());
            for body in bodies {
                self.take_in((from, sender), body, ids, &mut on_answer);
            }
        }
        true
    }

    /// Why a native client at this address is not served, if it is not.
    fn refusal(&self, from: SocketAddr) -> Option<&'static str> {
        self.guard.refuses_native(|| {
            let bound = self.socket.as_ref().and_then(|it| it.local_addr().ok());
            let named = self.submitter.redirect(self.me).and_then(|it| it.client());
            [bound, named].iter().any(|own| is_near(from.ip(), own.map(|it| it.ip())))
        })
    }

    fn take_in(
        &self,
        (from, sender): Whom,
        body: Body,
        ids: &mut ClientIds,
        on_answer: &mut impl FnMut(&Self, Body),
    ) {
        match body {
            Body::Open { nonce } => {
                // Without an answer, the client asks another replica.
                if let Some(numbers) = ids.native() {
                    let coordination = self.coordination;
                    let opened = Body::Opened { nonce, from: self.me, numbers, coordination };
                    self.send(from, sender, &opened);
                }
            }
            // Otherwise a native client could use up the request numbers of a gateway.
            Body::Ask { client, request }
                if gateway_of(client) == sender && self.is_ours(ids, client, &request) =>
            {
                ids.note_use(client);
                self.submit(from, client, request, None);
            }
            Body::AskAfter { client, request, after }
                if sender.is_some()
                    && gateway_of(client) == sender
                    && self.is_ours(ids, client, &request) =>
            {
                self.submit(from, client, request, Some(after));
            }
            Body::Ask { client, request } | Body::AskAfter { client, request, .. } => {
                let request = request.id;
                self.send(from, sender, &Body::Stranger { from: self.me, client, request });
            }
            Body::Answer { from: replica, .. }
            | Body::Busy { from: replica, .. }
            | Body::TooLong { from: replica, .. }
                if sender == Some(replica) =>
            {
                on_answer(self, body);
            }
            Body::Answer { .. }
            | Body::Busy { .. }
            | Body::TooLong { .. }
            | Body::Opened { .. }
            | Body::Stranger { .. }
            | Body::Piece { .. }
            | Body::Received { .. } => self.counters.count(Counter::DatagramsDropped),
        }
    }

    /// Whether this replica may handle the request.
    fn is_ours(&self, ids: &ClientIds, client: ClientId, request: &Request) -> bool {
        // Other replicas would drop messages about an impossible client id.
        if !is_given_out(client, self.submitter.replicas()) {
            return false;
        }
        match self.coordination {
            Coordination::Leader => true,
            Coordination::Anyone => {
                !request.operation.is_update() || ids.has_numbered(client, request.id)
            }
            Coordination::Keeper => !request.operation.is_update() || ids.has_named(client),
        }
    }

    /// Submits a request of a native client or another node.
    fn submit(
        &self,
        from: SocketAddr,
        client: ClientId,
        mut request: Request,
        after: Option<Author>,
    ) {
        if !fits_within(&request.operation, self.longest_value) {
            self.counters.count(Counter::DatagramsDropped);
            return;
        }
        self.counters.count(Counter::Datagrams);
        match self.coordination {
            Coordination::Leader => {}
            // A reused id must not inherit the causal context of its previous client. An explicit
            // context prevents that.
            Coordination::Anyone | Coordination::Keeper => {
                let _ = request.terms.context.get_or_insert_default();
            }
        }
        let (id, is_update) = (request.id, request.operation.is_update());
        let mailbox = Arc::clone(&self.mailbox);
        let answer = Box::new(move |reply, _| {
            mailbox.put(Notification::Native(from, client, reply, is_update))
        });
        if self.submitter.submit(Submission { client, request, after, answer }).is_err() {
            let busy = Body::Busy { from: self.me, client, request: id };
            self.send(from, gateway_of(client), &busy);
        }
    }

    /// Sends the reply of this replica to all other nodes, since the client waits at one of them.
    /// If it is lost or too long, the client repeats its request.
    pub(super) fn pass_on(&self, client: ClientId, reply: &Reply) {
        if !fits_answer(&reply.outcome) {
            return;
        }
        let all = (0..self.submitter.replicas() as u8).map(ReplicaId);
        for to in all.filter(|to| *to != self.me) {
            let address = self.submitter.redirect(to).and_then(|addresses| addresses.client());
            if let Some(address) = address {
                let answer = Body::Answer { from: self.me, client, reply: reply.clone() };
                self.send(address, Some(to), &answer);
            }
        }
    }

    /// Hands this node's replica the reply of another one, for a client that may wait here.
    pub(super) fn hand_in(&self, client: ClientId, reply: Reply) {
        // If the queue is full, the client repeats its request.
        self.submitter.answer(client, reply);
    }

    /// Sends an answer. Siblings may exceed its limit.
    pub(super) fn answer(&self, to: SocketAddr, client: ClientId, reply: Reply, is_update: bool) {
        let (from, request) = (self.me, reply.request);
        let body = if self.reports_aborts && reply.outcome == Outcome::Indeterminate {
            // A native client retries after this refusal, and never concludes from it that the
            // update has failed, because the network may deliver another copy.
            let reply = Reply { outcome: Outcome::Refused(Refusal::Locked), ..reply };
            Body::Answer { from, client, reply }
        } else if reply.outcome == Outcome::Refused(Refusal::ReadAgain)
            && gateway_of(client).is_none()
        {
            // The client protocol has only this refusal for a read that has to be repeated.
            let reply = Reply { outcome: Outcome::Refused(Refusal::Behind), ..reply };
            Body::Answer { from, client, reply }
        } else if fits_answer(&reply.outcome) {
            Body::Answer { from, client, reply }
        } else if is_update {
            // The update took effect, but its result cannot be sent.
            let reply = Reply { outcome: Outcome::Indeterminate, ..reply };
            Body::Answer { from, client, reply }
        } else {
            Body::TooLong { from, client, request }
        };
        self.send(to, gateway_of(client), &body);
    }
}
