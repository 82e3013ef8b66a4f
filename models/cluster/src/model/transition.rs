//! The transition function of the cluster, which computes the state after each action.
//!
//! A step that violates a transition property leads to a separate state, which records the
//! violation in `State::broken`. The search evaluates properties only on states, and this lets it
//! check properties of steps, too.

use crate::faults::budget::spend;
use crate::model::clocks::initial_clocks;
use crate::model::replica_step::Extent;
use crate::model::state::ACTED_ON_OBSOLETE;
use crate::{
    Action, Address, Body, ClientState, Cluster, Environment, Judge, Network, Place, Shared, Stage,
    State, Stimulus, View,
};
use holdfast_contract::protocol::Protocol;
use holdfast_reference::consistency::History;

impl<P: Protocol> Cluster<P> {
    /// The first state: every replica started, the preparation done, no other request sent.
    #[must_use]
    pub fn initial_state(&self) -> State<P> {
        self.prepared(|_, _, _| {}).0
    }

    /// The first state, if every request of the preparation that has to succeed does, or a handler
    /// panics.
    #[must_use]
    pub fn prepared_state(&self) -> Option<State<P>> {
        let (state, is_complete) = self.prepared(|_, _, _| {});
        (is_complete || state.panicked.is_some()).then_some(state)
    }

    /// The first state, and whether the preparation is complete. `passed` gets each stage with the
    /// states around it.
    pub(crate) fn prepared(
        &self,
        passed: impl FnMut(Stage, &State<P>, &State<P>),
    ) -> (State<P>, bool) {
        let mut state = State {
            places: vec![Place::blank(); usize::from(self.protocol.replicas())],
            network: Network::empty(),
            clients: vec![ClientState::default(); self.clients.len()],
            history: Shared::new(History::new(self.clients.len())),
            budget: self.environment.faults,
            partitioned: false,
            stable: false,
            broken: 0,
            panicked: None,
        };
        if let Some(times) = initial_clocks(self.clients) {
            state.places.iter_mut().zip(times).for_each(|(place, time)| place.set_by = *time);
            state.history = Shared::new(History::detailed(self.clients.len()));
        }
        for replica in self.replicas().filter(|id| !self.is_peer(*id)) {
            self.start(&mut state, replica);
        }
        let is_complete = self.prepare(&mut state, passed);
        for replica in self.replicas().filter(|id| self.environment.down.contains(*id)) {
            state.place_mut(replica).process = None;
        }
        for client in 0..self.clients.len() {
            self.skip_finished_steps(&mut state, client);
        }
        state.broken |= self.settle(&mut state);
        (state, is_complete)
    }

    /// The state after `action`; `None` if it changes nothing.
    #[must_use]
    pub fn next_state(&self, before: &State<P>, action: &Action<P>) -> Option<State<P>> {
        let mut state = self.take(before, action)?;
        // A step that panicked is judged by the panic alone.
        let broken = || self.broken_between(&View::new(self, before), &View::new(self, &state));
        state.broken = if state.panicked.is_none() { broken() | state.broken } else { 0 };
        Some(state)
    }

    /// Whether `action` changes anything. It evaluates no transition property, so that those can
    /// ask whether the cluster is quiescent.
    pub(crate) fn has_effect(&self, state: &State<P>, action: &Action<P>) -> bool {
        self.take(state, action).is_some()
    }

