//! The model of the network, which holds the messages that are in flight.

use std::fmt;
use std::hash::Hash;

use crate::{NetworkKind, Shared};
use holdfast_contract::protocol::{Input, Protocol};
use holdfast_contract::renaming::Rename;
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Reply, Request, RequestId};

/// An endpoint: a client or a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Address {
    /// A client.
    Client(ClientId),
    /// A replica.
    Replica(ReplicaId),
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client(client) => client.fmt(f),
            Self::Replica(replica) => replica.fmt(f),
        }
    }
}

/// A message with sender and receiver.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Envelope<M> {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The message.
    pub body: Body<M>,
}

/// The content of an envelope.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Body<M> {
    /// A client's request.
    Request(Request),
    /// A replica's reply.
    Reply(Reply),
    /// A message between replicas.
    Message(M),
}

/// The messages in flight, in an order that depends on nothing but these messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Network<M> {
    envelopes: Shared<Vec<Shared<Envelope<M>>>>,
}

impl<M: Clone + Eq + Ord + Hash> Network<M> {
    /// Nothing in flight.
    #[must_use]
    pub fn empty() -> Self {
        Self { envelopes: Shared::new(Vec::new()) }
    }

    /// Everything in flight.
    pub fn iter(&self) -> impl Iterator<Item = &Shared<Envelope<M>>> {
        self.envelopes.iter()
    }

    /// Whether `envelope` is in flight.
    pub(crate) fn holds(&self, envelope: &Shared<Envelope<M>>) -> bool {
        self.envelopes.contains(envelope)
    }

    /// The messages that may be delivered next: all of them, or the oldest of each link.
    pub fn deliverable(&self, kind: NetworkKind) -> impl Iterator<Item = &Shared<Envelope<M>>> {
        self.envelopes.iter().enumerate().filter_map(move |(index, envelope)| {
            let before = index.checked_sub(1).map(|before| &self.envelopes[before]);
            (!before.is_some_and(|before| envelope.waits_behind(kind, before))).then_some(envelope)
        })
    }

    /// Puts `sent` in flight. A notice is left out if its replica still has one in flight.
    pub fn send(&mut self, kind: NetworkKind, sent: Vec<Shared<Envelope<M>>>) {
        if sent.is_empty() {
            return;
        }
        let mut envelopes = Vec::with_capacity(self.envelopes.len() + sent.len());
        envelopes.extend_from_slice(&self.envelopes);
        for envelope in sent {
            if envelope.is_notice() && envelopes.iter().any(|it| it.link() == envelope.link()) {
                continue;
            }
            let place = match kind {
                NetworkKind::Datagram => match envelopes.binary_search(&envelope) {
                    Ok(_) => continue,
                    Err(place) => place,
                },
                NetworkKind::AtMostOnce => envelopes.partition_point(|other| *other <= envelope),
                NetworkKind::Fifo => {
                    envelopes.partition_point(|other| other.link() <= envelope.link())
                }
            };
            envelopes.insert(place, envelope);
        }
        self.envelopes = Shared::new(envelopes);
    }

    /// The messages of both networks, for a search that merges them. The order of a `Fifo` network
    /// is not kept.
    ///
    /// Where copies count, one copy stays one, and several become three. A delivery then leaves
    /// two, which the next merge turns into three again, so several copies never run out.
    #[doc(hidden)]
    #[must_use]
    pub fn merged(&self, kind: NetworkKind, other: &Self) -> Self {
        let mut runs =
            [self, other].map(|it| it.envelopes.chunk_by(|one, next| one == next).peekable());
        let mut envelopes = Vec::with_capacity(self.envelopes.len().max(other.envelopes.len()));
        while let Some(least) = runs.iter_mut().filter_map(|it| it.peek().map(|run| &run[0])).min()
        {
            let copies =
                runs.iter_mut().filter_map(|it| it.next_if(|run| run[0] == *least)).map(<[_]>::len);
            let is_endless = copies.max() > Some(1) && kind != NetworkKind::Datagram;
            envelopes.extend(std::iter::repeat_n(least.clone(), if is_endless { 3 } else { 1 }));
        }
        Self { envelopes: Shared::new(envelopes) }
    }

    /// Removes `envelope`, where a message is delivered once.
    pub fn deliver(&mut self, kind: NetworkKind, envelope: &Shared<Envelope<M>>) {
        if kind != NetworkKind::Datagram || envelope.is_notice() {
            self.remove(self.envelopes.iter().position(|other| other == envelope));
        }
    }

    /// Removes the copy of `envelope` that was sent last.
    pub(crate) fn remove_last(&mut self, envelope: &Shared<Envelope<M>>) {
        self.remove(self.envelopes.iter().rposition(|other| other == envelope));
    }

    fn remove(&mut self, place: Option<usize>) {
        if let Some(place) = place {
            self.envelopes.update(|envelopes| _ = envelopes.remove(place));
        }
    }

    /// Drops the messages for which `is_dead` says that they will always be ignored.
    pub fn forget(&mut self, mut is_dead: impl FnMut(&Envelope<M>) -> bool) {
        let alive: Vec<_> =
            self.envelopes.iter().filter(|envelope| !is_dead(envelope)).cloned().collect();
        if alive.len() < self.envelopes.len() {
            self.envelopes = Shared::new(alive);
        }
    }

    /// Drops every reply to `request` of `client`. The client no longer waits for it, so these
    /// would always be ignored.
    pub fn forget_replies(&mut self, client: ClientId, request: RequestId) {
        self.forget(|envelope| match &envelope.body {
            Body::Reply(reply) => {
                envelope.to == Address::Client(client) && reply.request == request
            }
            Body::Request(_) | Body::Message(_) => false,
        });
    }
}

impl<M> Envelope<M> {
    const fn link(&self) -> (Address, Address) {
        (self.from, self.to)
    }

    /// Whether it is a disk's notice of a sync, which is a message from a replica to itself.
    #[doc(hidden)]
    pub fn is_notice(&self) -> bool {
        self.from == self.to
    }

    /// Whether it can arrive only after `earlier`, which precedes it in the network.
    pub(crate) fn waits_behind(&self, kind: NetworkKind, earlier: &Self) -> bool
    where
        M: PartialEq,
    {
        match kind {
            NetworkKind::Datagram => false,
            NetworkKind::AtMostOnce => self == earlier,
            NetworkKind::Fifo => self.link() == earlier.link(),
        }
    }

    /// Its receiver and the input that it is, if it goes to a replica.
    #[doc(hidden)]
    pub fn input<P: Protocol<Message = M>>(&self) -> Option<(ReplicaId, Input<P>)>
    where
        M: Clone,
    {
        match (self.from, self.to, &self.body) {
            (Address::Client(from), Address::Replica(to), Body::Request(request)) => {
                Some((to, Input::Request { from, request: request.clone() }))
            }
            (Address::Replica(from), Address::Replica(to), Body::Message(message)) => {
                Some((to, Input::Message { from, message: message.clone() }))
            }
            (_, _, Body::Request(_) | Body::Reply(_) | Body::Message(_)) => None,
        }
    }
}

#[cfg(test)]
mod tests;
