//! The configuration of nodes that run certification. Their log has the same defaults as
//! single-leader nodes. Nodes reject log settings that are unsafe for transactions. For example, a
//! transaction must not read an entry that a new leader may truncate.

use super::designs;
use crate::{Certification, SnapshotRule};
use holdfast_contract::settings::limits::{
    FRESH_READS, Faults, LINEARIZABILITY, Limit, Outage, PROGRESS, newly_given_up,
};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};
use holdfast_contract::vocabulary::is_majority;
use holdfast_single_leader::{AckMeans, Election, ReadRule, SingleLeader, Visibility};

impl Deployed for Certification {
    const PROTOCOL: &'static str = "multi-leader/certification";
    const ABSENT: &'static [&'static str] = SingleLeader::ABSENT;
    const DESIGNS: &'static [Design<Self>] = &[designs::CERTIFICATION];

    fn of_nodes(nodes: u8) -> Self {
        Self::over(SingleLeader::of_nodes(nodes))
    }

    fn completed(self, nodes: u8, chosen: &[&str]) -> Result<Self, Unfit> {
        let log = self.log.completed(nodes, chosen)?;
        let changes_leaders = log.election != Election::Never;
        let undone = "transactions could read entries that the next leader truncates";
        let misfits = [
            (changes_leaders && log.ack_means == AckMeans::Applied, "ack-means", undone),
            (changes_leaders && log.visibility == Visibility::Appended, "visibility", undone),
            (
                self.snapshot == SnapshotRule::Barrier && log.reads_anywhere(),
                "read",
                "with snapshot=\"barrier\", reads have to go to the leader, which knows the end of the log",
            ),
        ];
        match misfits.into_iter().find(|(does_not_fit, _, _)| *does_not_fit) {
            Some((_, name, reason)) => Err((name, reason.to_owned())),
            None => Ok(Self { log, ..self }),
        }
    }

    fn scaled_down(self) -> Self {
        Self { log: self.log.scaled_down(), ..self }
    }

    fn withheld(&self, faults: &Faults) -> Vec<GivenUp> {
        let own = LIMITS.iter().filter(|it| (it.applies)(self, faults));
        own.flat_map(Limit::given_up).chain(self.log_for_limits().withheld(faults)).collect()
    }

    fn limits() -> Vec<GivenUp> {
        LIMITS.iter().flat_map(Limit::given_up).chain(SingleLeader::limits()).collect()
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let usual = Self { log: self.log.with_defaults(), ..*self };
        newly_given_up((self, &usual), &self.log.usual_troubles(), Self::withheld)
    }
}

/// The limits of certification itself. It also has those of its log.
pub(crate) const LIMITS: &[Limit<Certification>] = &[
    Limit::new(
        "snapshot",
        "a replica answers a read before it has applied an acknowledged write",
        |it, _| it.snapshot == SnapshotRule::Local,
        &[
            (FRESH_READS, "design-certification-read"),
            (LINEARIZABILITY, "local-read-at-another-replica"),
        ],
    ),
    Limit::new(
        "ack-means",
        "a read at a follower shows an entry that the leader has not committed yet",
        |it, _| it.log.ack_means == AckMeans::Applied,
        &[(LINEARIZABILITY, "follower-is-ahead-of-the-barrier")],
    ),
    Limit::new(
        "visibility",
        "no majority is left to make an entry visible, so that its transaction is never decided",
        |it, faults| faults.outage.is_some_and(|outage| !it.decides_despite(outage)),
        &[(PROGRESS, "lone-replica-cannot-certify")],
    ),
    Limit::new(
        "visibility",
        "a restart erases a vote, and two leaders of one epoch lose the follower that would make an entry visible",
        |it, faults| it.log.visibility == Visibility::Committed && it.log.strands_rivals(faults),
        &[(PROGRESS, "rivals-cannot-certify")],
    ),
];

impl Certification {
    /// Whether the replicas that run apply what the log commits. A transaction is decided only when
    /// its entry is applied.
    pub(crate) fn decides_despite(&self, outage: Outage) -> bool {
        let present = outage.members.difference(outage.down).difference(outage.recovering);
        self.log.visibility != Visibility::Committed
            || is_majority(present.difference(self.log.arbiters), outage.members)
    }

    /// The log as its limits apply here. Without a barrier, every replica reads its own copy,
    /// whatever the log's setting is.
    pub(crate) fn log_for_limits(&self) -> SingleLeader {
        match self.snapshot {
            SnapshotRule::Local => SingleLeader { read: ReadRule::FollowerLocal, ..self.log },
            SnapshotRule::Barrier => self.log,
        }
    }
}
