//! Policies of certification.

use holdfast_models::multi_leader::certification::{Certification, SnapshotRule};
use holdfast_models::single_leader::{AckMeans, Election, SingleLeader, Visibility};

use super::said::{InFile, Said};
use super::{REPLICAS, single_leader};
use crate::config::error::ConfigError;
use crate::config::file::ClusterFile;

/// Every replica certifies, and needs the data.
pub(super) const ABSENT_FROM_LOG: &[&str] = &["witnesses", "arbiters"];

pub(super) fn policy(
    said: &InFile<'_>,
    _: &ClusterFile<Said>,
    participants: u8,
) -> Result<Certification, ConfigError> {
    let none = Said::default();
    let of_log = said.of_log(&none);
    let log = single_leader::log(&of_log, participants, ABSENT_FROM_LOG)?;
    let policy = said.read(Certification::over(log), REPLICAS)?;
    match misfits(&policy).into_iter().find(|(does_not_fit, _, _)| *does_not_fit) {
        Some((_, name, reason)) => Err(of_log.unfit(name, reason)),
        None => Ok(policy),
    }
}

/// Policies of a log that are invalid below transactions.
fn misfits(policy: &Certification) -> [(bool, &'static str, &'static str); 3] {
    let SingleLeader { ack_means, visibility, election, .. } = policy.log;
    let changes_leaders = election != Election::Never;
    let undone = "transactions could read entries that the next leader truncates";
    let is_barrier = policy.snapshot == SnapshotRule::Barrier;
    [
        (changes_leaders && ack_means == AckMeans::Applied, "ack-means", undone),
        (changes_leaders && visibility == Visibility::Appended, "visibility", undone),
        (
            is_barrier && policy.log.reads_anywhere(),
            "read",
            "with snapshot=\"barrier\", reads have to go to the leader, which knows the end of the log",
        ),
    ]
}
