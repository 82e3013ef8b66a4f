//! Simulations of certification. Each configuration has to keep its guarantees.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use holdfast_models::multi_leader::certification::{Certificate, Certification, SnapshotRule};
use holdfast_models::single_leader::{Persistence, SingleLeader};
use holdfast_reference::consistency::Guarantee;

use crate::simulation::judge::{self, Verdict};
use crate::simulation::plan::Plan;

/// The default policies, with a log that is often compacted.
fn usual() -> Certification {
    let log = SingleLeader { compact_after: Some(4), ..SingleLeader::majority(3) };
    Certification::over(log)
}

/// Configurations with names and guarantees.
pub(crate) fn guaranteed() -> Vec<(&'static str, Certification, &'static [Guarantee])> {
    let certificate = Certificate::ReadsAndWrites;
    let reads_too = Certification { certificate, ..usual() };
    let barrier = Certification { snapshot: SnapshotRule::Barrier, ..reads_too };
    let persistence = Persistence::InParallel;
    let sending_first =
        Certification { log: SingleLeader { persistence, ..reads_too.log }, ..reads_too };
    vec![
        ("awaiting the leader's disk", sending_first, &[Guarantee::Serializable]),
        ("write sets", usual(), &[Guarantee::SnapshotIsolation]),
        ("reads too", reads_too, &[Guarantee::Serializable]),
        // Linearizable for each register.
        ("barrier", barrier, &[Guarantee::Serializable, Guarantee::Linearizable]),
        (
            "reads too, one by one",
            Certification { log: SingleLeader { batch: 1, ..reads_too.log }, ..reads_too },
            &[Guarantee::Serializable],
        ),
        ("the nodes' own", super::deployed(3, &[]), &[Guarantee::SnapshotIsolation]),
    ]
}

pub(crate) fn assert_kept(seeds: std::ops::Range<u64>) {
    crate::simulation::assert_each(seeds, |seed| {
        let mut configurations = guaranteed().into_iter();
        configurations.find_map(|(name, policy, guaranteed)| {
            crate::simulation::broken(seed, name, policy, guaranteed)
        })
    });
}

#[test]
fn certification_keeps_its_guarantees_through_crashes_partitions_and_packet_loss() {
    assert_kept(super::sample());
}

/// The models predict write skew (`both-on-call-go`) if only write sets are certified. The
/// simulation finds it, too.
#[test]
fn certifying_write_sets_only_is_not_serializable() {
    let broken = (0..200).find(|seed| {
        let plan = Plan::random(*seed, usual());
        matches!(judge::judged(&plan, &[Guarantee::Serializable]), Verdict::Broken(_))
    });
    assert!(broken.is_some());
}

/// The models predict stale reads (`local-read-at-another-replica`) without a barrier. A restarted
/// replica first catches up with its own log, so only a lagging one shows it, which takes more
/// seeds.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn without_a_barrier_reads_are_not_linearizable() {
    let (_, policy, _) = guaranteed().remove(1);
    let is_broken = |seed: u64| {
        let plan = Plan::random(seed, policy);
        matches!(judge::judged(&plan, &[Guarantee::Linearizable]), Verdict::Broken(_))
    };
    let found = AtomicBool::new(false);
    std::thread::scope(|scope| {
        for first in 0..2 {
            let (found, is_broken) = (&found, is_broken);
            scope.spawn(move || {
                let mut seeds = (first..4_000).step_by(2).take_while(|_| !found.load(Relaxed));
                if seeds.any(is_broken) {
                    found.store(true, Relaxed);
                }
            });
        }
    });
    assert!(found.into_inner());
}
