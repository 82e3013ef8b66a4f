//! What single-leader nodes run: their defaults, and the settings that they refuse.

use crate::{AckRule, Election, Joining, Persistence, ReadRule, Rejoin, SingleLeader};
use holdfast_contract::settings::{Deployed, Unfit};
use holdfast_contract::vocabulary::ReplicaSet;

/// The default length of the log before compaction: a log on disk must not grow for ever.
const COMPACT_AFTER: u64 = 16_384;

/// The default number of entries that compaction keeps: a follower that lags less needs no snapshot.
const COMPACT_KEEPING: u64 = 8_192;

impl Deployed for SingleLeader {
    const PROTOCOL: &'static str = "single-leader";
    // The file lists the replicas, and nodes have one value of the others.
    const ABSENT: &'static [&'static str] =
        &["replicas", "notice", "changing", "monitors", "accepting"];

    fn of_nodes(nodes: u8) -> Self {
        Self {
            compact_after: Some(COMPACT_AFTER),
            compact_keeping: COMPACT_KEEPING,
            joining: Joining::AsLearner,
            ..Self::majority(nodes)
        }
    }

    fn completed(mut self, nodes: u8, chosen: &[&str]) -> Result<Self, Unfit> {
        let unfit = |name, problem: &str| Err((name, problem.to_owned()));
        if self.controller().is_some() {
            // The last node is the controller, which keeps no log.
            if nodes < 2 {
                return unfit("election", "the last replica is the controller: 2 at least");
            }
            self.replicas = nodes - 1;
            if !chosen.contains(&"members") {
                self.members = ReplicaSet::first(self.replicas);
            }
        }
        if self.compact_after.is_none() {
            return unfit("compact-after", "a log on disk must not grow for ever");
        }
        // A leader that needs a majority and hears none can do nothing but keep the others from electing.
        let needs_majority = self.election == Election::Majority && self.ack == AckRule::Majority;
        if needs_majority && !chosen.contains(&"election") {
            self.election = Election::PreVote;
        }
        // A leader sends entries while its disk syncs them, if that is safe.
        if self.can_send_first() && !chosen.contains(&"persistence") {
            self.persistence = Persistence::InParallel;
        }
        // A node doubts a disk that may have lost writes, if the others can go on without it.
        if self.can_doubt() && !chosen.contains(&"rejoin") {
            self.rejoin = Rejoin::InDoubt;
        }
        if self.sends_first() && !self.can_send_first() {
            let problem = "a leader may send entries before it has synced them only with majority acknowledgement and \
                           majority elections";
            return unfit("persistence", problem);
        }
        Ok(self)
    }

    fn scaled_down(self) -> Self {
        Self {
            compact_after: self.compact_after.map(|entries| entries.min(2)),
            compact_keeping: self.compact_keeping.min(1),
            batch: self.batch.min(2),
            lag_limit: self.lag_limit.map(|entries| entries.min(2)),
            read: match self.read {
                // What matters is whether the promise outlasts the lease.
                ReadRule::Lease { duration, promise } => {
                    let shorter = duration.min(promise);
                    let scaled = |ticks: u64| shorter.min(1) + u64::from(ticks > shorter);
                    ReadRule::Lease { duration: scaled(duration), promise: scaled(promise) }
                }
                ReadRule::LeaderLocal
                | ReadRule::ReadIndex
                | ReadRule::FollowerLocal
                | ReadRule::FollowerWithToken => self.read,
            },
            ..self
        }
    }
}