    /// The state after `action`, if it has an effect. Only the built-in properties are evaluated.
    fn take(&self, before: &State<P>, action: &Action<P>) -> Option<State<P>> {
        let mut state = State { broken: 0, ..before.clone() };
        if let Action::Crash { crash, .. } | Action::CrashDuring { crash, .. } = action
            && let Some(left) = crash.budget(&mut state.budget)
        {
            spend(left);
        }
        let mut happened = true;
        match action {
            Action::Ask { client, at, choice } => {
                happened = self.ask(&mut state, *client, *at, *choice)
            }
            Action::Tell { client } => happened = self.tell(&mut state, *client),
            Action::Retry { client, at } => happened = self.retry(&mut state, *client, *at),
            Action::GiveUp { client } => happened = self.give_up(&mut state, *client),
            Action::Deliver(envelope) => {
                happened = self.deliver(&mut state, envelope, Extent::Whole);
            }
            Action::Lose(envelope) => state.lose(envelope),
            Action::Fire { replica, timer } => {
                happened = self.fire(&mut state, *replica, *timer, Extent::Whole);
            }
            Action::CrashDuring { stimulus, effects, crash } => {
                let extent = Extent::First(*effects, *crash);
                happened = match stimulus {
                    Stimulus::Deliver(envelope) => self.deliver(&mut state, envelope, extent),
                    Stimulus::Fire { replica, timer } => {
                        self.fire(&mut state, *replica, *timer, extent)
                    }
                };
            }
            Action::Crash { replica, crash } => self.go_down(&mut state, *replica, *crash),
            Action::Restart { replica } => self.start(&mut state, *replica),
            Action::Flush { replica } => self.flush(&mut state, *replica),
            Action::Copy { replica } => {
                spend(&mut state.budget.forgets);
                let disk = &mut state.place_mut(*replica).disk;
                disk.copied = disk.synced.clone();
            }
            Action::Tick { clocks } => {
                spend(&mut state.budget.ticks);
                for replica in clocks.iter() {
                    let place = state.place_mut(replica);
                    place.clock = place.clock.plus(1);
                }
            }
            Action::SetClock { replica } => {
                spend(&mut state.budget.clock_jumps);
                state.place_mut(*replica).set_by += self.environment.jump_ticks;
            }
            Action::Cut => {
                spend(&mut state.budget.partitions);
                state.partitioned = true;
            }
            Action::Heal => state.partitioned = false,
            Action::Stabilize => self.stabilize(&mut state),
        }
        let marked = self.settle(&mut state) | std::mem::replace(&mut state.broken, before.broken);
        // A step that only violates something counts, too, or its violation would be lost.
        let has_effect = happened && (state != *before || marked & !before.broken != 0);
        has_effect.then_some(State { broken: marked, ..state })
    }

    /// Quiescence: whether only faults could change anything.
    #[must_use]
    pub fn is_quiescent(&self, state: &State<P>) -> bool {
        let mut actions = Vec::new();
        self.actions(state, &mut actions);
        !actions.iter().any(|action| self.is_due(state, action) && self.has_effect(state, action))
    }

    /// Drops obsolete messages, which their receiver says it will never act on, if the environment
    /// says so. A replica that loses its disk also forgets why it ignored a message, and one whose
    /// clock is set back may have ignored it because it came late. So if either is possible, all
    /// messages stay, and so do those to a replica whose disk may return to a copy.
    ///
    /// The receiver's claim is checked: each message is delivered once more before it is dropped.
    /// If the receiver acts on it, a built-in property is violated, and its bit is returned. The
    /// search also tries the message in the later states of its receiver.
    pub fn settle(&self, state: &mut State<P>) -> u32 {
        let Environment { forgets, faults, jump_ticks, .. } = self.environment;
        let may_be_set_back = faults.clock_jumps > 0 && jump_ticks < 0;
        if !forgets || faults.amnesias > 0 || may_be_set_back {
            return 0;
        }
        let mut acted_on = 0;
        let State { network, places, .. } = state;
        network.forget(|envelope| match (envelope.from, envelope.to, &envelope.body) {
            (Address::Replica(from), Address::Replica(to), Body::Message(message))
                if from != to =>
            {
                let place = &places[usize::from(to.0)];
                let Some(process) = &place.process else { return false };
                if place.disk.copied.is_some() {
                    return false;
                }
                let is_obsolete = self.protocol.is_obsolete(message, from, &process.replica);
                if is_obsolete && self.acts_on(place, to, from, message) {
                    acted_on = ACTED_ON_OBSOLETE;
                }
                is_obsolete
            }
            (_, _, Body::Request(_) | Body::Reply(_) | Body::Message(_)) => false,
        });
        acted_on
    }

    /// The transition invariants that the step from `before` to `after` violates, one bit each.
    /// None, if a replica has gone down for good: it takes no steps any more.
    #[must_use]
    pub fn broken_between(&self, before: &View<'_, P>, after: &View<'_, P>) -> u32 {
        let mut broken = 0;
        if before.gone() < after.gone() {
            return broken;
        }
        for (index, property) in self.properties.iter().enumerate() {
            if let Judge::Transition(keeps) = property.judge
                && !keeps(&before.of_property(index), &after.of_property(index).for_judge(property))
            {
                broken |= 1 << index;
            }
        }
        broken
    }
}
