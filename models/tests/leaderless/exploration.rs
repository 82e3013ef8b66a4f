//! Tests that the model checker's state-space reductions change no verdict, by also exploring each
//! small scenario without them.

use holdfast_cluster::Scenario;
use holdfast_cluster::reductions::{compare_crashes_inside_steps, compare_forgetting};
use holdfast_leaderless::Leaderless;
use holdfast_leaderless::scenarios::SECTIONS;

/// This search keeps whole states, so that larger scenarios would take minutes. The engine compares
/// those.
const SMALL: usize = 300;

fn scenarios() -> impl Iterator<Item = &'static Scenario<Leaderless>> {
    SECTIONS.iter().flat_map(|section| section.scenarios)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn forgetting_obsolete_messages_changes_no_verdict() {
    let (compared, saved) = compare_forgetting(scenarios(), SMALL);
    assert!(compared > 30, "only {compared} scenarios are small enough to compare");
    assert!(saved > 0, "nothing was ever forgotten");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn crashes_inside_a_step_change_no_verdict() {
    let compared = compare_crashes_inside_steps(scenarios(), 5 * SMALL);
    assert!(compared > 2, "only {compared} scenarios with crashes are small enough to compare");
}
