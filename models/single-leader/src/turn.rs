//! A replica's turn, and what all handlers do with it: change epoch and role, persist, send, reply.

use super::state::{Contact, Durable, Replica, Role};
use super::{Election, Message, Persistence, Remembered, SingleLeader, Timer, Truncation};
use holdfast_contract::protocol::{Effects, Persist, SyncPolicy};
use holdfast_contract::vocabulary::{
    ClientId, Epoch, Outcome, Refusal, ReplicaId, ReplicaSet, Reply, RequestId, Timestamp, Token,
};

/// One replica handling one input. `L` is the leader's state in the handlers of a leader, and nothing in all others.
pub(super) struct Turn<'a, L = ()> {
    pub(super) policy: &'a SingleLeader,
    pub(super) me: ReplicaId,
    pub(super) now: Timestamp,
    pub(super) replica: &'a mut Replica,
    pub(super) effects: &'a mut Effects<SingleLeader>,
    pub(super) leader: L,
}

impl<'a> Turn<'a> {
    pub(super) const fn new(
        policy: &'a SingleLeader,
        me: ReplicaId,
        now: Timestamp,
        replica: &'a mut Replica,
        effects: &'a mut Effects<SingleLeader>,
    ) -> Self {
        Self { policy, me, now, replica, effects, leader: () }
    }

    /// Becomes a follower, of the current leader or of the next one.
    pub(super) fn follow_quietly(&mut self) {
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
    pub(super) fn adopt(&mut self, epoch: Epoch) -> bool {
        if epoch > self.replica.durable.epoch {
            self.replica.durable.epoch = epoch;
            self.replica.durable.vote = None;
            self.replica.contact = Contact::None;
            if self.policy.controller().is_some() {
                // The registry tells the epoch to a replica whose disk forgets it.
                self.keep(SyncPolicy::BeforeRelease);
            }
            self.replica.leader = self.replica.leader.filter(|leader| *leader != self.me);
            self.follow_quietly();
            self.persist(SyncPolicy::BeforeRelease);
        }
        epoch == self.replica.durable.epoch
    }

    /// Recognises `leader` as the leader of `epoch`. Returns whether that is possible.
    pub(super) fn follow(&mut self, leader: ReplicaId, epoch: Epoch) -> bool {
        if !self.adopt(epoch) {
            return false;
        }
        match self.replica.role {
            // Two leaders of one epoch: possible where elections need no promises.
            Role::Leader(_) => return false,
            Role::Candidate(_) => {
                // Its candidacy is over, also after a restart.
                self.replica.durable.vote = Some(leader);
                self.follow_quietly();
                self.persist(SyncPolicy::BeforeRelease);
            }
            Role::Follower => self.watch_leader(),
        }
        self.replica.leader = Some(leader);
        self.hear_leader();
        true
    }

    /// Sends the client to the leader that this replica knows.
    pub(super) fn redirect(&mut self, client: ClientId, request: RequestId) {
        self.refuse(client, request, Refusal::NotLeader { leader: self.replica.leader });
    }
}

impl<L> Turn<'_, L> {
    /// Keeps what the policy keeps, as safely as `sync` unless the policy is lazier.
    pub(super) fn persist(&mut self, sync: SyncPolicy) {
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
    pub(super) fn keep(&mut self, sync: SyncPolicy) {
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

    pub(super) fn send(&mut self, to: ReplicaId, message: Message) {
        self.effects.send.push((to, message));
    }

    pub(super) fn reply(
        &mut self,
        to: ClientId,
        request: RequestId,
        outcome: Outcome,
        token: Token,
    ) {
        self.effects.reply.push((to, Reply { request, outcome, token, context: None }));
    }

    pub(super) fn refuse(&mut self, client: ClientId, request: RequestId, refusal: Refusal) {
        self.reply(client, request, Outcome::Refused(refusal), Token::default());
    }

    /// The members other than this replica, with the outgoing ones, and those that do not count yet.
    pub(super) fn others(&self) -> ReplicaSet {
        self.voters().union(self.replica.members).without(self.me)
    }
}
