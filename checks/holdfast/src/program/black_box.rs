//! The adapter that lets the model checker treat a `Program` as a `Protocol`.
//!
//! The adapter also limits each replica's timeouts and duplicates. Unlike a [`FaultBudget`], which
//! the whole cluster shares, these limits belong to one replica and start anew with each boot.

use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::panic::resume_unwind;
use std::sync::Arc;

use holdfast_check::own::Own;
use holdfast_cluster::{
    Ask, Environment, FaultBudget, Narrate, NetworkKind, Property, Section, interned,
};
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use serde::{Deserialize, Serialize};

use super::audit::audit;
use super::interface::{Event, Message, Output, Program, Timer};
use super::live::Live;
use super::table::{Local, Stepped, Table};

/// The guarantees that a [`Program`] should provide, and the configuration in which to check them.
///
/// The three required constants are enough for a *sweep* ([`assert_sweep`](super::assert_sweep)),
/// which generates its own scenarios.
///
/// # Example
///
/// `Server` is a [`Program`] whose configuration is `Settings`. The last line belongs in a test,
/// and panics if it finds a violation.
///
/// ```no_run
/// use holdfast::prelude::*;
/// use holdfast::program::{BlackBox, Checked, assert_sweep};
/// # use holdfast::program::{Event, Output, Program};
/// # #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
/// # struct Settings {}
/// # struct Server;
/// # impl Program for Server {
/// #     type Config = Settings;
/// #     type Facts = ();
/// #     fn replicas(_: &Settings) -> u8 { 1 }
/// #     fn start(_: &Settings, _: ReplicaId, _: Option<&[u8]>, _: &mut Output) -> Self { Self }
/// #     fn handle(&mut self, _: &Event, _: &mut Output) {}
/// #     fn describe(&self) {}
/// # }
///
/// impl Checked for Server {
///     const NAME: &'static str = "server";
///     const USUAL: BlackBox<Self> = BlackBox::new(Settings {});
///     const PROMISES: &'static [Property<BlackBox<Self>>] = &[Property::guarantee(Guarantee::Linearizable)];
/// }
///
/// assert_sweep::<Server>(std::time::Duration::from_secs(10));
/// ```
pub trait Checked: Program {
    /// The name of the program in reports.
    const NAME: &'static str;
    /// The configuration that a sweep explores.
    const USUAL: BlackBox<Self>;
    /// The guarantees and invariants that a sweep tries to violate.
    const PROMISES: &'static [Property<BlackBox<Self>>];
    /// The requests from which a sweep builds the clients' scripts, at most ten. Each write gets a
    /// value of its own.
    const REQUESTS: &'static [Ask] = &[Ask::Write("x", "0"), Ask::Read("x")];
    /// The minimum reliable network that a sweep uses. A library that relies on TCP needs
    /// [`NetworkKind::Fifo`].
    const NETWORK: NetworkKind = NetworkKind::Datagram;
    /// See [`Own::BOUNDED`].
    const BOUNDED: &'static [&'static str] = &[];

    /// Handwritten scenarios, with clients, faults and expected verdicts of your choice. By default
    /// there are none.
    #[must_use]
    fn sections() -> &'static [Section<BlackBox<Self>>] {
        &[]
    }
}

/// Adapts a [`Program`] to the model checker's [`Protocol`]. It holds the program's configuration
/// and the limits for each replica.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
pub struct BlackBox<P: Program> {
    #[serde(flatten)]
    config: P::Config,
    timeouts_each: Option<u8>,
    duplicates_each: u8,
    #[serde(skip)]
    is_in_place: bool,
}

impl<P: Program> BlackBox<P> {
    /// Wraps `config`, with no limit on one replica's timeouts and no extra duplicates.
    #[must_use]
    pub const fn new(config: P::Config) -> Self {
        Self { config, timeouts_each: None, duplicates_each: 0, is_in_place: false }
    }

    /// Limits each replica to `timeouts` of the environment's `suspicions` after each boot.
    #[must_use]
    pub const fn with_timeouts_each(mut self, timeouts: u8) -> Self {
        self.timeouts_each = Some(timeouts);
        self
    }

    /// Lets each replica receive up to `duplicates` messages twice after each boot. Use it with
    /// [`Environment::at_most_once`], because a datagram network already delivers a message any
    /// number of times.
    #[must_use]
    pub const fn with_duplicates_each(mut self, duplicates: u8) -> Self {
        self.duplicates_each = duplicates;
        self
    }

