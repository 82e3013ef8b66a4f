//! Computes the actions that are enabled in a state, which are the steps that the cluster can take
//! next.

use crate::{
    Action, Address, At, Cluster, Crash, CrashPoints, Envelope, LostBy, State, Step, Stimulus,
};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet, Timestamp};

/// Limit of effects in one step, where crashes are tried after each of them.
pub(crate) const MOST_EFFECTS: u8 = 16;

/// The list of [`Cluster::actions`].
#[must_use]
pub fn possible<P: Protocol>(cluster: &Cluster<P>, state: &State<P>) -> Vec<Action<P>> {
    let mut actions = Vec::new();
    cluster.actions(state, &mut actions);
    actions
}

impl<P: Protocol> Cluster<P> {
    /// Every action that may be possible in `state`, in a fixed order. Some change nothing.
    pub fn actions(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        if state.panicked.is_some() || !self.is_within_bounds(state) {
            return;
        }
        self.client_actions(state, actions);
        let first_delivery = actions.len();
        self.deliveries(state, actions);
        if self.inputs_from_peers(state, actions) {
            // The order of a network, which the search knows.
            actions[first_delivery..].sort_by_key(|it| it.arriving().map(|sent| sent.from));
        }
        self.losses(state, LostBy::Network, actions);
        self.timeouts(state, actions);
        self.crashes(state, actions);
        actions.extend(self.forgetting_alone(state));
        for replica in self.replicas().filter(|id| !self.is_peer(*id)) {
            if self.can_restart(state, replica) {
                actions.push(Action::Restart { replica });
            }
            if self.can_flush(state, replica) {
                actions.push(Action::Flush { replica });
            }
            if self.can_copy(state, replica) {
                actions.push(Action::Copy { replica });
            }
            if self.can_set_clock(state, replica) {
                actions.push(Action::SetClock { replica });
            }
        }
        if state.budget.ticks > 0 {
            let clocks: Vec<_> = state.places.iter().map(|place| place.clock).collect();
            actions.extend(self.ticking(&clocks).map(|clocks| Action::Tick { clocks }));
        }
        if state.partitioned {
            actions.push(Action::Heal);
        } else if state.budget.partitions > 0 {
            actions.push(Action::Cut);
        }
        self.stability(state, actions);
        self.losses(state, LostBy::Crash, actions);
    }

    fn client_actions(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        for (index, (client, at)) in self.clients.iter().zip(&state.clients).enumerate() {
            let id = ClientId(index as u64);
            match client.script.get(at.next) {
                Some(step @ (Step::Ask(_, whom) | Step::OneOf(_, whom) | Step::Next(_, whom)))
                    if at.waiting.is_none() =>
                {
                    for choice in 0..step.asks().len().max(1) as u8 {
                        self.for_each_asked(*whom, |at| {
                            actions.push(Action::Ask { client: id, at, choice });
                        });
                    }
                }
                Some(Step::Ask(_, whom) | Step::OneOf(_, whom) | Step::Next(_, whom)) => {
                    if state.budget.retries > 0 {
                        self.for_each_asked(*whom, |at| {
                            actions.push(Action::Retry { client: id, at });
                        });
                    }
                    if state.budget.give_ups > 0 {
                        actions.push(Action::GiveUp { client: id });
                    }
                }
                Some(Step::Tell(_)) => actions.push(Action::Tell { client: id }),
                Some(Step::HearFrom(_)) | None => {}
            }
        }
    }

    fn for_each_asked(&self, whom: At, mut ask: impl FnMut(ReplicaId)) {
        match whom {
            At::Replica(replica) => ask(ReplicaId(replica)),
            At::Any => self
                .replicas()
                .filter(|replica| !self.environment.spared.contains(*replica))
                .for_each(ask),
        }
    }

    fn deliveries(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        for envelope in state.network.deliverable(self.environment.network) {
            if self.can_arrive(state, envelope) {
                actions.push(Action::Deliver(envelope.clone()));
            }
        }
    }

    /// Whether the link of a message is up and its receiver runs.
    fn can_arrive(&self, state: &State<P>, envelope: &Envelope<P::Message>) -> bool {
        let Address::Replica(to) = envelope.to else { return true };
        let is_cut = |from| {
            self.environment.cut.contain(from, to)
                || (state.partitioned && self.environment.partition.contain(from, to))
        };
        state.place(to).process.is_some()
            && !matches!(envelope.from, Address::Replica(from) if is_cut(from))
    }

