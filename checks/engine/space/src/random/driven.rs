//! Lets the random runner drive the cluster model. This module classifies the model's actions, and
//! makes clients behave as real ones do: they follow redirections, and back off after a refusal.

use std::ops::ControlFlow;

use holdfast_cluster::{Address, Body, Crash, FaultBudget, NetworkKind, Shared};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{ClientId, Outcome, Refusal, ReplicaId};
use holdfast_search::walk::Random;
use rustc_hash::FxHashSet;

use super::swarm::{Class, Order, Pace, Swarm, System};
use crate::action::next_state;
use crate::model::{Action, Cluster, Envelope, State};

/// The number of delivered datagrams that a stormy run keeps for a second delivery.
const KEPT_DATAGRAMS: usize = 24;

/// Each step takes time in proportion to the messages in flight. So a run ends when this many
/// delivered datagrams have piled up.
const MOST_DATAGRAMS: usize = 150;

/// How many steps a stormy run may try for each that it takes.
const ATTEMPTS: usize = 6;

/// A patient run ends if the cluster is idle this often without serving a request.
const LONGEST_OUTAGE: usize = 100;

/// Sees the first state of a run and the state after each step, with the steps so far. It can end
/// the run.
pub(super) type Observer<'a> = &'a mut dyn FnMut(&State, &[Action]) -> ControlFlow<()>;

/// Takes the run of `seed`, with up to `longest` steps. Returns its last state and its steps.
pub(super) fn run(
    cluster: &Cluster,
    (seed, pace): (u64, Pace),
    longest: usize,
    observe: Observer<'_>,
) -> (State, Vec<Action>) {
    let state = cluster.initial_state();
    let mut run = Driven {
        cluster,
        is_stopped: observe(&state, &[]).is_break(),
        observe,
        longest,
        state,
        steps: Vec::new(),
        clients: vec![Habit::NEW; cluster.clients.len()],
        last: None,
        arrived: FxHashSet::default(),
        sent: Vec::new(),
        possible: Vec::new(),
    };
    let attempts = if pace == Pace::Stormy { longest.saturating_mul(ATTEMPTS) } else { longest };
    Swarm::new(Random(!seed), pace, cluster.protocol.replicas()).run(&mut run, attempts);
    (run.state, run.steps)
}

struct Driven<'a> {
    cluster: &'a Cluster,
    observe: Observer<'a>,
    is_stopped: bool,
    longest: usize,
    state: State,
    steps: Vec<Action>,
    clients: Vec<Habit>,
    /// The address at which the last step happened.
    last: Option<Address>,
    /// The messages that have arrived and are still in the network, as datagrams are. They can
    /// arrive again.
    arrived: FxHashSet<Shared<Envelope>>,
    /// In a stormy run, each message in flight with the step by which it had been sent. There are
    /// too few for a hash table to pay.
    sent: Vec<(Shared<Envelope>, usize)>,
    possible: Vec<(Action, Class)>,
}

/// What a client has learnt from its last request.
#[derive(Clone, Copy)]
struct Habit {
    prefers: ReplicaId,
    backs_off: bool,
    /// Whether no answer can be expected, because the replica has sent nothing in reaction.
    is_ignored: bool,
}

impl Habit {
    const NEW: Self = Self { prefers: ReplicaId(0), backs_off: false, is_ignored: false };
}

