//! Runs one replica with its disk and its timers, in the same way as a real node does.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::{AnyMessage, AnyTimer, AnyValue, Erased};
use holdfast_contract::bench::Bench;
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{
    ClientId, Outcome, Refusal, ReplicaId, Reply, Request, Timestamp,
};
use holdfast_search::silence::message;

/// A configured protocol.
#[derive(Clone)]
pub(crate) struct Machine {
    pub(crate) protocol: Erased,
    pub(crate) definition: &'static AnyDefinition,
}

impl Machine {
    pub(crate) fn replicas(&self) -> u8 {
        self.protocol.replicas()
    }

    /// Whether nodes pass `request` on to their replica.
    pub(crate) fn supports(&self, request: &Request) -> bool {
        (self.definition.supports)(&self.protocol, request)
    }
}

/// What happens to a replica in one step.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// The first start, with an empty disk.
    Start,
    Input(Input<Erased>),
    /// The disk syncs a lazy write.
    Sync,
    /// The power fails, and the replica starts again from what was synced.
    Crash,
    /// The replica starts again from what was synced after the step with the index `copy`.
    Restore {
        copy: usize,
        is_detected: bool,
    },
}

/// Everything that can be observed of a step.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Observed {
    /// The latest durable state.
    pub(crate) disk: Option<AnyValue>,
    /// Whether a power failure would lose a part of that state.
    pub(crate) is_unsynced: bool,
    pub(crate) send: Vec<(ReplicaId, AnyMessage)>,
    pub(crate) reply: Vec<(ClientId, Reply)>,
    pub(crate) arm: Vec<AnyTimer>,
}

/// Why a step has no observation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The input cannot happen. The text says why, for example because its timer is not armed.
    Impossible(String),
    /// The state machine has panicked with this message.
    Panicked(String),
}

/// A bench that takes the events of a case.
pub(crate) struct Replica {
    machine: Machine,
    me: ReplicaId,
    /// `None` before the first start.
    pub(crate) bench: Option<Bench<Erased>>,
    /// What was synced after each step so far.
    copies: Vec<Option<AnyValue>>,
}

impl Replica {
    pub(crate) fn new(machine: &Machine, me: ReplicaId) -> Self {
        Self { machine: machine.clone(), me, bench: None, copies: Vec::new() }
    }

    /// The number of steps so far.
    pub(crate) const fn steps(&self) -> usize {
        self.copies.len()
    }

    pub(crate) fn is_unsynced(&self) -> bool {
        self.bench.as_ref().is_some_and(Bench::is_unsynced)
    }

    fn synced(&self) -> Option<AnyValue> {
        self.bench.as_ref()?.synced.clone()
    }

    /// Takes a step at the clock reading `now`. After a panic, the replica must not be used again.
    pub(crate) fn take(&mut self, event: &Event, now: Timestamp) -> Result<Observed, Halt> {
        let handled = catch_unwind(AssertUnwindSafe(|| self.handle(event, now)));
        let handled = handled.map_err(|payload| Halt::Panicked(message(&*payload)))?;
        let Effects { mut send, mut reply, arm, .. } =
            handled.map_err(|why| Halt::Impossible(why.to_owned()))?;
        // The order of a step's messages and replies has no meaning.
        send.sort();
        reply.sort();
        self.skip();
        let disk = self.bench.as_ref().and_then(|it| it.disk.clone());
        Ok(Observed { disk, is_unsynced: self.is_unsynced(), send, reply, arm })
    }

    /// Lets a step pass in which nothing happens, so that later steps keep their numbers.
    pub(crate) fn skip(&mut self) {
        self.copies.push(self.synced());
    }

    fn handle(&mut self, event: &Event, now: Timestamp) -> Result<Effects<Erased>, &'static str> {
        self.bench.iter_mut().for_each(|bench| bench.now = now);
        match (event, &mut self.bench) {
            (Event::Start, Some(_)) => Err("the replica has started before"),
            (Event::Start, None) | (Event::Crash, _) => Ok(self.start(self.synced(), false, now)),
            (Event::Restore { copy, is_detected }, _) => {
                let copy = self.copies.get(*copy).ok_or("the copy is not of an earlier step")?;
                Ok(self.start(copy.clone(), *is_detected, now))
            }
            (Event::Sync | Event::Input(_), None) => Err("the replica has not started"),
            (Event::Sync, Some(bench)) if bench.is_unsynced() => Ok(bench.sync()),
            (Event::Sync, Some(_)) => Err("no lazy write waits for a sync"),
            (Event::Input(Input::Timeout(timer)), Some(bench)) if !bench.armed.contains(timer) => {
                Err("the timer is not armed")
            }
            (Event::Input(Input::Request { from, request }), _)
                if !self.machine.supports(request) =>
            {
                Ok(Effects { reply: vec![(*from, unsupported(request))], ..Effects::none() })
            }
            (Event::Input(input), Some(bench)) => Ok(bench.step(input.clone())),
        }
    }

    /// The nonce of a recovery is the index of its step, which no earlier step had.
    fn start(&mut self, disk: Option<AnyValue>, is_short: bool, now: Timestamp) -> Effects<Erased> {
        let (protocol, nonce) = (self.machine.protocol.clone(), self.steps() as u64);
        let marked = disk.as_ref().and_then(|disk| protocol.doubting(disk, is_short, nonce));
        let (bench, effects) = Bench::boot(protocol, self.me.0, marked.or(disk), now.0);
        self.bench = Some(bench);
        effects
    }
}

/// The reply of a node to a request that its protocol does not support.
fn unsupported(Request { id, token, terms, .. }: &Request) -> Reply {
    let outcome = Outcome::Refused(Refusal::Unsupported);
    Reply { request: *id, outcome, token: *token, context: terms.context.clone() }
}
