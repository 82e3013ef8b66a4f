//! Runs one replica with its disk and its timers, in the same way as a real node does.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    ClientId, Outcome, Refusal, ReplicaId, Reply, Request, Timestamp,
};

use crate::machine::{Effects, Input, Machine, Opaque};

/// What happens to a replica in one step.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// The first start, with an empty disk.
    Start,
    Input(Input),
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
    pub(crate) disk: Option<Opaque>,
    /// Whether a power failure would lose a part of that state.
    pub(crate) is_unsynced: bool,
    pub(crate) send: Vec<(ReplicaId, Opaque)>,
    pub(crate) reply: Vec<(ClientId, Reply)>,
    pub(crate) arm: Vec<Opaque>,
}

/// Why a step has no observation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The input cannot happen. The text says why, for example because its timer is not armed.
    Impossible(String),
    /// The state machine has panicked with this message.
    Panicked(String),
}

pub(crate) struct Replica {
    machine: Rc<dyn Machine>,
    me: ReplicaId,
    state: Option<Box<dyn Any>>,
    written: Option<Opaque>,
    synced: Option<Opaque>,
    /// What was synced after each step so far.
    copies: Vec<Option<Opaque>>,
    pub(crate) timers: Vec<Opaque>,
}

impl Replica {
    pub(crate) fn new(machine: &Rc<dyn Machine>, me: ReplicaId) -> Self {
        let machine = Rc::clone(machine);
        Self {
            machine,
            me,
            state: None,
            written: None,
            synced: None,
            copies: Vec::new(),
            timers: Vec::new(),
        }
    }

    /// The number of steps so far.
    pub(crate) const fn steps(&self) -> usize {
        self.copies.len()
    }

    pub(crate) fn is_unsynced(&self) -> bool {
        self.written != self.synced
    }

    /// Takes a step at the clock reading `now`. After a panic, the replica must not be used again.
    pub(crate) fn take(&mut self, event: &Event, now: Timestamp) -> Result<Observed, Halt> {
        let handled = catch_unwind(AssertUnwindSafe(|| self.handle(event, now)));
        let handled = handled.map_err(|payload| Halt::Panicked(panic_message(&*payload)))?;
        let Effects { persist, send, reply, arm } =
            handled.map_err(|why| Halt::Impossible(why.to_owned()))?;
        if let Some((disk, sync)) = persist {
            self.written = Some(disk);
            if sync == SyncPolicy::BeforeRelease {
                self.synced = self.written.clone();
            }
        }
        self.timers.retain(|timer| !arm.contains(timer));
        self.timers.extend(arm.iter().cloned());
        self.copies.push(self.synced.clone());
        Ok(Observed {
            disk: self.written.clone(),
            is_unsynced: self.is_unsynced(),
            send,
            reply,
            arm,
        })
    }

    /// Lets a step pass in which nothing happens, so that later steps keep their numbers.
    pub(crate) fn skip(&mut self) {
        self.copies.push(self.synced.clone());
    }

    fn handle(&mut self, event: &Event, now: Timestamp) -> Result<Effects, &'static str> {
        match event {
            Event::Start if self.state.is_some() => Err("the replica has started before"),
            Event::Start => Ok(self.start(None, false, now)),
            Event::Crash => Ok(self.start(self.synced.clone(), false, now)),
            Event::Restore { copy, is_detected } => {
                let copy = self.copies.get(*copy).ok_or("the copy is not of an earlier step")?;
                Ok(self.start(copy.clone(), *is_detected, now))
            }
            Event::Sync if !self.is_unsynced() => Err("no lazy write waits for a sync"),
            Event::Sync => {
                self.synced = self.written.clone();
                let message = self.synced.as_ref().and_then(|disk| self.machine.synced(disk));
                message.map_or(Ok(Effects::default()), |it| {
                    self.step(Input::Message(self.me, it), now)
                })
            }
            Event::Input(Input::Timeout(timer)) => {
                let at = self
                    .timers
                    .iter()
                    .position(|it| it == timer)
                    .ok_or("the timer is not armed")?;
                let timer = self.timers.remove(at);
                self.step(Input::Timeout(timer), now)
            }
            Event::Input(Input::Request(client, request)) if !self.machine.supports(request) => {
                Ok(Effects { reply: vec![(*client, unsupported(request))], ..Effects::default() })
            }
            Event::Input(input @ (Input::Request(..) | Input::Message(..))) => {
                self.step(input.clone(), now)
            }
        }
    }

    fn step(&mut self, input: Input, now: Timestamp) -> Result<Effects, &'static str> {
        let state = self.state.as_deref_mut().ok_or("the replica has not started")?;
        Ok(self.machine.step(self.me, state, now, input))
    }

    /// The nonce of a recovery is the index of its step, which no earlier step had.
    fn start(&mut self, disk: Option<Opaque>, is_short: bool, now: Timestamp) -> Effects {
        let marked = disk
            .as_ref()
            .and_then(|disk| self.machine.doubting(disk, is_short, self.steps() as u64));
        self.synced = marked.or(disk);
        self.written = self.synced.clone();
        self.timers.clear();
        let (state, effects) = self.machine.start(self.me, self.synced.as_ref(), now);
        self.state = Some(state);
        effects
    }
}

/// The reply of a node to a request that its protocol does not support.
fn unsupported(Request { id, token, terms, .. }: &Request) -> Reply {
    let outcome = Outcome::Refused(Refusal::Unsupported);
    Reply { request: *id, outcome, token: *token, context: terms.context.clone() }
}

fn panic_message(payload: &dyn Any) -> String {
    let text = payload
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| payload.downcast_ref().copied());
    text.unwrap_or("a panic without a message").to_owned()
}
