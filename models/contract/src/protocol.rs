//! The contract: a replication protocol is a pure state machine.
//!
//! One replica is a value. An input and a clock reading go in; the value changes and effects come
//! out. Nothing here opens a socket, reads a clock or draws a number, so the machine that a checker
//! explores is the machine that a node runs.
//!
//! The driver of a machine, a checker or a node, has to guarantee:
//!
//! 1. One input at a time, each step to its end.
//! 2. Effects in the order of their fields: what is persisted is on stable storage, as far as its
//!    [`SyncPolicy`] demands, before anything below it leaves the replica.
//! 3. After a crash the replica is dropped, and started again from what its disk still holds.
//! 4. An armed timer fires once, some time later. It may fire late, when it is no longer needed.
//! 5. What a replica answers to a message reaches no later start of its sender, as on a TCP connection.
//!
//! It owes nothing else about the network: messages may be lost, repeated, late and out of order.

use std::fmt::Debug;
use std::hash::Hash;

use crate::vocabulary::{ClientId, ReplicaId, Reply, Request, Timestamp};
#[cfg(feature = "model-checking")]
use crate::vocabulary::{Rename, Renaming};

pub use holdfast_derive::{Choices, Kinds};

/// A type whose values are of several named kinds: messages, timers.
pub trait Kinds {
    /// All names, in the order of the variants.
    const KINDS: &'static [&'static str];

    /// The same names, each as one word: labels for programs.
    const LABELS: &'static [&'static str] = Self::KINDS;

    /// The name of this one's.
    fn kind(&self) -> &'static str;

    /// Its index in [`Self::KINDS`].
    fn number(&self) -> usize {
        Self::KINDS.iter().position(|name| *name == self.kind()).unwrap_or_default()
    }
}

/// A policy whose few values have names, on command lines and in cluster files.
pub trait Choices: Copy + 'static {
    /// All values with their names, in the order of the variants.
    const CHOICES: &'static [(&'static str, Self)];
}

/// A replication protocol. The value is its configuration: cluster size, policies, safeguards.
pub trait Protocol: Clone + Debug + Eq + Hash + Send + Sync + 'static {
    /// The state of one replica.
    type Replica: Clone + Debug + Eq + Hash + Send + Sync;
    /// The part that survives a crash.
    type Durable: Clone + Debug + Eq + Hash + Send + Sync;
    /// A message between replicas.
    type Message: Clone + Debug + Eq + Hash + Ord + Send + Sync;
    /// Name of a timer. The driver decides about durations.
    type Timer: Copy + Debug + Eq + Hash + Ord + Send + Sync;

    /// How its values are renamed. `None` if that is unknown: then no scenario declares a symmetry. Only
    /// for exploring.
    #[cfg(feature = "model-checking")]
    const RENAMER: Option<Renamer<Self>> = None;

    /// [`Self::RENAMER`], for the one protocol whose types are known at run time only.
    #[cfg(feature = "model-checking")]
    #[doc(hidden)]
    fn renamer(&self) -> Option<Renamer<Self>> {
        Self::RENAMER
    }

    /// The peers of the one replica that runs, if it is explored alone. Only that protocol has any.
    #[cfg(feature = "model-checking")]
    #[doc(hidden)]
    fn isolation(&self) -> Option<&dyn std::any::Any> {
        None
    }

    /// The number of replicas. Their ids are 0 to `replicas - 1`.
    fn replicas(&self) -> u8;

    /// The meaning of a timeout of `timer`.
    fn purpose(&self, timer: Self::Timer) -> Purpose;

    /// Starts replica `me` at clock reading `now`: for the first time if `durable` is `None`,
    /// otherwise from what survived a crash.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Self::Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Self::Replica;

    /// What a replica is to remember instead of `durable` that comes back from a crash and has to doubt that this
    /// is all it ever synced; `None` if it does not doubt. The driver asks before each start after the
    /// first, and syncs the answer before the replica starts.
    ///
    /// `is_short` says that there is evidence: something is missing that was synced. `nonce` was never told to
    /// this replica before, and does not come from its disk, which may be an older copy.
    fn doubting(
        &self,
        _durable: &Self::Durable,
        _is_short: bool,
        _nonce: u64,
    ) -> Option<Self::Durable> {
        None
    }

    /// What a start finds on a disk where a crash has interrupted the saving of `later` over `earlier`; `None` if one
    /// of the two is found. Only for exploring.
    #[cfg(feature = "model-checking")]
    fn half_saved(
        &self,
        _earlier: &Self::Durable,
        _later: &Self::Durable,
    ) -> Option<Self::Durable> {
        None
    }

    /// Whether `receiver` will always ignore `message`, in every possible future, crashes included. Only
    /// for exploring: obsolete messages need not be distinguished. `false` is always correct.
    fn is_obsolete(
        &self,
        _message: &Self::Message,
        _from: ReplicaId,
        _receiver: &Self::Replica,
    ) -> bool {
        false
    }

    /// What a replica is told once `durable`, which it persisted with [`SyncPolicy::Lazy`], is on stable storage: a
    /// message from itself. `None` if it need not know.
    fn synced(&self, _durable: &Self::Durable) -> Option<Self::Message> {
        None
    }

    /// Handles one input. Total and deterministic: every input is legal in every state, and a stale
    /// one changes nothing.
    ///
    /// # Panics
    /// If the replica's own state contradicts itself. No input from outside can cause that.
    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Self::Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    );
}

