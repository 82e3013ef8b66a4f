//! Chooses the steps of a long random run.
//!
//! With uniformly chosen steps, a cluster would hardly ever commit anything. So a run mostly delivers messages, its clients follow
//! redirections, and its timers fire when nothing else is left to do. The run consists of *phases*. Each phase has its own rates of
//! faults and its own stalled links, so that quiet periods alternate with bursts of one or two kinds of faults.

use holdfast_cluster::{Address, Body, Crash, NetworkKind, Shared};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, ReplicaSet};
use holdfast_search::walk::Random;
use rustc_hash::FxHashSet;

use crate::model::{Action, Cluster, Envelope, State};

/// Steps of one class are equally likely.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    Work,
    /// Work on a stalled link or disk.
    Stalled,
    Request,
    /// A request of a client that was refused, and backs off.
    LaterRequest,
    Repeat,
    Suspicion,
    Restart,
    Retry,
    GiveUp,
    Tick,
    Crash,
    Loss,
    Duplicate,
    /// A disk is restored from its backup.
    PutBack,
    /// A copy of a disk, or a jump of a clock.
    Accident,
    /// The loss of a message on a stalled link.
    Drop,
}

const CLASSES: usize = Class::Drop as usize + 1;

/// The weight of [`Class::Work`], to which all other weights are relative.
const WORK: usize = 1_000;

/// The number of delivered datagrams that a run at [`Pace::Ticking`] keeps for a second delivery.
const KEPT_DATAGRAMS: usize = 24;

/// What a run assumes about the protocol's timers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    /// Each timeout starts a failover. Timeouts are rare, and the run ends with its clients' requests.
    Patient,
    /// A timer may be a tick, of which an election needs dozens. Timeouts are frequent, and the run goes on while any step is possible.
    Ticking,
}

pub(super) struct Schedule<'a> {
    pace: Pace,
    cluster: &'a Cluster,
    random: Random,
    phase: Phase,
    /// For each client, the replica that it prefers, and whether it backs off.
    clients: Vec<(ReplicaId, bool)>,
    /// The replica that served the last request.
    server: ReplicaId,
    /// How often the cluster was idle since then.
    idle: usize,
    /// The address at which the last step happened.
    last: Option<Address>,
    /// The datagrams that have arrived. They stay in the network, and can arrive again.
    arrived: FxHashSet<Shared<Envelope>>,
    possible: Vec<Action>,
}

#[derive(Default)]
struct Phase {
    steps_left: usize,
    /// The weights of the classes while the cluster has work.
    weights: [usize; CLASSES],
    /// For each replica, the replicas that its messages reach late or not at all. The replica itself stands for its disk.
    stalled: Vec<ReplicaSet>,
    /// How many of eight requests go to a random replica.
    roaming: usize,
}

impl<'a> Schedule<'a> {
    pub(super) fn new(cluster: &'a Cluster, seed: u64, pace: Pace) -> Self {
        Self {
            pace,
            cluster,
            random: Random(!seed),
            phase: Phase::default(),
            clients: vec![(ReplicaId(0), false); cluster.clients.len()],
            server: ReplicaId(0),
            idle: 0,
            last: None,
            arrived: FxHashSet::default(),
            possible: Vec::new(),
        }
    }

    /// The next step, unless the clients are done or the cluster has long stopped serving them.
    pub(super) fn next(&mut self, state: &State) -> Option<Action> {
        let mut clients = self.cluster.clients.iter().zip(&state.clients);
        let is_done = self.idle > 100 || clients.all(|(client, at)| at.next == client.script.len());
        // Each step takes time in proportion to the messages in flight, and datagrams pile up.
        if self.arrived.len() > 150 || is_done && self.pace == Pace::Patient {
            return None;
        }
        if self.pace == Pace::Ticking && !self.arrived.is_empty() {
            self.arrived =
                state.network.iter().filter(|it| self.arrived.contains(*it)).cloned().collect();
        }
        self.possible.clear();
        self.cluster.actions(state, &mut self.possible);
        // A phase may stall every enabled step.
        let action = (0..8).find_map(|attempt| {
            if self.phase.steps_left == 0 || attempt > 0 {
                self.phase = self.draw_phase();
            }
            self.choose(state)
        })?;
        self.phase.steps_left -= 1;
        self.observe(&action);
        Some(action)
    }

