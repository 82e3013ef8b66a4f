//! Runs a cluster through one fixed order of steps (an *orderly run*). Such a run ignores the
//! scenario's limits on faults.
//!
//! Every message arrives before the next timer fires, unless its link is cut. Orderly runs are used
//! to prepare the initial state of a search, and to check progress after the last fault.

use std::sync::Arc;

use crate::model::recording::{Event, Recording};
use crate::model::replica_step::Extent;
use crate::{
    Action, Address, Body, Cluster, Crash, CrashPoints, Envelope, Environment, FaultBudget,
    Network, NetworkKind, Place, Shared, State, View,
};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{
    ClientId, Operation, Outcome, ReplicaId, ReplicaSet, Request, RequestId, RequestOptions, Token,
};

/// The number of deliveries after which replicas that still answer each other are taken to do so
/// for ever.
const MOST_DELIVERIES: usize = 10_000;

const LIVELOCK: &str = "replicas exchange messages without end";

/// A cluster in an orderly run. Its steps are those of the cluster.
#[derive(Clone)]
pub(crate) struct FixedOrderRun<P: Protocol> {
    cluster: Cluster<P>,
    /// The state, without clients.
    pub(crate) state: State<P>,
    /// For each replica, those that its messages do not reach.
    unreached: Vec<ReplicaSet>,
    /// The links whose messages do not arrive in this run, and those messages.
    slow: Vec<(Address, Address)>,
    pub(crate) delayed: Vec<Shared<Envelope<P::Message>>>,
    /// Whether a crash closes connections in the cluster's own environment.
    closes: bool,
    /// The terms of this run's requests.
    pub(crate) terms: RequestOptions,
    /// Their session token.
    pub(crate) token: Token,
    /// The request that is awaited, and its answer.
    awaited: Option<(ClientId, RequestId, Option<Outcome>)>,
    /// The steps so far, if they are recorded.
    pub(crate) recording: Option<Recording<P>>,
}

/// The part of a [`FixedOrderRun`] that its steps change, if no link is slow.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct RunState<P: Protocol> {
    pub(crate) places: Vec<Place<P>>,
    network: Network<P::Message>,
    panicked: Option<Arc<str>>,
    unreached: Vec<ReplicaSet>,
    terms: RequestOptions,
    token: Token,
    awaited: Option<(ClientId, RequestId, Option<Outcome>)>,
}

impl<P: Protocol> RunState<P> {
    /// See [`FixedOrderRun::answer`].
    pub(crate) fn answer(&self) -> Option<&Outcome> {
        self.awaited.as_ref()?.2.as_ref()
    }
}

impl<P: Protocol> FixedOrderRun<P> {
    /// The run from `state`. All links work, and the messages in flight are lost. The notices of
    /// disks do not cross the network, so they still arrive.
    pub(crate) fn new(cluster: &Cluster<P>, mut state: State<P>) -> Self {
        let places = std::mem::take(&mut state.places);
        Self::with_places(cluster, &state, places)
    }

    /// The same, with `places` instead of those of `state`.
    pub(crate) fn with_places(
        cluster: &Cluster<P>,
        state: &State<P>,
        places: Vec<Place<P>>,
    ) -> Self {
        let mut network = state.network.clone();
        network.forget(|it| !it.is_notice());
        let environment = Environment {
            network: NetworkKind::Fifo,
            crash_points: CrashPoints::BetweenSteps,
            ..cluster.environment
        };
        let protocol = cluster.protocol.clone();
        // The clients take no steps, but their preparation determines the wall clocks.
        let (clients, stop) = (cluster.clients, cluster.stop.clone());
        let (repeats, suspicions) = (FaultBudget::UNLIMITED, FaultBudget::UNLIMITED);
        Self {
            slow: Vec::new(),
            delayed: Vec::new(),
            closes: cluster.closes_connections(Crash::Clean),
            unreached: vec![ReplicaSet::EMPTY; places.len()],
            cluster: Cluster { protocol, environment, clients, properties: Vec::new(), stop },
            state: State {
                places,
                network,
                history: state.history.clone(),
                panicked: state.panicked.clone(),
                clients: Vec::new(),
                partitioned: false,
                stable: false,
                broken: 0,
                budget: FaultBudget { repeats, suspicions, ..FaultBudget::NONE },
            },
            terms: RequestOptions::default(),
            token: Token::default(),
            awaited: None,
            recording: None,
        }
    }

