//! Defines the settings of single-leader nodes: their defaults, the combinations that nodes refuse,
//! and the guarantees that weaker settings give up.

use super::designs;
use crate::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Joining, Persistence, ReadRule, Rejoin,
    SingleLeader, Truncation, Visibility,
};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};
use holdfast_contract::vocabulary::{ReplicaSet, majority};

/// The default number of applied entries after which a node takes a snapshot. Nodes always compact,
/// because a log on disk must not grow for ever.
const COMPACT_AFTER: u64 = 16_384;

/// The default number of entries that compaction leaves in the log. A follower that lags by less
/// than this needs no snapshot.
const COMPACT_KEEPING: u64 = 8_192;

impl Deployed for SingleLeader {
    const PROTOCOL: &'static str = "single-leader";
    // A cluster file cannot set these. It lists the replicas itself, and nodes support only one
    // value of each other setting here.
    const ABSENT: &'static [&'static str] =
        &["replicas", "notice", "changing", "monitors", "accepting"];
    const DESIGNS: &'static [Design<Self>] = &[
        designs::ASYNCHRONOUS,
        designs::SEMI_SYNCHRONOUS,
        designs::SYNCHRONOUS,
        designs::MAJORITY,
    ];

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
                return unfit(
                    "election",
                    "the last replica is the controller, so at least 2 replicas are needed",
                );
            }
            self.replicas = nodes - 1;
            if !chosen.contains(&"members") {
                self.members = ReplicaSet::first(self.replicas);
            }
        }
        if self.compact_after.is_none() {
            return unfit(
                "compact-after",
                "without compaction, the log on disk would grow for ever",
            );
        }
        // Use pre-vote and check-quorum by default. A leader that cannot reach a majority commits
        // nothing, and would only block an election.
        let needs_majority = self.election == Election::Majority && self.ack == AckRule::Majority;
        if needs_majority && !chosen.contains(&"election") {
            self.election = Election::PreVote;
        }
        // By default, a leader sends entries while its disk syncs them, if the other settings make
        // that safe.
        if self.can_send_first() && !chosen.contains(&"persistence") {
            self.persistence = Persistence::InParallel;
        }
        // By default, a node whose disk has lost data recovers first, if the other replicas can
        // commit without it.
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
                // Shrink both times, but keep which one is longer: safety depends on whether the
                // promise outlasts the lease.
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

    fn gives_up(&self) -> Vec<GivenUp> {
        Vec::from_iter(
            self.loses_updates().or_else(|| self.shows_too_much()).or_else(|| self.reads_stale()),
        )
    }
}

impl SingleLeader {
    /// The setting, if any, because of which an acknowledged update can be lost in a failover, in a
    /// power failure, or with one replica or disk.
    #[must_use]
    pub fn loses_updates(&self) -> Option<GivenUp> {
        let members = self.members.len();
        let (is_alone, meets_majorities) = match self.ack {
            AckRule::Asynchronous => (true, false),
            AckRule::Followers(count) => {
                (count == 0, usize::from(count) + 1 + majority(members) > members)
            }
            AckRule::All => (self.eviction != Eviction::Never, true),
            AckRule::InSync { at_least } => (at_least < 2, false),
            AckRule::Majority => (false, true),
        };
        let is_in_sync =
            matches!(self.ack, AckRule::InSync { .. }) && self.eviction == Eviction::Registered;
        let lacks_updates = match self.election {
            Election::Never => false,
            Election::Majority | Election::PreVote => !meets_majorities,
            Election::Appointed { unclean } => unclean || !is_in_sync,
            Election::Anyone | Election::BestReachable | Election::Fenced => true,
        };
        let is_unsynced = self.persistence != Persistence::BeforeAck && !self.sends_first();
        let is_witnessed = self.ack == AckRule::Majority
            && !self.witnesses.is_empty()
            && majority(members) < self.witnesses.len() + 2;
        let causes = [
            (is_alone, "ack", "asynchronous-failover"),
            (self.ack_timeout == AckTimeout::Degrade, "ack-timeout", "leader-stops-waiting"),
            (
                self.ack_means == AckMeans::Received,
                "ack-means",
                "follower-acknowledges-from-memory",
            ),
            (is_unsynced, "persistence", "majority-on-lazy-disks"),
            (
                self.truncation == Truncation::HighWatermark,
                "truncation",
                "truncation-to-the-high-watermark",
            ),
            (self.truncation == Truncation::Never, "truncation", "majority-without-truncation"),
            (lacks_updates && self.elects_by_majority(), "ack", "majority-of-five-elects"),
            (lacks_updates && self.controller().is_some(), "election", "anybody-may-be-appointed"),
            (lacks_updates, "election", "unreachable-follower-had-it"),
            (is_witnessed, "witnesses", "leader-dies-and-the-witness-knows-more"),
            (
                self.rejoin == Rejoin::Trusted && self.replicas >= 3,
                "rejoin",
                "disk-returns-to-an-older-copy",
            ),
        ];
        GivenUp::first("no-acknowledged-update-is-lost", &causes)
    }

    /// The setting, if any, because of which a read can see an entry that the next leader lacks.
    #[must_use]
    pub fn shows_too_much(&self) -> Option<GivenUp> {
        let causes = [
            (self.visibility == Visibility::Appended, "visibility", "readers-see-what-is-appended"),
            (self.ack_means == AckMeans::Applied, "ack-means", "followers-show-what-not-all-have"),
            (
                self.ack_timeout == AckTimeout::Expose,
                "ack-timeout",
                "indeterminate-update-is-shown",
            ),
        ];
        GivenUp::first("no-read-is-undone", &causes)
    }

    fn reads_stale(&self) -> Option<GivenUp> {
        let outlives =
            matches!(self.read, ReadRule::Lease { duration, promise } if duration > promise);
        let lags = self.visibility == Visibility::Committed && self.ack != AckRule::Majority;
        let causes = [
            (self.reads_anywhere(), "read", "red-packet"),
            (self.read == ReadRule::LeaderLocal, "read", "leader-reads-without-asking"),
            (outlives, "read", "lease-outlives-its-promise"),
            (lags, "visibility", "readers-see-what-is-committed"),
        ];
        GivenUp::first("linearizable", &causes)
    }
}
