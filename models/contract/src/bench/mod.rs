//! Steps one replica of any protocol in place. Unit tests, test vectors and the runs with long
//! backlogs give inputs to such a bench, and inspect the effects that the replica returns.
//!
//! The bench takes the place of a node: it keeps the state that the replica persists, and restarts
//! the replica from that state after a simulated crash. It also checks the protocol's invariants
//! after every step, so a test needs to assert only the behaviour that it is about.
//!
//! ```
//! use holdfast_contract::bench::{Bench, Invariants};
//! # use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
//! # use holdfast_contract::vocabulary::{Operation, Outcome, ReplicaId, Reply, Timestamp};
//!
//! /// One replica that counts requests.
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! struct Counter;
//!
//! impl Protocol for Counter {
//!     # type Replica = i64;
//!     # type Durable = i64;
//!     # type Message = ();
//!     # type Timer = ();
//!     # fn replicas(&self) -> u8 { 1 }
//!     # fn purpose(&self, (): ()) -> Purpose { Purpose::Progress }
//!     # fn start(&self, _: ReplicaId, disk: Option<&i64>, _: Timestamp, _: &mut Effects<Self>) -> i64 {
//!     #     disk.copied().unwrap_or_default()
//!     # }
//!     # fn step(&self, _: ReplicaId, count: &mut i64, _: Timestamp, input: Input<Self>, effects: &mut Effects<Self>) {
//!     #     let Input::Request { from, request } = input else { return };
//!     #     *count += 1;
//!     #     effects.persist = Some(Persist { durable: *count, sync: SyncPolicy::BeforeRelease });
//!     #     effects.reply.push((from, Reply::new(request.id, Outcome::Counted(*count))));
//!     # }
//!     // ...
//! }
//!
//! impl Invariants for Counter {
//!     fn check(bench: &Bench<Self>, _: &Effects<Self>) {
//!         assert_eq!(bench.disk.unwrap_or_default(), bench.replica, "every request is persisted");
//!     }
//! }
//!
//! let mut counter = Bench::start(Counter, 0);
//! assert_eq!(counter.outcome(1, 1, Operation::Clear), Outcome::Counted(1));
//! counter.restart();
//! assert_eq!(counter.outcome(1, 2, Operation::Clear), Outcome::Counted(2));
//! ```

mod network;

use std::collections::BTreeSet;
use std::ops::Deref;

use crate::protocol::{Effects, Input, Persist, Protocol, SyncPolicy};
use crate::vocabulary::{ClientId, Operation, Outcome, ReplicaId, Request, RequestId, Timestamp};
pub use network::Network;

/// Invariants of a single replica.
pub trait Invariants: Protocol {
    /// Panics if one is violated after a start or a step with these effects, for example because
    /// the replica knows something that a crash must not take from it, and has not persisted it.
    fn check(bench: &Bench<Self>, effects: &Effects<Self>);
}

/// One replica with its disk, its clock and its timers. It dereferences to the state of the
/// replica.
#[derive(Clone, Debug)]
pub struct Bench<P: Protocol> {
    /// The configuration.
    pub protocol: P,
    /// The id of the replica.
    pub me: ReplicaId,
    /// The reading of its clock.
    pub now: Timestamp,
    /// Its state.
    pub replica: P::Replica,
    /// Its latest persisted state, synced or not.
    pub disk: Option<P::Durable>,
    /// The persisted state that would survive a power failure.
    pub synced: Option<P::Durable>,
    /// Its armed timers.
    pub armed: BTreeSet<P::Timer>,
}

impl<P: Invariants> Bench<P> {
    /// Replica `me`, started for the first time.
    #[must_use]
    pub fn start(protocol: P, me: u8) -> Self {
        Self::boot(protocol, me, None, 0).0
    }