    /// Everything that the rest of this run depends on, besides its cluster and the history.
    pub(crate) fn saved(&self) -> RunState<P> {
        // No field is skipped with `..`, so that a new one cannot be missed in the key of a cache.
        let Self {
            cluster: _,
            closes: _,
            recording: _,
            slow,
            delayed: _,
            state,
            unreached,
            terms,
            token,
            awaited,
        } = self;
        let State {
            places,
            network,
            panicked,
            clients: _,
            history: _,
            budget: _,
            partitioned: _,
            stable: _,
            broken: _,
        } = state;
        assert!(slow.is_empty(), "only a preparation delays messages");
        RunState {
            places: places.clone(),
            network: network.clone(),
            panicked: panicked.clone(),
            unreached: unreached.clone(),
            terms: terms.clone(),
            token: *token,
            awaited: awaited.clone(),
        }
    }

    /// Continues a run that began in a state of `cluster` with the same history as `origin`.
    pub(crate) fn resumed(cluster: &Cluster<P>, origin: &State<P>, saved: RunState<P>) -> Self {
        let RunState { places, network, panicked, unreached, terms, token, awaited } = saved;
        let run = Self::with_places(cluster, origin, places);
        let state = State { network, panicked, ..run.state };
        Self { state, unreached, terms, token, awaited, ..run }
    }

    /// Notes the event that has led to the present state.
    pub(crate) fn record(&mut self, event: impl FnOnce() -> Event<P>) {
        let has_ended = |it: &Recording<P>| it.last().is_some_and(|it| it.1.panicked.is_some());
        let is_idle = self.state.panicked.is_some();
        if let Some(recording) = self.recording.as_mut().filter(|it| !(is_idle && has_ended(it))) {
            recording.push(Arc::new((event(), self.state.clone())));
        }
    }

