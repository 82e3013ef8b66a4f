//! The entry points of the state machine: starting a replica, and passing each input to its
//! handler.

use super::state::{Durable, Replica};
use crate::{Convergent, Message, Propagation, Timer};
use holdfast_contract::protocol::{
    Effects, Input, Persist, Protocol, Purpose, Readings, SyncPolicy,
};
use holdfast_contract::vocabulary::{
    ClientId, Context, Outcome, Refusal, ReplicaId, Reply, RequestId, Timestamp, Token,
};

impl Protocol for Convergent {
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
        }
    }

    /// # Core rule 1.1: On start
    /// 1. If this is the replica's first start, persist the empty state.
    /// 2. Arm `Gossip`.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let mut replica = Replica::from_durable(durable.cloned().unwrap_or_default());
        let mut step = StepContext { policy: self, me, now, replica: &mut replica, effects };
        if durable.is_none() {
            // On the first start, sync the empty state to disk before doing anything else.
            step.persist();
        }
        step.effects.arm.push(Timer::Gossip);
        step.recover();
        replica
    }

    fn doubting(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        self.begin_recovery(durable, is_short, nonce)
    }

    fn is_obsolete(&self, message: &Message, _from: ReplicaId, receiver: &Replica) -> bool {
        super::obsolete::is_obsolete(self, message, receiver)
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        StepContext { policy: self, me, now, replica, effects }.step(input);
    }

    /// This protocol measures no durations.
    fn step_at(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        readings: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        self.step(me, replica, readings.wall, input, effects);
    }
}

/// Everything that a handler needs while one replica processes one input: settings, clock, state,
/// and the effects to fill in.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a Convergent,
    pub(crate) me: ReplicaId,
    pub(crate) now: Timestamp,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<Convergent>,
}

impl StepContext<'_> {
    fn step(&mut self, input: Input<Convergent>) {
        match input {
            Input::Request { from, request } if self.replica.durable.recovering.is_some() => {
                let refused = Outcome::Refused(Refusal::Behind);
                self.reply_with_context(from, request.id, refused, request.terms.context);
            }
            Input::Request { from, request } if request.operation.is_update() => {
                self.on_update(from, request);
            }
            Input::Request { from, request } => self.on_read(from, &request),
            Input::Message { from, message } => self.on_message(from, message),
            Input::Timeout(Timer::Gossip) => self.on_gossip(),
        }
    }

    fn on_message(&mut self, from: ReplicaId, message: Message) {
        if from.0 >= self.policy.replicas {
            // ignored: the sender is not a member of the cluster.
            return;
        }
        match (message, self.policy.propagation) {
            // ignored: the replica does not know yet whether it can keep its disk.
            (
                Message::Events(_)
                | Message::Have(_)
                | Message::State(_)
                | Message::Relay(_)
                | Message::Inspect,
                _,
            ) if self.replica.is_announcing() => {}
            (Message::Events(events), Propagation::Events) => self.on_events(from, events),
            (Message::Have(theirs), Propagation::Events) => self.on_have(from, &theirs),
            (Message::State(told), Propagation::States) => self.on_state(from, &told),
            // ignored: a recovering replica drops requests for escrow quota. Giving quota away
            // creates an update, which might get the id of an update that the replica has lost.
            (Message::Want(_), _) if self.replica.durable.recovering.is_some() => {}
            (Message::Want(want), Propagation::Events | Propagation::States) => {
                self.on_want(from, want);
            }
            (Message::Recovery(message), _) => self.on_recovery(from, &message),
            (Message::Relay(told), _) => self.on_relay(&told),
            (Message::Inspect, _) => self.on_inspect(from),
            // ignored: the state is for the node, which has asked for it.
            (Message::Inspected(_), _) => {}
            // ignored: no replica sends this kind of message with the configured value of the
            // setting `propagation`.
            (Message::State(_), Propagation::Events)
            | (Message::Events(_) | Message::Have(_), Propagation::States) => {}
        }
    }

    pub(crate) fn persist(&mut self) {
        let durable = self.replica.durable.clone();
        self.effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        self.effects.send.push((to, message));
    }

    pub(crate) fn reply(&mut self, to: ClientId, request: RequestId, outcome: Outcome) {
        self.reply_with_context(to, request, outcome, None);
    }

    /// Replies to a client. `context` is the client's new causal context, or `None` if the client
    /// does not track one.
    pub(crate) fn reply_with_context(
        &mut self,
        to: ClientId,
        request: RequestId,
        outcome: Outcome,
        context: Option<Context>,
    ) {
        let reply = Reply { request, outcome, token: Token::default(), context };
        self.effects.reply.push((to, reply));
    }
}

impl Replica {
    fn from_durable(durable: Durable) -> Self {
        let (waiting, known, recovery) = Default::default();
        Self { durable, waiting, known, recovery }
    }
}
