//! Contains the entry points of the state machine, which start a replica and dispatch each input to
//! its handler.

use std::collections::BTreeMap;

use crate::{AntiEntropy, Durable, Leaderless, Message, Recovery, Replica, Safeguard, Timer};
use holdfast_contract::protocol::{
    Effects, Input, Persist, Protocol, Purpose, Readings, SyncPolicy,
};
use holdfast_contract::vocabulary::{
    Author, Key, Outcome, Refusal, ReplicaId, ReplicaSet, Timestamp,
};

impl Protocol for Leaderless {
    type Replica = Replica;
    type Durable = Durable;
    type Message = Message;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {
            Timer::Resend | Timer::CommitWait | Timer::Handoff | Timer::Compare => {
                Purpose::Progress
            }
            Timer::Fallback | Timer::Deadline | Timer::ExpireHints | Timer::Reap => {
                Purpose::Suspicion
            }
        }
    }

    /// # Core rule 1.1: On start
    /// 1. If this is a restart, set `incarnation := incarnation + 1`. Persist the durable state,
    ///    also at the very first start.
    /// 2. Arm the timer `Compare`, which drives anti-entropy. Other settings also arm the timers
    ///    for hints and tombstones here.
    ///
    /// # Rule 3.6: Begin a recovery, at a start
    /// 1. If synced data is missing from the disk and the cluster has other replicas, set
    ///    `recovering` to a new nonce. The incarnation on the disk may be outdated, so set
    ///    `incarnation := max(incarnation + 1, nonce)`. Rule 1.1 then increments it once more.
    /// 2. Whenever the replica starts with `recovering` set, *recover*. A restart thus does not end
    ///    the recovery.
    /// 3. While recovering, drop every `Ask`, and refuse every client request with `Behind` instead
    ///    of running rule 2.1. Like any other reply, the refusal is saved in `answered`.
    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let mut remembered = durable.cloned().unwrap_or_default();
        remembered.incarnation += u64::from(durable.is_some());
        if remembered.homes.changes == 0 {
            remembered.homes.members = self.first_homes();
        }
        let mut replica = Replica {
            durable: remembered,
            pending: BTreeMap::new(),
            answered: BTreeMap::new(),
            shown: BTreeMap::new(),
            reaping: BTreeMap::new(),
            owed: BTreeMap::new(),
            compared: None,
            recovery: Recovery::default(),
        };
        let mut step = StepContext {
            policy: self,
            me,
            now: Readings::new(now, 0),
            replica: &mut replica,
            effects,
        };
        step.persist();
        if self.anti_entropy == AntiEntropy::Ranges {
            step.effects.arm.push(Timer::Compare);
        }
        step.arm_for_hints();
        step.arm_for_tombstones();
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
        StepContext { policy: self, me, now: readings, replica, effects }.step(input);
    }
}

/// The context in which one replica handles one input: its configuration, state and clock, and the
/// effects that it produces.
pub(crate) struct StepContext<'a> {
    pub(crate) policy: &'a Leaderless,
    pub(crate) me: ReplicaId,
    pub(crate) now: Readings,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<Leaderless>,
}

