//! The interface that every replication protocol implements: a protocol is a pure state machine.
//!
//! A replica's state is a plain value. Each step takes one input and a clock reading, updates that
//! value, and returns effects, such as messages to send. A protocol never opens a socket, reads a
//! clock or draws a random number itself. That is why the model checker can explore exactly the
//! code that a node runs.
//!
//! The code that runs the state machine is called its *driver*, and is either the model checker or
//! a node. A driver has to guarantee the following:
//!
//! 1. It gives the replica one input at a time, and lets each step finish before the next one
//!    begins.
//! 2. It carries out effects in the order of their fields. In particular, it saves the persisted
//!    state as safely as its [`SyncPolicy`] requires before any message or reply of that step
//!    leaves the replica.
//! 3. After a crash, it discards the replica's state, and restarts the replica from what is still
//!    on its disk.
//! 4. It fires each armed timer once, at some later time. A timer may fire late, when the replica
//!    no longer needs it.
//! 5. If a replica sends a message and then restarts, it does not receive the answer to that
//!    message after the restart, as on a TCP connection.
//!
//! A driver guarantees nothing else about the network: messages may be lost, duplicated, delayed
//! and reordered. In particular, a crash may lose the messages that the replica has just sent.

use std::fmt::Debug;
use std::hash::Hash;

use crate::vocabulary::{ClientId, ReplicaId, Reply, Request, Timestamp};
#[cfg(feature = "model-checking")]
use crate::vocabulary::{Rename, Renaming};

pub use holdfast_derive::{Choices, Kinds};

/// An enum whose variants have names that can be listed, such as the type of a protocol's messages
/// or timers.
pub trait Kinds {
    /// The names of all variants, in the order of their declaration.
    const KINDS: &'static [&'static str];

    /// The names of all variants, each written as a single word, for output that programs read.
    const LABELS: &'static [&'static str] = Self::KINDS;

    /// The name of this value's variant.
    fn kind(&self) -> &'static str;

    /// The index of this value's variant in [`Self::KINDS`].
    fn number(&self) -> usize {
        Self::KINDS.iter().position(|name| *name == self.kind()).unwrap_or_default()
    }
}

/// A policy with a small, fixed set of values, which users select by name on command lines and in
/// cluster files.
pub trait Choices: Copy + 'static {
    /// All values with their names, in the order in which the variants are declared.
    const CHOICES: &'static [(&'static str, Self)];
}

