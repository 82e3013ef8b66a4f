//! The entry points of the state machine. This module starts a replica, passes each input to its
//! handler, and serves reads.

use std::collections::VecDeque;

use super::state::{Durable, Replica};
use crate::{Claim, Locking, Message, ReadRule, Safeguard, Timer};
use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{
    ClientId, Map, Outcome, Refusal, ReplicaId, Reply, Request, RequestId, Timestamp, Token,
};

impl Protocol for Locking {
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
            Timer::Silence(_) => Purpose::Suspicion,
        }
    }

    /// Starts a replica from its durable state. Locks and pending transactions are kept only in
    /// memory, so it starts with none.
    ///
    /// # Core rule 1.1: On start
    /// 1. At the first start, persist the empty state. At every start, arm `Repeat`, and arm
    ///    `Silence` for each other replica.
    ///
    /// # Other settings
    /// - `replicas N`: the number of replicas. Every update needs all of them.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let mut replica = Replica {
            durable: durable.cloned().unwrap_or_default(),
            pending: Default::default(),
            heard: Default::default(),
            locks: Default::default(),
            waiting: Default::default(),
            aborted: Default::default(),
            recovery: Default::default(),
        };
        let mut step = StepContext::new(self, me, now, &mut replica, effects);
        if durable.is_none() {
            // At the first start, sync the empty state before the replica does anything else.
            step.persist();
        }
        step.effects.arm.push(Timer::Repeat);
        step.effects.arm.extend(self.others(me).map(Timer::Silence));
        step.recover();
        replica
    }

    fn doubting(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        self.begin_recovery(durable, is_short, nonce)
    }

    fn is_obsolete(&self, message: &Message, _from: ReplicaId, receiver: &Replica) -> bool {
        super::obsolete::is_obsolete(message, receiver)
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        StepContext::new(self, me, now, replica, effects).step(input);
    }
}

/// The context in which a replica handles one input: its configuration, its state, and the effects
/// collected so far.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a Locking,
    pub(crate) me: ReplicaId,
    pub(crate) now: Timestamp,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<Locking>,
    /// The messages that the replica has sent to itself. They bypass the network, and are handled
    /// before the replica finishes with the current input.
    own: VecDeque<Message>,
}

impl<'a> StepContext<'a> {
    const fn new(
        policy: &'a Locking,
        me: ReplicaId,
        now: Timestamp,
        replica: &'a mut Replica,
        effects: &'a mut Effects<Locking>,
    ) -> Self {
        Self { policy, me, now, replica, effects, own: VecDeque::new() }
    }

    fn step(&mut self, input: Input<Locking>) {
        let is_recovering = self.replica.durable.recovering.is_some();
        match input {
            Input::Request { from, request } if is_recovering => {
                self.reply(from, request.id, Outcome::Refused(Refusal::Behind));
            }
            Input::Timeout(Timer::Repeat) if is_recovering => {
                self.recover();
                self.effects.arm.push(Timer::Repeat);
            }
            Input::Request { from, request } if request.operation.is_update() => {
                self.on_update(from, request);
            }
            Input::Request { from, request } => self.on_read(from, &request),
            Input::Message { from, .. } if from.0 >= self.policy.replicas || from == self.me => {
                // ignored: the sender is not another member of the cluster.
            }
            Input::Message { from, message } => {
                self.effects.arm.push(Timer::Silence(from));
                self.on_message(from, message);
            }
            Input::Timeout(Timer::Repeat) => self.on_repeat(),
            Input::Timeout(Timer::Silence(replica)) => self.on_silence(replica),
        }
        while let Some(message) = self.own.pop_front() {
            self.on_message(self.me, message);
        }
    }

