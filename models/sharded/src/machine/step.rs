//! Contains the entry points of the state machine, which start a shard and dispatch each input to
//! its handler.

use std::collections::VecDeque;

use crate::{Coordinated, Durable, Message, Part, Replica, Safeguard, Sharded, Timer};
use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{
    Author, Map, Operation, Outcome, Refusal, ReplicaId, Reply, Timestamp,
};

impl Protocol for Sharded {
    type Replica = Replica;
    type Durable = Durable;
    type Message = Message;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {
            Timer::Repeat => Purpose::Progress,
        }
    }

    fn start(
        &self,
        _: ReplicaId,
        durable: Option<&Durable>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        effects.arm.push(Timer::Repeat);
        Replica { durable: durable.cloned().unwrap_or_default(), ..Replica::default() }
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        StepContext { policy: self, me, now, replica, effects, own: VecDeque::new() }.step(input);
    }
}

/// The context in which one shard handles one input: its configuration, state and clock, and the
/// effects that it produces.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a Sharded,
    pub(crate) me: ReplicaId,
    pub(crate) now: Timestamp,
    pub(crate) replica: &'a mut Replica,
    effects: &'a mut Effects<Sharded>,
    /// The messages that the shard has sent to itself. They bypass the network, and are handled
    /// before the step ends.
    own: VecDeque<Message>,
}

impl StepContext<'_> {
    fn step(&mut self, input: Input<Sharded>) {
        let before = self.replica.durable.clone();
        match input {
            Input::Request { from: client, request } => {
                self.on_request(Author { client, request: request.id }, request.operation);
            }
            Input::Message { from, .. } if from.0 >= self.policy.replicas => {
                // ignored: the sender is not a shard of this cluster.
            }
            Input::Message { from, message } => self.on_message(from, message),
            Input::Timeout(Timer::Repeat) => self.on_repeat(),
        }
        self.serve();
        while let Some(message) = self.own.pop_front() {
            self.on_message(self.me, message);
            self.serve();
        }
        if self.replica.durable != before {
            self.persist();
        }
    }

    fn on_request(&mut self, author: Author, operation: Operation) {
        if Part::of(&operation).is_none() {
            self.reply(author, Outcome::Refused(Refusal::Unsupported));
        } else if operation.is_update() {
            self.begin_update(author, operation);
        } else {
            self.begin_read(author, operation);
        }
    }

    fn on_message(&mut self, from: ReplicaId, message: Message) {
        match message {
            Message::Prepare(author, part) => self.on_prepare(from, author, part),
            Message::Prepared { author, stamp, found } => {
                self.on_prepared(from, author, stamp, found);
            }
            Message::Refused(author, outcome) => self.on_refused(author, outcome),
            Message::Decided(author, at) => self.on_decided(from, author, at),
            Message::Read(read) => {
                self.replica.waiting.insert((from, read));
            }
            Message::Found { author, at, found } => self.on_found(author, at, found),
        }
    }

    /// Resends each `Prepare`, `Prepared` and `Read` that is still unanswered, because the message
    /// or its answer may have been lost.
    fn on_repeat(&mut self) {
        self.effects.arm.push(Timer::Repeat);
        let coordinated = self.replica.durable.coordinated.clone();
        for (author, update) in coordinated.iter() {
            if let Coordinated::Preparing { .. } = update {
                self.ask_to_prepare(*author);
            }
        }
        for (transaction, _) in self.replica.durable.prepared.clone().iter() {
            self.send_prepared(*transaction);
        }
        for author in self.replica.reading.keys().copied().collect::<Vec<_>>() {
            self.ask_to_read(author);
        }
    }

    fn persist(&mut self) {
        let mut durable = self.replica.durable.clone();
        if !self.policy.has(Safeguard::PreparedKept) {
            durable.prepared = Map::default();
        }
        if !self.policy.has(Safeguard::DecisionsKept) {
            durable.coordinated = Map::default();
        }
        self.effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        if to == self.me {
            self.own.push_back(message);
        } else {
            self.effects.send.push((to, message));
        }
    }

    pub(crate) fn reply(&mut self, author: Author, outcome: Outcome) {
        self.effects.reply.push((author.client, Reply::new(author.request, outcome)));
    }
}
