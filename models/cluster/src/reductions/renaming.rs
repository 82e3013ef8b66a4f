//! Renames the replicas, clients and values in a cluster's state, for symmetry reduction.

use crate::{Body, ClientState, Cluster, Disk, Envelope, Network, Place, Process, Shared, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::renaming::{Rename, Renamer, Renaming};
use holdfast_contract::vocabulary::{ClientId, ReplicaId};
use holdfast_reference::consistency::History;

impl<P: Protocol> Cluster<P> {
    /// `state` under other names. The text of a panic stays as it is.
    #[must_use]
    pub fn renamed(&self, state: &State<P>, renamer: &Renamer<P>, by: &Renaming) -> State<P> {
        let mut renamed = State {
            places: state.places.clone(),
            network: self.renamed_network(&state.network, |envelope| {
                Shared::new(renamed_envelope(envelope, renamer, by))
            }),
            clients: state.clients.clone(),
            history: Shared::new(History::renamed(&state.history, by)),
            budget: state.budget,
            partitioned: state.partitioned,
            stable: state.stable,
            broken: state.broken,
            panicked: state.panicked.clone(),
        };
        for (old, place) in (0..).map(ReplicaId).zip(&state.places) {
            let new = usize::from(old.renamed(by).0);
            renamed.places[new] = renamed_place(place, renamer, by);
        }
        for (old, client) in (0..).map(ClientId).zip(&state.clients) {
            renamed.clients[old.renamed(by).0 as usize] = client.renamed(by);
        }
        renamed
    }

    /// The messages in flight, each transformed by `rename`.
    #[must_use]
    pub fn renamed_network(
        &self,
        network: &Network<P::Message>,
        rename: impl Fn(&Shared<Envelope<P::Message>>) -> Shared<Envelope<P::Message>>,
    ) -> Network<P::Message> {
        let mut renamed = Network::empty();
        renamed.send(self.environment.network, network.iter().map(rename).collect());
        renamed
    }
}

/// A machine under other names.
#[must_use]
pub fn renamed_place<P: Protocol>(
    place: &Place<P>,
    renamer: &Renamer<P>,
    by: &Renaming,
) -> Place<P> {
    let Place { disk, clock, set_by, doubts, is_gone, process } = place;
    let Disk { written, synced, copied } = disk;
    let durable = |kept: &Shared<P::Durable>| Shared::new((renamer.durable)(kept, by));
    let written_anew = written.as_ref().map(durable);
    // Mostly they are the same.
    let synced =
        if synced == written { written_anew.clone() } else { synced.as_ref().map(durable) };
    Place {
        disk: Disk { written: written_anew, synced, copied: copied.as_ref().map(durable) },
        clock: *clock,
        set_by: *set_by,
        doubts: *doubts,
        is_gone: *is_gone,
        process: process.as_ref().map(|Process { replica, timers }| {
            let mut timers: Vec<_> =
                timers.iter().map(|timer| (renamer.timer)(timer, by)).collect();
            timers.sort_unstable();
            Process { replica: Shared::new((renamer.replica)(replica, by)), timers }
        }),
    }
}

/// A message under other names.
#[must_use]
pub fn renamed_envelope<P: Protocol>(
    envelope: &Envelope<P::Message>,
    renamer: &Renamer<P>,
    by: &Renaming,
) -> Envelope<P::Message> {
    let Envelope { from, to, body } = envelope;
    Envelope {
        from: from.renamed(by),
        to: to.renamed(by),
        body: match body {
            Body::Request(request) => Body::Request(request.renamed(by)),
            Body::Reply(reply) => Body::Reply(reply.renamed(by)),
            Body::Message(message) => Body::Message((renamer.message)(message, by)),
        },
    }
}

impl Rename for ClientState {
    fn renamed(&self, by: &Renaming) -> Self {
        let Self { next, waiting, token, contexts, heard_from } = self;
        let told = (0..u16::BITS).filter(|client| heard_from & (1 << client) != 0);
        Self {
            next: *next,
            waiting: waiting.renamed(by),
            token: *token,
            contexts: contexts.renamed(by),
            heard_from: told
                .map(|client| 1 << ClientId(u64::from(client)).renamed(by).0)
                .fold(0, |told, bit: u16| told | bit),
        }
    }
}
