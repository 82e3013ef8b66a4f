//! Implements a job queue with one broker. Clients push and pop jobs, instead of reading and
//! writing keys.

use std::collections::{BTreeMap, VecDeque};

use holdfast::prelude::*;
use serde::{Deserialize, Serialize};

/// The configuration.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Queue {
    pub replicas: u8,
    pub requests: Requests,
    pub disk: Disk,
}

/// The broker's treatment of a repeated request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Requests {
    /// It gives the same answer.
    Recognised,
    /// It executes the request once more.
    Forgotten,
}

/// When a job is on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Disk {
    /// Before the push is acknowledged.
    Synced,
    /// Some time later.
    Cached,
}

/// The requests of clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    Push(u8),
    Pop,
}

/// The answers to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    Pushed,
    Job(u8),
    Empty,
}

/// The state of the broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broker {
    jobs: VecDeque<u8>,
    /// The latest request of each client and its answer.
    answered: BTreeMap<ClientId, (RequestId, Answer)>,
}

/// One broker sends no messages and needs no timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Nothing {}

impl Protocol for Queue {
    type Replica = Broker;
    type Durable = Broker;
    type Message = Nothing;
    type Timer = Nothing;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Nothing) -> Purpose {
        match timer {}
    }

    fn start(
        &self,
        _: ReplicaId,
        durable: Option<&Broker>,
        _: Timestamp,
        _: &mut Effects<Self>,
    ) -> Broker {
        durable.cloned().unwrap_or_default()
    }

    fn step(
        &self,
        _: ReplicaId,
        broker: &mut Broker,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let (from, request) = match input {
            Input::Request { from, request } => (from, request),
            Input::Message { message, .. } => match message {},
            Input::Timeout(timer) => match timer {},
        };
        let Some(call) = request.operation.as_custom() else {
            let refused = Outcome::Refused(Refusal::Unsupported);
            return effects.reply.push((from, Reply::new(request.id, refused)));
        };
        let known = broker.answered.get(&from).filter(|_| self.requests == Requests::Recognised);
        let answer = match known {
            // The client has sent a later request.
            Some((latest, _)) if *latest > request.id => return,
            Some((latest, answer)) if *latest == request.id => *answer,
            Some(_) | None => {
                let answer = broker.execute(call);
                broker.answered.insert(from, (request.id, answer));
                let sync = match self.disk {
                    Disk::Synced => SyncPolicy::BeforeRelease,
                    Disk::Cached => SyncPolicy::Lazy,
                };
                effects.persist = Some(Persist { durable: broker.clone(), sync });
                answer
            }
        };
        effects.reply.push((from, Reply::new(request.id, Outcome::custom(&answer))));
    }
}

impl Broker {
    fn execute(&mut self, call: Call) -> Answer {
        match call {
            Call::Push(job) => {
                self.jobs.push_back(job);
                Answer::Pushed
            }
            Call::Pop => self.jobs.pop_front().map_or(Answer::Empty, Answer::Job),
        }
    }
}