    pub(crate) const fn view(&self) -> View<'_, P> {
        View::new(&self.cluster, &self.state)
    }

    pub(crate) fn running(&self) -> ReplicaSet {
        self.cluster.replicas().filter(|id| self.state.place(*id).process.is_some()).collect()
    }

    /// From now on, exactly the links for which `is_cut` holds are cut.
    pub(crate) fn cut(&mut self, is_cut: impl Fn(ReplicaId, ReplicaId) -> bool) {
        let ids = || self.cluster.replicas();
        let unreached = ids().map(|from| ids().filter(|to| is_cut(from, *to)).collect()).collect();
        if self.unreached != unreached {
            self.record(|| Event::Cut(Vec::clone(&unreached)));
            self.unreached = unreached;
        }
    }

    pub(crate) fn delay(&mut self, from: ReplicaId, to: ReplicaId) {
        self.slow.push((Address::Replica(from), Address::Replica(to)));
    }

    /// The running replicas that `replica` exchanges messages with, itself included.
    pub(crate) fn side_of(&self, replica: ReplicaId) -> ReplicaSet {
        let is_linked =
            |other: &ReplicaId| self.reaches(replica, *other) && self.reaches(*other, replica);
        self.running().iter().filter(is_linked).collect()
    }

    /// The running replicas whose messages arrive at `replica`.
    pub(crate) fn heard_by(&self, replica: ReplicaId) -> ReplicaSet {
        self.running().iter().filter(|other| self.reaches(*other, replica)).collect()
    }

    fn reaches(&self, from: ReplicaId, to: ReplicaId) -> bool {
        !self.unreached[usize::from(from.0)].contains(to)
    }

    pub(crate) fn crash(&mut self, replica: ReplicaId, crash: Crash) {
        if self.state.place(replica).process.is_some() {
            self.cluster.go_down(&mut self.state, replica, crash);
        }
        if self.closes {
            self.delayed.retain(|envelope| envelope.to != Address::Replica(replica));
        }
    }

    /// Starts the replicas that are down, except `staying_down` and those that are gone.
    pub(crate) fn restart(&mut self, staying_down: ReplicaSet) {
        for replica in self.cluster.replicas().filter(|id| !staying_down.contains(*id)) {
            let place = self.state.place(replica);
            if place.process.is_none() && !place.is_gone {
                self.cluster.start(&mut self.state, replica);
                self.record(|| Event::Act(Action::Restart { replica }));
            }
        }
        self.drain();
    }

    /// Sends each running replica the notice of what its disk has synced, whether or not it has had
    /// that notice before.
    pub(crate) fn repeat_notices(&mut self) {
        self.state.network = Network::empty();
        let notices = self.cluster.replicas().filter_map(|id| self.cluster.notice(&self.state, id));
        let notices = Vec::from_iter(notices);
        self.cluster.send(&mut self.state, notices);
    }

    /// Advances all clocks by one tick.
    pub(crate) fn tick(&mut self) {
        self.wait(1);
    }

    pub(crate) fn wait(&mut self, ticks: u64) {
        for place in &mut self.state.places {
            place.clock = place.clock.plus(ticks);
        }
        self.record(|| Event::Wait(ticks));
    }

    /// The armed timers with this purpose, by replica.
    pub(crate) fn armed(&self, purpose: Purpose) -> Vec<(ReplicaId, P::Timer)> {
        let view = self.view();
        let timers =
            view.ids().flat_map(|id| view.timers(id).iter().map(move |timer| (id, *timer)));
        timers.filter(|(_, timer)| self.cluster.protocol.purpose(*timer) == purpose).collect()
    }

    pub(crate) fn fire(&mut self, replica: ReplicaId, timer: P::Timer) {
        self.cluster.fire(&mut self.state, replica, timer, Extent::Whole);
        self.record(|| Event::Act(Action::Fire { replica, timer }));
        self.drain();
    }

    /// Fires each timer that repeats messages, once.
    pub(crate) fn repeat(&mut self) {
        for (replica, timer) in self.armed(Purpose::Progress) {
            self.fire(replica, timer);
        }
    }

    /// Sends a request to the replica `at`. Returns its answer, if one has come when no message is
    /// in flight any more.
    pub(crate) fn ask(
        &mut self,
        (client, id): (ClientId, RequestId),
        operation: Operation,
        at: ReplicaId,
    ) -> Option<Outcome> {
        self.awaited = Some((client, id, None));
        let request = Request { id, token: self.token, operation, terms: self.terms.clone() };
        let (from, to) = (Address::Client(client), Address::Replica(at));
        let envelope = Shared::new(Envelope { from, to, body: Body::Request(request) });
        self.cluster.send(&mut self.state, [envelope.clone()]);
        self.record(|| Event::Ask(envelope));
        self.drain();
        self.answer()
    }

    /// The answer to the last request, if one has come by now.
    pub(crate) fn answer(&self) -> Option<Outcome> {
        self.awaited.as_ref().and_then(|(.., outcome)| outcome.clone())
    }

    /// Delivers messages and syncs disks until neither is left, or a handler panics.
    pub(crate) fn drain(&mut self) {
        for _ in 0..MOST_DELIVERIES {
            if self.state.panicked.is_some() {
                return;
            }
            let next = self.state.network.iter().next().cloned();
            match (next, self.unsynced()) {
                (Some(envelope), _) => self.deliver(&envelope),
                (None, Some(replica)) => {
                    self.cluster.flush(&mut self.state, replica);
                    self.record(|| Event::Act(Action::Flush { replica }));
                }
                (None, None) => return,
            }
        }
        self.state.panicked = Some(LIVELOCK.into());
        self.record(|| Event::Livelock);
    }

    /// Loses the messages that replicas exchange without end, so that the run can go on.
    pub(crate) fn end_livelock(&mut self) {
        if self.state.panicked.take_if(|it| **it == *LIVELOCK).is_some() {
            self.state.network = Network::empty();
        }
    }

    fn unsynced(&self) -> Option<ReplicaId> {
        let places = self.cluster.replicas().zip(&self.state.places);
        places
            .into_iter()
            .find(|(_, place)| place.disk.written != place.disk.synced)
            .map(|(id, _)| id)
    }

    fn deliver(&mut self, envelope: &Shared<Envelope<P::Message>>) {
        match (envelope.from, envelope.to, &envelope.body) {
            (Address::Replica(from), Address::Replica(to), _) if !self.reaches(from, to) => {}
            (from, to, _) if self.slow.contains(&(from, to)) => self.delayed.push(envelope.clone()),
            (_, Address::Replica(_), _) => {
                self.cluster.deliver(&mut self.state, envelope, Extent::Whole);
                return self.record(|| Event::Act(Action::Deliver(envelope.clone())));
            }
            (_, Address::Client(to), Body::Reply(reply)) => {
                if let Some((client, request, outcome)) = &mut self.awaited
                    && (*client, *request) == (to, reply.request)
                {
                    *outcome = Some(reply.outcome.clone());
                    self.record(|| Event::Act(Action::Deliver(envelope.clone())));
                }
            }
            (_, Address::Client(_), Body::Request(_) | Body::Message(_)) => {}
        }
        self.state.network.deliver(NetworkKind::Fifo, envelope);
    }
}

/// Whether a request with this outcome has succeeded.
pub(crate) const fn is_success(outcome: &Outcome) -> bool {
    !matches!(outcome, Outcome::Refused(_) | Outcome::Indeterminate)
}
