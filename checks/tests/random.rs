//! Tests of the random runs: what they exercise, what they find, and how they are reported.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_check::catalog::{find, find_protocol, protocols};
use holdfast_check::explore::AnyCluster;
use holdfast_check::verdict::Statement;
use holdfast_cluster::{Cluster, Conditions, Property, Tier, Verdict};
use holdfast_laws::shape::{listed, shapes};
use holdfast_models::single_leader::{Safeguard, Safeguards, SingleLeader};
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::random::Options;
use holdfast_space::random::LongRun;
use serde_json::Value;

use crate::support::binary::check;

/// The drawn faults and requests in a cluster that lacks `safeguard`, with the reference as the
/// only property.
fn clusters_without(safeguard: Safeguard) -> impl Iterator<Item = (u64, AnyCluster)> {
    let generated = find_protocol(&protocols(), "single-leader")
        .expect("it is built")
        .generated()
        .expect("nodes run it");
    (0..400).filter_map(move |seed| {
        let drawn = generated.scenario(&format!("seed={seed}")).expect("every seed has a scenario");
        let (environment, clients) = (drawn.environment, drawn.clients);
        let (under, correct) = (Conditions::of(environment, clients), SingleLeader::majority(3));
        let protocol = SingleLeader { safeguards: Safeguards::ALL.without(safeguard), ..correct };
        let cluster = Cluster {
            protocol,
            environment,
            clients,
            properties: vec![Property::ANSWERS_ARE_ALLOWED],
            stop: Arc::default(),
        };
        (correct.reads_the_latest(&under) && under.can_measure_ttls())
            .then(|| (seed, AnyCluster(cluster.erased())))
    })
}

#[test]
fn the_reference_finds_missing_safeguards_with_a_short_trace_that_can_be_replayed() {
    for safeguard in [Safeguard::DuplicatesRecognised, Safeguard::ExpiryLogged] {
        let found = clusters_without(safeguard)
            .find_map(|(seed, it)| Some((it.counterexample(seed, 1_000)?, it)));
        let (found, AnyCluster(whole)) =
            found.unwrap_or_else(|| panic!("{safeguard:?} was not missed"));
        let violation = found.trace.violation.as_ref().expect("it is described");
        assert!(
            violation.what.starts_with("Wrong answer") && found.trace.steps() <= 40,
            "{:?}",
            found.trace
        );
        let shrunk =
            AnyCluster(Cluster { environment: found.environment, clients: found.clients, ..whole });
        assert!(shrunk.retrace(&found.trace.path, 0).is_some(), "{safeguard:?}");
    }
}

/// These are the runs that users' protocols and libraries get.
#[test]
fn long_runs_find_ten_missing_safeguards_with_traces_of_at_most_forty_steps() {
    let (protocols, mut found) = (protocols(), BTreeMap::new());
    for entry in find_protocol(&protocols, "single-leader").expect("it is built").entries() {
        let is_deep = |(statement, verdict): &(Statement, Verdict)| {
            statement.kind.is_safety() && matches!(verdict, Verdict::Violated { steps: 10.. })
        };
        let without = entry.without();
        let (Some(property), &[safeguard]) = (entry.claims.iter().rposition(is_deep), &without[..])
        else {
            continue;
        };
        let cluster = &entry.cluster;
        let runs = (0..20).map(|seed| LongRun::new(cluster, &[property], seed));
        let mut runs = runs.take_while(|_| found.len() < 10 && !found.contains_key(safeguard));
        if let Some(counterexample) = runs.find_map(|it| it.counterexample(300)) {
            found.insert(safeguard, counterexample.trace.steps());
        }
    }
    assert!(found.len() == 10 && found.values().all(|steps| *steps <= 40), "{found:?}");
}

#[test]
fn seeds_draw_many_sizes_and_settings_and_most_are_checked_by_the_reference() {
    for protocol in protocols() {
        let Some(generated) = protocol.generated() else { continue };
        let long_runs = (0..320).flat_map(|seed| generated.scenario(&format!("seed={seed}")));
        let sizes: BTreeSet<_> = long_runs.map(|it| it.cluster.columns()).collect();
        let drawn = generated.walked();
        let settings: BTreeSet<_> = drawn.iter().map(|it| format!("{:?}", it.settings())).collect();
        let checked = drawn.iter().filter(|it| it.property("answers-are-allowed").is_ok()).count();
        assert!(
            sizes.len() >= 7 && settings.len() >= 15 && checked >= 8,
            "{}: {sizes:?}, {}, {checked}",
            protocol.name,
            settings.len()
        );
    }
}

