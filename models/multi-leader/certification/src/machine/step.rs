//! The entry points of the state machine. This module starts a replica, passes each input to its
//! handler, and connects the replica to the single-leader protocol that replicates the log.

use std::collections::VecDeque;

use super::state::Replica;
use crate::{Certification, Message, Timer};
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose, Readings};
use holdfast_contract::vocabulary::{Author, Outcome, ReplicaId, Reply, Timestamp, Token};
use holdfast_single_leader::{PersistentState, SingleLeader};

impl Protocol for Certification {
    type Replica = Replica;
    type Durable = PersistentState;
    type Message = Message;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.log.replicas()
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {
            Timer::Log(timer) => self.log.purpose(timer),
            Timer::Repeat => Purpose::Progress,
        }
    }

    /// Starts a replica from the log's durable state. Requests in progress are kept only in memory,
    /// so it starts with none.
    ///
    /// # Core rule 1.1: On start
    /// 1. Start the replicated log, as the single-leader specification describes. Arm `Repeat`.
    fn start(
        &self,
        me: ReplicaId,
        persistent: Option<&PersistentState>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let mut of_log = Effects::none();
        let log = self.log.start(me, persistent, now, &mut of_log);
        let (asked, pending, ends) = Default::default();
        let mut replica = Replica { log, asked, pending, ends };
        let mut step = StepContext::new(self, me, Readings::new(now, 0), &mut replica, effects);
        step.pass_on(of_log);
        step.effects.arm.push(Timer::Repeat);
        replica
    }

    fn doubting(
        &self,
        durable: &PersistentState,
        is_short: bool,
        nonce: u64,
    ) -> Option<PersistentState> {
        self.log.doubting(durable, is_short, nonce)
    }

    fn synced(&self, durable: &PersistentState) -> Option<Message> {
        self.log.synced(durable).map(Message::Log)
    }

    #[cfg(feature = "model-checking")]
    fn half_saved(
        &self,
        earlier: &PersistentState,
        later: &PersistentState,
    ) -> Option<PersistentState> {
        self.log.half_saved(earlier, later)
    }

    fn is_obsolete(&self, message: &Message, from: ReplicaId, receiver: &Replica) -> bool {
        match message {
            Message::Log(message) => self.log.is_obsolete(message, from, &receiver.log),
            // Treating a message as not obsolete is always correct, so a new kind of message needs
            // no arm here.
            _ => false,
        }
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        self.step_at(me, replica, Readings::new(now, 0), input, effects);
    }

    fn step_at(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        readings: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        StepContext::new(self, me, readings, replica, effects).step(input);
    }
}

/// The context in which a replica handles one input: its configuration, its state, and the effects
/// collected so far.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a Certification,
    pub(crate) me: ReplicaId,
    pub(crate) now: Readings,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<Certification>,
    /// The messages that the replica has sent to itself. They bypass the network, and are handled
    /// before the replica finishes with the current input.
    own: VecDeque<Message>,
}

impl<'a> StepContext<'a> {
    const fn new(
        policy: &'a Certification,
        me: ReplicaId,
        now: Readings,
        replica: &'a mut Replica,
        effects: &'a mut Effects<Certification>,
    ) -> Self {
        Self { policy, me, now, replica, effects, own: VecDeque::new() }
    }

    fn step(&mut self, input: Input<Certification>) {
        match input {
            Input::Request { from, request } => self.on_request(from, request),
            Input::Message { from, message } if !self.is_heard(from, &message) => {
                // ignored: the sender is not another member of the cluster.
            }
            Input::Message { from, message } => self.on_message(from, message),
            Input::Timeout(Timer::Log(timer)) => self.step_log(Input::Timeout(timer)),
            Input::Timeout(Timer::Repeat) => self.on_repeat(),
        }
        self.settle();
        while let Some(message) = self.own.pop_front() {
            self.on_message(self.me, message);
            self.settle();
        }
    }

    /// Whether a message has a valid sender. Any other member of the cluster is valid. This replica
    /// itself is valid only for a `Log` message, because the log learns through a message to itself
    /// that the disk has finished a sync.
    fn is_heard(&self, from: ReplicaId, message: &Message) -> bool {
        from.0 < self.policy.replicas() && (from != self.me || matches!(message, Message::Log(_)))
    }

    fn on_message(&mut self, from: ReplicaId, message: Message) {
        match message {
            Message::Log(message) => self.step_log(Input::Message { from, message }),
            Message::Submit(author, executed) => self.on_submit(author, executed),
            Message::End(author) => self.on_end(from, author),
            Message::EndsAt(author, position) => self.on_ends_at(author, position),
        }
    }

    /// Passes an input to the single-leader protocol that replicates the log.
    ///
    /// # Core rule 1.2: On message `Log`
    /// 1. Pass the wrapped message to the log. Carry out the effects that the log returns, such as
    ///    disk writes, and wrap its messages and timers in `Log`. The log's replies to clients are
    ///    an exception: the rule "When the log replies to a request" handles them. If this replica
    ///    is not the leader afterwards, clear `ends`.
    ///
    /// # Core rule 1.3: On timer `Log`
    /// 1. Pass the wrapped timer to the log, and handle the resulting effects as for the message
    ///    `Log`.
    ///
    /// # Other settings
    /// - `replicas N`: the number of replicas, which is also the number of replicas of the log.
    pub(crate) fn step_log(&mut self, input: Input<SingleLeader>) {
        let mut effects = Effects::none();
        self.policy.log.step_at(self.me, &mut self.replica.log, self.now, input, &mut effects);
        self.pass_on(effects);
        if !self.replica.leads() {
            // Only a leader can answer read barriers. The replicas that are waiting will resend
            // `End` to the new leader.
            self.replica.ends.clear();
        }
    }

    /// Adds the log's effects to this replica's effects. Messages and timers are wrapped in `Log`,
    /// and replies go to `on_reply`.
    fn pass_on(&mut self, effects: Effects<SingleLeader>) {
        let Effects { persist, send, reply, arm } = effects;
        if let Some(persist) = persist {
            self.effects.save(persist);
        }
        let send = send.into_iter().map(|(to, message)| (to, Message::Log(message)));
        self.effects.send.extend(send);
        self.effects.arm.extend(arm.into_iter().map(Timer::Log));
        for (client, reply) in reply {
            self.on_reply(client, reply);
        }
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        if to == self.me {
            self.own.push_back(message);
        } else {
            self.effects.send.push((to, message));
        }
    }

    pub(crate) fn reply(&mut self, author: Author, outcome: Outcome, token: Token) {
        let reply = Reply { request: author.request, outcome, token, context: None };
        self.effects.reply.push((author.client, reply));
    }
}
