//! Tests of the adapter for Stateright's actors.

#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/actor/src/mirror.rs"]
mod mirror;
mod peer;
#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/actor/src/setup.rs"]
mod setup;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Mutex;

use holdfast::actor::{Actors, Clients, NoClients, Register, System};
use holdfast::prelude::*;
use holdfast_check::scenarios::check_own;
use holdfast_scenarios::catalog::AnyProtocol;
use holdfast_scenarios::explore::End;
use holdfast_scenarios::verdict::{Finding, Judgement, Status};
use stateright::actor::register::{RegisterActorState, RegisterMsg};
use stateright::actor::{Actor, Id, Out, model_timeout};
use stateright::{Checker, Model, StateRecorder};

fn checked<S: System>() -> (Vec<Judgement>, Status) {
    let protocol = AnyProtocol::of(holdfast_check::own::definition::<Actors<S>>());
    let (outcomes, status) = check_own(&protocol, &Vec::from_iter(protocol.entries()));
    (outcomes.into_iter().map(|it| it.judgement).collect(), status)
}

#[test]
fn the_example_keeps_its_storage_across_a_crash_and_passes_its_long_runs() {
    holdfast::actor::assert_scenarios::<setup::Setup>();
}

/// The example, with or without `IGNORED_MESSAGES_STAY`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
struct Ignoring<const STAY: bool> {
    saves: bool,
}

const RETRIED: Environment = Environment::CALM.at_most_once().with_crashes(1).with_retries(2);
const WRITE_AND_READ: &[Client] = &[client(&[write("x", "A", 0), read("x", 1)])];

impl<const STAY: bool> System for Ignoring<STAY> {
    type Actor = mirror::Mirror;
    type Clients = Register;
    const NAME: &str = "ignoring";
    const IGNORED_MESSAGES_STAY: bool = STAY;
    const SCENARIOS: Section<Actors<Self>> = scenarios! { "All";
        "saving" "" Actors::new(Self { saves: true }), RETRIED, WRITE_AND_READ;
            holds Property::guarantee(Guarantee::Linearizable);
        "forgetful" "" Actors::new(Self { saves: false }), RETRIED, WRITE_AND_READ;
            violated Property::guarantee(Guarantee::Linearizable) 9;
        "quiescent" "" Actors::new(Self { saves: true }), RETRIED, WRITE_AND_READ;
            holds Property::invariant("rests", "It may rest.", |view| view.is_quiescent() || view.running().count() < 3);
        "live" "" Actors::new(Self { saves: true }), RETRIED, WRITE_AND_READ;
            holds Property::eventually("runs", "An actor runs.", |view| view.running().count() > 0);
    };

    fn count(&self) -> u8 {
        2
    }

    fn actor(&self, _: Id) -> mirror::Mirror {
        mirror::Mirror { saves: self.saves }
    }
}

#[test]
fn ignored_messages_that_stay_save_states_and_are_only_allowed_for_safety() {
    let (usual, staying) = (checked::<Ignoring<false>>().0, checked::<Ignoring<true>>().0);
    assert!(
        usual[..4].iter().chain(&staying[..2]).all(|it| it.status() == Status::Fine),
        "{usual:#?}"
    );
    assert!(staying[0].exploration.states < usual[0].exploration.states);
    let end = &staying[2].exploration.end;
    assert!(
        matches!(end, End::Panicked { message, .. } if message.contains("quiescent")),
        "{end:?}"
    );
    let protocol = AnyProtocol::of(holdfast_check::own::definition::<Actors<Ignoring<true>>>());
    let problems = Vec::from_iter(protocol.entries().filter_map(|it| it.problem().clone()));
    assert!(matches!(&problems[..], [only] if only.contains("could hide a stall")), "{problems:?}");
}

#[test]
fn the_actors_reach_the_same_states_as_in_stateright() {
    static SEEN: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    let record = Property::invariant("record", "It records the states.", |view| {
        let states = format!("{:?}", Vec::from_iter(view.running().map(|(_, it)| it)));
        // Stateright's clients use their ids for their first requests.
        SEEN.lock().expect("nothing panics").insert(states.replace("100", "2").replace("101", "3"));
        true
    });
    assert_eq!(peer::explored(2, (record, Holds)).status(), Status::Fine);
    let (recorder, recorded) = StateRecorder::new_with_accessor();
    peer::model(2).checker().visitor(recorder).spawn_dfs().join().assert_properties();
    let expected = BTreeSet::from_iter(recorded().iter().map(|state| {
        let servers = state.actor_states.iter().filter_map(|it| {
            if let RegisterActorState::Server(it) = &**it { Some(it) } else { None }
        });
        format!("{:?}", Vec::from_iter(servers))
    }));
    assert!(expected.len() > 10);
    assert_eq!(*SEEN.lock().expect("nothing panics"), expected);
}

