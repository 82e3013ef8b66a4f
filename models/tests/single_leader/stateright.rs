//! Tests that the model can be checked through Stateright's usual API, and passes or fails as a
//! Stateright user expects.

use holdfast_cluster::{Cluster, Verdict};
use stateright::{Checker, HasDiscoveries, Model};

use super::exploration::scenarios;
use holdfast_single_leader::SingleLeader;

/// Stateright keeps whole states, so that larger scenarios would take minutes.
const SMALL: usize = 300;

/// Stateright's own limit would not do, because it takes effect only after 1,500 states.
fn is_small(cluster: &Cluster<SingleLeader>) -> bool {
    let (mut open, mut seen, mut generated) = (cluster.init_states(), Vec::new(), 0);
    while let Some(state) = open.pop() {
        generated += 1;
        if generated + open.len() >= SMALL {
            return false;
        }
        if !seen.contains(&state) {
            open.extend(cluster.next_states(&state));
            seen.push(state);
        }
    }
    true
}

fn check(name: &str) {
    let scenario = scenarios().find(|it| it.name == name).expect("it is a scenario");
    let checker = Cluster::new(scenario).checker().finish_when(HasDiscoveries::AnyFailures);
    checker.spawn_bfs().join().assert_properties();
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn scenarios_that_hold_pass() {
    let (mut unreachable, mut liveness) = (0, 0);
    for scenario in scenarios() {
        let claims = || scenario.verdicts.iter();
        if claims().any(|(_, verdict)| matches!(verdict, Verdict::Violated { .. })) {
            continue;
        }
        let cluster = Cluster::new(scenario);
        if is_small(&cluster) {
            cluster.checker().spawn_bfs().join().assert_properties();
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
