//! Defines `StepContext`, the context in which a replica handles one input. It has the operations
//! that all handlers share: changing the epoch or the role, appending, persisting, sending and
//! replying.
//!
//! The handlers of a leader are methods of a separate type, `Leading`, which holds the leader's
//! state while one input is handled. So the role is tested only once, and these handlers cannot
//! call the functions that adopt a later epoch or follow another leader. A leader that steps down
//! becomes a follower when its handler returns.

use std::mem;

use super::replay::apply_to;
use super::state::{Contact, Durable, Replica, Role};
use crate::{Leader, Message, Persistence, PersistentState, SingleLeader, Timer, Truncation};
use holdfast_contract::protocol::{Effects, Persist, Readings, SyncPolicy};
use holdfast_contract::vocabulary::{
    ClientId, Epoch, LogEntry, LogPosition, Outcome, Refusal, ReplicaId, ReplicaSet, Reply,
    RequestId, Timestamp, Token,
};

/// The context in which one replica handles one input. `L` is the leader's state in handlers that
/// only a leader runs, and `()` in all other handlers.
pub(crate) struct StepContext<'a, L = ()> {
    pub(crate) policy: &'a SingleLeader,
    pub(crate) me: ReplicaId,
    pub(crate) now: Readings,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<SingleLeader>,
    pub(crate) leader: L,
}

/// The context in which a leader handles one input. The leader's state is moved out of
/// `replica.role` into `leader` for that time, so a handler must not read `replica.role`.
pub(crate) type Leading<'a> = StepContext<'a, &'a mut Leader>;

impl<'a> StepContext<'a> {
    pub(crate) const fn new(
        policy: &'a SingleLeader,
        me: ReplicaId,
        now: Timestamp,
        replica: &'a mut Replica,
        effects: &'a mut Effects<SingleLeader>,
    ) -> Self {
        Self { policy, me, now: Readings::new(now, 0), replica, effects, leader: () }
    }

    /// Becomes a follower, and restarts the election timeout.
    pub(crate) fn become_follower(&mut self) {
        self.replica.role = Role::Follower;
        self.watch_leader();
    }

    /// Restarts the election timeout, if this replica has one.
    fn watch_leader(&mut self) {
        if self.policy.failover().has_election_timeout(self) {
            self.effects.arm.push(Timer::Suspect);
        }
    }

    /// Moves this replica to `epoch` if that is later than its own. Returns false if `epoch` is
    /// earlier, so that the caller drops the message.
    ///
    /// A new epoch is persisted before the replica sends any message in it.
    ///
    /// # Core rule 1.3: Before the rule of any message
    /// 1. If `m.epoch < epoch`, drop the message. Unlike in Raft, send no answer: the sender learns
    ///    the epoch from its leader, or from a replica whose election timeout fires.
    /// 2. If `m.epoch > epoch`, set `epoch := m.epoch`, and clear `vote` and `contact`. Become a
    ///    follower, arm `Suspect`, and persist. Clear `leader` only if it is this replica.
    pub(crate) fn observe_epoch(&mut self, epoch: Epoch) -> bool {
        if epoch > self.replica.durable.epoch {
            self.replica.durable.epoch = epoch;
            self.replica.durable.vote = None;
            self.replica.contact = Contact::None;
            if self.policy.controller().is_some() {
                // Sync even with `persistence lazy`, so that the replica cannot lose an epoch that
                // the controller has announced.
                self.keep(SyncPolicy::BeforeRelease);
            }
            self.replica.leader = self.replica.leader.filter(|leader| *leader != self.me);
            self.become_follower();
            self.persist(SyncPolicy::BeforeRelease);
        }
        epoch == self.replica.durable.epoch
    }

    /// Accepts `leader` as the leader of `epoch`. Returns false if that epoch is over, or if this
    /// replica is its leader.
    ///
    /// # Core rule 1.4: *Follow* the sender
    /// 1. If this replica is a leader, drop the message.
    /// 2. If this replica is a candidate, it has lost the election. Become a follower, set `vote`
    ///    to the sender, and persist, so that the candidacy is also over after a restart.
    /// 3. Set `leader` to the sender, set `contact := Heard`, and arm `Suspect`.
    pub(crate) fn follow(&mut self, leader: ReplicaId, epoch: Epoch) -> bool {
        if !self.observe_epoch(epoch) {
            return false;
        }
        match self.replica.role {
            // An epoch can have two leaders if a disk has lost an epoch or a vote.
            Role::Leader(_) => return false,
            Role::Candidate(_) => {
                // Replace the candidate's vote for itself, so that the candidacy is also over after
                // a restart.
                self.replica.durable.vote = Some(leader);
                self.become_follower();
                self.persist(SyncPolicy::BeforeRelease);
            }
            Role::Follower => self.watch_leader(),
        }
        self.replica.leader = Some(leader);
        self.hear_leader();
        true
    }

    /// Refuses the request with `NotLeader`, which names the last leader that this replica knows
    /// of.
    pub(crate) fn redirect(&mut self, client: ClientId, request: RequestId) {
        self.refuse(client, request, Refusal::NotLeader { leader: self.replica.leader });
    }
}

