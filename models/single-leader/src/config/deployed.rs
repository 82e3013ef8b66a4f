//! Defines the settings of single-leader nodes: their defaults, the combinations that nodes refuse,
//! and the guarantees that weaker settings give up.

use super::{checked, designs, limits};
use crate::{AckRule, Election, Joining, Persistence, ReadRule, Rejoin, SingleLeader};
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{Faults, Limit, newly_given_up};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};
use holdfast_contract::vocabulary::ReplicaSet;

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
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = limits::LIMITS;
    const HAZARDS: &'static [Limit<Self>] = limits::HAZARDS;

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
        // choose a leader without it.
        if self.can_recover() && !chosen.contains(&"rejoin") {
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

    fn withheld(&self, faults: &Faults) -> Vec<GivenUp> {
        self.limited_by(faults)
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        newly_given_up(self, &self.with_defaults(), &self.usual_troubles())
    }
}

impl SingleLeader {
    /// The default settings for the same nodes and members. A controller becomes a member.
    #[must_use]
    pub fn with_defaults(&self) -> Self {
        let members = self.members.iter().chain(self.controller()).collect();
        let nodes = self.replicas + u8::from(self.controller().is_some());
        let usual = Self { members, ..Self::of_nodes(nodes) };
        usual.completed(nodes, &[]).unwrap_or(usual)
    }

    /// What operators expect a cluster to survive, each together with failovers.
    #[must_use]
    pub fn usual_troubles(&self) -> Vec<Faults> {
        let (mut usual, all) = (Faults::failovers(self.members), ReplicaSet::first(self.replicas));
        // The manual says that the controller is not replicated.
        usual.spared = self.controller().into_iter().collect();
        let troubles: [&dyn Fn(&mut Faults); 5] = [
            &|it| it.power_failures = true,
            &|it| it.lost_machines = 1,
            &|it| it.restored_disks = 1,
            &|it| it.cut_links = true,
            &|it| (it.added, it.removed) = (all, all),
        ];
        let with = |trouble: &dyn Fn(&mut Faults)| {
            let mut faults = usual;
            trouble(&mut faults);
            faults
        };
        // With a controller, the members cannot change.
        let troubles = &troubles[..troubles.len() - usize::from(self.controller().is_some())];
        let outages =
            self.members.iter().map(|id| usual.leaving(ReplicaSet::EMPTY.with(id), self.members));
        [usual].into_iter().chain(outages).chain(troubles.iter().map(|it| with(*it))).collect()
    }
}
