//! Checks an unchanged Stateright actor.
//!
//! Implement [`System`] to say which actors there are. [`Actors`] turns that into a protocol, and
//! [`main`] gives it all commands. `checks/examples/actor` is a whole package.

mod clients;
mod machine;

use std::fmt::Debug;
use std::hash::Hash;
use std::process::ExitCode;

use holdfast_cluster::Section;
use holdfast_contract::protocol::Purpose;
use holdfast_scenarios::catalog::AnyProtocol;
use serde::Serialize;
use serde::de::DeserializeOwned;
use stateright::actor::{Actor, Id};

pub use clients::{Clients, NoClients, Register};
pub use machine::{Actors, Replica, Stored};

/// The configuration of a cluster of Stateright actors. It must be a struct with named fields,
/// which become the flags of `ask`.
///
/// # Example
///
/// `Server` is an existing actor whose messages are Stateright's `RegisterMsg`.
///
/// ```no_run
/// use holdfast::actor::{Actors, Register, System};
/// use holdfast::prelude::*;
/// use stateright::actor::Id;
/// # use stateright::actor::{Actor, Out, register::RegisterMsg};
/// # struct Server;
/// # impl Actor for Server {
/// #     type Msg = RegisterMsg<u64, char, ()>;
/// #     type State = ();
/// #     type Storage = ();
/// #     type Timer = ();
/// #     type Random = ();
/// #     fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}
/// # }
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
/// struct Setup {
///     servers: u8,
/// }
///
/// impl System for Setup {
///     type Actor = Server;
///     type Clients = Register;
///     const NAME: &'static str = "register";
///     const SCENARIOS: Section<Actors<Self>> = scenarios! { "Crashes";
///         "one-crash" "Is the register linearizable if a server crashes?"
///             Actors::new(Setup { servers: 2 }), Environment::CALM.with_crashes(1),
///             &[client(&[write("x", "A", 0), read("x", 1)])];
///             holds Property::guarantee(Guarantee::Linearizable);
///     };
///
///     fn count(&self) -> u8 {
///         self.servers
///     }
///
///     fn actor(&self, _: Id) -> Server {
///         Server
///     }
/// }
///
/// fn main() -> std::process::ExitCode {
///     holdfast::actor::main::<Setup>()
/// }
/// ```
pub trait System:
    Clone + Debug + Eq + Hash + Send + Sync + Serialize + DeserializeOwned + 'static
{
    /// The actor. Holdfast has its own clients, so this is the server inside a `RegisterActor`.
    type Actor: Actor<
            Msg: Ord + Send + Sync,
            Timer: Ord + Send + Sync,
            State: Send + Sync,
            Storage: Send + Sync,
        >;
    /// How clients talk to the actor: [`Register`], [`NoClients`], or a type of your own.
    type Clients: Clients<<Self::Actor as Actor>::Msg>;

    /// The name of the system in reports.
    const NAME: &'static str;
    /// The scenarios to check, usually written with `scenarios!`.
    const SCENARIOS: Section<Actors<Self>>;
    /// See [`Own::BOUNDED`](crate::own::Own::BOUNDED).
    const BOUNDED: &'static [&'static str] = &[];
    /// Whether an actor handles a message to itself in the step that sends it. Stateright may also
    /// delay or lose such a message, which Holdfast cannot. So Holdfast refuses these messages
    /// unless you accept the difference here.
    const DELIVERS_TO_SELF_AT_ONCE: bool = false;
    /// Whether a message that its receiver ignores stays in flight, as in Stateright. With
    /// `.at_most_once()` this saves many states, and changes no verdict about safety. It could hide
    /// a stall, so properties about liveness or quiescence are then refused.
    const IGNORED_MESSAGES_STAY: bool = false;

    /// The number of actors. Their ids begin at 0, and those of clients follow.
    fn count(&self) -> u8;

    /// Creates the actor with this `id`.
    fn actor(&self, id: Id) -> Self::Actor;

    /// Chooses the fault budget that limits how often `timer` fires: the scenario's `suspicions`
    /// (the default) or its `repeats`.
    #[must_use]
    fn purpose(timer: &<Self::Actor as Actor>::Timer) -> Purpose {
        let _ = timer;
        Purpose::Suspicion
    }
}

/// Explores the quick scenarios, extends them to long random runs, and prints their verdicts. Call
/// it from a test.
///
/// # Panics
/// If a result is not the claimed verdict. The message has the traces, and the commands that open
/// them.
#[track_caller]
pub fn assert_scenarios<S: System>() {
    crate::assertion::assert_as_claimed(&AnyProtocol::of(holdfast_check::own::definition::<
        Actors<S>,
    >()));
}

/// The `main` function of an actor's package.
#[must_use]
pub fn main<S: System>() -> ExitCode {
    holdfast_check::main::<Actors<S>>()
}
