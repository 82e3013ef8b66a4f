//! The single-replica check, which explores one replica in isolation.
//!
//! Each protocol has a safety theorem, which describes the protocol as abstract actions. Whether a
//! step of the real code matches those actions depends only on the replica that takes the step, and
//! on stable facts, which never become false again. The other replicas therefore need not run.
//! Instead, one real replica receives every input that correct [`Peers`] could send, in every order
//! and any number of times. A state consists only of that replica and its disk, without a network
//! (Guerraoui and Yabandeh, *Model Checking a Networked System Without the Network*, 2011).
//!
//! The single-replica check is implemented as an ordinary cluster whose other replicas never start.
//! So the search, traces, Stateright's Explorer and mutation testing need no second model.

use std::fmt;
use std::sync::Arc;

use crate::model::peers::{AnyRequests, Isolation, Peers};
use crate::{
    Action, Address, Body, Cluster, Crash, Envelope, Environment, FaultBudget, Property, Shared,
    State, Tier,
};
use holdfast_contract::protocol::{Input, Protocol};
use holdfast_contract::vocabulary::{ClientId, Operation, ReplicaId};

/// A scenario in which one replica is explored alone.
#[non_exhaustive]
pub struct Alone<P: Protocol> {
    /// Its name among those of its protocol, without spaces.
    pub name: String,
    /// What the peers have done and may say, in sentences.
    pub past: String,
    /// The configuration.
    pub protocol: P,
    /// The replica that runs.
    pub me: ReplicaId,
    /// Its faults. Each of [`FaultBudget::forgets`] lets it begin a recovery with its disk as it
    /// is: every older copy is the disk of another state.
    pub environment: Environment,
    /// What has to hold, and the witnesses that have to be reached. They see no other replica, and
    /// no history of clients.
    pub properties: Vec<Property<P>>,
    /// How long it takes.
    pub tier: Tier,
    /// Whether it is too large to exhaust, so that `check` only takes random runs through it.
    pub is_random: bool,
    pub(crate) peers: Arc<dyn Peers<P>>,
}

impl<P: Protocol> Alone<P> {
    /// A quick scenario in which timers fire and the power fails, each any number of times.
    pub fn new(
        name: impl Into<String>,
        past: impl Into<String>,
        (protocol, me): (P, ReplicaId),
        peers: impl Peers<P> + 'static,
        properties: &[Property<P>],
    ) -> Self {
        let often = FaultBudget::UNLIMITED;
        let environment = Environment::CALM.with_suspicions(often).with_repeats(often);
        Self {
            name: name.into(),
            past: past.into(),
            protocol,
            me,
            environment: environment.with_unclean_crashes(often),
            properties: properties.to_vec(),
            tier: Tier::Quick,
            is_random: false,
            peers: Arc::new(peers),
        }
    }

    /// The same scenario with a further client for each of `operations`. The replica takes up the
    /// requests of at most `most` of these clients, so a limit of 2 explores every pair.
    /// `has_taken_up` says whether a client's request has left a trace in the replica.
    #[must_use]
    pub fn asking_any(
        self,
        operations: Vec<Operation>,
        most: usize,
        has_taken_up: fn(&P::Replica, ClientId) -> bool,
    ) -> Self {
        Self {
            peers: Arc::new(AnyRequests { others: self.peers, operations, most, has_taken_up }),
            ..self
        }
    }

    /// The same scenario, for random runs instead of an exhaustive search.
    #[must_use]
    pub fn at_random(self) -> Self {
        Self { is_random: true, ..self }
    }

    /// The same scenario with other faults.
    #[must_use]
    pub fn with_faults(self, change: impl FnOnce(Environment) -> Environment) -> Self {
        Self { environment: change(self.environment), ..self }
    }

    /// The same scenario in which the power stays on, and the replica suspects no other.
    #[must_use]
    pub fn undisturbed(self) -> Self {
        self.with_faults(|it| it.with_suspicions(0).with_unclean_crashes(0))
    }
}

impl<P: Protocol> fmt::Debug for Alone<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Alone").field("name", &self.name).finish_non_exhaustive()
    }
}

impl<P: Protocol> Cluster<P> {
    pub(crate) fn isolation(&self) -> Option<&Isolation<P>> {
        self.protocol.isolation()?.downcast_ref()
    }

    /// Whether the cluster explores one replica among simulated peers.
    #[must_use]
    pub fn is_single_replica(&self) -> bool {
        self.isolation().is_some()
    }

    /// Whether `replica` is no machine, since another one is explored alone.
    pub(crate) fn is_peer(&self, replica: ReplicaId) -> bool {
        self.isolation().is_some_and(|it| it.me != replica)
    }

    /// Whether the search goes on from `state`. Only a replica in isolation has such bounds.
    pub(crate) fn is_within_bounds(&self, state: &State<P>) -> bool {
        let Some(Isolation { me, peers }) = self.isolation() else { return true };
        state.place(*me).process.as_ref().is_none_or(|it| peers.is_within_bounds(&it.replica))
    }

    /// Adds the inputs that a running replica in isolation may get. Returns whether there is such a
    /// replica.
    pub(crate) fn inputs_from_peers(&self, state: &State<P>, actions: &mut Vec<Action<P>>) -> bool {
        let Some(Isolation { me, peers }) = self.isolation() else { return false };
        let Some(process) = &state.place(*me).process else { return false };
        let arriving =
            peers.inputs(&process.replica).into_iter().filter_map(|it| envelope(*me, it));
        actions.extend(arriving.map(Shared::new).map(Action::Deliver));
        true
    }

    /// The crash after which a replica in isolation begins a recovery, if the budget allows
    /// another.
    pub(crate) fn forgetting_alone(&self, state: &State<P>) -> Option<Action<P>> {
        let replica = self.isolation()?.me;
        let place = state.place(replica);
        (place.process.is_some() && place.doubts < self.environment.faults.forgets.into())
            .then_some(Action::Crash { replica, crash: Crash::Forgetful })
    }
}

fn envelope<P: Protocol>(to: ReplicaId, input: Input<P>) -> Option<Envelope<P::Message>> {
    let (from, body) = match input {
        Input::Request { from, request } => (Address::Client(from), Body::Request(request)),
        Input::Message { from, message } => (Address::Replica(from), Body::Message(message)),
        Input::Timeout(_) => return None,
    };
    Some(Envelope { from, to: Address::Replica(to), body })
}