/// An actor that counts its timeouts and messages, and does one thing at each timeout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
enum Counter<const TO_SELF: bool> {
    Rests,
    Cancels,
    SendsToItself,
    Draws,
}

impl<const TO_SELF: bool> Actor for Counter<TO_SELF> {
    type Msg = ();
    type State = u8;
    type Storage = ();
    type Timer = String;
    type Random = u8;

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        ["one", "two"].into_iter().for_each(|it| out.set_timer(it.to_owned(), model_timeout()));
        0
    }

    fn on_msg(&self, _: Id, count: &mut Cow<'_, u8>, _: Id, (): (), _: &mut Out<Self>) {
        *count.to_mut() += 1;
    }

    fn on_timeout(&self, me: Id, count: &mut Cow<'_, u8>, _: &String, out: &mut Out<Self>) {
        *count.to_mut() += 1;
        match self {
            Self::Rests => {}
            Self::Cancels => {
                ["one", "two"].into_iter().for_each(|it| out.cancel_timer(it.to_owned()))
            }
            Self::SendsToItself => out.send(me, ()),
            Self::Draws => out.choose_random("coin", vec![0, 1]),
        }
    }
}

impl<const TO_SELF: bool> Counter<TO_SELF>
where
    Self: System<Actor = Self>,
{
    const AT_MOST_ONE: Property<Actors<Self>> =
        Property::invariant("at-most-one", "It counts to one.", |view| {
            view.running().all(|(_, it)| **it < 2)
        });
}

const TIMEOUTS: Environment = Environment::CALM.with_suspicions(3);

macro_rules! system {
    ($to_self:literal) => {
        impl System for Counter<$to_self> {
            type Actor = Self;
            type Clients = NoClients;
            const NAME: &str = "counter";
            const DELIVERS_TO_SELF_AT_ONCE: bool = $to_self;
            const SCENARIOS: Section<Actors<Self>> = scenarios! { "All";
                "rests" "" Actors::new(Self::Rests), TIMEOUTS, &[]; violated Self::AT_MOST_ONE 2;
                "cancels" "" Actors::new(Self::Cancels), TIMEOUTS, &[]; holds Self::AT_MOST_ONE;
                "sends" "" Actors::new(Self::SendsToItself), TIMEOUTS, &[]; violated Self::AT_MOST_ONE 1;
                "draws" "" Actors::new(Self::Draws), TIMEOUTS, &[]; violated Self::AT_MOST_ONE 2;
            };

            fn count(&self) -> u8 {
                1
            }

            fn actor(&self, _: Id) -> Self {
                *self
            }
        }
    };
}

system!(false);
system!(true);

#[test]
fn timers_fire_unless_they_are_cancelled_and_messages_to_self_arrive_at_once() {
    checked::<Counter<true>>().0[..3]
        .iter()
        .for_each(|it| assert_eq!(it.status(), Status::Fine, "{it:#?}"));
}

#[test]
fn what_is_not_supported_is_refused_by_name() {
    for (judgement, name) in
        checked::<Counter<false>>().0[2..].iter().zip(["DELIVERS_TO_SELF_AT_ONCE", "choose_random"])
    {
        assert!(
            matches!(&judgement.exploration.end, End::Panicked { message, .. } if message.contains(name)),
            "{judgement:#?}"
        );
        assert!(
            judgement.judged.iter().all(|it| it.finding != Finding::Decided(Holds)),
            "{judgement:#?}"
        );
    }
    for (ask, name) in [
        (Ask::Delete("x"), "delete"),
        (Ask::Read("y"), "the key x"),
        (Ask::Write("x", "0"), "its default"),
    ] {
        let message: Result<RegisterMsg<u64, u8, ()>, _> =
            Register::request(ClientId(0), &Request::new(RequestId(1), ask.operation()));
        assert!(message.as_ref().is_err_and(|it| it.contains(name)), "{message:?}");
    }
}
