//! Tests of quick scenarios against Stateright.

use std::cmp::Reverse;
use std::time::Duration;

use crate::support::quick::{ONE_IN, of_size};
use crate::support::sample::least;
use crate::support::supervised::{searched, supervised_for};
use holdfast_check::catalog::AnyScenario;
use holdfast_check::explore::{
    End, Engine, Exploration, Reductions, SearchOptions, Sought, cores, on_threads,
};
use holdfast_check::verdict::Kind;

fn explored(entry: &AnyScenario, threads: usize) -> Exploration {
    searched(&entry.cluster, SearchOptions::with(Reductions::None).threads(threads))
}

fn paths(exploration: &Exploration) -> Vec<Option<&[usize]>> {
    let traces = exploration.traces.iter();
    traces.map(|trace| trace.as_ref().map(|trace| &*trace.path)).collect()
}

/// Checks that states, verdicts and traces are the same.
fn compare(entry: &AnyScenario, found: &Exploration) {
    let sought = Sought::Everything;
    // Stateright needs many minutes for a million states.
    let reference = supervised_for(Duration::from_hours(1), |handle| {
        entry.cluster.explore(&sought, SearchOptions::by(Engine::Stateright), handle)
    });
    assert!(matches!(reference.end, End::Exhausted), "{}: {:?}", entry.name, reference.end);
    assert!(matches!(found.end, End::Exhausted), "{}: {:?}", entry.name, found.end);
    assert_eq!(found.states, reference.states, "states of {}", entry.name);
    assert_eq!(found.depth, reference.depth, "depth of {}", entry.name);
    // Stateright counts the initial state, too.
    let steps = reference.generated.map(|generated| generated - 1);
    assert_eq!(found.generated, steps, "steps of {}", entry.name);
    // Stateright does not check liveness.
    let is_judged =
        |(index, _): &(usize, Option<&[usize]>)| entry.claims[*index].0.kind != Kind::Liveness;
    let judged = paths(found).into_iter().enumerate().filter(is_judged);
    let expected = paths(&reference).into_iter().enumerate().filter(is_judged);
    assert!(judged.eq(expected), "traces of {}", entry.name);
}

/// Stateright takes a hundred times as long, so larger scenarios are in the ignored test.
const LARGE: usize = 800;

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn scenarios_are_explored_as_stateright_explores_them() {
    let small = of_size(0..LARGE).map(|(entry, _)| entry).collect();
    compare_all(small);
}

#[test]
#[ignore = "an hour: `.ci/weekly oracles`"]
fn larger_scenarios_are_explored_as_stateright_explores_them() {
    // Largest first, so that no thread waits for the last one.
    let mut larger: Vec<_> = of_size(LARGE..usize::MAX).collect();
    larger.sort_by_key(|(_, found)| Reverse(found.states));
    compare_all(larger.into_iter().map(|(entry, _)| entry).collect());
}

fn compare_all(scenarios: Vec<&AnyScenario>) {
    assert!(scenarios.len() > least(30, ONE_IN), "only {} scenarios", scenarios.len());
    on_threads(&scenarios, cores(), |entry| compare(entry, &explored(entry, 1)));
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_number_of_threads_changes_nothing() {
    // Smaller scenarios have no level that several threads would share.
    let mut compared = 0;
    for (entry, _) in of_size(20_000..40_000).step_by(16) {
        let alone = explored(entry, 1);
        for threads in [2, 5] {
            let together = explored(entry, threads);
            assert_eq!(together.states, alone.states, "{}", entry.name);
            assert_eq!(together.depth, alone.depth, "{}", entry.name);
            assert_eq!(together.generated, alone.generated, "{}", entry.name);
            assert_eq!(together.coverage, alone.coverage, "{}", entry.name);
            assert_eq!(together.traces, alone.traces, "{}", entry.name);
        }
        compared += 1;
    }
    assert!(compared > 2, "only {compared} scenarios are of a size to share");
}
