//! Implements the controller, as in Kafka (KIP-966). It keeps the registry, which records the
//! leader and the in-sync set (Kafka's ISR). When the leader fails, the controller appoints a new
//! leader from that set.
//!
//! The controller is a participant with the last id, so one state machine type serves both replicas
//! and the controller. The model checker never crashes the controller, because it represents a
//! replicated service. The controller does not answer a leader's stale proposal, because it sends
//! the current registry to all replicas periodically anyway.

use std::collections::BTreeMap;

use crate::{
    AckRule, Controller, Election, FIRST_EPOCH, FIRST_LEADER, Message, PersistentState, Registry,
    Safeguard, SingleLeader, Timer,
};
use holdfast_contract::protocol::{Effects, Input, Persist, SyncPolicy};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, ReplicaSet, Reply, Token};

impl Registry {
    /// The controller's initial registry (its record of the leader and the in-sync set) in a new
    /// cluster.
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

    /// The latest incarnation (restart count) that `replica` has reported, or 0 if it has reported
    /// no restart.
    pub(crate) fn incarnation(&self, replica: ReplicaId) -> u64 {
        self.incarnations.get(&replica).copied().unwrap_or_default()
    }

    /// Replaces the in-sync set. While the set has fewer than `at_least` replicas, nothing can be
    /// committed. A replica that leaves the set at such a time keeps every committed entry, so it
    /// stays eligible to become leader.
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

    /// Makes `replica` the leader of the next epoch, unless it is already the leader or may not
    /// become leader. Returns whether it was appointed.
    pub(crate) fn appoint(&mut self, policy: &SingleLeader, replica: ReplicaId) -> bool {
        let may_lead = self.in_sync.union(self.eligible).contains(replica);
        let unclean = policy.election == Election::Appointed { unclean: true }
            && policy.members.contains(replica);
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
            // In an unclean election, this replica's log replaces all others, even if they hold
            // committed entries that it lacks.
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

    /// Restarts the timers that detect a failed leader. There is one timer for each replica that
    /// could be appointed.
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
            // ignored: these messages are about logs and votes, and the controller has neither.
            Message::Append { .. }
            | Message::Appended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::Remind { .. }
            | Message::Readmit { .. }
            | Message::NewerEpoch { .. }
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
            | Timer::HandOver(_)
            | Timer::CatchUp => {}
        }
    }

    /// Handles a leader's proposal of a new in-sync set, as a compare-and-set on the version of the
    /// registry (the controller's record of the leader and the in-sync set).
    ///
    /// # Rule 7.6: On message `Propose`, at the controller
    /// 1. Drop the proposal unless `m.version` is the registry's current version.
    /// 2. The message shows that the leader is alive, so arm `Appoint` for each replica. Stop if
    ///    `m.in_sync = in_sync`.
    /// 3. Set `in_sync := m.in_sync`. If the set is smaller than the minimum that the setting
    ///    `ack in-sync=N` requires, nothing can be committed, so the replicas that have left the
    ///    set still have every committed entry. Add them to `eligible`. Otherwise clear `eligible`.
    ///    A replica in `in_sync` is never also in `eligible`. Publish the registry (rule 7.9).
    fn on_propose(
        &mut self,
        policy: &SingleLeader,
        version: u64,
        in_sync: ReplicaSet,
        effects: &mut Effects<SingleLeader>,
    ) {
        let is_current = version == self.registry.version;
        if !is_current && policy.has(Safeguard::ProposalsFenced) {
            // ignored: the proposal is stale. Its sender has been deposed, or has not yet seen the
            // controller's latest change.
            return;
        }
        self.watch_leader(policy, effects);
        if in_sync == self.registry.in_sync {
            return;
        }
        self.registry.set_in_sync(in_sync, policy);
        self.change(policy, effects);
    }

    /// Records that a replica has restarted. If the replica may have lost acknowledged entries, it
    /// leaves the in-sync set. If it was the leader, the controller decides again whether it may
    /// lead.
    ///
    /// # Rule 7.7: On message `Register`, at the controller
    /// 1. Drop the message unless `m.incarnation` is greater than the sender's incarnation in the
    ///    registry. Record the new incarnation.
    /// 2. If `m.unclean` is true, the sender may have lost entries, so it must not become leader.
    ///    Remove it from `in_sync` and from `eligible`. But if the settings let no restart lose
    ///    entries, its disk was restored. It then stays if no other replica is in either set, so
    ///    that a cluster can be restored from backups.
    /// 3. If the restarted replica is the current leader, increment the controller's epoch. That
    ///    replica stays leader if it is still in the in-sync set. Otherwise the new epoch has no
    ///    leader.
    /// 4. Publish the registry (rule 7.9).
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
        let successors = self.registry.in_sync.union(self.registry.eligible).without(from);
        let is_last_backup = successors.is_empty() && !policy.may_forget();
        if unclean && !is_last_backup && policy.has(Safeguard::UncleanLeavesInSync) {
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

    /// Handles a failover: the controller has not heard from the leader for too long, and tries to
    /// appoint `replica`.
    ///
    /// # Rule 7.8: On timer `Appoint`, at the controller
    /// 1. The timer names a replica. Arm the timer again. Stop if that replica is already the
    ///    leader. Also stop if it may lack committed entries, which means that it is in neither
    ///    `in_sync` nor `eligible`.
    /// 2. Appoint the replica that the timer names. Remove the old leader from the in-sync set, and
    ///    add the new one. Update `eligible` as in rule 7.6. Increment the epoch, record the new
    ///    leader, and publish the registry (rule 7.9).
    ///
    /// # Other settings
    /// - `election appointed-unclean`: like `appointed`, but the controller may also appoint a
    ///   member that may lack committed entries (rule 7.8), so those entries can be lost. That
    ///   replica becomes the only one in the in-sync set, and `eligible` is cleared.
    fn on_appoint(
        &mut self,
        policy: &SingleLeader,
        replica: ReplicaId,
        effects: &mut Effects<SingleLeader>,
    ) {
        if replica.0 >= policy.replicas {
            // ignored: the timer names a replica that does not exist.
            return;
        }
        effects.arm.push(Timer::Appoint(replica));
        if self.registry.appoint(policy, replica) {
            self.change(policy, effects);
        }
    }

    /// Saves a new version of the registry (the record of the leader and the in-sync set), and
    /// announces it to the replicas.
    ///
    /// # Rule 7.9: Publish the registry
    /// 1. Set `version := version + 1`, persist, and send every replica an `Announce` with the
    ///    registry. The controller repeats that message on each `Heartbeat`, in case it was lost.
    fn change(&mut self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        self.registry.version += 1;
        self.keep(effects);
        self.announce(policy, effects);
    }

    /// Sends every replica the registry, which names the leader and the in-sync set. The controller
    /// repeats this on every heartbeat, because messages may be lost. If the announcement lacks a
    /// replica's latest restart, that replica's `Register` message was lost, and the replica sends
    /// it again.
    pub(crate) fn announce(&self, policy: &SingleLeader, effects: &mut Effects<SingleLeader>) {
        let announcement = Message::Announce(self.registry.clone());
        let listeners = policy.replica_ids().chain(policy.second_monitor());
        effects.send.extend(listeners.map(|to| (to, announcement.clone())));
    }

    pub(crate) fn keep(&self, effects: &mut Effects<SingleLeader>) {
        let durable = PersistentState::Controller(self.registry.clone());
        effects.persist = Some(Persist { durable, sync: SyncPolicy::BeforeRelease });
    }
}
