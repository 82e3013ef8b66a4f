//! The configuration of nodes that run certification. Their log has the same defaults as
//! single-leader nodes. Nodes reject log settings that are unsafe for transactions. For example, a
//! transaction must not read an entry that a new leader may truncate.

use super::{checked, designs};
use crate::{Certification, SnapshotRule};
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{
    FRESH_READS, Faults, LINEARIZABILITY, Limit, newly_given_up,
};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};
use holdfast_single_leader::{AckMeans, Election, ReadRule, SingleLeader, Visibility};

impl Deployed for Certification {
    const PROTOCOL: &'static str = "multi-leader/certification";
    const ABSENT: &'static [&'static str] = SingleLeader::ABSENT;
    const DESIGNS: &'static [Design<Self>] = &[designs::CERTIFICATION];
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = &[LIMITS];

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

    fn guarantees(&self, guarantee: &str, faults: &Faults) -> bool {
        !LIMITS.iter().any(|it| it.withholds(guarantee, self, faults))
            && self.log_for_limits().guarantees(guarantee, faults)
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let usual = Self { log: self.log.with_defaults(), ..*self };
        newly_given_up(self, &usual, &self.log.usual_troubles())
    }
}

/// The limits of certification itself. It also has those of its log.
const LIMITS: &[Limit<Certification>] = &[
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
];

impl Certification {
    /// The log as its limits apply here. Without a barrier, every replica reads its own copy,
    /// whatever the log's setting is.
    pub(crate) fn log_for_limits(&self) -> SingleLeader {
        match self.snapshot {
            SnapshotRule::Local => SingleLeader { read: ReadRule::FollowerLocal, ..self.log },
            SnapshotRule::Barrier => self.log,
        }
    }
}
