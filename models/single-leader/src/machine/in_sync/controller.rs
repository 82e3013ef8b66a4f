//! The controller: it keeps the record of who leads and who is in sync, and appoints from it
//! (Kafka's controller and ISR, KIP-966).

use std::collections::BTreeMap;

use crate::{
    AckRule, Controller, Election, FIRST_EPOCH, FIRST_LEADER, Message, Registry, Remembered,
    Safeguard, SingleLeader, Timer,
};
use holdfast_contract::protocol::{Effects, Input, Persist, SyncPolicy};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, ReplicaSet, Reply, Token};

impl Registry {
    /// The registry of a new cluster.
    pub(crate) fn first(policy: &SingleLeader) -> Self {
        Self {
            epoch: FIRST_EPOCH,
            version: 0,
            leader: Some(FIRST_LEADER),
            in_sync: policy.members,
            eligible: ReplicaSet::EMPTY,
            incarnations: BTreeMap::new(),
        }
    }

    /// How often `replica` has restarted, as far as it has registered.
    pub(crate) fn incarnation(&self, replica: ReplicaId) -> u64 {
        self.incarnations.get(&replica).copied().unwrap_or_default()
    }

    /// Replaces the in-sync set. A replica that leaves it stays eligible while nothing more can be
    /// acknowledged, which is while fewer than `at_least` are in sync.
    fn set_in_sync(&mut self, in_sync: ReplicaSet, policy: &SingleLeader) {
        let left = self.in_sync.difference(in_sync);
        let nothing_can_be_acknowledged = match policy.ack {
            AckRule::InSync { at_least } => in_sync.len() < usize::from(at_least),
            AckRule::Asynchronous | AckRule::Followers(_) | AckRule::All | AckRule::Majority => {
                false
            }
        };
        if nothing_can_be_acknowledged {
            self.eligible = self.eligible.union(left);
        } else if policy.has(Safeguard::EligibleCleared) {
            self.eligible = ReplicaSet::EMPTY;
        }
        self.eligible = self.eligible.difference(in_sync);
        self.in_sync = in_sync;
    }

    /// Makes `replica` the leader of the next epoch, if it may lead and does not yet.
    pub(crate) fn appoint(&mut self, policy: &SingleLeader, replica: ReplicaId) -> bool {
        let may_lead = self.in_sync.union(self.eligible).contains(replica);
        let unclean = policy.election == Election::Appointed { unclean: true };
        if self.leader == Some(replica) || !(may_lead || unclean) {
            return false;
        }
        if may_lead {
            let in_sync = match self.leader {
                Some(deposed) => self.in_sync.without(deposed),
                None => self.in_sync,
            };
            self.set_in_sync(in_sync.with(replica), policy);
        } else {
            // An unclean election: this replica's log becomes the truth, even if other logs hold
            // more.
            self.in_sync = ReplicaSet::EMPTY.with(replica);
            self.eligible = ReplicaSet::EMPTY;
        }
        self.epoch = self.epoch.next();
        self.leader = Some(replica);
        true
    }
}

impl Controller {
    pub(crate) fn start(&self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        effects.arm.push(Timer::Heartbeat);
        self.watch_leader(policy, effects);
        self.keep(effects);
    }

    /// Starts counting the leader's silence from now.
    fn watch_leader(&self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        effects.arm.extend(policy.replica_ids().map(Timer::Appoint));
    }

    pub(crate) fn step(
        &mut self,
        policy: &SingleLeader,
        input: Input<SingleLeader>,
        effects: &mut Effects<SingleLeader>,
    ) {
        match input {
            Input::Request { from, request } => {
                let outcome = Outcome::Refused(Refusal::NotLeader { leader: self.registry.leader });
                let reply =
                    Reply { request: request.id, outcome, token: Token::default(), context: None };
                effects.reply.push((from, reply));
            }
            Input::Message { from, message } => self.on_message(policy, from, message, effects),
            Input::Timeout(timer) => self.on_timeout(policy, timer, effects),
        }
    }

    fn on_message(
        &mut self,
        policy: &SingleLeader,
        from: ReplicaId,
        message: Message,
        effects: &mut Effects<SingleLeader>,
    ) {
        match message {
            Message::Propose { version, in_sync } => {
                self.on_propose(policy, version, in_sync, effects);
            }
            Message::Register { incarnation, unclean } => {
                self.on_register(policy, from, incarnation, unclean, effects);
            }
            Message::Announce(next) if policy.second_monitor() == Some(from) => {
                self.on_replacement(policy, next, effects);
            }
            // ignored: the controller holds no log and has no vote.
            Message::Append { .. }
            | Message::Appended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::NotAppended { .. }
            | Message::Snapshot { .. }
            | Message::RequestVote { .. }
            | Message::Vote { .. }
            | Message::PreVote { .. }
            | Message::PreVoted { .. }
            | Message::TakeOver { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. }
            | Message::Announce(_) => {}
        }
    }

