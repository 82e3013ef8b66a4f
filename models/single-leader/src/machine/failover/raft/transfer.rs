//! Implements leadership transfer. A leader that is about to shut down asks a follower to start an
//! election at once, so that the cluster does not wait for an election timeout (Ongaro,
//! *Consensus*, 2014, §3.10).
//!
//! The leader steps down at the moment when it asks the follower to take over. So it appends no
//! further entries that its successor would lack, and it answers no more reads under its lease. The
//! election itself is an ordinary one. If the request is lost or late, that costs time or an extra
//! election, but is safe.

use super::election::start_election;
use crate::machine::step_context::{Leading, StepContext};
use crate::{Message, Role, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId};

impl<L> StepContext<'_, L> {
    /// Arms the `HandOver` timer for `follower`, so that the leader can transfer leadership to that
    /// follower when it shuts down.
    pub(crate) fn may_hand_over(&mut self, follower: ReplicaId) {
        if self.policy.hands_over() && !self.policy.without_data().contains(follower) {
            self.effects.arm.push(Timer::HandOver(follower));
        }
    }
}

impl Leading<'_> {
    /// Transfers leadership to `successor`, because this replica is about to shut down. Any
    /// successor is safe, but only one that has the whole log takes over at once.
    ///
    /// # Rule 7.1: On timer `HandOver`, at a leader
    /// 1. The timer names a successor. If that replica is a member that stores data, ask it to
    ///    start an election by sending `TakeOver`. Then set `leader` to the successor, and become a
    ///    follower.
    ///
    /// # Other settings
    /// - `leaving hands-over`: if leaders are elected by a majority, a new leader arms a `HandOver`
    ///   timer for each follower (rule 2.7). Before a leader's node shuts down, it fires one of
    ///   these timers, which transfers leadership to that follower (rule 7.1).
    pub(crate) fn on_hand_over(&mut self, successor: ReplicaId) {
        let successors = self.others().difference(self.policy.without_data());
        if !self.policy.hands_over() || !successors.contains(successor) {
            // ignored: the timer does nothing if leadership transfer is off, or if the successor is
            // not a member that stores data.
            return;
        }
        let epoch = self.replica.durable.epoch;
        let last = self.replica.durable.log.last_id();
        self.send(successor, Message::TakeOver { epoch, last });
        if self.policy.has(Safeguard::HandOverEndsLeadership) {
            self.step_down(Some(successor));
        } else {
            self.may_hand_over(successor);
        }
    }
}

impl StepContext<'_> {
    /// Handles the leader's request that this replica take over.
    ///
    /// # Rule 6.6: On message `TakeOver`
    /// 1. *Start an election* without a pre-vote, if this replica is a follower and its last log id
    ///    is at least `m.last`. Do not start one if this replica is an outsider, or is recovering
    ///    (rule 6.1).
    pub(crate) fn on_take_over(&mut self, epoch: Epoch, last: LogId) {
        if !self.observe_epoch(epoch) {
            return;
        }
        let may_lead = !self.is_outsider() && !self.keeps_no_data();
        let follows = matches!(self.replica.role, Role::Follower) && may_lead;
        if follows && self.may_vote() && self.replica.durable.log.last_id() >= last {
            start_election(self);
        }
    }
}
