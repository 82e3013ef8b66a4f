//! Computes how much of the log enough replicas have stored. Read index and leases use the same
//! computation to count confirmations.
//!
//! A leader counts its own disk towards a majority in the same way as it counts a follower. So a
//! slow disk at the leader does not delay a write that enough followers have stored.

use crate::machine::step_context::Leading;
use crate::{AckRule, Replica, Safeguard, SingleLeader, Visibility};
use holdfast_contract::vocabulary::{LogPosition, ReplicaId, ReplicaSet, majority};

impl SingleLeader {
    /// The greatest `value` that a majority of the members known to `replica` has reached. For
    /// example, for the values 5, 3 and 2 it is 3. During a joint change, a majority of the old
    /// members must have reached it too. The replicas in `besides` are counted although they are
    /// not members.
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

/// The greatest `value` that at least `count` of `replicas` have reached, or the default value if
/// there are fewer than `count` replicas.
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
    /// The last position that the leader may acknowledge to clients. After a fallback to
    /// asynchronous replication, only its own log counts.
    ///
    /// A leader steps down for good once its own removal is committed. So a majority of the
    /// remaining members must have that entry first. Otherwise they would still need the old
    /// leader's vote, and it would refuse them because their logs are shorter.
    ///
    /// # Other settings
    /// - `ack async`, `ack k=N`, `ack all`, `ack in-sync=N`: if leaders are elected by a majority,
    ///   a leader whose own removal is in its log commits an entry (rule 3.7) only once a majority
    ///   of the remaining members has also stored it. Otherwise those members might be unable to
    ///   elect its successor. Under other elections, one of them is enough.
    /// - `ack k=N`: if leaders are elected by a majority, a commit also needs a majority while a
    ///   membership change is uncommitted. The leader and a new member could otherwise commit
    ///   entries that no majority of the old members knows of.
    pub(crate) fn acknowledged_position(&self) -> LogPosition {
        let held = if self.leader.degraded { self.held_here() } else { self.held_by_rule() };
        let members = self.replica.members;
        let may_miss_voters = matches!(self.policy.ack, AckRule::Followers(_))
            && self.policy.elects_by_majority()
            && !self.leader.degraded;
        if members.contains(self.me) && !(may_miss_voters && self.is_changing()) {
            held
        } else if self.policy.elects_by_majority() {
            held.min(self.held_by_majority())
        } else {
            held.min(reached_by(1, members, |id| self.held(id)))
        }
    }

    /// The last position that has the acknowledgements that the `ack` setting requires.
    ///
    /// # Other settings
    /// - `ack async`: the leader commits (rule 3.7) each entry as soon as it is in its own log,
    ///   without waiting for followers or for its disk.
    /// - `ack k=N`: the leader commits (rule 3.7) up to the highest position that it and at least N
    ///   followers have stored.
    /// - `ack all`: the leader commits (rule 3.7) up to the highest position that every replica in
    ///   the in-sync set has stored. Initially, that set holds all members.
    /// - `ack in-sync=N`: every replica in the in-sync set must store an entry, as with `ack all`,
    ///   and the set must have at least N replicas. While the controller lists fewer than N
    ///   replicas as in sync, nothing is committed, and the leader refuses updates with
    ///   `Unavailable` (rule 3.1).
    pub(crate) fn held_by_rule(&self) -> LogPosition {
        self.reached_by_rule(|id| self.held(id))
    }

    /// The highest position that satisfies the setting `ack`, if each replica has the log up to
    /// `held`.
    pub(crate) fn reached_by_rule(&self, held: impl Fn(ReplicaId) -> LogPosition) -> LogPosition {
        // The leader and `count` of the `followers`.
        let by =
            |count, followers: ReplicaSet| reached_by(count + 1, followers.with(self.me), &held);
        let in_sync = self.leader.awaited(self.replica.members).without(self.me);
        match self.policy.ack {
            AckRule::Asynchronous => self.replica.durable.log.last_position(),
            AckRule::Followers(count) => by(usize::from(count), self.others()),
            AckRule::All => by(in_sync.len(), in_sync),
            AckRule::InSync { at_least } => {
                let enough = self.leader.surely_in_sync().len() >= usize::from(at_least);
                if enough { by(in_sync.len(), in_sync) } else { LogPosition::ZERO }
            }
            AckRule::Majority => self.reached_by_majority(&held),
        }
    }

    /// The last position that a majority of the members has stored.
    pub(crate) fn held_by_majority(&self) -> LogPosition {
        self.reached_by_majority(|id| self.held(id))
    }

    fn reached_by_majority(&self, held: impl Fn(ReplicaId) -> LogPosition) -> LogPosition {
        let uncounted = self.policy.has(Safeguard::LearnersUncounted);
        let learners = if uncounted { ReplicaSet::EMPTY } else { self.leader.learners };
        self.policy.reached_by_majority(self.replica, learners, held)
    }

    /// The position up to which `replica` is known to have this leader's log.
    pub(crate) fn held(&self, replica: ReplicaId) -> LogPosition {
        let last = self.replica.durable.log.last_position();
        if replica == self.me { self.held_here() } else { self.leader.matched(replica).min(last) }
    }

    /// The position up to which followers may apply the log. The leader sends it as the `commit` of
    /// its messages.
    pub(crate) fn shared_position(&self) -> LogPosition {
        match self.policy.visibility {
            Visibility::Appended | Visibility::Acknowledged => self.replica.commit_position,
            // A follower that becomes leader confirms retried updates up to this position.
            Visibility::Committed => self.majority_position().min(self.replica.commit_position),
        }
    }

    /// The last position that a majority has stored, or 0 until a majority has stored an entry of
    /// this leader's epoch.
    fn majority_position(&self) -> LogPosition {
        let held = self.held_by_majority();
        if held >= self.leader.epoch_start { held } else { LogPosition::ZERO }
    }

    /// The position up to which the leader counts its own copy of the log towards a quorum.
    pub(crate) fn held_here(&self) -> LogPosition {
        if self.policy.awaits_own_disk() && self.policy.has(Safeguard::OwnDiskAwaited) {
            self.leader.synced
        } else {
            self.replica.durable.log.last_position()
        }
    }
}