    fn on_timeout(
        &mut self,
        policy: &SingleLeader,
        timer: Timer,
        effects: &mut Effects<SingleLeader>,
    ) {
        match timer {
            Timer::Appoint(replica) => self.on_appoint(policy, replica, effects),
            Timer::Heartbeat => {
                effects.arm.push(Timer::Heartbeat);
                self.announce(policy, effects);
            }
            // ignored: those are for replicas of the log.
            Timer::Suspect
            | Timer::Decide
            | Timer::AckTimeout
            | Timer::Evict(_)
            | Timer::CheckQuorum
            | Timer::HandOver(_) => {}
        }
    }

    /// A leader proposes who is in sync: a compare-and-set on the registry.
    ///
    /// # Rule 7.6: On message `Propose`, at the controller
    /// 1. Drop it unless `m.version` is the registry's. Arm `Appoint` for each replica. Stop if the set is the same.
    /// 2. Take `m.in_sync`. If it has fewer than the N of `ack in-sync=N`, replicas that have left it become
    ///    `eligible`; otherwise none is. Publish (7.9).
    fn on_propose(
        &mut self,
        policy: &SingleLeader,
        version: u64,
        in_sync: ReplicaSet,
        effects: &mut Effects<SingleLeader>,
    ) {
        let is_current = version == self.registry.version;
        if !is_current && policy.has(Safeguard::ProposalsFenced) {
            // ignored: the proposer no longer leads, or knows an older registry.
            return;
        }
        self.watch_leader(policy, effects);
        if in_sync == self.registry.in_sync {
            return;
        }
        self.registry.set_in_sync(in_sync, policy);
        self.change(policy, effects);
    }

    /// Registers a restart. A replica that may have lost acknowledged entries leaves the in-sync set;
    /// whether it may still lead is decided anew.
    ///
    /// # Rule 7.7: On message `Register`, at the controller
    /// 1. Drop it unless `m.incarnation` is above the known one, and take that. If `m.unclean`, remove the sender from
    ///    `in_sync` and `eligible`.
    /// 2. If the sender is the leader, begin the next epoch: with it if it is in sync, otherwise with no leader.
    ///    Publish (7.9).
    fn on_register(
        &mut self,
        policy: &SingleLeader,
        from: ReplicaId,
        incarnation: u64,
        unclean: bool,
        effects: &mut Effects<SingleLeader>,
    ) {
        if incarnation <= self.registry.incarnation(from) {
            return;
        }
        self.registry.incarnations.insert(from, incarnation);
        if unclean && policy.has(Safeguard::UncleanLeavesInSync) {
            self.registry.in_sync = self.registry.in_sync.without(from);
            self.registry.eligible = self.registry.eligible.without(from);
        }
        if self.registry.leader == Some(from) {
            self.registry.epoch = self.registry.epoch.next();
            self.registry.leader =
                Some(from).filter(|leader| self.registry.in_sync.contains(*leader));
        }
        self.change(policy, effects);
    }

    /// Failover: the leader is silent, and `replica` is the next choice.
    ///
    /// # Rule 7.8: On timer `Appoint`, at the controller
    /// 1. Arm the timer. Stop if its replica leads, or is neither in sync nor eligible.
    /// 2. Put it into `in_sync` in place of the old leader, as 7.6 takes a set. It leads the next epoch. Publish (7.9).
    ///
    /// # Other settings
    /// - `election appointed-unclean`: as `appointed`, and 7.8 also appoints a replica that is neither in sync nor
    ///   eligible. It alone is in sync then, and none is eligible.
    fn on_appoint(
        &mut self,
        policy: &SingleLeader,
        replica: ReplicaId,
        effects: &mut Effects<SingleLeader>,
    ) {
        if replica.0 >= policy.replicas {
            // ignored: there is no such replica.
            return;
        }
        effects.arm.push(Timer::Appoint(replica));
        if self.registry.appoint(policy, replica) {
            self.change(policy, effects);
        }
    }

    /// # Rule 7.9: Publish the registry
    /// 1. Add 1 to its version, persist, and send `Announce` to every replica. The controller's `Heartbeat` repeats
    ///    that message.
    fn change(&mut self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        self.registry.version += 1;
        self.keep(effects);
        self.announce(policy, effects);
    }

    /// Sends the registry to every replica, and again with every heartbeat: an announcement may be lost,
    /// and so may a registration. A replica whose restart is missing in the announcement registers again.
    pub(crate) fn announce(&self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        let announcement = Message::Announce(self.registry.clone());
        let listeners = policy.replica_ids().chain(policy.second_monitor());
        effects.send.extend(listeners.map(|to| (to, announcement.clone())));
    }

    pub(crate) fn keep(&self, effects: &mut Effects<SingleLeader>) {
        let durable = Remembered::Controller(self.registry.clone());
        effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }
}
