//! Simulations of distributed locks. Each configuration has to keep its guarantees.

use holdfast_models::multi_leader::locking::{Conflict, LockLife, Locking, ReadRule};
use holdfast_reference::consistency::Guarantee;

use crate::simulation::judge::{self, Verdict};
use crate::simulation::plan::Plan;

/// Configurations with names and guarantees.
pub(crate) fn guaranteed() -> Vec<(&'static str, Locking, &'static [Guarantee])> {
    const LINEARIZABLE: &[Guarantee] = &[Guarantee::Linearizable];
    let usual = Locking::wait_die(3);
    let life = LockLife::Ticks(100);
    vec![
        ("the nodes' own", super::deployed(3, &[]), LINEARIZABLE),
        ("die", Locking { conflict: Conflict::Die, ..usual }, LINEARIZABLE),
        ("wait for a while", Locking { conflict: Conflict::Wait, life, ..usual }, LINEARIZABLE),
        ("heedless readers", Locking { read: ReadRule::Heedless, ..usual }, &[]),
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
fn locking_keeps_its_guarantees_through_crashes_partitions_and_packet_loss() {
    assert_kept(super::sample());
}

/// The models predict stale reads of prepared keys (`reads-do-not-care-about-promises`): one
/// replica has applied a decision, and another has not. The simulation finds them, too.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn reads_that_ignore_prepared_changes_are_stale() {
    let broken = (0..300).find(|seed| {
        let plan =
            Plan::random(*seed, Locking { read: ReadRule::Heedless, ..Locking::wait_die(3) });
        matches!(judge::judged(&plan, &[Guarantee::Linearizable]), Verdict::Broken(_))
    });
    assert!(broken.is_some());
}
