//! Implements failover by a controller, which appoints the leader as in Kafka. `registry.rs` has
//! the controller itself, and this file has the side of the replicas. They hold no elections.

mod monitor;
mod registry;

use std::cmp::Ordering;

use super::{Failover, Voting};
use crate::machine::step_context::{Leading, StepContext};
use crate::{Message, Registry, Role};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{Epoch, LogId, LogPosition, Operation, ReplicaId, ReplicaSet};

/// The controller appoints the leader, and announces each epoch.
pub(super) struct Appointment;

impl StepContext<'_> {
    /// Handles the controller's announcement of its registry, which names the current epoch, leader
    /// and in-sync set.
    ///
    /// # Rule 7.5: On message `Announce`, at a replica
    /// 1. If the registry's incarnation for this replica is less than `incarnation`, the controller
    ///    has missed a restart. Send the controller `Register`, and stop. If it is greater, the
    ///    disk has lost data: *start a recovery* with the next number as its nonce, send
    ///    `Register`, and stop. Otherwise end any recovery, and treat the registry's epoch like the
    ///    epoch of any message (rule 1.3): drop the message if that epoch is earlier, and adopt the
    ///    epoch if it is later.
    /// 2. If this replica is a leader, and the announced version is later than the one that it
    ///    knows, adopt the announced version, in-sync set and incarnations of the followers. Clear
    ///    any unanswered proposal to change the in-sync set. Then *commit*.
    /// 3. If this replica is not a leader, but the announcement names it as the leader, become
    ///    leader as if it had won an election (rule 2.6). Then adopt the announced version, in-sync
    ///    set and incarnations. Any other follower or candidate sets `leader` to the announced
    ///    leader.
    ///
    /// # Other settings
    /// - `election appointed`: there are no elections. The participant with the highest id is the
    ///   controller. The registry begins with epoch 1, version 0, replica 0 as leader, and all
    ///   members in sync. The controller refuses clients' requests with `NotLeader`. A replica that
    ///   restarts (rule 1.2) sends `Register` to the controller. The members cannot be changed.
    pub(crate) fn on_announce(&mut self, registry: &Registry) {
        let registered = registry.incarnation(self.me);
        match registered.cmp(&self.replica.durable.incarnation) {
            // The `Register` message of the last restart may have been lost.
            Ordering::Less => return self.register(),
            Ordering::Greater => return self.detect_loss(registered),
            Ordering::Equal => {}
        }
        if self.policy.controller().is_some() && self.replica.recovering.take().is_some() {
            self.keep(SyncPolicy::BeforeRelease);
        }
        if !self.observe_epoch(registry.epoch) {
            // ignored: the announcement is from an earlier epoch.
            return;
        }
        let is_blank = self.keeps_no_data();
        match &self.replica.role {
            Role::Leader(leader) if registry.version > leader.registry.version => {
                self.as_leader(|step| {
                    step.leader.learn(registry);
                    step.advance_commit_index();
                });
            }
            // ignored: the leader already has this announcement, or a later one.
            Role::Leader(_) => {}
            Role::Follower | Role::Candidate(_)
                if registry.leader == Some(self.me) && !is_blank =>
            {
                self.become_leader(registry.in_sync);
                self.as_leader(|step| step.leader.learn(registry));
            }
            Role::Follower | Role::Candidate(_) => self.replica.leader = registry.leader,
        }
    }

    /// Reports this replica's restart to the controller.
    pub(crate) fn register(&mut self) {
        let incarnation = self.replica.durable.incarnation;
        let unclean = self.policy.may_forget() || self.replica.recovering.is_some();
        if let Some(controller) = self.policy.controller() {
            self.send(controller, Message::Register { incarnation, unclean });
        }
    }
}

impl Voting for Appointment {
    /// Does nothing, because only the controller watches the leader.
    ///
    /// # Other settings
    /// - `election appointed`: `Suspect` is never armed, so no replica starts an election.
    fn on_suspect(&self, _: &mut StepContext<'_>) {}

    /// Part of rule 2.5.
    fn on_request_vote(&self, _: &mut StepContext<'_>, _: ReplicaId, _: (Epoch, u64), _: LogId) {
        // ignored: no replica is a candidate if leaders are appointed.
    }

    /// Part of rule 2.11.
    fn on_newer_epoch(&self, _: &mut StepContext<'_>, _: ReplicaId, _: Epoch) {
        // ignored: only the controller announces epochs.
    }

    /// Part of rule 2.6.
    fn on_vote(&self, _: &mut StepContext<'_>, _: ReplicaId, _: Epoch, _: bool) {
        // ignored: no replica votes if leaders are appointed.
    }
}

impl Failover for Appointment {
    fn has_election_timeout(&self, _: &StepContext<'_>) -> bool {
        false
    }

    /// Part of rule 1.2.
    fn on_restart(&self, step: &mut StepContext<'_>) {
        step.register();
    }

    fn admit(&self, _: &mut StepContext<'_>, _: ReplicaId, _: &Message) -> bool {
        true
    }

    fn may_commit(&self, _: &Leading<'_>, _: LogPosition) -> bool {
        true
    }

    /// The members never change, because the in-sync set decides which replicas count.
    fn supports_change(&self, _: &Leading<'_>, _: &Operation) -> bool {
        false
    }

    fn may_change(&self, _: &Leading<'_>, _: &Operation) -> bool {
        false
    }

    fn may_join(&self, _: &Leading<'_>, _: ReplicaId) -> bool {
        false
    }

    fn may_stand_while_leaving(&self, _: &StepContext<'_>) -> bool {
        false
    }

    fn told_of_removal(&self, _: ReplicaSet) -> ReplicaSet {
        ReplicaSet::EMPTY
    }
}
