//! Tests that traces are the shortest and counts are exact, against an independent naive search
//! with whole states.

use std::collections::{HashMap, VecDeque};

use crate::support::quick::{FAMILIES, ONE_IN, of_size};
use crate::support::sample::least;
use crate::support::supervised::{counting, supervised};
use holdfast_check::catalog::{AnyScenario, find};
use holdfast_check::explore::Exploration;
use holdfast_models::cluster::{Cluster, Property, Scenario, State};
use holdfast_models::protocol::Protocol;
use holdfast_models::single_leader::{SingleLeader, scenarios};

/// The maximum number of states of a compared scenario.
const SMALL: usize = 1_500;
/// Larger scenarios that are compared too, because they keep several threads busy.
const LARGER: [&str; 2] = ["lease-is-not-honoured", "acknowledgement-from-before-a-restart"];

/// The result of the naive search.
struct Found {
    states: usize,
    depth: usize,
    /// For each property, the depth of the nearest violation or witness.
    nearest: Vec<Option<usize>>,
}

/// Explores all states breadth first.
fn visit<P: Protocol>(cluster: &Cluster<P>) -> Found {
    let mut distances: HashMap<State<P>, usize> = HashMap::new();
    let mut nearest = vec![None; cluster.properties.len()];
    let first = cluster.initial_state();
    distances.insert(first.clone(), 0);
    let mut next = VecDeque::from([(first, 0)]);
    let mut depth = 0;
    while let Some((state, distance)) = next.pop_front() {
        depth = distance;
        for (index, property) in cluster.properties.iter().enumerate() {
            if nearest[index].is_none()
                && !property.is_liveness()
                && cluster.judge(index, &state) == property.is_witness()
            {
                nearest[index] = Some(distance);
            }
        }
        let mut actions = Vec::new();
        cluster.actions(&state, &mut actions);
        for after in actions.iter().filter_map(|action| cluster.next_state(&state, action)) {
            if !distances.contains_key(&after) {
                distances.insert(after.clone(), distance + 1);
                next.push_back((after, distance + 1));
            }
        }
    }
    Found { states: distances.len(), depth, nearest }
}

fn cluster(scenario: &Scenario<SingleLeader>) -> Cluster<SingleLeader> {
    let mut cluster = Cluster::new(scenario);
    cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
    cluster
}

fn explored(entry: &AnyScenario, threads: usize) -> Exploration {
    supervised(|ticket| counting(&entry.cluster, threads, ticket))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_naive_search_finds_as_many_states_and_no_shorter_trace() {
    let mut compared = 0;
    let mut violations = 0;
    let small: Vec<_> = of_size(0..SMALL).map(|(entry, _)| entry.name).collect();
    let all = scenarios::SECTIONS.iter().flat_map(|section| section.scenarios);
    let taken = all.filter(|one| small.contains(&one.name));
    let larger = scenarios::SECTIONS.iter().flat_map(|section| section.scenarios);
    for scenario in taken.chain(larger.filter(|one| LARGER.contains(&one.name))) {
        let cluster = cluster(scenario);
        let found = visit(&cluster);
        let entry = find(&FAMILIES, scenario.name).expect("the table has it");
        // A trace begins with the stages that lead to the first state.
        let prepared = holdfast_models::cluster::preparation(scenario.clients).len();
        for threads in [1, 2] {
            let name = format!("{}, {threads} threads", scenario.name);
            let exploration = explored(entry, threads);
            assert_eq!(exploration.states, found.states, "{name}");
            assert!(exploration.depth.is_none_or(|depth| depth == found.depth), "{name}");
            let steps = |trace: &Option<holdfast_check::explore::Trace>| {
                trace.as_ref().map(|trace| trace.steps() - prepared)
            };
            let is_judged = |index: usize| !cluster.properties[index].is_liveness();
            let traces = exploration.traces.iter().enumerate();
            let reported: Vec<_> = traces
                .map(|(index, trace)| if is_judged(index) { steps(trace) } else { None })
                .collect();
            assert_eq!(reported, found.nearest, "{name}");
        }
        compared += 1;
        violations += found.nearest.iter().flatten().count();
    }
    assert!(compared >= least(30, ONE_IN), "only {compared} scenarios are small");
    assert!(violations >= least(60, ONE_IN), "only {violations} traces were compared");
}