    fn timeouts(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        for replica in self.replicas() {
            let Some(process) = &state.place(replica).process else { continue };
            for timer in process.timers.iter().copied() {
                let left = match self.protocol.purpose(timer) {
                    Purpose::Progress => state.budget.repeats,
                    Purpose::Suspicion if self.environment.suspecting.contains(replica) => {
                        state.budget.suspicions
                    }
                    Purpose::Suspicion => 0,
                };
                if left > 0 {
                    actions.push(Action::Fire { replica, timer });
                }
            }
        }
    }

    fn crashes(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        let mut budget = state.budget;
        for crash in Crash::ANYTIME {
            if crash.budget(&mut budget).is_some_and(|left| *left == 0) {
                continue;
            }
            for replica in self.replicas() {
                if self.can_crash(state, replica) {
                    actions.push(Action::Crash { replica, crash });
                }
            }
            if self.environment.crash_points == CrashPoints::BetweenEffects {
                self.crashes_during_steps(state, crash, actions);
            }
        }
        for replica in self.replicas().filter(|_| !state.stable) {
            let disk = &state.place(replica).disk;
            if disk.copied.is_some() && self.can_crash(state, replica) {
                actions.push(Action::Crash { replica, crash: Crash::Forgetful });
            }
        }
    }

    fn crashes_during_steps(&self, state: &State<P>, crash: Crash, actions: &mut Vec<Action<P>>) {
        let mut steps = Vec::new();
        self.deliveries(state, &mut steps);
        self.timeouts(state, &mut steps);
        for step in steps {
            let Some(Address::Replica(replica)) = step.place() else { continue };
            let stimulus = match step {
                Action::Deliver(envelope) => Stimulus::Deliver(envelope),
                Action::Fire { replica, timer } => Stimulus::Fire { replica, timer },
                _ => unreachable!("only messages and timers cause steps"),
            };
            if self.can_crash(state, replica) {
                actions.extend((0..MOST_EFFECTS).map(|effects| Action::CrashDuring {
                    stimulus: stimulus.clone(),
                    effects,
                    crash,
                }));
            }
        }
    }

    fn can_crash(&self, state: &State<P>, replica: ReplicaId) -> bool {
        state.place(replica).process.is_some() && !self.environment.spared.contains(replica)
    }

    fn can_restart(&self, state: &State<P>, replica: ReplicaId) -> bool {
        let place = state.place(replica);
        place.process.is_none() && !place.is_gone && !self.environment.down.contains(replica)
    }

    /// Whether a disk may return to what is now synced on it. One earlier state is enough: each of
    /// them is copied on some path.
    fn can_copy(&self, state: &State<P>, replica: ReplicaId) -> bool {
        let disk = &state.place(replica).disk;
        state.budget.forgets > 0
            && disk.synced.is_some()
            && disk.copied.is_none()
            && self.isolation().is_none()
            && !self.environment.spared.contains(replica)
    }

    /// Whether a clock may be set: never to a time before the beginning.
    fn can_set_clock(&self, state: &State<P>, replica: ReplicaId) -> bool {
        let place = state.place(replica);
        state.budget.clock_jumps > 0
            && !self.environment.spared.contains(replica)
            && (place.process.is_some() || self.can_restart(state, replica))
            && place.reading().0.checked_add_signed(self.environment.jump_ticks).is_some()
    }

    /// The sets of clocks that may advance. Clocks that never differ advance together; others one
    /// by one, within the skew.
    pub fn ticking(&self, clocks: &[Timestamp]) -> impl Iterator<Item = ReplicaSet> {
        let skew = self.environment.clock_skew;
        let together = (skew == 0).then(|| self.replicas().collect());
        let slowest = clocks.iter().min().copied().unwrap_or_default();
        let within = move |clock: &Timestamp| skew > 0 && *clock < slowest.plus(skew);
        let alone = self.replicas().zip(clocks).filter(move |(_, clock)| within(clock));
        together.into_iter().chain(alone.map(|(replica, _)| ReplicaSet::EMPTY.with(replica)))
    }
}
