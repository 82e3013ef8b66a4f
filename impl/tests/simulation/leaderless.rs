//! Simulations of leaderless replication. Each configuration has to keep its guarantees.

use holdfast_models::leaderless::{
    Agreement, AntiEntropy, Fallback, Leaderless, Versions, WriteBack,
};
use holdfast_reference::consistency::Guarantee;

use crate::simulation::cluster::Simulation;
use crate::simulation::judge::{self, Verdict};
use crate::simulation::plan::{Plan, TROUBLE};
use crate::simulation::site::Site;
use crate::simulation::terms;

/// Configurations with names and guarantees. All use anti-entropy, so that replicas converge.
pub(crate) fn guaranteed() -> Vec<(&'static str, Leaderless, &'static [Guarantee])> {
    const LINEARIZABLE: &[Guarantee] = &[Guarantee::Linearizable];
    let majority = Leaderless { anti_entropy: AntiEntropy::Ranges, ..Leaderless::majority(3) };
    vec![
        ("majority", majority, LINEARIZABLE),
        // With r = 1 a read may return any earlier write. Replicas still converge.
        (
            "one of three",
            Leaderless {
                write_quorum: 1,
                read_quorum: 1,
                versions: Versions::HybridClock,
                ..majority
            },
            &[],
        ),
        // Also, no value disappears that no client has knowingly overwritten.
        ("siblings", Leaderless { versions: Versions::Siblings, ..majority }, &[]),
        ("agreement", Leaderless { agreement: Agreement::Everything, ..majority }, LINEARIZABLE),
        (
            "no write-back",
            Leaderless { write_back: WriteBack::Nobody, ..majority },
            &[Guarantee::Regular],
        ),
        (
            "hints",
            Leaderless { replicas: 4, fallback: Fallback::KeepsHints, batch: 1, ..majority },
            LINEARIZABLE,
        ),
        ("the nodes' own", super::deployed(3, &[]), LINEARIZABLE),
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
fn quorums_keep_their_guarantees_through_crashes_partitions_and_packet_loss() {
    assert_kept(super::sample());
}

/// The models predict stale reads with r = 1. The simulation finds them, too.
#[test]
fn reads_of_one_replica_are_not_linearizable() {
    let policy = Leaderless {
        write_quorum: 1,
        read_quorum: 1,
        write_back: WriteBack::Nobody,
        ..Leaderless::majority(3)
    };
    let broken = (0..100).filter(|seed| {
        let plan = Plan::random(*seed, policy);
        matches!(judge::judged(&plan, &[Guarantee::Linearizable]), Verdict::Broken(_))
    });
    assert_eq!(broken.take(4).count(), 4);
}

/// Clients use smaller quorums than configured, which weakens their guarantees. The judge has to
/// take that into account.
#[test]
fn requests_with_smaller_quorums_have_weaker_guarantees() {
    let (_, majority, guaranteed) = guaranteed()[0];
    let broken = (0..200).filter(|seed| {
        let history = judge::history(&Plan::random(*seed, majority));
        guaranteed.iter().any(|guarantee| !guarantee.holds(&history))
    });
    assert_eq!(broken.take(4).count(), 4);
}

/// The models predict this loss (`last-writer-wins`): one of two concurrent writes is dropped. The
/// simulation finds it, too.
#[test]
fn last_writer_wins_loses_concurrent_writes() {
    let policy = Leaderless { anti_entropy: AntiEntropy::Ranges, ..Leaderless::majority(3) };
    let forgetting = (0..20).filter(|seed| {
        let plan = Plan::random(*seed, policy);
        let mut simulation = Simulation::new(&plan);
        simulation.run(TROUBLE);
        simulation.settle(TROUBLE * 4);
        let replicas: Vec<_> = simulation.sites.iter().filter_map(Site::replica).collect();
        terms::forgotten(&plan, &simulation.history, &replicas, 0).is_some()
    });
    assert_eq!(forgetting.take(4).count(), 4);
}