/// The list comes from the simulation of whole nodes, which fails if nodes give a shape that the
/// list lacks.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn random_runs_deliver_every_shape_of_input_that_nodes_give() {
    let list = include_str!("../../impl/tests/simulation/shapes.txt");
    let mut never_delivered = Vec::new();
    for definition in protocols() {
        let Some(generated) = definition.generated() else { continue };
        let protocol = definition.name.replace("multi-leader-", "multi-leader/");
        let protocol = if protocol == "multi-leader" { protocol + "/convergent" } else { protocol };
        let mut missing: BTreeSet<_> = listed(list, &protocol).collect();
        assert!(missing.len() > 20, "{} has no list", definition.name);
        for seed in 0..RandomRuns::Drawn(generated.clone()).usual_count() {
            let drawn =
                generated.scenario(&format!("seed={seed}")).expect("every seed has a scenario");
            let cluster = drawn.cluster;
            cluster.inputs(seed, Options::USUAL.steps, &mut |input, readings, _| {
                shapes(input, readings).iter().for_each(|it| _ = missing.remove(it.as_str()));
            });
            if missing.is_empty() {
                break;
            }
        }
        // A timer has no content to vary, so it is enough that a scenario of `check` fires it.
        for entry in definition.entries().filter(|entry| entry.tier == Tier::Quick) {
            let is_timer = |shape: &&str| shape.starts_with("timer: ");
            if !missing.iter().any(is_timer) {
                break;
            }
            for seed in 0..40 {
                entry.cluster.inputs(seed, 50, &mut |input, readings, _| {
                    let shapes = shapes(input, readings);
                    shapes
                        .iter()
                        .map(String::as_str)
                        .filter(is_timer)
                        .for_each(|it| _ = missing.remove(it));
                });
            }
        }
        never_delivered.extend(missing.iter().map(|it| format!("{}: {it}", definition.name)));
    }
    assert!(
        never_delivered.is_empty(),
        "draw these in checks/scenarios/src/generated/drawn: {never_delivered:#?}"
    );
}

#[test]
fn generated_scenarios_check_ttls() {
    let protocols = protocols();
    let scenario = find(&protocols, "single-leader:failover+ttl").expect("nodes run it");
    assert!(
        ["answers-are-allowed", "final-reads-are-allowed"]
            .iter()
            .all(|it| scenario.property(it).is_ok())
    );
}

#[test]
fn the_stage_serves_requests_and_is_the_same_for_any_number_of_threads() {
    let [one, two] = ["1", "2"].map(|threads| {
        let ran = check(&[
            "run",
            "home-region",
            "--partition",
            "1/8",
            "--format",
            "json",
            "--threads",
            threads,
        ]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
        let report: Value = serde_json::from_str(&ran.out).expect("it is JSON");
        ["runs", "steps", "answers"].map(|it| report["random"][0][it].as_u64().expect("a number"))
    });
    assert_eq!(one, two);
    // A run has 25.5 requests on average, and two thirds of them have to be answered.
    assert!(one[0] > 0 && one[2] > 17 * one[0], "{one:?}");
}

#[test]
fn a_run_is_repeated_by_its_name() {
    assert_eq!(check(&["simulate", "locking:seed=3"]).code, 0);
    for (name, said) in
        [("locking:seed=3", "finds no violation"), ("locking:seed=three", "whole number")]
    {
        let refused = check(&["explain", name]);
        assert!(refused.code == 2 && refused.err.contains(said), "{}", refused.err);
    }
}

#[test]
fn a_long_walk_is_selected_by_its_events() {
    let walked = check(&[
        "simulate",
        "--walks",
        "1",
        "--steps",
        "200",
        "single-leader:everything+four+ttl+read=leader",
    ]);
    assert_eq!(walked.code, 0, "{}{}", walked.out, walked.err);
}

/// A printed seed repeats its run only as long as the generator gives the same numbers.
#[test]
fn the_generator_of_walks_keeps_its_numbers() {
    assert_eq!(holdfast_space::walk::Random(0).next(), 0xe220_a839_7b1d_cdaf);
}

/// Each of these seeds found a bug or an overstated guarantee, in one of some ten thousand runs.
/// They reach it only as long as runs are drawn in the same way, so the bugs also have unit tests.
#[test]
fn rare_runs_pass() {
    for name in [
        "single-leader:seed=937",
        "single-leader:seed=10939",
        "single-leader:seed=11825",
        "multi-leader-certification:seed=10717",
        "leaderless:seed=10294",
        "single-leader:seed=24690",
        "single-leader:seed=31496",
        "single-leader:seed=33086",
        "multi-leader-locking:seed=21187",
    ] {
        let ran = check(&["simulate", name]);
        assert_eq!(ran.code, 0, "{name}: {}{}", ran.out, ran.err);
    }
}