impl System for Driven<'_> {
    fn is_over(&self, swarm: &Swarm) -> bool {
        let mut clients = self.cluster.clients.iter().zip(&self.state.clients);
        let is_done = swarm.pace == Pace::Patient
            && (swarm.idle > LONGEST_OUTAGE || clients.all(|(it, at)| at.next == it.script.len()));
        is_done
            || self.is_stopped
            || self.steps.len() == self.longest
            || self.arrived.len() > MOST_DATAGRAMS
    }

    fn classes(&mut self, swarm: &mut Swarm) -> Vec<Class> {
        let mut actions = Vec::new();
        self.cluster.actions(&self.state, &mut actions);
        let classified = |action| self.class(&action, swarm).map(|class| (action, class));
        self.possible = actions.into_iter().filter_map(classified).collect();
        self.possible.iter().map(|(_, class)| *class).collect()
    }

    fn take(&mut self, class: Class, swarm: &mut Swarm) {
        let is_stormy = swarm.pace == Pace::Stormy;
        if is_stormy {
            self.note_network();
        }
        let action = self.choose(class, swarm);
        self.last = action.place();
        self.learn(&action, swarm);
        if let Action::Lose(lost) = &action
            && is_stormy
            && self.needs_no_losses()
        {
            self.arrived.remove(lost);
            return self.state.network.forget(|it| *it == **lost);
        }
        let next = next_state(self.cluster, &self.state, &action);
        if is_stormy {
            self.note_reaction(&action, next.as_ref(), swarm);
        }
        if let (None, Action::Deliver(ignored)) = (&next, &action) {
            self.arrived.insert(ignored.clone());
        }
        if let Some(mut next) = next {
            // A search gives up the replica that has taken a wrong step. A run goes on with it.
            for place in &mut next.places {
                place.is_gone &= place.process.is_none();
            }
            self.state = next;
            self.steps.push(action);
            self.is_stopped = (self.observe)(&self.state, &self.steps).is_break();
        }
    }
}