    /// The program's configuration.
    #[must_use]
    pub const fn config(&self) -> &P::Config {
        &self.config
    }

    fn parts(&self) -> (&P::Config, Option<u8>, u8) {
        (&self.config, self.timeouts_each, self.duplicates_each)
    }

    pub(super) fn has_digest(&self) -> bool {
        let first = Table::<P>::of(&self.config).start((ReplicaId(0), None, Timestamp::default()));
        // If the program panics on start, the search reports the panic.
        !self.is_in_place && first.map_or(true, |(local, _)| local.seen.digest.is_some())
    }

    fn release(&self, replica: &mut Replica<P>, out: &Output, effects: &mut Effects<Self>) {
        effects.persist.clone_from(&out.persist);
        effects.reply.clone_from(&out.reply);
        for (to, message) in &out.send {
            let packet = |is_duplicate| (*to, Packet { message: message.clone(), is_duplicate });
            effects.send.push(packet(false));
            effects.send.extend((self.duplicates_each > 0).then(|| packet(true)));
        }
        for (timer, is_armed) in &out.timers {
            replica.armed.retain(|other| other != timer);
            replica.armed.extend(is_armed.then_some(*timer));
        }
        if replica.timeouts_left == Some(0) {
            replica.armed.retain(|timer| timer.purpose == Purpose::Progress);
        }
        replica.armed.sort_unstable();
        let timers = out.timers.iter().map(|(timer, _)| *timer);
        effects.arm.extend(timers.filter(|timer| replica.armed.contains(timer)));
    }
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Packet {
    message: Message,
    /// Whether this is the second copy of the message, which counts against the receiver's budget
    /// of duplicates.
    is_duplicate: bool,
}

/// A running replica of a program. It dereferences to the program's [facts](Program::Facts).
pub struct Replica<P: Program> {
    local: State<P>,
    /// The armed timers. The model cannot cancel a timer, so a cancelled timer still fires, and is
    /// ignored because it is not listed here.
    armed: Vec<Timer>,
    timeouts_left: Option<u8>,
    duplicates_left: u8,
}

/// The state of the program itself.
enum State<P: Program> {
    Cached(&'static Local<P>),
    InPlace(Arc<Live<P>>),
}

impl<P: Program> State<P> {
    fn in_place((live, effects): (Live<P>, Arc<Output>)) -> (Self, Arc<Output>) {
        (Self::InPlace(live.into()), effects)
    }

    /// Passes the program's panic on to the search, which makes it a finding.
    fn cached(stepped: Stepped<P>) -> (Self, Arc<Output>) {
        let (local, effects) = stepped.unwrap_or_else(|panic| resume_unwind(Box::new(panic)));
        (Self::Cached(local), effects)
    }

    const fn parts(&self) -> (Option<*const Local<P>>, Option<&Arc<Live<P>>>) {
        match self {
            Self::Cached(local) => (Some(*local), None),
            Self::InPlace(live) => (None, Some(live)),
        }
    }
}

impl<P: Program> Replica<P> {
    fn parts(&self) -> (&State<P>, &[Timer], Option<u8>, u8) {
        (&self.local, &self.armed, self.timeouts_left, self.duplicates_left)
    }

    /// The program's event for `input`, if the bounds let it happen.
    fn admit(&mut self, input: Input<BlackBox<P>>) -> Option<Event> {
        Some(match input {
            Input::Request { from, request } => Event::Request(from, request),
            Input::Message { from, message: Packet { message, is_duplicate } } => {
                // A message of an earlier epoch must not use the budget, or the search could not
                // drop it as obsolete.
                if is_duplicate && !self.is_past(&message) {
                    self.duplicates_left = self.duplicates_left.checked_sub(1)?;
                }
                Event::Message(from, message)
            }
            Input::Timeout(timer) => {
                self.armed.remove(self.armed.iter().position(|armed| *armed == timer)?);
                if timer.purpose == Purpose::Suspicion {
                    self.timeouts_left = self.timeouts_left.map(|left| left - 1);
                }
                Event::Timeout(timer)
            }
        })
    }