impl<L> StepContext<'_, L> {
    /// Saves the durable state, and syncs it as `sync` asks. With `persistence lazy`, it does not
    /// wait for the sync, unless handling the current input already requires one.
    pub(crate) fn persist(&mut self, sync: SyncPolicy) {
        match (self.policy.persistence, &self.effects.persist) {
            // The state is saved only once for each input. So a save that need not wait for the
            // disk must not cancel a sync that was already requested.
            (_, Some(Persist { sync: SyncPolicy::BeforeRelease, .. })) => {
                self.keep(SyncPolicy::BeforeRelease);
            }
            (Persistence::Lazy, _) => self.keep(SyncPolicy::Lazy),
            (
                Persistence::BeforeAck
                | Persistence::WhileSending
                | Persistence::InParallel
                | Persistence::EpochOnly
                | Persistence::LogOnly
                | Persistence::Nothing,
                _,
            ) => self.keep(sync),
        }
    }

    /// Saves the parts of the durable state that the `persistence` setting keeps. It syncs exactly
    /// as `sync` asks, even with `persistence lazy`.
    ///
    /// # Other settings
    /// - `persistence lazy`: a replica waits for its disk only when it saves its initial state or a
    ///   new `incarnation`, or adopts a later epoch in a cluster with a controller. It writes all
    ///   other changes without waiting for the sync.
    /// - `persistence epoch-only`: only `epoch`, `vote` and `incarnation` survive a crash. The log
    ///   is lost.
    /// - `persistence log-only`: everything except `epoch` and `vote` survives a crash.
    /// - `persistence nothing`: nothing survives a crash.
    pub(crate) fn keep(&mut self, sync: SyncPolicy) {
        if self.policy.truncation == Truncation::HighWatermark {
            self.replica.durable.checkpoint = self.replica.commit_position;
        }
        let durable = &self.replica.durable;
        let first = Durable::first(self.policy);
        let kept = match self.policy.persistence {
            Persistence::BeforeAck
            | Persistence::WhileSending
            | Persistence::InParallel
            | Persistence::Lazy => durable.clone(),
            Persistence::EpochOnly => {
                let Durable { epoch, vote, incarnation, .. } = *durable;
                Durable { epoch, vote, incarnation, ..first }
            }
            Persistence::LogOnly => {
                Durable { epoch: first.epoch, vote: first.vote, ..durable.clone() }
            }
            Persistence::Nothing => return,
        };
        let durable = match self.replica.recovering {
            Some(nonce) => PersistentState::Recovering { durable: kept, nonce },
            None => PersistentState::Replica(kept),
        };
        self.effects.persist = Some(Persist { durable, sync });
    }

    pub(crate) fn send(&mut self, to: ReplicaId, message: Message) {
        self.effects.send.push((to, message));
    }

    pub(crate) fn reply(
        &mut self,
        to: ClientId,
        request: RequestId,
        outcome: Outcome,
        token: Token,
    ) {
        self.effects.reply.push((to, Reply { request, outcome, token, context: None }));
    }

    pub(crate) fn refuse(&mut self, client: ClientId, request: RequestId, refusal: Refusal) {
        self.reply(client, request, Outcome::Refused(refusal), Token::default());
    }

    /// The members other than this replica. During a membership change by joint consensus, this
    /// includes both the old and the new members, even if the new ones do not vote yet.
    pub(crate) fn others(&self) -> ReplicaSet {
        self.voters().union(self.replica.members).without(self.me)
    }
}

impl StepContext<'_> {
    /// Runs `handle` for a follower's answer, if this replica is the leader of `epoch`. Part of
    /// rule 3.10.
    pub(crate) fn on_answer(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        handle: impl FnOnce(&mut Leading<'_>),
    ) {
        if self.observe_epoch(epoch) {
            self.as_leader(|step| {
                step.count_answer(from);
                handle(step);
            });
        }
    }

    /// Runs `handle` if this replica is a leader, and does nothing otherwise. If the handler steps
    /// down, the replica then becomes a follower.
    pub(crate) fn as_leader(&mut self, handle: impl FnOnce(&mut Leading<'_>)) {
        let mut leader = match mem::replace(&mut self.replica.role, Role::Follower) {
            Role::Leader(leader) => leader,
            role @ (Role::Follower | Role::Candidate(_)) => {
                self.replica.role = role;
                return;
            }
        };
        let Self { policy, me, now, replica, effects, .. } = self;
        let mut step =
            StepContext { policy, me: *me, now: *now, replica, effects, leader: &mut *leader };
        handle(&mut step);
        if step.has_stepped_down() {
            self.become_follower();
        } else {
            self.replica.role = Role::Leader(leader);
        }
    }
}

impl Leading<'_> {
    /// Steps down: this replica becomes a follower when the current handler returns. It will
    /// redirect clients to `successor`, if there is one.
    pub(crate) const fn step_down(&mut self, successor: Option<ReplicaId>) {
        self.replica.leader = successor;
    }

    pub(crate) fn has_stepped_down(&self) -> bool {
        self.replica.leader != Some(self.me)
    }
}

impl<L> StepContext<'_, L> {
    /// Appends an entry to this replica's log. A membership change takes effect at once, before it
    /// is committed (Ongaro, *Consensus*, 2014, §4.1).
    pub(crate) fn append_entry(&mut self, entry: LogEntry) -> LogPosition {
        self.replica.members = entry.command.members_after(self.replica.members);
        self.replica.replayed.note_arrival(&entry, self.now.monotonic);
        self.replica.durable.log.append(entry)
    }

    /// Applies the log to the key-value state (`exposed`) up to `target`, so that reads see those
    /// entries.
    pub(crate) fn apply_up_to(&mut self, target: LogPosition) {
        let replica = &mut *self.replica;
        if let Some(store) = replica.replayed.between(replica.exposed.applied.position, target) {
            replica.exposed = store.clone();
            replica.replayed.drop_store();
        }
        apply_to(&mut replica.exposed, &replica.durable.log, target);
    }
}