/// A replication protocol. A value of the implementing type is the protocol's configuration, such
/// as the cluster size, the policies and the enabled safeguards.
pub trait Protocol: Clone + Debug + Eq + Hash + Send + Sync + 'static {
    /// The state of one replica.
    type Replica: Clone + Debug + Eq + Hash + Send + Sync;
    /// The part of a replica's state that is saved on disk, and survives a crash.
    type Durable: Clone + Debug + Eq + Hash + Send + Sync;
    /// A message between replicas.
    type Message: Clone + Debug + Eq + Hash + Ord + Send + Sync;
    /// Identifies a timer. The protocol only arms timers, and the driver decides how long each one
    /// takes.
    type Timer: Copy + Debug + Eq + Hash + Ord + Send + Sync;

    /// The functions that rename replicas, clients and values in this protocol's states. The model
    /// checker uses them for symmetry reduction, so no scenario can declare a symmetry if this is
    /// `None`.
    #[cfg(feature = "model-checking")]
    const RENAMER: Option<Renamer<Self>> = None;

    /// Returns [`Self::RENAMER`]. Only the type-erased protocol overrides this method, because its
    /// types are not known until run time.
    #[cfg(feature = "model-checking")]
    #[doc(hidden)]
    fn renamer(&self) -> Option<Renamer<Self>> {
        Self::RENAMER
    }

    /// In the single-replica check, the simulated peers of the one replica that runs. Only the
    /// protocol that wraps a replica for that check overrides this method.
    #[cfg(feature = "model-checking")]
    #[doc(hidden)]
    fn isolation(&self) -> Option<&dyn std::any::Any> {
        None
    }

    /// The number of replicas. Their ids are 0 to `replicas - 1`.
    fn replicas(&self) -> u8;

    /// Whether `timer` only resends messages, or makes the replica suspect that another replica has
    /// failed.
    fn purpose(&self, timer: Self::Timer) -> Purpose;

    /// Starts replica `me`, whose clock reads `now`. `durable` is the state that survived on its
    /// disk, or `None` if the replica starts for the first time.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Self::Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Self::Replica;

    /// Decides whether a restarting replica has to recover because its disk may have lost synced
    /// data. If so, returns the durable state that replaces `durable`, and that records the
    /// recovery. Returns `None` if the replica can trust its disk. The driver calls this before
    /// every start except the first, and syncs the returned state before it starts the replica.
    ///
    /// `is_short` is true if the driver has evidence that synced data is missing. `nonce` is a
    /// number that this replica has never been given before. It does not come from the disk,
    /// because the disk may be an old copy whose numbers were already used.
    fn doubting(
        &self,
        _durable: &Self::Durable,
        _is_short: bool,
        _nonce: u64,
    ) -> Option<Self::Durable> {
        None
    }

    /// The state that a replica finds on its disk if a crash interrupts it while it replaces
    /// `earlier` by `later`. Returns `None` if the save is atomic, so that the replica finds one of
    /// those two states. Only the model checker calls this.
    #[cfg(feature = "model-checking")]
    fn half_saved(
        &self,
        _earlier: &Self::Durable,
        _later: &Self::Durable,
    ) -> Option<Self::Durable> {
        None
    }

    /// Whether `receiver` will ignore `message` whenever it arrives, whatever happens until then,
    /// including crashes. The model checker drops such messages, so that it has fewer states to
    /// explore. Returning `false` is always correct.
    fn is_obsolete(
        &self,
        _message: &Self::Message,
        _from: ReplicaId,
        _receiver: &Self::Replica,
    ) -> bool {
        false
    }

    /// The message that notifies a replica that `durable`, which it persisted with
    /// [`SyncPolicy::Lazy`], has been synced. The driver delivers it as a message from the replica
    /// itself. Returns `None` if the replica needs no notification.
    ///
    /// The replica may have persisted later states by the time the message arrives. So the message
    /// has to say which state it is about, for example by the length of the log. One notification
    /// may stand for several lazy writes, and the replica has to ignore one that tells it nothing
    /// new.
    fn synced(&self, _durable: &Self::Durable) -> Option<Self::Message> {
        None
    }

    /// Whether the model leaves a message in flight if its receiver ignores it, on a network that
    /// delivers at most once. Only the adapter for Stateright's actors offers this.
    #[doc(hidden)]
    fn ignored_messages_stay(&self) -> bool {
        false
    }

    /// Handles one input: updates `replica`, and adds what the driver has to do to `effects`.
    ///
    /// The step must be deterministic, and must accept every input in every state. A stale input,
    /// such as an outdated message, must change nothing.
    ///
    /// # Panics
    /// If the replica's own state is inconsistent. No input can cause that.
    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Self::Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    );

    /// Handles one input as [`Self::step`] does, on a machine whose wall clock may have been
    /// corrected. Nodes and the model checker call this method. By default the protocol gets only
    /// the monotonic clock, so override it if you need the time of day.
    fn step_at(
        &self,
        me: ReplicaId,
        replica: &mut Self::Replica,
        readings: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        self.step(me, replica, readings.monotonic, input, effects);
    }
}

/// What a machine's two clocks show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Readings {
    /// The clock for durations. It begins at the time of day, and is never corrected.
    pub monotonic: Timestamp,
    /// The time of day, which may jump in either direction.
    pub wall: Timestamp,
}

impl Readings {
    /// The readings of a machine whose wall clock is `ahead` ticks ahead of its monotonic clock.
    #[must_use]
    pub const fn new(monotonic: Timestamp, ahead: i64) -> Self {
        Self { monotonic, wall: Timestamp(monotonic.0.saturating_add_signed(ahead)) }
    }
}

/// What a timer is for. This determines how often the model checker lets the timer fire.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Purpose {
    /// The timer makes the replica resend messages that may have been lost. It is harmless whenever
    /// it fires.
    Progress,
    /// The timer makes the replica suspect another replica that has sent nothing for too long. The
    /// other replica may only be slow, so the model checker counts each firing as one of the
    /// scenario's limited number of faults.
    Suspicion,
}

