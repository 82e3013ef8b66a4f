//! Simulations of home regions. Each configuration has to keep its guarantees.

use holdfast_models::multi_leader::home_region::{HomeRegion, Homing, ReadRule};
use holdfast_reference::consistency::Guarantee;

use crate::simulation::judge::{self, Verdict};
use crate::simulation::plan::Plan;

/// Configurations with names and their guarantees for clients that send session tokens. No region
/// takes over, so no home is wrongly replaced.
pub(crate) fn guaranteed() -> Vec<(&'static str, HomeRegion, &'static [Guarantee])> {
    const LINEARIZABLE: &[Guarantee] = &[Guarantee::Linearizable];
    const SESSIONS: &[Guarantee] = &[Guarantee::ReadYourWrites, Guarantee::MonotonicReads];
    let fixed = HomeRegion::fixed(3);
    let at_home = HomeRegion { read: ReadRule::Home, ..fixed };
    let homing = Homing::FollowsWriters;
    vec![
        ("at home", at_home, LINEARIZABLE),
        ("homes that move", HomeRegion { homing, ..at_home }, LINEARIZABLE),
        ("one by one", HomeRegion { batch: 1, homing, ..at_home }, LINEARIZABLE),
        ("copies", HomeRegion { homing, ..fixed }, SESSIONS),
        ("snapshots", HomeRegion { read: ReadRule::Snapshot, ..fixed }, SESSIONS),
        ("the nodes' own", super::deployed(3, &[]), SESSIONS),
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
fn home_regions_keep_their_guarantees_through_crashes_partitions_and_packet_loss() {
    assert_kept(super::sample());
}

/// The models predict stale reads of copies (`copies-follow-one-key`). The simulation finds them,
/// too.
#[test]
fn copies_are_not_linearizable() {
    let broken = (0..300).find(|seed| {
        let plan = Plan::random(*seed, HomeRegion::fixed(3));
        matches!(judge::judged(&plan, &[Guarantee::Linearizable]), Verdict::Broken(_))
    });
    assert!(broken.is_some());
}
