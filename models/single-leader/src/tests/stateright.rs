//! Tests that the model can be checked through Stateright's usual API, and passes or fails as a Stateright user expects.

use holdfast_cluster::{Cluster, Scenario, Verdict};
use stateright::{Checker, HasDiscoveries, Model};

use crate::SingleLeader;
use crate::scenarios::SECTIONS;

/// Stateright keeps whole states, so that larger scenarios would take minutes.
const SMALL: usize = 300;

fn scenarios() -> impl Iterator<Item = &'static Scenario<SingleLeader>> {
    SECTIONS.iter().flat_map(|section| section.scenarios)
}

fn check(name: &str) {
    let scenario = scenarios().find(|it| it.name == name).expect("it is a scenario");
    let checker = Cluster::new(scenario).checker().finish_when(HasDiscoveries::AnyFailures);
    checker.spawn_bfs().join().assert_properties();
}

#[test]
fn scenarios_that_hold_pass() {
    let (mut unreachable, mut liveness) = (0, 0);
    for scenario in scenarios() {
        let claims = || scenario.verdicts.iter();
        if claims().any(|(_, verdict)| matches!(verdict, Verdict::Violated { .. })) {
            continue;
        }
        let checker = Cluster::new(scenario).checker().target_state_count(SMALL).spawn_bfs().join();
        if checker.state_count() < SMALL {
            checker.assert_properties();
            unreachable += claims().filter(|(_, it)| *it == Verdict::Unreachable).count();
            liveness += claims().filter(|(it, _)| it.is_liveness()).count();
        }
    }
    assert!(unreachable > 0 && liveness > 0, "{unreachable}, {liveness}");
}

#[test]
#[should_panic = "Unexpected \"no-acknowledged-update-is-lost\" counterexample"]
fn a_lost_write_fails() {
    check("asynchronous-failover");
}

#[test]
#[should_panic = "Unexpected \"every-request-is-answered\" counterexample"]
fn a_dead_end_fails() {
    check("timeouts-interrupt-elections");
}