impl Driven<'_> {
    /// Whether a loss needs no step, because the message may just as well stay in flight for ever.
    fn needs_no_losses(&self) -> bool {
        let environment = &self.cluster.environment;
        environment.faults.losses == FaultBudget::UNLIMITED
            && environment.network != NetworkKind::Fifo
    }

    fn habit(&mut self, client: ClientId) -> &mut Habit {
        &mut self.clients[client.0 as usize]
    }

    /// The class of `action`, or `None` for a request to a replica that is down.
    fn class(&self, action: &Action, swarm: &Swarm) -> Option<Class> {
        let is_stalled = |it: &Envelope| matches!((it.from, it.to), (Address::Replica(from), Address::Replica(to)) if swarm.stalls(from, to));
        let habit = |client: &ClientId| self.clients[client.0 as usize];
        Some(match action {
            Action::Deliver(it) if is_stalled(it) => Class::Stalled,
            Action::Flush { replica } if swarm.stalls(*replica, *replica) => Class::Stalled,
            Action::Ask { at, .. } | Action::Retry { at, .. }
                if self.state.place(*at).process.is_none() =>
            {
                return None;
            }
            Action::Deliver(it) if self.arrived.contains(it) => Class::Duplicate,
            Action::Deliver(_) | Action::Flush { .. } | Action::Tell { .. } => Class::Work,
            Action::Ask { client, .. } if habit(client).backs_off => Class::LaterRequest,
            Action::Ask { .. } => Class::Request,
            Action::Retry { .. } => Class::Retry,
            Action::GiveUp { client } if habit(client).is_ignored => Class::Work,
            Action::GiveUp { .. } => Class::GiveUp,
            Action::Lose(it)
                if swarm.pace == Pace::Stormy
                    && self.arrived.len() > KEPT_DATAGRAMS
                    && self.arrived.contains(it) =>
            {
                Class::Work
            }
            Action::Lose(it) if is_stalled(it) => Class::Drop,
            Action::Lose(_) => Class::Loss,
            Action::Fire { timer, .. } => match self.cluster.protocol.purpose(*timer) {
                Purpose::Progress => Class::Repeat,
                Purpose::Suspicion => Class::Suspicion,
            },
            Action::Crash { crash: Crash::Forgetful, .. } => Class::PutBack,
            Action::Crash { .. } | Action::CrashDuring { .. } => Class::Crash,
            Action::Restart { .. } | Action::Heal => Class::Restart,
            Action::Tick { .. } => Class::Tick,
            Action::Copy { .. } | Action::SetClock { .. } | Action::Cut | Action::Stabilize => {
                Class::Accident
            }
        })
    }

    fn choose(&self, class: Class, swarm: &mut Swarm) -> Action {
        let of_class = self.possible.iter().filter(|(_, it)| *it == class);
        let mut candidates: Vec<_> = of_class.map(|(action, _)| action).collect();
        let (stays, is_aimed) = (swarm.stays(), swarm.random.one_in(2));
        let may_win = swarm.pace == Pace::Stormy && !swarm.random.one_in(4);
        let sent = |it: &&Action| it.arriving().map_or(self.steps.len(), |it| self.sent_by(it));
        let turn = match swarm.order() {
            Order::Oldest if class == Class::Work => candidates.iter().map(sent).min(),
            Order::Newest if class == Class::Work => candidates.iter().map(sent).max(),
            Order::Any | Order::Oldest | Order::Newest => None,
        };
        let is_preferred = |action: &&Action| match (class, action) {
            (_, Action::Ask { client, at, .. } | Action::Retry { client, at }) => {
                stays && self.clients[client.0 as usize].prefers == *at
            }
            // A crash is most harmful directly after a step of the same replica.
            (Class::Crash, _) => is_aimed && action.place() == self.last,
            (Class::Suspicion, Action::Fire { replica, .. }) => {
                may_win && swarm.reaches_majority(*replica)
            }
            _ => turn.is_some_and(|turn| sent(action) == turn),
        };
        if candidates.iter().any(is_preferred) {
            candidates.retain(is_preferred);
        }
        swarm.random.pick(&candidates).clone()
    }

    /// Updates the habits of clients.
    fn learn(&mut self, action: &Action, swarm: &mut Swarm) {
        if let Action::Retry { client, .. } | Action::GiveUp { client } = action {
            let prefers = if swarm.random.one_in(2) { swarm.server } else { swarm.any_replica() };
            *self.habit(*client) = Habit { prefers, is_ignored: false, ..*self.habit(*client) };
        }
        let Action::Deliver(envelope) = action else { return };
        if self.cluster.environment.network == NetworkKind::Datagram {
            self.arrived.insert(envelope.clone());
        }
        let (Address::Replica(from), Address::Client(client), Body::Reply(reply)) =
            (envelope.from, envelope.to, &envelope.body)
        else {
            return;
        };
        let (prefers, backs_off) = match reply.outcome {
            Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) if leader != from => {
                (leader, swarm.idle > 0)
            }
            Outcome::Refused(refusal) if !refusal.is_final() => (swarm.any_replica(), true),
            _ => {
                swarm.served_by(from);
                self.clients.iter_mut().for_each(|it| it.backs_off = false);
                (from, false)
            }
        };
        *self.habit(client) = Habit { prefers, backs_off, is_ignored: false };
    }

    fn sent_by(&self, message: &Shared<Envelope>) -> usize {
        self.sent.iter().find(|(it, _)| it == message).map_or(self.steps.len(), |(_, step)| *step)
    }

    /// Dates the new messages, and forgets those that have left the network.
    fn note_network(&mut self) {
        self.sent = self.state.network.iter().map(|it| (it.clone(), self.sent_by(it))).collect();
        self.arrived.retain(|it| self.sent.iter().any(|(sent, _)| sent == it));
    }

    /// Many libraries neither refuse nor redirect a request that they cannot serve. So a replica
    /// counts as the server if it sends anything in reaction, and otherwise the client soon gives
    /// up.
    fn note_reaction(&mut self, action: &Action, next: Option<&State>, swarm: &mut Swarm) {
        let Action::Deliver(request) = action else { return };
        let (Address::Client(client), Address::Replica(to)) = (request.from, request.to) else {
            return;
        };
        let sent = |it: &State| it.network.iter().filter(|it| it.from == request.to).count();
        let reacts = next.is_some_and(|next| sent(next) > sent(&self.state));
        self.habit(client).is_ignored = !reacts;
        if reacts {
            swarm.server = to;
        }
    }
}
