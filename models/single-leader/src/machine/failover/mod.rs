//! Implements failover, which replaces a leader. The setting `election` chooses one of three kinds:
//!
//! | Module | The next leader is | `election` |
//! |---|---|---|
//! | `raft` | elected by a majority | `pre-vote`, `majority` |
//! | `promotion` | a follower that promotes itself | `never`, `anyone`, `best-reachable`, `fenced` |
//! | `controller` | appointed by a separate participant, as in Kafka | `appointed` |
//!
//! All three keep the same log. Where replication depends on the kind, it asks one of the questions
//! in [`Failover`].

mod raft;
mod promotion;
mod controller;
mod standing;
mod winning;

use crate::machine::step_context::{Leading, StepContext};
use crate::{Election, Message, SingleLeader};
use holdfast_contract::vocabulary::{Epoch, LogId, LogPosition, Operation, ReplicaId, ReplicaSet};

impl SingleLeader {
    /// The kind of failover that the settings choose.
    pub(crate) fn failover(&self) -> &'static dyn Failover {
        match self.election {
            Election::PreVote | Election::Majority => &raft::Raft,
            Election::Never | Election::Anyone | Election::BestReachable | Election::Fenced => {
                &promotion::Promotion
            }
            Election::Appointed { .. } => &controller::Appointment,
        }
    }
}

/// The handlers by which a replica becomes leader.
pub(crate) trait Voting {
    /// Handles the election timeout.
    fn on_suspect(&self, step: &mut StepContext<'_>);

    /// Handles a request for a vote, from a candidate whose log ends at `last`. The candidate's
    /// epoch and incarnation identify the `election`.
    fn on_request_vote(
        &self,
        step: &mut StepContext<'_>,
        from: ReplicaId,
        election: (Epoch, u64),
        last: LogId,
    );

    /// Handles the answer to such a request.
    fn on_vote(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch, granted: bool);

    /// Handles a replica's report of its epoch.
    fn on_newer_epoch(&self, step: &mut StepContext<'_>, from: ReplicaId, epoch: Epoch);

    /// Handles the end of a candidate's wait for answers, if this kind limits that wait.
    fn on_decide(&self, _turn: &mut StepContext<'_>) {}
}

/// The questions that the rest of the state machine asks the kind of failover.
pub(crate) trait Failover: Voting {
    /// Whether this replica times out if it hears from no leader.
    fn has_election_timeout(&self, step: &StepContext<'_>) -> bool;

    /// Takes up this replica's role after a restart.
    fn on_restart(&self, step: &mut StepContext<'_>);

    /// Whether to handle `message`. If not, its sender is a leader that this replica must not
    /// follow.
    fn admit(&self, step: &mut StepContext<'_>, from: ReplicaId, message: &Message) -> bool;

    /// Whether the leader may commit up to `position`, which has enough acknowledgements.
    fn may_commit(&self, step: &Leading<'_>, position: LogPosition) -> bool;

    /// Whether this membership change is possible at all.
    fn supports_change(&self, step: &Leading<'_>, change: &Operation) -> bool;

    /// Whether the leader may append this membership change now.
    fn may_change(&self, step: &Leading<'_>, change: &Operation) -> bool;

    /// Whether the leader may remove `member` although no operator forces that.
    fn may_remove(&self, _turn: &Leading<'_>, _member: ReplicaId) -> bool {
        true
    }

    /// Whether `joiner` has enough of the log to take part in failovers.
    fn may_join(&self, step: &Leading<'_>, joiner: ReplicaId) -> bool;

    /// Whether this replica may start an election while its removal is uncommitted.
    fn may_stand_while_leaving(&self, step: &StepContext<'_>) -> bool;

    /// Those of the `removed` members to which the leader still sends their removal.
    fn told_of_removal(&self, removed: ReplicaSet) -> ReplicaSet;
}
