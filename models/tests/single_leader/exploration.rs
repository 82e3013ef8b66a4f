//! Tests that the model checker's state reductions change no result, by also exploring every small
//! scenario without them.

use holdfast_cluster::reductions::{compare_crashes_inside_steps, compare_forgetting};
use holdfast_cluster::{Action, Cluster, Crash, Film, Scenario, possible};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_single_leader::SingleLeader;
use holdfast_single_leader::scenarios::SECTIONS;

/// This search keeps whole states, so that larger scenarios would take minutes. The engine compares
/// those.
const SMALL: usize = 500;

pub(super) fn scenarios() -> impl Iterator<Item = &'static Scenario<SingleLeader>> {
    SECTIONS.iter().flat_map(|section| section.scenarios)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn forgetting_obsolete_messages_changes_no_verdict() {
    let (compared, saved) = compare_forgetting(scenarios(), SMALL);
    assert!(compared > 40, "only {compared} scenarios are small enough to compare");
    assert!(saved > 0, "nothing was ever forgotten");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn crashes_inside_a_step_change_no_verdict() {
    let compared = compare_crashes_inside_steps(scenarios(), SMALL);
    assert!(compared > 8, "only {compared} scenarios with crashes are small enough to compare");
}

#[test]
fn the_last_power_failure_does_not_seem_to_sync_other_disks() {
    let scenario = scenarios().find(|it| it.name == "majority-on-lazy-disks").expect("it exists");
    let cluster = Cluster::new(scenario);
    let property = cluster.properties.iter().position(|it| it.name == "disks-hold-what-was-said");
    let suspects = |it: &Action<_>| matches!(it, Action::Fire { replica: ReplicaId(1), .. });
    let first = cluster.initial_state();
    let fire = possible(&cluster, &first).into_iter().find(suspects).expect("a timer runs");
    let crash = Action::Crash { replica: ReplicaId(2), crash: Crash::Unclean };
    let second = cluster.next_state(&first, &fire).expect("it becomes a candidate");
    let third = cluster.next_state(&second, &crash).expect("it runs");
    let film = Film::of(&cluster, &[(first, Some(fire)), (second, Some(crash)), (third, None)]);
    let truths: Vec<_> =
        film.frames.iter().map(|it| it.truths[property.expect("judged")]).collect();
    assert_eq!(truths, [true, false, false]);
    assert!(film.frames[2].replicas[1].description.get("synced").is_some());
}
