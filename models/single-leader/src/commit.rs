//! The commit index: how much of the leader's log enough replicas hold.

use super::leading::Leading;
use super::quorum::reached_by;
use super::{AckRule, Safeguard, Visibility};
use holdfast_contract::vocabulary::{LogPosition, ReplicaId, ReplicaSet};

impl Leading<'_> {
    /// The last position that the leader may acknowledge.
    pub(super) fn acknowledged_position(&self) -> LogPosition {
        if self.leader.degraded { self.held_here() } else { self.held_by_rule() }
    }

    /// The last position that the acknowledgement rule is satisfied for.
    pub(super) fn held_by_rule(&self) -> LogPosition {
        match self.policy.ack {
            AckRule::Asynchronous => self.replica.durable.log.last_position(),
            AckRule::Followers(count) => self.held_by(usize::from(count), self.others()),
            AckRule::All => self.held_in_sync(),
            AckRule::InSync { at_least } => {
                let enough = self.leader.surely_in_sync().len() >= usize::from(at_least);
                if enough { self.held_in_sync() } else { LogPosition::ZERO }
            }
            AckRule::Majority => self.held_by_majority(),
        }
    }

    /// The last position that a majority of the members holds.
    fn held_by_majority(&self) -> LogPosition {
        let uncounted = self.policy.has(Safeguard::LearnersUncounted);
        let learners = if uncounted { ReplicaSet::EMPTY } else { self.leader.learners };
        self.policy.reached_by_majority(self.replica, learners, |id| self.held(id))
    }

    /// The last position that the whole in-sync set holds.
    fn held_in_sync(&self) -> LogPosition {
        let followers = self.leader.in_sync.without(self.me);
        self.held_by(followers.len(), followers)
    }

    /// The last position that this replica and at least `count` of `followers` hold.
    fn held_by(&self, count: usize, followers: ReplicaSet) -> LogPosition {
        reached_by(count + 1, followers.with(self.me), |id| self.held(id))
    }

    /// How much of this leader's log `replica` holds.
    fn held(&self, replica: ReplicaId) -> LogPosition {
        let last = self.replica.durable.log.last_position();
        if replica == self.me { self.held_here() } else { self.leader.matched(replica).min(last) }
    }

    /// The highest position that followers may show to readers.
    pub(super) fn shared_position(&self) -> LogPosition {
        match self.policy.visibility {
            Visibility::Appended | Visibility::Acknowledged => self.replica.commit_position,
            Visibility::Committed => self.majority_position(),
        }
    }

    /// The last position that a majority holds, once it holds an entry of this leader's epoch.
    fn majority_position(&self) -> LogPosition {
        let held = self.held_by_majority();
        if held >= self.leader.epoch_start { held } else { LogPosition::ZERO }
    }
}