/// An event that a replica has to handle.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<P: Protocol> {
    /// A client's request.
    Request {
        /// The client that sent the request.
        from: ClientId,
        /// The request.
        request: Request,
    },
    /// A message from another replica.
    Message {
        /// The sender. It is the receiving replica itself only for the notification that its disk
        /// has finished a sync: see [`Protocol::synced`].
        from: ReplicaId,
        /// The message.
        message: P::Message,
    },
    /// A timer that the replica had armed has fired.
    Timeout(P::Timer),
}

/// The actions that a replica asks its driver to take after a step. The driver takes them in the
/// order of the fields.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Effects<P: Protocol> {
    /// The durable state to save. The driver saves it before it carries out any of the other
    /// effects.
    pub persist: Option<Persist<P::Durable>>,
    /// Messages to other replicas.
    pub send: Vec<(ReplicaId, P::Message)>,
    /// Replies to clients.
    pub reply: Vec<(ClientId, Reply)>,
    /// Timers to arm. If a timer is already armed, the driver may either restart it or leave it
    /// running.
    pub arm: Vec<P::Timer>,
}

/// A request to save the durable state, which also says whether the driver has to wait for a sync.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Persist<D> {
    /// The complete durable state. After a crash, the replica knows nothing else.
    pub durable: D,
    /// Whether the state must be synced before the step's other effects happen.
    pub sync: SyncPolicy,
}

/// How durably a persisted state must be saved before the step's messages and replies are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SyncPolicy {
    /// The state is synced to stable storage, so it survives any crash.
    BeforeRelease,
    /// The state is only written to the operating system. Until it is synced, it survives a crash
    /// of the process, but not a crash of the machine.
    Lazy,
}

impl<P: Protocol> Effects<P> {
    /// An empty set of effects.
    #[must_use]
    pub const fn none() -> Self {
        Self { persist: None, send: Vec::new(), reply: Vec::new(), arm: Vec::new() }
    }

    /// Replaces the state to save. If an earlier part of the step has asked for a sync, the new
    /// state is synced too.
    pub fn save(&mut self, persist: Persist<P::Durable>) {
        let sync =
            self.persist.as_ref().map_or(persist.sync, |earlier| earlier.sync.min(persist.sync));
        self.persist = Some(Persist { sync, ..persist });
    }

    /// Whether the step has produced no effects.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.persist.is_none()
            && self.send.is_empty()
            && self.reply.is_empty()
            && self.arm.is_empty()
    }

    /// The number of effects that are visible outside the process: one for saving the state, and
    /// one for each message and each reply. Timers do not count.
    #[must_use]
    pub const fn outward_count(&self) -> usize {
        self.persist.is_some() as usize + self.send.len() + self.reply.len()
    }
}

#[cfg(feature = "model-checking")]
/// The functions that apply a renaming of replicas, clients and values to each of a protocol's
/// types, for the model checker's symmetry reduction.
#[derive(Debug)]
pub struct Renamer<P: Protocol> {
    /// Renames the protocol's configuration.
    pub configuration: fn(&P, &Renaming) -> P,
    /// Renames a replica's state.
    pub replica: fn(&P::Replica, &Renaming) -> P::Replica,
    /// Renames a replica's durable state.
    pub durable: fn(&P::Durable, &Renaming) -> P::Durable,
    /// Renames a message.
    pub message: fn(&P::Message, &Renaming) -> P::Message,
    /// Renames a timer.
    pub timer: fn(&P::Timer, &Renaming) -> P::Timer,
}

#[cfg(feature = "model-checking")]
impl<P> Renamer<P>
where
    P: Protocol + Rename,
    P::Replica: Rename,
    P::Durable: Rename,
    P::Message: Rename,
    P::Timer: Rename,
{
    /// A renamer that uses each type's own implementation of `Rename`.
    #[must_use]
    pub const fn of_each() -> Self {
        Self {
            configuration: P::renamed,
            replica: P::Replica::renamed,
            durable: P::Durable::renamed,
            message: P::Message::renamed,
            timer: P::Timer::renamed,
        }
    }
}

#[cfg(feature = "model-checking")]
impl<P: Protocol> Clone for Renamer<P> {
    fn clone(&self) -> Self {
        *self
    }
}

#[cfg(feature = "model-checking")]
impl<P: Protocol> Copy for Renamer<P> {}