    /// Passes a message to its handler, unless the replica has to ignore it.
    ///
    /// # Core rule 1.2: Before every message
    /// 1. If the message comes from another replica, restart `Silence` for that replica.
    /// 2. Drop `Lock`, `Prepare` and `Decided` unless the sender is the transaction's coordinator.
    ///    Drop `Granted`, `Prepared`, `Refused`, `Applied` and `Inquire` unless this replica is the
    ///    transaction's coordinator.
    fn on_message(&mut self, from: ReplicaId, message: Message) {
        match message {
            Message::Disregard(nonce) => self.on_disregard(from, nonce),
            Message::Disregarded(nonce) => self.on_disregarded(from, nonce),
            Message::Recover(nonce) => self.on_recover(from, nonce),
            Message::Recovered(nonce, told) => self.on_recovered(from, nonce, told),
            Message::Lock(..)
            | Message::Granted { .. }
            | Message::Prepare { .. }
            | Message::Prepared(_)
            | Message::Refused(_)
            | Message::Decided { .. }
            | Message::Applied(_)
            | Message::Inquire(..)
                if self.replica.durable.recovering.is_some() =>
            {
                // ignored: a recovering replica takes no part in transactions. The sender resends
                // the message until it gets an answer.
            }
            Message::Lock(Claim { transaction, .. }, _)
            | Message::Prepare { transaction, .. }
            | Message::Decided { transaction, .. }
                if transaction.coordinator != from =>
            {
                // ignored: only the transaction's coordinator may send these messages.
            }
            Message::Granted { transaction, .. }
            | Message::Prepared(transaction)
            | Message::Refused(transaction)
            | Message::Applied(transaction)
            | Message::Inquire(transaction, _)
                if transaction.coordinator != self.me =>
            {
                // ignored: these messages are for the transaction's coordinator, which is another
                // replica.
            }
            Message::Lock(claim, key) => self.on_lock(claim, key),
            Message::Granted { transaction, grant } => self.on_granted(from, transaction, grant),
            Message::Prepare { transaction, key, grant, change } => {
                self.on_prepare(transaction, key, grant, change);
            }
            Message::Prepared(transaction) => self.on_prepared(from, transaction),
            Message::Refused(transaction) => self.on_refused(transaction),
            Message::Decided { transaction, key, commit } => {
                self.on_decided(transaction, &key, commit);
            }
            Message::Applied(transaction) => self.on_applied(from, transaction),
            Message::Inquire(transaction, key) => self.on_inquire(from, transaction, key),
        }
    }

    /// Answers a client's read with this replica's value, unless a transaction is prepared for the
    /// key.
    ///
    /// # Core rule 1.3: On request to read
    /// 1. If a transaction is prepared for the key, refuse the request with `Locked`, because the
    ///    prepared transaction may have committed and the local value may be stale. Otherwise
    ///    answer `Found` with the key's value.
    ///
    /// # Other settings
    /// - `read heedless`: a read (rule 1.3) is answered with the local value even if a transaction
    ///   is prepared for the key and may have committed, so reads may be stale.
    fn on_read(&mut self, client: ClientId, request: &Request) {
        let Some(key) = request.operation.key() else {
            return self.reply(client, request.id, Outcome::Refused(Refusal::Unsupported));
        };
        let cell = self.replica.durable.cell(key);
        let outcome = match self.policy.read {
            ReadRule::Respectful if self.replica.durable.prepared.get(key).is_some() => {
                Outcome::Refused(Refusal::Locked)
            }
            ReadRule::Respectful | ReadRule::Heedless => Outcome::Found(cell.value),
        };
        self.reply(client, request.id, outcome);
    }

    pub(crate) fn persist(&mut self) {
        let mut durable = self.replica.durable.clone();
        if !self.policy.has(Safeguard::DecisionsKept) {
            durable.decided = Map::default();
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

    pub(crate) fn send_to_all(&mut self, message: &Message) {
        for replica in self.policy.ids() {
            self.send(replica, message.clone());
        }
    }

    pub(crate) fn reply(&mut self, to: ClientId, request: RequestId, outcome: Outcome) {
        self.effects
            .reply
            .push((to, Reply { request, outcome, token: Token::default(), context: None }));
    }
}
