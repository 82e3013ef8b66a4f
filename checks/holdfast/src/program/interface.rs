//! The interface between a user's program under test and its simulated environment.

use std::fmt::{self, Debug};
use std::hash::Hash;
use std::sync::Arc;

use holdfast_contract::protocol::{Persist, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Reply, Request, Timestamp};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// One running replica of the code under test.
///
/// Holdfast never copies or compares a program. It returns to a state by replaying the events that
/// led there. So the program must be deterministic, and must not use clocks, random numbers,
/// sockets or files of its own.
///
/// # Example
///
/// This program is a single server that keeps one register in memory.
///
/// ```
/// use holdfast::prelude::*;
/// use holdfast::program::{Event, Output, Program};
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
/// struct Settings {}
///
/// struct Server(Option<Value>);
///
/// impl Program for Server {
///     type Config = Settings;
///     type Facts = Option<Value>;
///
///     fn replicas(_: &Settings) -> u8 {
///         1
///     }
///
///     fn start(_: &Settings, _: ReplicaId, _disk: Option<&[u8]>, _: &mut Output) -> Self {
///         Self(None)
///     }
///
///     fn handle(&mut self, event: &Event, out: &mut Output) {
///         let Event::Request(client, request) = event else { return };
///         let outcome = match &request.operation {
///             Operation::Read { .. } => Outcome::Found(self.0.clone()),
///             Operation::Write { value, .. } => {
///                 self.0 = Some(value.clone());
///                 Outcome::Done
///             }
///             _ => Outcome::Refused(Refusal::Unsupported),
///         };
///         out.reply(*client, Reply::new(request.id, outcome));
///     }
///
///     fn describe(&self) -> Option<Value> {
///         self.0.clone()
///     }
/// }
/// ```
pub trait Program: Sized + 'static {
    /// The configuration: a struct with named fields, which become the flags of `ask`.
    type Config: Clone + Debug + Eq + Hash + Send + Sync + Serialize + DeserializeOwned;
    /// The part of a replica's state that properties can inspect and traces show.
    type Facts: Debug + PartialEq + Send + Sync;

    /// The number of replicas.
    fn replicas(config: &Self::Config) -> u8;

    /// Starts or restarts replica `me`. `disk` holds the saved data, or is `None` if there is none.
    fn start(config: &Self::Config, me: ReplicaId, disk: Option<&[u8]>, out: &mut Output) -> Self;

    /// Handles one event to completion, and records its effects in `out`.
    fn handle(&mut self, event: &Event, out: &mut Output);

    /// Returns the [`Facts`](Self::Facts) of the current state.
    fn describe(&self) -> Self::Facts;

    /// A text that covers all state that can affect a later step. Histories with equal digests are
    /// merged, and an audit tests the merges. Random runs need no digest. An exhaustive search
    /// without one ends only in small scenarios.
    fn digest(&self) -> Option<String> {
        None
    }

    /// The current epoch (term). The replica ignores messages [of earlier ones](Message::of_epoch),
    /// also after a crash.
    fn epoch(&self) -> u64 {
        0
    }
}

/// An input of a program.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A client's request.
    Request(ClientId, Request),
    /// A message from another replica.
    Message(ReplicaId, Message),
    /// An armed timer fired.
    Timeout(Timer),
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(client, request) => {
                write!(f, "is asked by client {} to {}", client.0, request.operation)
            }
            Self::Message(from, message) => {
                write!(f, "receives from replica {}: {}", from.0, message.text())
            }
            Self::Timeout(timer) => write!(f, "times out: {}", timer.name),
        }
    }
}

/// A message between replicas, in the program's own encoding.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message {
    text: Arc<str>,
    bytes: Arc<[u8]>,
    pub(super) epoch: Option<u64>,
}

impl Message {
    /// Creates a message with the payload `bytes`. Traces show it as `text`, whose first word names
    /// the kind of message.
    #[must_use]
    pub fn new(text: &str, bytes: &[u8]) -> Self {
        Self { text: text.into(), bytes: bytes.into(), epoch: None }
    }