    /// Whether `message` is from an earlier epoch. Always false without a digest, because even an
    /// ignored message then makes a new state.
    fn is_past(&self, message: &Message) -> bool {
        let State::Cached(Local { seen, .. }) = self.local else { return false };
        seen.digest.is_some() && message.epoch.is_some_and(|epoch| epoch < seen.epoch)
    }
}

impl<P: Program> Protocol for BlackBox<P> {
    type Replica = Replica<P>;
    type Durable = Arc<[u8]>;
    type Message = Packet;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        P::replicas(&self.config)
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        timer.purpose
    }

    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&Arc<[u8]>>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica<P> {
        let boot = (me, disk.cloned(), now);
        let (local, out) = match self.is_in_place {
            true => State::in_place(Live::start(&self.config, boot)),
            false => State::cached(Table::of(&self.config).start(boot)),
        };
        let (timeouts_left, duplicates_left) = (self.timeouts_each, self.duplicates_each);
        let mut replica = Replica { local, armed: Vec::new(), timeouts_left, duplicates_left };
        self.release(&mut replica, &out, effects);
        replica
    }

    fn is_obsolete(&self, packet: &Packet, _: ReplicaId, receiver: &Replica<P>) -> bool {
        receiver.is_past(&packet.message) || packet.is_duplicate && receiver.duplicates_left == 0
    }

    fn step(
        &self,
        _: ReplicaId,
        replica: &mut Replica<P>,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let Some(event) = replica.admit(input) else { return };
        let (local, out) = match &replica.local {
            State::Cached(local) => State::cached(local.step((now, event))),
            State::InPlace(live) => State::in_place(live.step(&self.config, (now, event))),
        };
        replica.local = local;
        self.release(replica, &out, effects);
    }
}

impl<P: Program> Narrate for BlackBox<P> {
    const IS_BLACK_BOX: bool = true;

    fn in_place(&self) -> Self {
        Self {
            is_in_place: true,
            timeouts_each: self.timeouts_each.filter(|it| *it == 0),
            ..self.clone()
        }
    }

    fn audit(&self) -> Result<Option<usize>, String> {
        audit(Table::<P>::of(&self.config)).map(|merges| self.has_digest().then_some(merges))
    }

    fn problem(&self, environment: &Environment) -> Option<String> {
        let FaultBudget { repeats, retries, suspicions, .. } = environment.faults;
        let is_endless = environment.network == NetworkKind::Datagram
            || [repeats, retries, suspicions].contains(&FaultBudget::UNLIMITED);
        (is_endless && !self.has_digest()).then(|| {
            "the program has no digest, so each history is a state, and histories have no end where messages or \
             timeouts repeat without limit. Implement Program::digest, or use at_most_once() and limited budgets"
                .to_owned()
        })
    }

    fn message_kind(packet: &Packet) -> &'static str {
        let word = packet.message.text().split(|c: char| !c.is_alphabetic()).next();
        interned(word.filter(|word| !word.is_empty()).unwrap_or("message"))
    }

    fn timer_kind(timer: Timer) -> &'static str {
        timer.name
    }

    fn message(Packet { message, is_duplicate }: &Packet) -> String {
        format!("{}{}", message.text(), if *is_duplicate { " (duplicate)" } else { "" })
    }
}

impl<P: Checked> Own for BlackBox<P> {
    const NAME: &'static str = P::NAME;
    const BOUNDED: &'static [&'static str] = P::BOUNDED;

    fn sections() -> &'static [Section<Self>] {
        P::sections()
    }
}

impl<P: Program> Deref for Replica<P> {
    type Target = P::Facts;

    fn deref(&self) -> &P::Facts {
        match &self.local {
            State::Cached(local) => &local.seen.facts,
            State::InPlace(live) => &live.facts,
        }
    }
}

impl<P: Program> Debug for Replica<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl<P: Program> Debug for BlackBox<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("BlackBox").field(&self.parts()).finish()
    }
}

// Derives would demand these traits of the program.

impl<P: Program> Clone for BlackBox<P> {
    fn clone(&self) -> Self {
        Self { config: self.config.clone(), ..*self }
    }
}

impl<P: Program> Clone for Replica<P> {
    fn clone(&self) -> Self {
        let local = match &self.local {
            State::Cached(local) => State::Cached(local),
            State::InPlace(live) => State::InPlace(Arc::clone(live)),
        };
        Self { local, armed: self.armed.clone(), ..*self }
    }
}

macro_rules! compared_by_parts {
    ($($name:ident)*) => { $(
        impl<P: Program> PartialEq for $name<P> {
            fn eq(&self, other: &Self) -> bool {
                self.parts() == other.parts()
            }
        }

        impl<P: Program> Eq for $name<P> {}

        impl<P: Program> Hash for $name<P> {
            fn hash<H: Hasher>(&self, state: &mut H) {
                self.parts().hash(state);
            }
        }
    )* };
}

compared_by_parts!(BlackBox Replica State);
