//! Tests of the single-replica check: its postconditions, searches and reports.

use std::collections::BTreeSet;

use holdfast_check::catalog::{find_protocol, protocols};
use serde_json::Value;

use crate::support::binary::check;
use crate::support::sample::some;
use crate::support::supervised::{assert_agrees_with_stateright, supervised};

const PROPERTY: &str = "steps-are-right";

/// Otherwise a postcondition might hold only because the simulated peers never send some message.
#[test]
fn steps_are_right_in_whole_clusters_too() {
    for protocol in protocols() {
        let Some(generated) = protocol.generated() else { continue };
        let (mut scenarios, mut steps) = (generated.walked_judging(PROPERTY), 0);
        scenarios.retain(|it| it.property(PROPERTY).is_ok());
        for scenario in some(scenarios, 3) {
            let mut walking = scenario.cluster.walking(100_000);
            let sought = [scenario.property(PROPERTY).expect("it is judged")];
            let walked = supervised(|handle| walking(0..6, 1_000, &sought, handle));
            let found = walked.violated.first().map(|(_, seed, trace)| (seed, &trace.violation));
            assert_eq!(found, None, "{}", scenario.name);
            assert!(walked.panicked.is_none(), "{}", scenario.name);
            steps += walked.steps;
        }
        assert!(steps > 1_000, "{}: {steps} steps", protocol.name);
    }
}

#[test]
fn a_replica_alone_is_explored_as_stateright_explores_it() {
    assert_agrees_with_stateright("single-leader:alone/votes-in-doubt");
    assert_agrees_with_stateright("leaderless:alone/stores-in-doubt");
}

#[test]
fn each_protocol_of_nodes_has_every_size_and_every_setting() {
    for protocol in protocols() {
        let Some(generated) = protocol.generated() else { continue };
        let names: Vec<_> = protocol.single_replica_cases().iter().map(|it| it.name).collect();
        assert_eq!(BTreeSet::from_iter(&names).len(), names.len(), "{names:?}");
        let sizes = (2..=7).map(|size| format!("-among-{size}"));
        let settings = generated
            .features()
            .into_iter()
            .filter(|it| it.contains('=') && generated.scenario(it).is_ok())
            .map(|it| format!("+{it}"));
        let missing: Vec<_> = sizes
            .chain(settings)
            .filter(|it| !names.iter().any(|name| name.contains(it)))
            .collect();
        assert!(missing.is_empty(), "{}: {missing:?}", protocol.name);
    }
}

#[test]
fn a_run_reports_its_replicas_alone() {
    let scenarios = find_protocol(&protocols(), "home-region")
        .expect("it is built")
        .single_replica_cases()
        .len();
    let ran = check(&["run", "home-region:alone", "--format", "json"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    let report: Value = serde_json::from_str(&ran.out).expect("it is JSON");
    assert_eq!(
        (&report["alone"][0]["worlds"], &report["alone"][0]["right"]),
        (&scenarios.into(), &scenarios.into())
    );
    let summary = check(&["run", "home-region:alone"]).out;
    assert!(
        summary
            .contains(&format!("Single-replica check: {scenarios} of {scenarios} cases passed.")),
        "{summary}"
    );
    for (filter, said) in [
        ("sharded:alone", "has no single-replica check in this tier"),
        ("locking:alone/comits-among-3", "commits-among-3"),
    ] {
        let refused = check(&["run", filter]);
        assert!(refused.code == 2 && refused.err.contains(said), "{filter}: {}", refused.err);
    }
}

#[test]
fn a_trace_shows_the_past_and_what_the_replica_hears_and_says() {
    let explained = check(&["explain", "single-leader:alone/stands-among-5", "it-is-elected"]);
    assert_eq!(explained.code, 0, "{}{}", explained.out, explained.err);
    for part in [
        "Replica 0 leads epoch 1 with the log []",
        "Replica 1 receives from replica 2",
        "sends replica 4",
    ] {
        assert!(explained.out.contains(part), "{part}: {}", explained.out);
    }
}
