//! Random actor models that use every feature of `ActorModel`.

use std::borrow::Cow;
use std::hash::{DefaultHasher, Hash, Hasher};

use proptest::prelude::*;
use stateright::Expectation;
use stateright::actor::{
    Actor, ActorModel, ActorModelState, Envelope, Id, LossyNetwork, Network, Out, model_timeout,
};

/// The parameters of a model. It is also each of its actors, whose reactions are a hash of the seed
/// and the input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Drawn {
    seed: u64,
    actors: usize,
    pub(crate) network: u8,
    is_lossy: bool,
    crashes: usize,
    /// The number of messages in flight beyond which a state is outside the boundary.
    in_flight: usize,
}

pub(crate) type DrawnModel = ActorModel<Drawn, Drawn, u8>;

pub(crate) fn drawn() -> impl Strategy<Value = Drawn> {
    (any::<u64>(), 1..=3_usize, 0..3_u8, any::<bool>(), 0..=2_usize, 2..=5_usize).prop_map(
        |(seed, actors, network, is_lossy, crashes, in_flight)| Drawn {
            seed,
            actors,
            network,
            is_lossy,
            crashes,
            in_flight,
        },
    )
}

impl Drawn {
    fn draw(&self, end: usize, cause: impl Hash) -> u8 {
        let mut hasher = DefaultHasher::new();
        (self.seed, cause).hash(&mut hasher);
        (hasher.finish() % end as u64) as u8
    }

    fn react(&self, me: Id, cause: impl Hash, state: &mut Cow<'_, u8>, out: &mut Out<Self>) {
        let cause = (me, cause, **state);
        if self.draw(2, (&cause, "changes")) == 0 {
            *state.to_mut() = self.draw(3, (&cause, "state"));
        }
        for command in 0..self.draw(3, (&cause, "commands")) {
            let draw = |end, what| self.draw(end, (&cause, command, what));
            let value = draw(2, "value");
            // Stateright's hash confuses equal timers or choices of neighbouring actors, so each
            // actor has its own.
            let name = 2 * usize::from(me) as u8 + value;
            match draw(9, "kind") {
                // The last id is that of no actor.
                0..4 => out.send(usize::from(draw(self.actors + 1, "to")).into(), value),
                4 | 5 => out.set_timer(name, model_timeout()),
                6 => out.cancel_timer(name),
                7 => out.choose_random(
                    name.to_string(),
                    [0, 1, 1][..draw(4, "choices").into()].to_vec(),
                ),
                _ => out.save(value),
            }
        }
    }

    /// A model without properties.
    pub(crate) fn model(self) -> DrawnModel {
        let first = Envelope { src: 9.into(), dst: 0.into(), msg: 0 };
        let all = vec![first; self.draw(3, "first").into()];
        ActorModel::new(self, 0)
            .actors(vec![self; self.actors])
            .init_network(match self.network {
                0 => Network::new_ordered(all),
                1 => Network::new_unordered_nonduplicating(all),
                _ => Network::new_unordered_duplicating_with_last_msg(
                    all,
                    (self.draw(2, "last") == 0).then_some(first),
                ),
            })
            .lossy_network(if self.is_lossy { LossyNetwork::Yes } else { LossyNetwork::No })
            .max_crashes(self.crashes)
            .record_msg_in(|it, history, envelope| it.record(("in", history, envelope)))
            .record_msg_out(|it, history, envelope| it.record(("out", history, envelope)))
            .within_boundary(|it, state| {
                state.network.len() <= it.in_flight && it.draw(12, state) > 0
            })
    }

    fn record(&self, cause: impl Hash) -> Option<u8> {
        Some(self.draw(8, cause)).filter(|it| *it < 3)
    }
}

impl Actor for Drawn {
    type Msg = u8;
    type State = u8;
    type Storage = u8;
    type Timer = u8;
    type Random = u8;

    fn on_start(&self, me: Id, saved: &Option<u8>, out: &mut Out<Self>) -> u8 {
        let mut state = Cow::Owned(0);
        out.set_timer(2 * usize::from(me) as u8, model_timeout());
        self.react(me, ("start", saved), &mut state, out);
        *state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<'_, u8>, from: Id, message: u8, out: &mut Out<Self>) {
        self.react(me, (from, message), state, out);
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<'_, u8>, timer: &u8, out: &mut Out<Self>) {
        self.react(me, ("timer", timer), state, out);
    }

    fn on_random(&self, me: Id, state: &mut Cow<'_, u8>, choice: &u8, out: &mut Out<Self>) {
        self.react(me, ("choice", choice), state, out);
    }
}

type Condition = fn(&DrawnModel, &ActorModelState<Drawn, u8>) -> bool;

/// The first always holds, so that no search ends early. The second depends on every bit of a
/// state.
pub(crate) const PROPERTIES: [(Expectation, &str, Condition); 4] = [
    (Expectation::Always, "true", |_, _| true),
    (Expectation::Always, "everything", |model, state| model.cfg.draw(150, (1, state)) > 0),
    (Expectation::Sometimes, "history", |_, state| state.history == 2),
    (Expectation::Always, "actors", |model, state| {
        let ActorModelState {
            actor_states,
            timers_set,
            random_choices,
            crashed,
            actor_storages,
            ..
        } = state;
        model.cfg.draw(40, (actor_states, timers_set, random_choices, crashed, actor_storages)) > 0
    }),
];
