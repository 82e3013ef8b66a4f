//! The entry points of the state machine: starting a region, and passing each input to its handler.

use super::state::{Durable, Replica};
use crate::{Disaster, HomeRegion, Message, Timer};
use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::recovery::Recovery;
use holdfast_contract::vocabulary::{
    ClientId, Epoch, LogPosition, Outcome, Refusal, ReplicaId, ReplicaSet, Reply, Request,
    Timestamp, Token,
};

impl Protocol for HomeRegion {
    type Replica = Replica;
    type Durable = Durable;
    type Message = Message;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {
            Timer::Gossip => Purpose::Progress,
            Timer::Silence(_) => Purpose::Suspicion,
        }
    }

    /// # Core rule 1.1: On start
    /// 1. If this is the region's first start, persist the empty state.
    /// 2. Arm `Gossip`. If there are at least three regions, also arm `Silence` for each other
    ///    region.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Durable>,
        _now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let mut replica = Replica {
            durable: durable.cloned().unwrap_or_default(),
            known: Default::default(),
            suspected: ReplicaSet::EMPTY,
            awaited: 0,
            recovery: Recovery::default(),
        };
        let mut step = StepContext { policy: self, me, replica: &mut replica, effects };
        if durable.is_none() {
            // On the first start, sync the empty state to disk before doing anything else.
            step.persist();
        }
        step.effects.arm.push(Timer::Gossip);
        if self.disaster == Disaster::TakeOver || self.relays() {
            step.effects.arm.extend(self.others(me).map(Timer::Silence));
        }
        step.recover();
        replica
    }

    fn doubting(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        self.begin_recovery(durable, is_short, nonce)
    }

    fn is_obsolete(&self, message: &Message, from: ReplicaId, receiver: &Replica) -> bool {
        super::obsolete::is_obsolete(self, message, from, receiver)
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        _now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        StepContext { policy: self, me, replica, effects }.step(input);
    }
}

/// Everything that a handler needs while one region processes one input: settings, state, and the
/// effects to fill in.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a HomeRegion,
    pub(crate) me: ReplicaId,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<HomeRegion>,
}

/// A client's request, with what is needed to route it and its reply between regions.
pub(crate) struct Asked {
    pub(crate) client: ClientId,
    pub(crate) request: Request,
    /// The region to which the client sent the request, and through which the reply must go.
    pub(crate) by: ReplicaId,
    /// The epoch in which the forwarding region believed this region to be the key's home (its
    /// owner). It is 0 if the request was not forwarded.
    pub(crate) epoch: Epoch,
}

impl StepContext<'_> {
    fn step(&mut self, input: Input<HomeRegion>) {
        match input {
            Input::Request { from, request } => {
                let asked = Asked { client: from, request, by: self.me, epoch: Epoch::default() };
                self.on_request(asked);
            }
            Input::Message { from, message } => self.on_message(from, message),
            Input::Timeout(Timer::Gossip) => self.on_gossip(),
            Input::Timeout(Timer::Silence(region)) => self.on_silence(region),
        }
    }

    fn on_request(&mut self, asked: Asked) {
        if self.replica.durable.recovering.is_some() {
            self.answer(&asked, Outcome::Refused(Refusal::Behind), 0);
        } else if asked.request.operation.is_update() {
            self.on_update(asked);
        } else {
            self.on_read(asked);
        }
    }

    /// # Core rule 1.5: On message `Forward`
    /// 1. Handle the forwarded request as if the client had sent it here. Send any reply in an
    ///    `Answer` message to the region `m.by`. If `m.by` is this region, reply to the client
    ///    directly.
    ///
    /// # Core rule 1.6: On message `Answer`
    /// 1. Pass the reply on to the client.
    fn on_message(&mut self, from: ReplicaId, message: Message) {
        if from.0 >= self.policy.replicas || from == self.me {
            // ignored: the sender is not another region of this cluster.
            return;
        }
        self.on_sign_of_life(from);
        match message {
            Message::Recovery(message) => self.on_recovery(from, &message),
            Message::AskRelay { silent, applied } => self.on_ask_relay(from, silent, applied),
            // ignored: the region does not know yet whether it can keep its disk.
            Message::Entries(_) | Message::Have { .. } | Message::Relay(_)
                if self.replica.is_announcing() => {}
            Message::Relay(told) => self.on_relay(&told),
            Message::Entries(entries) => self.on_entries(from, entries),
            Message::Have { applied, made, time } => self.on_have(from, applied, made, time),
            Message::Forward { by, .. } if by.0 >= self.policy.replicas => {
                // ignored: the reply would have to go through a region that does not exist.
            }
            Message::Forward { client, request, by, epoch } => {
                self.on_request(Asked { client, request, by, epoch });
            }
            Message::Answer { client, reply } => {
                self.await_time(reply.token.0.0);
                self.effects.reply.push((client, reply));
            }
        }
    }

    pub(crate) fn persist(&mut self) {
        let durable = self.replica.durable.clone();
        self.effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        self.effects.send.push((to, message));
    }

    /// Replies to a client, through the region that the client contacted. `time` is returned as the
    /// session token, which the client sends with later requests to avoid older data.
    pub(crate) fn answer(&mut self, asked: &Asked, outcome: Outcome, time: u64) {
        let token = Token(LogPosition(time));
        let reply = Reply { request: asked.request.id, outcome, token, context: None };
        if asked.by == self.me {
            self.effects.reply.push((asked.client, reply));
        } else {
            self.send(asked.by, Message::Answer { client: asked.client, reply });
        }
    }
}
