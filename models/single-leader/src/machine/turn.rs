//! A replica's turn, and what all handlers do with it: change epoch and role, append, persist, send, reply.

use std::mem;

use super::recovery::replay::apply_to;
use super::state::{Contact, Durable, Replica, Role};
use crate::{Election, Leader, Message, Persistence, Remembered, SingleLeader, Timer, Truncation};
use holdfast_contract::protocol::{Effects, Persist, SyncPolicy};
use holdfast_contract::vocabulary::{
    ClientId, Epoch, LogEntry, LogPosition, Outcome, Refusal, ReplicaId, ReplicaSet, Reply,
    RequestId, Timestamp, Token,
};

/// One replica handling one input. `L` is the leader's state in the handlers of a leader, and nothing in all others.
pub(crate) struct Turn<'a, L = ()> {
    pub(crate) policy: &'a SingleLeader,
    pub(crate) me: ReplicaId,
    pub(crate) now: Timestamp,
    pub(crate) replica: &'a mut Replica,
    pub(crate) effects: &'a mut Effects<SingleLeader>,
    pub(crate) leader: L,
}

/// A leader handling one input. Its state is `leader` for that time, so `replica.role` says nothing.
pub(crate) type Leading<'a> = Turn<'a, &'a mut Leader>;

impl<'a> Turn<'a> {
    pub(crate) const fn new(
        policy: &'a SingleLeader,
        me: ReplicaId,
        now: Timestamp,
        replica: &'a mut Replica,
        effects: &'a mut Effects<SingleLeader>,
    ) -> Self {
        Self { policy, me, now, replica, effects, leader: () }
    }

    /// Becomes a follower, of the current leader or of the next one.
    pub(crate) fn become_follower(&mut self) {
        self.replica.role = Role::Follower;
        self.watch_leader();
    }

    /// Starts the election timeout.
    fn watch_leader(&mut self) {
        match self.policy.election {
            Election::Never | Election::Appointed { .. } => {}
            Election::Anyone
            | Election::BestReachable
            | Election::Fenced
            | Election::Majority
            | Election::PreVote => {
                self.effects.arm.push(Timer::Suspect);
            }
        }
    }

    /// Takes part in `epoch` from now on, and in no older one. Returns whether that is possible.
    ///
    /// A newer epoch is persisted before any message in it is sent.
    ///
    /// # Rule 1.3: Before the rule of any message
    /// 1. Drop a message of an earlier epoch, without an answer.
    /// 2. Take a later epoch: clear `vote` and `contact`, become a follower, arm `Suspect`, and persist. A former
    ///    leader clears `leader`, and any other replica keeps it.
    ///
    /// On the first page.
    pub(crate) fn observe_epoch(&mut self, epoch: Epoch) -> bool {
        if epoch > self.replica.durable.epoch {
            self.replica.durable.epoch = epoch;
            self.replica.durable.vote = None;
            self.replica.contact = Contact::None;
            if self.policy.controller().is_some() {
                // The registry tells the epoch to a replica whose disk forgets it.
                self.keep(SyncPolicy::BeforeRelease);
            }
            self.replica.leader = self.replica.leader.filter(|leader| *leader != self.me);
            self.become_follower();
            self.persist(SyncPolicy::BeforeRelease);
        }
        epoch == self.replica.durable.epoch
    }

    /// Recognises `leader` as the leader of `epoch`. Returns whether that is possible.
    ///
    /// # Rule 1.4: *Follow* the sender
    /// 1. A leader drops the message. A candidate becomes a follower, and persists the sender as its `vote`.
    /// 2. The sender is `leader`, and `contact` is `Heard`. Arm `Suspect`.
    ///
    /// On the first page.
    pub(crate) fn follow(&mut self, leader: ReplicaId, epoch: Epoch) -> bool {
        if !self.observe_epoch(epoch) {
            return false;
        }
        match self.replica.role {
            // Two leaders of one epoch: possible where elections need no promises.
            Role::Leader(_) => return false,
            Role::Candidate(_) => {
                // Its candidacy is over, also after a restart.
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

    /// Sends the client to the leader that this replica knows.
    pub(crate) fn redirect(&mut self, client: ClientId, request: RequestId) {
        self.refuse(client, request, Refusal::NotLeader { leader: self.replica.leader });
    }
}

impl<L> Turn<'_, L> {
    /// Keeps what the policy keeps, as safely as `sync` unless the policy is lazier.
    pub(crate) fn persist(&mut self, sync: SyncPolicy) {
        match (self.policy.persistence, &self.effects.persist) {
            // One step persists once, as safely as its most demanding part needs.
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

    /// Keeps what the policy keeps, exactly as safely as `sync`.
    ///
    /// # Other settings
    /// - `persistence lazy`: only the first state and `incarnation` are synced before messages leave.
    /// - `persistence epoch-only`, `persistence log-only`, `persistence nothing`: a crash keeps only `epoch`, `vote`
    ///   and `incarnation`; all but `epoch` and `vote`; or nothing.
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
        let durable = match self.replica.doubt {
            Some(nonce) => Remembered::InDoubt { durable: kept, nonce },
            None => Remembered::Replica(kept),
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

    /// The members other than this replica, with the outgoing ones, and those that do not count yet.
    pub(crate) fn others(&self) -> ReplicaSet {
        self.voters().union(self.replica.members).without(self.me)
    }
}

impl Turn<'_> {
    /// Handles a follower's answer in `epoch`, if this replica leads that epoch. Part of rule 3.10.
    pub(crate) fn on_answer(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        handle: impl FnOnce(&mut Leading<'_>),
    ) {
        if self.observe_epoch(epoch) {
            self.as_leader(|turn| {
                turn.count_answer(from);
                handle(turn);
            });
        }
    }

    /// Runs a handler of the leader. Followers and candidates ignore what is meant for a leader.
    pub(crate) fn as_leader(&mut self, handle: impl FnOnce(&mut Leading<'_>)) {
        let mut leader = match mem::replace(&mut self.replica.role, Role::Follower) {
            Role::Leader(leader) => leader,
            role @ (Role::Follower | Role::Candidate(_)) => {
                self.replica.role = role;
                return;
            }
        };
        let Self { policy, me, now, replica, effects, .. } = self;
        let mut turn = Turn { policy, me: *me, now: *now, replica, effects, leader: &mut *leader };
        handle(&mut turn);
        if turn.has_stepped_down() {
            self.become_follower();
        } else {
            self.replica.role = Role::Leader(leader);
        }
    }
}

impl Leading<'_> {
    /// Makes this replica a follower at the end of its turn: of `successor`, if it knows one.
    pub(crate) const fn step_down(&mut self, successor: Option<ReplicaId>) {
        self.replica.leader = successor;
    }

    pub(crate) fn has_stepped_down(&self) -> bool {
        self.replica.leader != Some(self.me)
    }
}

impl<L> Turn<'_, L> {
    /// Appends an entry to this replica's log. A change of members takes effect at once (Ongaro,
    /// *Consensus*, 2014, §4.1).
    pub(crate) fn append_entry(&mut self, entry: LogEntry) -> LogPosition {
        self.replica.members = entry.command.members_after(self.replica.members);
        self.replica.durable.log.append(entry)
    }

    /// Lets readers see the log up to `target`.
    pub(crate) fn expose_to(&mut self, target: LogPosition) {
        let replica = &mut *self.replica;
        if let Some(store) = replica.replayed.between(replica.exposed.applied.position, target) {
            replica.exposed = store.clone();
            replica.replayed.drop_store();
        }
        apply_to(&mut replica.exposed, &replica.durable.log, target);
    }
}
