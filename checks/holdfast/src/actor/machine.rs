//! Runs an actor's handlers as the steps of a `Protocol`, and turns their commands into effects.

use std::any::Any;
use std::borrow::Cow;
use std::collections::{BTreeSet, VecDeque};
use std::fmt::{self, Debug};
use std::ops::Deref;
use std::sync::{Mutex, PoisonError};

use holdfast_check::own::Own;
use holdfast_cluster::{Narrate, Section, variant};
use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Timestamp};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};

use super::{Clients, System};

type Message<S> = <<S as System>::Actor as Actor>::Msg;
type Timer<S> = <<S as System>::Actor as Actor>::Timer;
type State<S> = <<S as System>::Actor as Actor>::State;

/// The number of messages to itself after which an actor's step counts as endless.
const MOST_TO_SELF: usize = 1_000;

/// The actors of a [`System`] as a protocol. It dereferences to the system.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Actors<S>(S);

/// A running actor. It dereferences to the actor's state.
#[derive(Clone, PartialEq, Hash)]
pub struct Replica<S: System> {
    state: State<S>,
    /// The armed timers. The model cannot cancel a timer, so a cancelled timer still fires, and is
    /// ignored because it is not listed here.
    armed: BTreeSet<&'static Timer<S>>,
}

/// An actor's durable state. It dereferences to the value that the actor has saved.
#[derive(Clone, PartialEq, Hash)]
pub struct Stored<T>(T);

impl<S: System> Actors<S> {
    /// Wraps `system` for use as the configuration in a row of `scenarios!`.
    #[must_use]
    pub const fn new(system: S) -> Self {
        Self(system)
    }

    /// Runs one handler. Returns its commands.
    fn handle(
        &self,
        (me, replica): (Id, &mut Replica<S>),
        handler: impl FnOnce(&S::Actor, &mut Cow<'_, State<S>>, &mut Out<S::Actor>),
    ) -> Out<S::Actor> {
        let (mut state, mut out) = (Cow::Borrowed(&replica.state), Out::new());
        handler(&self.actor(me), &mut state, &mut out);
        if let Cow::Owned(changed) = state {
            replica.state = changed;
        }
        out
    }

    fn carry_out(
        &self,
        (me, replica): (Id, &mut Replica<S>),
        out: Out<S::Actor>,
        effects: &mut Effects<Self>,
    ) {
        let (mut commands, mut to_self) = (VecDeque::from_iter(out), 0);
        while let Some(command) = commands.pop_front() {
            match command {
                Command::Send(to, message) if to == me => {
                    to_self += 1;
                    if !S::DELIVERS_TO_SELF_AT_ONCE {
                        refuse(
                            "a message from an actor to itself, unless you set `DELIVERS_TO_SELF_AT_ONCE`",
                        );
                    } else if to_self > MOST_TO_SELF {
                        refuse("an actor that sends messages to itself without end");
                    }
                    commands.extend(self.handle((me, replica), |actor, state, out| {
                        actor.on_msg(me, state, me, message, out)
                    }));
                }
                Command::Send(to, message) => {
                    match usize::from(to).checked_sub(self.count().into()) {
                        None => effects.send.push((ReplicaId(usize::from(to) as u8), message)),
                        Some(client) => {
                            let client = ClientId(client as u64);
                            effects
                                .reply
                                .extend(S::Clients::reply(client, &message).map(|it| (client, it)));
                        }
                    }
                }
                Command::SetTimer(timer, _) => {
                    effects.arm.push(interned(timer));
                    replica.armed.extend(effects.arm.last().copied());
                }
                Command::CancelTimer(timer) => {
                    effects.arm.retain(|it| **it != timer);
                    replica.armed.remove(&timer);
                }
                Command::Save(storage) => {
                    effects.persist =
                        Some(Persist { durable: Stored(storage), sync: SyncPolicy::BeforeRelease });
                }
                Command::ChooseRandom(..) => refuse("`choose_random`"),
            }
        }
    }
}

/// Panics because the actor uses an unsupported feature. The search reports the panic with the
/// steps that lead to it.
fn refuse(what: &str) -> ! {
    panic!("the adapter for Stateright actors does not support {what}")
}

/// Holdfast's timers are `Copy`, so each distinct timer is kept for the life of the process.
fn interned<T: Any + Eq + Sync>(timer: T) -> &'static T {
    static KNOWN: Mutex<Vec<&'static (dyn Any + Sync)>> = Mutex::new(Vec::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let same = known
        .iter()
        .filter_map(|it| (*it as &dyn Any).downcast_ref::<T>())
        .find(|it| **it == timer);
    same.unwrap_or_else(|| {
        let kept = Box::leak(Box::new(timer));
        known.push(kept);
        kept
    })
}

fn id(replica: ReplicaId) -> Id {
    usize::from(replica.0).into()
}

impl<S: System> Protocol for Actors<S> {
    type Replica = Replica<S>;
    type Durable = Stored<<S::Actor as Actor>::Storage>;
    type Message = Message<S>;
    type Timer = &'static Timer<S>;

    fn replicas(&self) -> u8 {
        self.count()
    }

    fn purpose(&self, timer: Self::Timer) -> Purpose {
        S::purpose(timer)
    }

    fn ignored_messages_stay(&self) -> bool {
        S::IGNORED_MESSAGES_STAY
    }

    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&Self::Durable>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica<S> {
        let (me, mut out) = (id(me), Out::new());
        let state = self.actor(me).on_start(me, &disk.map(|it| it.0.clone()), &mut out);
        let mut replica = Replica { state, armed: BTreeSet::new() };
        self.carry_out((me, &mut replica), out, effects);
        replica
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica<S>,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        if let Input::Timeout(timer) = input
            && !replica.armed.remove(timer)
        {
            return;
        }
        let me = id(me);
        let out = self.handle((me, replica), |actor, state, out| match input {
            Input::Message { from, message } => actor.on_msg(me, state, id(from), message, out),
            Input::Request { from, request } => {
                let message =
                    S::Clients::request(from, &request).unwrap_or_else(|what| refuse(&what));
                actor.on_msg(
                    me,
                    state,
                    (usize::from(self.count()) + from.0 as usize).into(),
                    message,
                    out,
                );
            }
            Input::Timeout(timer) => actor.on_timeout(me, state, timer, out),
        });
        self.carry_out((me, replica), out, effects);
    }
}

impl<S: System> Narrate for Actors<S> {
    fn message_kind(message: &Message<S>) -> &'static str {
        variant(&S::Clients::shown(message))
    }

    fn message(message: &Message<S>) -> String {
        format!("{:?}", S::Clients::shown(message))
    }
}

impl<S: System> Own for Actors<S> {
    const NAME: &'static str = S::NAME;
    const BOUNDED: &'static [&'static str] = S::BOUNDED;

    fn sections() -> &'static [Section<Self>] {
        const { &[S::SCENARIOS] }
    }
}

impl<S> Deref for Actors<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.0
    }
}

impl<S: System> Deref for Replica<S> {
    type Target = State<S>;

    fn deref(&self) -> &State<S> {
        &self.state
    }
}

impl<T> Deref for Stored<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<S: System> Debug for Replica<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.state.fmt(f)
    }
}

impl<T: Debug> Debug for Stored<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

// Stateright demands only `PartialEq` of states, but it also relies on each being equal to itself.

impl<T: PartialEq> Eq for Stored<T> {}

impl<S: System> Eq for Replica<S> {}