/// The meaning of a timeout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Purpose {
    /// Time to repeat messages that may have been lost. Harmless at any moment.
    Progress,
    /// Suspicion: another replica has been silent for too long. It may be merely slow, so a model counts
    /// every firing against its fault budget.
    Suspicion,
}

/// An input of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<P: Protocol> {
    /// A client's request.
    Request {
        /// The client.
        from: ClientId,
        /// The request.
        request: Request,
    },
    /// A message of another replica.
    Message {
        /// The sender. This replica itself only if its disk has synced something: see [`Protocol::synced`].
        from: ReplicaId,
        /// The message.
        message: P::Message,
    },
    /// An armed timer fired.
    Timeout(P::Timer),
}

/// The effects that a replica asks for, in the order of the fields.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Effects<P: Protocol> {
    /// The durable state to keep. Nothing below happens before it is kept.
    pub persist: Option<Persist<P::Durable>>,
    /// Messages to other replicas.
    pub send: Vec<(ReplicaId, P::Message)>,
    /// Replies to clients.
    pub reply: Vec<(ClientId, Reply)>,
    /// Timers to arm. If one is armed already, the driver may restart it.
    pub arm: Vec<P::Timer>,
}

/// A durable state, and how safe it must be before the replica goes on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Persist<D> {
    /// All that the replica will know after a crash.
    pub durable: D,
    /// The crash that it must survive.
    pub sync: SyncPolicy,
}

/// How safe a persisted state must be before anything else happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SyncPolicy {
    /// On stable storage: it survives any crash.
    BeforeRelease,
    /// Handed to the operating system: it survives a crash of the process, not of the machine.
    Lazy,
}

impl<P: Protocol> Effects<P> {
    /// No effects.
    #[must_use]
    pub const fn none() -> Self {
        Self { persist: None, send: Vec::new(), reply: Vec::new(), arm: Vec::new() }
    }

    /// Whether there is nothing to do.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.persist.is_none()
            && self.send.is_empty()
            && self.reply.is_empty()
            && self.arm.is_empty()
    }

    /// How many effects reach beyond the process: one for persisting, one for each message, whether
    /// to a replica or to a client.
    #[must_use]
    pub const fn outward_count(&self) -> usize {
        self.persist.is_some() as usize + self.send.len() + self.reply.len()
    }
}

#[cfg(feature = "model-checking")]
/// How the values of one protocol are renamed.
#[derive(Debug)]
pub struct Renamer<P: Protocol> {
    /// Its configuration.
    pub configuration: fn(&P, &Renaming) -> P,
    /// The state of a replica.
    pub replica: fn(&P::Replica, &Renaming) -> P::Replica,
    /// The durable state.
    pub durable: fn(&P::Durable, &Renaming) -> P::Durable,
    /// A message.
    pub message: fn(&P::Message, &Renaming) -> P::Message,
    /// Its timers.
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
    /// Each type renames itself.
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