    /// Replica `me`, started from `disk` at clock reading `now`, with the effects of the start.
    #[must_use]
    pub fn boot(protocol: P, me: u8, disk: Option<P::Durable>, now: u64) -> (Self, Effects<P>) {
        let (me, now) = (ReplicaId(me), Timestamp(now));
        let mut effects = Effects::none();
        let replica = protocol.start(me, disk.as_ref(), now, &mut effects);
        let (synced, armed) = (disk.clone(), BTreeSet::new());
        let mut bench = Self { protocol, me, now, replica, disk, synced, armed };
        bench.carry_out(&mut effects);
        (bench, effects)
    }

    /// The process of the replica crashes and starts again.
    pub fn restart(&mut self) -> Effects<P> {
        let disk = self.disk.take();
        let (started, effects) = Self::boot(self.protocol.clone(), self.me.0, disk, self.now.0);
        *self = started;
        effects
    }

    /// Whether a power failure would lose a lazy write.
    #[must_use]
    pub fn is_unsynced(&self) -> bool {
        self.disk != self.synced
    }

    /// The disk syncs the lazy writes. The replica gets the notice, if it waits for one.
    pub fn sync(&mut self) -> Effects<P> {
        self.synced.clone_from(&self.disk);
        let notice = self.synced.as_ref().and_then(|disk| self.protocol.synced(disk));
        notice.map_or_else(Effects::none, |message| self.receive(self.me.0, message))
    }

    /// A client sends a request.
    pub fn ask(&mut self, client: u64, request: u64, operation: Operation) -> Effects<P> {
        self.request(client, Request::new(RequestId(request), operation))
    }

    /// A client sends a request, and the replica answers at once.
    ///
    /// # Panics
    /// If it does not, or answers several.
    pub fn outcome(&mut self, client: u64, request: u64, operation: Operation) -> Outcome {
        outcome(&self.ask(client, request, operation))
    }

    /// A client sends a request with a token or terms.
    pub fn request(&mut self, client: u64, request: Request) -> Effects<P> {
        self.step(Input::Request { from: ClientId(client), request })
    }

    /// Another replica sends a message.
    pub fn receive(&mut self, from: u8, message: P::Message) -> Effects<P> {
        self.step(Input::Message { from: ReplicaId(from), message })
    }

    /// A timer fires.
    pub fn fire(&mut self, timer: P::Timer) -> Effects<P> {
        self.step(Input::Timeout(timer))
    }

    /// Any input arrives.
    pub fn step(&mut self, input: Input<P>) -> Effects<P> {
        if let Input::Timeout(timer) = &input {
            self.armed.remove(timer);
        }
        let mut effects = Effects::none();
        self.protocol.step(self.me, &mut self.replica, self.now, input, &mut effects);
        self.carry_out(&mut effects);
        effects
    }

    fn carry_out(&mut self, effects: &mut Effects<P>) {
        // Arming a timer twice in one step arms it once.
        effects.arm.sort_unstable();
        effects.arm.dedup();
        self.armed.extend(effects.arm.iter().copied());
        if let Some(Persist { durable, sync }) = &effects.persist {
            self.disk = Some(durable.clone());
            if *sync == SyncPolicy::BeforeRelease {
                self.synced.clone_from(&self.disk);
            }
        }
        assert!(!receivers(effects).contains(&self.me.0), "a replica sends a message to itself");
        P::check(self, effects);
    }
}

impl<P: Protocol> Deref for Bench<P> {
    type Target = P::Replica;

    fn deref(&self) -> &P::Replica {
        &self.replica
    }
}

/// The receivers of a step's messages.
#[must_use]
pub fn receivers<P: Protocol>(effects: &Effects<P>) -> Vec<u8> {
    effects.send.iter().map(|(to, _)| to.0).collect()
}

/// The outcomes that a step returns to clients.
#[must_use]
pub fn outcomes<P: Protocol>(effects: &Effects<P>) -> Vec<Outcome> {
    effects.reply.iter().map(|(_, reply)| reply.outcome.clone()).collect()
}

/// The outcome that a step returns to its only client.
///
/// # Panics
/// If there is none, or more than one.
#[must_use]
pub fn outcome<P: Protocol>(effects: &Effects<P>) -> Outcome {
    let [(_, reply)] = &effects.reply[..] else { panic!("one answer: {effects:?}") };
    reply.outcome.clone()
}
