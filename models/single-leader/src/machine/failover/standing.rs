//! Decides whether a replica may stand for election or vote, and what it does if it may not.
//!
//! A replica drops every message of an earlier epoch, so a leader or candidate of such an epoch
//! would wait for it for ever. But the replica then hears from no leader, and times out. That is
//! when it tells the others its epoch, whether or not it may start an election.

use crate::machine::step_context::StepContext;
use crate::{Contact, FIRST_EPOCH, Message, ReadRule, Role, Safeguard, Timer};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, ReplicaSet};

impl StepContext<'_> {
    /// Whether this replica is an *outsider*: it is not a member, and no uncommitted entry removes
    /// it. A replica whose removal is uncommitted is not an outsider yet, because it may have to
    /// become leader to commit that removal (Ongaro, *Consensus*, 2014, §4.2.2).
    pub(crate) fn is_outsider(&self) -> bool {
        let known = self.voters().union(self.replica.exposed.members);
        let may_stand = self.policy.failover().may_stand_while_leaving(self);
        if may_stand && self.policy.has(Safeguard::LeavingMembersStand) {
            !known.contains(self.me) && !self.replica.awaiting_removal().contains(self.me)
        } else {
            !self.replica.members.contains(self.me)
        }
    }

    /// Whether this replica may vote at present, for itself or for another one. The leader's lease
    /// may forbid that, and a replica that is recovering from data loss may have voted already.
    pub(super) fn may_vote(&self) -> bool {
        !self.has_promised() && !self.withholds_during_recovery(Safeguard::NoVoteInDoubt)
    }

    /// Whether this replica must still refuse to vote. By confirming the leader's lease, it has
    /// agreed not to vote for a fixed time.
    fn has_promised(&self) -> bool {
        match self.policy.read {
            ReadRule::Lease { promise, .. } => {
                self.policy.has(Safeguard::LeaseHonoured)
                    && self.now.monotonic < self.replica.promised_at.plus(promise)
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => false,
        }
    }

    /// Moves to `epoch`, and votes for this replica.
    pub(super) fn vote_for_itself(&mut self, epoch: Epoch) {
        self.replica.durable.epoch = epoch;
        self.replica.durable.vote = Some(self.me);
        self.replica.contact = Contact::None;
        self.persist(SyncPolicy::BeforeRelease);
    }

    /// Handles the election timeout of a replica that cannot become leader.
    pub(super) fn stand_aside(&mut self) {
        // It still has to grant pre-votes. An outsider may have been added without knowing it.
        self.replica.contact = Contact::None;
        self.spread_epoch(ReplicaSet::EMPTY);
        let has_news = self.replica.durable.epoch > FIRST_EPOCH;
        self.effects.arm.extend(has_news.then_some(Timer::Suspect));
    }

    /// Handles the election timeout of a replica that may not vote at present.
    pub(super) fn stand_later(&mut self) {
        self.spread_epoch(ReplicaSet::EMPTY);
        self.effects.arm.push(Timer::Suspect);
    }

    /// Sends the current epoch to every other replica except `informed`, which get a vote request.
    ///
    /// # Rule 2.10: *Spread the epoch*, before the rule of `Suspect`
    /// 1. Unless `epoch` is 1, send `NewerEpoch` to each configured replica that
    ///    is not asked for its vote. An outsider or a recovering replica asks none, and a lagging
    ///    member does not ask those that have joined since. An outsider arms `Suspect` again.
    ///
    /// # Other settings
    /// - `witnesses`, `arbiters`: on an election timeout, these members spread their epoch (rule
    ///   2.10) as outsiders do.
    pub(super) fn spread_epoch(&mut self, informed: ReplicaSet) {
        let epoch = self.replica.durable.epoch;
        let others = ReplicaSet::first(self.policy.replicas).difference(informed).without(self.me);
        for replica in others.iter().filter(|_| epoch > FIRST_EPOCH) {
            self.send(replica, Message::NewerEpoch { epoch });
        }
    }

    /// Whether this replica may be waiting for the answers of its peers.
    ///
    /// # Rule 2.11: On message `NewerEpoch`
    /// 1. Drop it, without adopting its epoch, if this replica is an outsider, or if it sends the
    ///    sender neither entries nor vote requests. A removed replica could otherwise depose the
    ///    leader again and again.
    /// 2. Otherwise adopt the epoch if it is later than `epoch`.
    pub(super) fn awaits_answers(&self) -> bool {
        matches!(self.replica.role, Role::Leader(_)) || !self.is_outsider()
    }

    /// The learners, if this replica is the leader.
    pub(super) fn learners(&self) -> ReplicaSet {
        match &self.replica.role {
            Role::Leader(leader) => leader.learners,
            Role::Follower | Role::Candidate(_) => ReplicaSet::EMPTY,
        }
    }
}
