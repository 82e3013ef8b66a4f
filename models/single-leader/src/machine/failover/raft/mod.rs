//! Implements Raft's elections, with pre-vote and leadership transfer. `election.rs` has the rules
//! of the paper. This file has Raft's answers to the questions of replication.

pub(super) mod election;
mod pre_vote;
mod transfer;

use super::Failover;
use crate::Message;
use crate::machine::step_context::{Leading, StepContext};
use holdfast_contract::vocabulary::{LogPosition, Operation, ReplicaId, ReplicaSet};

/// A majority of the members elects the leader.
pub(super) struct Raft;

impl Failover for Raft {
    fn has_election_timeout(&self, _: &StepContext<'_>) -> bool {
        true
    }

    /// Part of rule 1.2.
    fn on_restart(&self, step: &mut StepContext<'_>) {
        step.become_follower();
    }

    /// A leader has won a majority, even if this replica does not know it as a member.
    fn admit(&self, _: &mut StepContext<'_>, _: ReplicaId, _: &Message) -> bool {
        true
    }

    fn may_commit(&self, _: &Leading<'_>, _: LogPosition) -> bool {
        true
    }

    fn supports_change(&self, _: &Leading<'_>, _: &Operation) -> bool {
        true
    }

    /// Only a leader that commits without a majority can be ahead of it.
    fn may_change(&self, step: &Leading<'_>, _: &Operation) -> bool {
        !step.is_ahead_of_majority()
    }

    /// A member whose log is behind wins no election.
    fn may_join(&self, _: &Leading<'_>, _: ReplicaId) -> bool {
        true
    }

    /// It may be the only replica that can commit its removal.
    fn may_stand_while_leaving(&self, _: &StepContext<'_>) -> bool {
        true
    }

    /// A removed member that times out wins no election.
    fn told_of_removal(&self, _: ReplicaSet) -> ReplicaSet {
        ReplicaSet::EMPTY
    }
}