impl StepContext<'_> {
    fn step(&mut self, input: Input<Leaderless>) {
        match input {
            Input::Request { from, request } if self.replica.durable.recovering.is_some() => {
                let author = Author { client: from, request: request.id };
                self.finish(author, Outcome::Refused(Refusal::Behind));
            }
            Input::Request { from, request } => self.on_request(from, request),
            Input::Message { from, message } => self.on_message(from, message),
            Input::Timeout(timer) => self.on_timeout(timer),
        }
    }

    fn on_message(&mut self, from: ReplicaId, message: Message) {
        if from.0 >= self.policy.replicas || from == self.me {
            // ignored: the sender is not another replica of this cluster.
            return;
        }
        match message {
            Message::Ask { .. }
            | Message::Prepare { .. }
            | Message::Propose { .. }
            | Message::Compare { .. }
            | Message::Summary { .. }
            | Message::Fetch { .. }
            | Message::Gather { .. }
                if self.replica.durable.recovering.is_some() =>
            {
                // ignored: a recovering replica drops this message, because its answer could omit
                // data that it has lost.
            }
            Message::Ask { tag, key } => self.on_ask(from, tag, &key),
            Message::Answer { tag, register } => self.on_answer(from, tag, register),
            Message::Store { tag, key, register } => self.on_store(from, tag, &key, &register),
            Message::Stored { tag, versions } => self.on_stored(from, tag, &versions),
            Message::Repair { key, register } => self.on_repair(&key, &register),
            Message::Keep { tag, owner, key, register } => {
                self.on_keep(from, tag, owner, &key, &register);
            }
            Message::Kept { tag, owner, versions } => self.on_kept(from, tag, owner, &versions),
            Message::HandOver { key, register } => self.on_hand_over(from, &key, &register),
            Message::HandedOver { key, versions } => self.on_handed_over(from, &key, &versions),
            Message::Reap { key, version } => self.on_reap(&key, version),
            Message::Compare { after, parts } => self.on_compare(from, after, parts),
            Message::Summary { after, last, versions } => {
                self.on_summary(from, after, last, versions);
            }
            Message::Fetch { keys } => self.on_fetch(from, &keys),
            Message::Prepare { tag, key, ballot } => self.on_prepare(from, tag, &key, ballot),
            Message::Promise { tag, ballot, register } => {
                self.on_promise(from, tag, ballot, register);
            }
            Message::Propose { tag, key, register } => {
                self.on_propose(from, tag, &key, &register);
            }
            Message::Accepted { tag, ballot } => self.on_accepted(from, tag, ballot),
            Message::Preempted { tag, ballot, promised } => {
                self.on_preempted(tag, ballot, promised);
            }
            Message::Gather { tag, after } => self.on_gather(from, tag, after),
            Message::Gathered { tag, after, piece } => self.on_gathered(from, tag, &after, piece),
            Message::Settle { tag, piece } => self.on_settle(from, tag, piece),
            Message::Settled { tag, last } => self.on_settled(from, tag, &last),
            Message::Outdated { homes } => self.on_outdated(homes),
            Message::Disregard(nonce) => self.on_disregard(from, nonce),
            Message::Disregarded(nonce) => self.on_disregarded(from, nonce),
            Message::Recover { nonce, after } => self.on_recover(from, nonce, after),
            Message::Recovered { nonce, after, piece, promised } => {
                self.on_recovered(from, (nonce, &after), piece, &promised);
            }
        }
    }

    fn on_timeout(&mut self, timer: Timer) {
        match timer {
            Timer::Resend => {
                self.recover();
                self.on_resend();
            }
            Timer::Fallback => self.on_fallback(),
            Timer::Deadline => self.on_deadline(),
            Timer::CommitWait => self.on_commit_wait(),
            Timer::Handoff => self.on_handoff(),
            Timer::ExpireHints => self.on_expire_hints(),
            Timer::Compare => self.on_compare_timer(),
            Timer::Reap => self.on_reap_timer(),
        }
    }

    /// Requests that the durable state be synced to disk before any message or reply of this step
    /// is sent.
    pub(crate) fn persist(&mut self) {
        let mut durable = self.replica.durable.clone();
        if !self.policy.has(Safeguard::LatestTimeKept) {
            durable.clock = Default::default();
        }
        self.effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        self.effects.send.push((to, message));
    }

    /// The replicas of `key`, except this one.
    pub(crate) fn other_homes(&self, key: &Key) -> ReplicaSet {
        self.homes(key).without(self.me)
    }

    pub(crate) fn is_home(&self, key: &Key) -> bool {
        self.homes(key).contains(self.me)
    }

    /// The ids of the pending requests that this replica coordinates.
    pub(crate) fn authors(&self) -> Vec<Author> {
        self.replica.pending.keys().copied().collect()
    }
}