    fn draw_phase(&mut self) -> Phase {
        let (all, mut weights) =
            (ReplicaSet::first(self.cluster.protocol.replicas()), [0; CLASSES]);
        let one = if self.random.one_in(2) { self.server } else { self.any_replica() };
        let random = &mut self.random;
        for (class, choices) in [
            (Class::Work, &[WORK][..]),
            (Class::Stalled, &[0, 0, 100]),
            (Class::Request, &[100, 1_000, 3_000]),
            (Class::LaterRequest, &[10]),
            (Class::Repeat, &[2, 10, 50]),
            (Class::Suspicion, &[0, 0, 0, 5, 30]),
            (Class::Restart, &[10, 300, 1_000]),
            (Class::Retry, &[2, 10, 60]),
            (Class::GiveUp, &[0, 0, 3]),
            (Class::Tick, &[0, 10, 40, 150]),
            (Class::Crash, &[0, 0, 0, 10, 30]),
            (Class::Loss, &[0, 0, 0, 20, 100]),
            (Class::Duplicate, &[50, 300]),
            (Class::PutBack, &[0, 0, 20]),
            (Class::Accident, &[0, 5, 60]),
            (Class::Drop, &[0, WORK]),
        ] {
            weights[class as usize] = random.pick(choices);
        }
        if self.pace == Pace::Ticking {
            weights[Class::Suspicion as usize] = random.pick(&[0, 30, 100, 200]);
            weights[Class::GiveUp as usize] = random.pick(&[3, 20, 60]);
            weights[Class::Loss as usize] = random.pick(&[0, 30, 100, 150]);
        }
        let some =
            |random: &mut Random| all.iter().filter(|_| random.one_in(2)).collect::<ReplicaSet>();
        let (shape, half, only) = (random.below(10), some(random), ReplicaSet::EMPTY.with(one));
        let across =
            |side: ReplicaSet, from| if side.contains(from) { all.difference(side) } else { side };
        let stalled = all.iter().map(|from| match shape {
            0 | 1 => across(only, from),
            2 => across(half, from),
            3 => only.without(from),
            4 | 6 => some(random).intersection(some(random)),
            5 if from == one => only,
            _ => ReplicaSet::EMPTY,
        });
        let stalled = stalled.collect();
        Phase {
            steps_left: random.pick(&[5, 15, 30]) * (all.len() + 1),
            weights,
            stalled,
            roaming: random.pick(&[0, 4, 8]),
        }
    }

    fn any_replica(&mut self) -> ReplicaId {
        ReplicaId(self.random.below(self.cluster.protocol.replicas().into()) as u8)
    }

    /// The class of `action`, or `None` for a request to a replica that is down.
    fn class(&self, state: &State, action: &Action) -> Option<Class> {
        let stalls = |from: ReplicaId, to| self.phase.stalled[usize::from(from.0)].contains(to);
        let is_stalled = |it: &Envelope| matches!((it.from, it.to), (Address::Replica(from), Address::Replica(to)) if stalls(from, to));
        Some(match action {
            Action::Deliver(it) if is_stalled(it) => Class::Stalled,
            Action::Flush { replica } if stalls(*replica, *replica) => Class::Stalled,
            Action::Ask { at, .. } | Action::Retry { at, .. }
                if state.place(*at).process.is_none() =>
            {
                return None;
            }
            Action::Deliver(it) if self.arrived.contains(it) => Class::Duplicate,
            Action::Deliver(_) | Action::Flush { .. } | Action::Tell { .. } => Class::Work,
            Action::Ask { client, .. } if self.clients[client.0 as usize].1 => Class::LaterRequest,
            Action::Ask { .. } => Class::Request,
            Action::Retry { .. } => Class::Retry,
            Action::GiveUp { .. } => Class::GiveUp,
            Action::Lose(it)
                if self.pace == Pace::Ticking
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

    /// The weight of a class while nothing happens by itself. The longer that lasts, the more likely are timeouts.
    fn idle_weight(&self, class: Class) -> usize {
        let extra = match class {
            Class::LaterRequest | Class::Repeat | Class::Retry => 300,
            Class::Restart | Class::Tick => 100,
            Class::Suspicion => 50 * self.idle.min(8),
            Class::GiveUp => 3 * self.idle,
            Class::Work
            | Class::Stalled
            | Class::Request
            | Class::Crash
            | Class::Loss
            | Class::Duplicate
            | Class::PutBack
            | Class::Accident
            | Class::Drop => 0,
        };
        self.phase.weights[class as usize] + extra
    }

    fn choose(&mut self, state: &State) -> Option<Action> {
        let classes: Vec<_> = self.possible.iter().map(|it| self.class(state, it)).collect();
        let mut present = [None; CLASSES];
        classes.iter().flatten().for_each(|it| present[*it as usize] = Some(*it));
        let has = |class: Class| present[class as usize].is_some();
        let is_idle = !has(Class::Work) && !has(Class::Request);
        self.idle += usize::from(is_idle);
        let weights = present.map(|class| match class {
            None => 0,
            Some(Class::Request) if !has(Class::Work) => WORK,
            Some(class) if is_idle => self.idle_weight(class),
            Some(class) => self.phase.weights[class as usize],
        });
        let class = present[self.random.weighted(&weights)?];
        let mut candidates: Vec<_> = self
            .possible
            .iter()
            .zip(classes)
            .filter(|(_, it)| *it == class)
            .map(|(it, _)| it)
            .collect();
        // A crash is most harmful directly after a step of the same replica.
        let (stays, is_aimed) = (self.random.below(8) >= self.phase.roaming, self.random.one_in(2));
        let is_preferred = |action: &&Action| {
            if let Action::Ask { client, at } | Action::Retry { client, at } = action {
                stays && self.clients[client.0 as usize].0 == *at
            } else {
                is_aimed && class == Some(Class::Crash) && action.place() == self.last
            }
        };
        if candidates.iter().any(is_preferred) {
            candidates.retain(is_preferred);
        }
        Some(self.random.pick(&candidates).clone())
    }

    fn observe(&mut self, action: &Action) {
        self.last = action.place();
        if let Action::Retry { client, .. } | Action::GiveUp { client } = action {
            self.clients[client.0 as usize].0 =
                if self.random.one_in(2) { self.server } else { self.any_replica() };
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
        self.clients[client.0 as usize] = match reply.outcome {
            Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) if leader != from => {
                (leader, self.idle > 0)
            }
            Outcome::Refused(refusal) if !refusal.is_final() => (self.any_replica(), true),
            _ => {
                (self.server, self.idle) = (from, 0);
                self.clients.iter_mut().for_each(|(_, backs_off)| *backs_off = false);
                (from, false)
            }
        };
    }
}
