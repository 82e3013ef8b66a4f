//! Quorums: how much of the log enough replicas hold. The commit index, the read index and leases are found by the same count.

use crate::machine::turn::Leading;
use crate::{AckRule, Replica, Safeguard, SingleLeader, Visibility};
use holdfast_contract::vocabulary::{LogPosition, ReplicaId, ReplicaSet, majority};

impl SingleLeader {
    /// The greatest value that a majority of the members has reached, as far as `replica` knows them, and during a joint
    /// change also a majority of the outgoing members. The replicas in `besides` count although they are no members.
    pub(crate) fn reached_by_majority<T: Copy + Default + Ord>(
        &self,
        replica: &Replica,
        besides: ReplicaSet,
        value: impl Fn(ReplicaId) -> T,
    ) -> T {
        let by_majority = |members: ReplicaSet| {
            reached_by(majority(members.len()), members.union(besides), &value)
        };
        let (members, outgoing) = self.electorates(replica);
        let reached = by_majority(members);
        outgoing.map_or(reached, |outgoing| reached.min(by_majority(outgoing)))
    }
}

/// The greatest value that at least `count` of `replicas` have reached; the default if there are fewer.
pub(crate) fn reached_by<T: Copy + Default + Ord>(
    count: usize,
    replicas: ReplicaSet,
    value: impl Fn(ReplicaId) -> T,
) -> T {
    let have_reached = |wanted: &T| replicas.iter().filter(|id| value(*id) >= *wanted).count();
    let values = replicas.iter().map(&value);
    values.filter(|wanted| have_reached(wanted) >= count).max().unwrap_or_default()
}

impl Leading<'_> {
    /// The last position that the leader may acknowledge.
    pub(crate) fn acknowledged_position(&self) -> LogPosition {
        if self.leader.degraded { self.held_here() } else { self.held_by_rule() }
    }

    /// The last position that the acknowledgement rule is satisfied for.
    ///
    /// # Other settings
    /// - `ack async`, `ack k=N`, `ack all`: p in 3.7 is the leader's last position, synced or not; the last that it and
    ///   N followers hold; or that all of `in_sync` hold. `in_sync` begins as the members.
    /// - `ack in-sync=N`: as `all`. While fewer than N are registered as in sync, nothing commits, and 3.1 refuses with
    ///   `Unavailable`.
    pub(crate) fn held_by_rule(&self) -> LogPosition {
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
    pub(crate) fn shared_position(&self) -> LogPosition {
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

    /// How much of its log this leader counts as acknowledged by itself.
    pub(crate) fn held_here(&self) -> LogPosition {
        if self.policy.awaits_own_disk() && self.policy.has(Safeguard::OwnDiskAwaited) {
            self.leader.synced
        } else {
            self.replica.durable.log.last_position()
        }
    }
}
