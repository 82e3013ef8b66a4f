//! The example actor with the same clients and network, once for Stateright and once for Holdfast.

use std::borrow::Cow;
use std::time::Duration;

use holdfast::actor::Actors;
use holdfast::prelude::*;
use holdfast_check::own::definition;
use holdfast_cluster::{Verdict, interned};
use holdfast_scenarios::catalog::AnyScenario;
use holdfast_scenarios::explore::{Reductions, SearchOptions, Sought, Supervisor};
use holdfast_scenarios::verdict::Judgement;
use stateright::Expectation;
use stateright::actor::register::{RegisterActor, RegisterMsg};
use stateright::actor::{Actor, ActorModel, Command, Id, Network, Out};
use stateright::semantics::LinearizabilityTester;
use stateright::semantics::register::Register;

use crate::mirror::{Mirror, Resend, State};
use crate::setup::Setup;

/// The actor without its timers, because Stateright cannot limit how often they fire.
pub(crate) struct Untimed(Mirror);

impl Actor for Untimed {
    type Msg = <Mirror as Actor>::Msg;
    type State = State;
    type Storage = State;
    type Timer = Resend;
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<State>, _: &mut Out<Self>) -> State {
        State::default()
    }

    fn on_msg(
        &self,
        me: Id,
        state: &mut Cow<'_, State>,
        from: Id,
        message: Self::Msg,
        out: &mut Out<Self>,
    ) {
        let mut all = Out::new();
        self.0.on_msg(me, state, from, message, &mut all);
        *out = all.into_iter().filter(|it| !matches!(it, Command::SetTimer(..))).collect();
    }
}

/// Each client writes once and then reads. Each message arrives at most once.
pub(crate) fn model(
    clients: u8,
) -> ActorModel<RegisterActor<Untimed>, (), LinearizabilityTester<Id, Register<char>>> {
    ActorModel::new((), LinearizabilityTester::new(Register(char::default())))
        .actors([(); 2].map(|()| RegisterActor::Server(Untimed(Mirror { saves: true }))))
        .actors((0..clients).map(|_| RegisterActor::Client { put_count: 1, server_count: 2 }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .property(Expectation::Always, "linearizable", |_, state| {
            state.history.serialized_history().is_some()
        })
        .record_msg_in(RegisterMsg::record_returns)
        .record_msg_out(RegisterMsg::record_invocations)
}

/// Explores the same cluster as `check` does, on one thread.
pub(crate) fn explored(clients: u8, claim: (Property<Actors<Setup>>, Verdict)) -> Judgement {
    let script = |id: u8| {
        client(
            vec![
                write("x", interned(&char::from(b'A' + id).to_string()), id % 2),
                read("x", (id + 1) % 2),
            ]
            .leak(),
        )
    };
    let scenario = Scenario {
        environment: Environment::CALM.at_most_once(),
        clients: Vec::leak((0..clients).map(script).collect()),
        verdicts: vec![claim].leak(),
        protocol: Actors::new(Setup { saves: true }),
        ..Actors::<Setup>::sections()[0].scenarios[0]
    };
    let entry = AnyScenario::of(definition::<Actors<Setup>>(), "", &scenario.erased());
    let supervisor = Supervisor::new(8 << 30);
    let handle = supervisor.watch(Duration::from_mins(10));
    entry.judgement(entry.cluster.explore(
        &Sought::Everything,
        SearchOptions::with(Reductions::USUAL),
        &handle,
    ))
}
