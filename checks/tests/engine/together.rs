//! Tests of shared searches against a search by one process.

use std::time::Duration;

use proptest::prelude::*;

use super::random::{clusters, of_states_only};
use crate::support::sample::part;
use crate::support::supervised::erased;
use holdfast_check::catalog::{AnyScenario, entries, find, protocols};
use holdfast_check::explore::{
    AnyCluster, End, Exploration, Reductions, SearchOptions, Sought, Supervisor,
};
use holdfast_check::scale_out::Team;
use holdfast_check::verdict::Kind;

const TIME: Duration = Duration::from_mins(2);
const MEMORY: u64 = 4 << 30;

/// The result of one process, if it finishes within `time`.
fn alone(cluster: &AnyCluster, time: Duration) -> Option<Exploration> {
    let supervisor = Supervisor::new(MEMORY);
    let handle = supervisor.watch(time);
    let exploration =
        cluster.explore(&Sought::Everything, SearchOptions::with(Reductions::Symmetry), &handle);
    (!handle.is_stopped()).then(|| of_states_only(exploration))
}

/// Checks that all results are the same, except time and memory.
fn assert_same(name: &str, cluster: &AnyCluster, peers: usize, alone: &Exploration) -> usize {
    let supervisor = Supervisor::new(MEMORY);
    let handle = supervisor.watch(TIME);
    let explored = cluster.explore_together(&Team::Threads(peers), &handle);
    let (together, share) = explored.expect("nothing has to come true in the end");
    assert_eq!(together.states, alone.states, "states of {name} with {peers} peers");
    assert_eq!(together.depth, alone.depth, "depth of {name} with {peers} peers");
    assert_eq!(together.generated, alone.generated, "steps of {name} with {peers} peers");
    assert_eq!(together.coverage, alone.coverage, "coverage of {name} with {peers} peers");
    assert_eq!(together.traces, alone.traces, "traces of {name} with {peers} peers");
    match (&together.end, &alone.end) {
        (End::Exhausted, End::Exhausted) => {}
        (
            End::Panicked { message, trace },
            End::Panicked { message: expected, trace: expected_trace },
        ) => {
            assert_eq!(message, expected, "{name} with {peers} peers");
            assert_eq!(trace, expected_trace, "{name} with {peers} peers");
        }
        (end, expected) => panic!("{name} with {peers} peers: {end:?}, and not {expected:?}"),
    }
    share.entries
}

proptest! {
    #![proptest_config(ProptestConfig { cases: part(24) as u32, max_global_rejects: 500, ..ProptestConfig::default() })]

    #[test]
    fn shared_searches_of_random_protocols_have_the_same_results(cluster in clusters(), peers in 1..4_usize) {
        let expected = alone(&erased(&cluster), Duration::from_millis(20));
        prop_assume!(expected.is_some());
        if let Some(expected) = expected {
            assert_same("a random protocol", &erased(&cluster), peers, &expected);
        }
    }
}

/// Scenarios with many dictionary entries, long traces, violated transition properties and
/// unreachable witnesses.
const SCENARIOS: [&str; 4] = [
    "every-follower-acknowledges",
    "acknowledgement-from-before-a-restart",
    "lease-is-not-honoured",
    "new-leader-reads-too-early",
];

#[test]
fn shared_searches_of_scenarios_have_the_same_results() {
    let protocols = protocols();
    for name in SCENARIOS {
        let entry = find(&protocols, name).expect("the table has it");
        let expected = alone(&entry.cluster, TIME).expect("it is small");
        for peers in [2, 3] {
            let entries = assert_same(name, &entry.cluster, peers, &expected);
            assert!(entries > 20, "{name}: only {entries} lessons were learned");
        }
    }
}

#[test]
fn shared_searches_refuse_liveness_properties() {
    let protocols = protocols();
    let is_liveness =
        |entry: &&AnyScenario| entry.claims.iter().any(|(what, _)| what.kind == Kind::Liveness);
    let entry = entries(&protocols).find(is_liveness).expect("the table has some");
    let supervisor = Supervisor::new(MEMORY);
    let handle = supervisor.watch(TIME);
    let refused = entry.cluster.explore_together(&Team::Threads(2), &handle);
    let told = refused.expect_err("it is not judged").to_string();
    assert!(told.contains("judged in one process only"), "{told}");
}
