//! Ends a follower's recovery in the designs whose commit index cannot show that it is over.
//!
//! With `ack all`, nothing is committed without the recovering follower. And a leader that commits
//! without a majority may have been deposed, so its commit proves nothing. In both cases the leader
//! finds out which replicas store the follower's recovery entry, and then *readmits* the follower.

use crate::machine::step_context::{Leading, StepContext};
use crate::{Message, SingleLeader};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{ClientId, Epoch, LogPosition, ReplicaId};

impl SingleLeader {
    /// Whether a recovery ends with `Readmit`. Otherwise a commit or the controller ends it.
    #[must_use]
    pub(crate) fn readmits(&self) -> bool {
        self.controller().is_none() && !(self.commits_by_majority() && self.elects_by_majority())
    }
}

impl Leading<'_> {
    /// Readmits a recovering follower, once its lost acknowledgements and votes no longer matter.
    ///
    /// # Rule 6.9: *Readmit* a follower, unless both commits and elections need a majority
    /// 1. After each `AppendedInDoubt` (rule 6.3), let p be the position of the sender's recovery
    ///    entry, or `epoch_start` if that is greater. Stop unless the sender's `held` reaches p.
    /// 2. If elections need a majority, stop unless `matched` reaches p for a majority. Any later
    ///    leader that the follower had voted for would have kept that majority from storing p.
    /// 3. With other elections, stop unless p is committed, or would be if each follower's `held`
    ///    counted like its `matched`.
    /// 4. Send `Readmit`, with the follower's `held` and its incarnation.
    pub(crate) fn readmit(&mut self, follower: ReplicaId, incarnation: u64) {
        let Some(entry) = self.leader.tip.answered(ClientId::of(follower)) else { return };
        let needed = entry.token.0.max(self.leader.epoch_start);
        let copied = |id| self.leader.followers.get(&id).map_or(LogPosition::ZERO, |it| it.held);
        let stored = if self.policy.elects_by_majority() {
            self.held_by_majority()
        } else {
            let by_rule = self.reached_by_rule(|id| self.held(id).max(copied(id)));
            by_rule.max(self.replica.commit_position)
        };
        let (epoch, position) = (self.replica.durable.epoch, copied(follower));
        if needed <= position.min(stored) {
            self.send(follower, Message::Readmit { epoch, position, incarnation });
        }
    }
}

impl StepContext<'_> {
    /// # Rule 6.10: On message `Readmit`
    /// 1. Drop the message, without adopting its epoch, unless this replica is recovering and has
    ///    the message's `epoch` and `incarnation`.
    /// 2. Clear `recovering`, persist, and answer `Appended` with `m.position`.
    pub(crate) fn on_readmit(
        &mut self,
        leader: ReplicaId,
        epoch: Epoch,
        position: LogPosition,
        incarnation: u64,
    ) {
        let durable = &self.replica.durable;
        let is_current = (durable.epoch, durable.incarnation) == (epoch, incarnation);
        if self.replica.recovering.is_none() || !is_current {
            // ignored: the recovery is over, or the leader has judged another one.
            return;
        }
        self.replica.recovering = None;
        self.persist(SyncPolicy::BeforeRelease);
        self.send(leader, Message::Appended { epoch, position, incarnation });
    }
}
