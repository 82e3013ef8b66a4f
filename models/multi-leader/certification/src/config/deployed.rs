//! The configuration of nodes that run certification. Their log has the same defaults as
//! single-leader nodes. Nodes reject log settings that are unsafe for transactions. For example, a
//! transaction must not read an entry that a new leader may truncate.

use super::designs;
use crate::{Certification, SnapshotRule};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};
use holdfast_single_leader::{AckMeans, Election, SingleLeader, Visibility};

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

    fn gives_up(&self) -> Vec<GivenUp> {
        let cause = self.log.loses_updates().or_else(|| self.log.shows_too_much());
        Vec::from_iter(cause.map(|cause| cause.of("acknowledged-transactions-are-remembered")))
    }
}