    /// Declares that a receiver in a later [epoch](Program::epoch) than `epoch` ignores this
    /// message. The search checks the declaration, and saves states by dropping such messages.
    #[must_use]
    pub fn of_epoch(self, epoch: Option<u64>) -> Self {
        Self { epoch, ..self }
    }

    /// The text that traces show for this message.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The payload, in the program's own encoding.
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

/// A timer. Once armed, it may fire at any later moment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timer {
    pub(super) name: &'static str,
    pub(super) purpose: Purpose,
}

impl Timer {
    /// A failure-detection timer, such as an election timeout. Each timeout costs one of the fault
    /// budget's `suspicions`.
    #[must_use]
    pub const fn suspicion(name: &'static str) -> Self {
        Self { name, purpose: Purpose::Suspicion }
    }

    /// A retransmission or heartbeat timer. Each timeout costs one of the fault budget's `repeats`.
    #[must_use]
    pub const fn progress(name: &'static str) -> Self {
        Self { name, purpose: Purpose::Progress }
    }
}

/// Prints only the name, because a scenario's preparation selects timers by their `Debug` text.
impl Debug for Timer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// The effects of one step. The disk is written first, whatever the order of the calls.
///
/// # Example
///
/// A follower syncs its log before it acknowledges an entry, and arms its election timer.
///
/// ```
/// use holdfast::prelude::*;
/// use holdfast::program::{Message, Output, Timer};
///
/// fn acknowledge(leader: ReplicaId, log: &[u8], out: &mut Output) {
///     out.save(log, SyncPolicy::BeforeRelease);
///     out.send(leader, Message::new("appended", &log.len().to_le_bytes()));
///     out.arm(Timer::suspicion("election"));
/// }
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    pub(super) now: Timestamp,
    pub(super) persist: Option<Persist<Arc<[u8]>>>,
    pub(super) send: Vec<(ReplicaId, Message)>,
    pub(super) reply: Vec<(ClientId, Reply)>,
    /// Timers in the order of the calls: armed if `true`, otherwise cancelled.
    pub(super) timers: Vec<(Timer, bool)>,
}

impl Output {
    /// The reading of the replica's clock in this step.
    #[must_use]
    pub const fn now(&self) -> Timestamp {
        self.now
    }

    /// Replaces the content of the disk.
    pub fn save(&mut self, disk: &[u8], sync: SyncPolicy) {
        self.persist = Some(Persist { durable: disk.into(), sync });
    }

    /// Sends a message to another replica.
    pub fn send(&mut self, to: ReplicaId, message: Message) {
        self.send.push((to, message));
    }

    /// Answers a client.
    pub fn reply(&mut self, to: ClientId, reply: Reply) {
        self.reply.push((to, reply));
    }

    /// Arms a timer. It fires once.
    pub fn arm(&mut self, timer: Timer) {
        self.timers.push((timer, true));
    }

    /// Cancels a timer: the program gets no timeout until it arms the timer again.
    pub fn cancel(&mut self, timer: Timer) {
        self.timers.push((timer, false));
    }
}

impl fmt::Display for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let saved = self.persist.iter().map(|it| format!("saves {}", it.durable.escape_ascii()));
        let sent = self.send.iter().map(|(to, it)| format!("sends replica {}: {}", to.0, it.text));
        let replies =
            self.reply.iter().map(|(to, it)| format!("answers client {}: {}", to.0, it.outcome));
        let timers = self.timers.iter().map(|(timer, is_armed)| {
            format!("{} {timer:?}", if *is_armed { "arms" } else { "cancels" })
        });
        let effects: Vec<_> = saved.chain(sent).chain(replies).chain(timers).collect();
        if effects.is_empty() {
            f.write_str("has no effect")
        } else {
            f.write_str(&effects.join("; "))
        }
    }
}
