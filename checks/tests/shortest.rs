//! Tests that traces are the shortest and counts are exact, against an independent naive search
//! with whole states.

use crate::engine::random::naive;
use crate::support::quick::{ONE_IN, PROTOCOLS, of_size};
use crate::support::sample::least;
use crate::support::supervised::counting;
use holdfast_check::catalog::find;
use holdfast_models::cluster::{Cluster, Property, Scenario};
use holdfast_models::single_leader::{SingleLeader, scenarios};

/// The maximum number of states of a compared scenario.
const SMALL: usize = 1_500;
/// Larger scenarios that are compared too, because they keep several threads busy.
const LARGER: [&str; 2] = ["lease-is-not-honoured", "acknowledgement-from-before-a-restart"];

fn cluster(scenario: &Scenario<SingleLeader>) -> Cluster<SingleLeader> {
    let mut cluster = Cluster::new(scenario);
    cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
    cluster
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
        let found = naive(&cluster, usize::MAX).expect("there is no limit");
        // A single state does not decide a liveness property.
        let safety = |each: Vec<Option<usize>>| -> Vec<_> {
            let each = each.into_iter().enumerate();
            each.map(|(at, steps)| steps.filter(|_| !cluster.properties[at].is_liveness()))
                .collect()
        };
        let nearest = safety(found.found);
        let entry = find(&PROTOCOLS, scenario.name).expect("the table has it");
        // A trace begins with the stages that lead to the first state.
        let prepared = holdfast_models::cluster::preparation(scenario.clients).len();
        for threads in [1, 2] {
            let name = format!("{}, {threads} threads", scenario.name);
            let exploration = counting(&entry.cluster, threads);
            assert_eq!(exploration.states, found.states, "{name}");
            assert!(exploration.depth.is_none_or(|depth| depth == found.depth), "{name}");
            let traces = exploration.traces.iter();
            let reported = traces.map(|trace| trace.as_ref().map(|it| it.steps() - prepared));
            assert_eq!(safety(reported.collect()), nearest, "{name}");
        }
        compared += 1;
        violations += nearest.iter().flatten().count();
    }
    assert!(compared >= least(30, ONE_IN), "only {compared} scenarios are small");
    assert!(violations >= least(60, ONE_IN), "only {violations} traces were compared");
}
