//! Implements the controller, as in Kafka (KIP-966). It keeps the registry, which records the leader and the in-sync set (Kafka's
//! ISR). When the leader fails, the controller appoints a new leader from that set.
//!
//! The controller is a participant with the last id, so one state machine type serves both replicas and the controller. It never fails
//! in scenarios, because it represents a replicated service. It does not answer stale proposals, because its periodic announcement of
//! the registry repairs any lost message.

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

    /// The latest incarnation that `replica` has reported, or 0 if it has reported no restart.
    pub(crate) fn incarnation(&self, replica: ReplicaId) -> u64 {
        self.incarnations.get(&replica).copied().unwrap_or_default()
    }

    /// Replaces the in-sync set. While the set has fewer than `at_least` replicas, nothing can be committed. A replica that leaves
    /// the set at such a time keeps every committed entry, so it stays eligible to become leader.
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

    /// Makes `replica` the leader of the next epoch, unless it is already the leader or may not become leader. Returns whether it
    /// was appointed.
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
            // In an unclean election, this replica's log replaces all others, even if they hold committed entries that it lacks.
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

    /// Restarts the timers that detect a failed leader. There is one timer for each replica that could be appointed.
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
            // ignored: only replicas use these timers.
            Timer::Suspect
            | Timer::Decide
            | Timer::AckTimeout
            | Timer::Evict(_)
            | Timer::CheckQuorum
            | Timer::HandOver(_) => {}
        }
    }

    /// Handles a leader's proposal of a new in-sync set, as a compare-and-set on the registry's version.
    ///
    /// # Rule 7.6: On message `Propose`, at the controller
    /// 1. Drop the message unless `m.version` is the registry's current version.
    /// 2. The message shows that the leader is alive, so arm `Appoint` for each replica. Stop if `m.in_sync` equals the registry's
    ///    `in_sync`.
    /// 3. Set `in_sync := m.in_sync`. If the new set has fewer than the N replicas of `ack in-sync=N`, nothing can be committed, so
    ///    the replicas that have left the set still have every committed entry. Add them to `eligible`, the other replicas that may
    ///    become leader. Otherwise clear `eligible`. A replica in `in_sync` is never also in `eligible`. Save the registry and
    ///    announce it to the replicas (rule 7.9).
    fn on_propose(
        &mut self,
        policy: &SingleLeader,
        version: u64,
        in_sync: ReplicaSet,
        effects: &mut Effects<SingleLeader>,
    ) {
        let is_current = version == self.registry.version;
        if !is_current && policy.has(Safeguard::ProposalsFenced) {
            // ignored: the sender has been deposed, or has not yet seen the current version of the registry.
            return;
        }
        self.watch_leader(policy, effects);
        if in_sync == self.registry.in_sync {
            return;
        }
        self.registry.set_in_sync(in_sync, policy);
        self.change(policy, effects);
    }

    /// Records that a replica has restarted. If the replica may have lost acknowledged entries, it leaves the in-sync set. If it
    /// was the leader, the controller decides again whether it may lead.
    ///
    /// # Rule 7.7: On message `Register`, at the controller
    /// 1. Drop the message unless `m.incarnation` is greater than the sender's incarnation in the registry. Record the new
    ///    incarnation.
    /// 2. If `m.unclean` is true, the sender may have lost entries, so remove it from `in_sync` and `eligible`.
    /// 3. If the sender is the registry's leader, increment the registry's epoch. The sender stays leader if it is still in
    ///    `in_sync`, and otherwise the new epoch has no leader.
    /// 4. Save the registry and announce it to the replicas (rule 7.9).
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

    /// Handles a failover: the controller has not heard from the leader for too long, and tries to appoint `replica`.
    ///
    /// # Rule 7.8: On timer `Appoint`, at the controller
    /// 1. The timer names a replica. Arm the timer again. Stop if that replica is already the leader, or is in neither `in_sync`
    ///    nor `eligible`.
    /// 2. Remove the old leader from `in_sync` and add the replica, updating `eligible` as for a leader's proposal (rule 7.6).
    ///    Increment the registry's epoch, make the replica its leader, and publish the registry (7.9).
    ///
    /// # Other settings
    /// - `election appointed-unclean`: like `appointed`, but the controller may also appoint a replica that is in neither `in_sync`
    ///   nor `eligible` (rule 7.8). This can lose committed entries. That replica becomes the only one in `in_sync`, and `eligible`
    ///   is cleared.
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

    /// Saves and announces a change of the registry, as a new version.
    ///
    /// # Rule 7.9: Publish the registry
    /// 1. Set `version := version + 1`, persist, and send `Announce` with the registry to every replica. The controller repeats
    ///    that message on each `Heartbeat`, in case it was lost.
    fn change(&mut self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        self.registry.version += 1;
        self.keep(effects);
        self.announce(policy, effects);
    }

    /// Sends the registry to every replica. The controller repeats this on every heartbeat, because messages may be lost. That also
    /// repairs a lost `Register`: a replica registers again if the announcement lacks its latest restart.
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
