//! Tests that reports do not depend on the number of threads.

use crate::support::supervised::{nearest, searched};
use holdfast_check::catalog::{AnyScenario, find, protocols};
use holdfast_check::explore::{Exploration, SearchOptions};

/// Scenarios of several sections, with several kinds of faults and long traces. Most have more
/// states than Stateright gives to one thread at a time.
const SCENARIOS: [&str; 6] = [
    "asynchronous-failover",
    "old-leader-keeps-its-tail",
    "lease-is-not-honoured",
    "acknowledgement-from-before-a-restart",
    "last-replica-loses-its-log",
    "new-leader-reads-too-early",
];
/// The number of threads in each run.
const RUNS: [usize; 5] = [2, 1, 2, 3, 2];

fn explored(entry: &AnyScenario, threads: usize) -> Exploration {
    searched(&entry.cluster, SearchOptions::default().threads(threads))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn reports_of_several_threads_equal_those_of_one() {
    let protocols = protocols();
    for name in SCENARIOS {
        let entry = find(&protocols, name).expect("the table has it");
        let one = explored(entry, 1);
        let traces = one.traces.clone();
        let depth = one.depth.expect("one thread knows how deep it went");
        let states = one.states;
        let verdicts = |exploration| {
            let judgement = entry.judgement(exploration);
            let found: Vec<_> = judgement.judged.iter().map(|judged| judged.finding).collect();
            (judgement.status(), found)
        };
        let expected = verdicts(one);
        for threads in RUNS {
            let again = explored(entry, threads);
            assert_eq!(again.states, states, "{name}, {threads} threads");
            assert!(again.depth.is_none_or(|again| again == depth), "{name}, {threads} threads");
            assert_eq!(again.traces, traces, "{name}, {threads} threads");
            assert_eq!(verdicts(again), expected, "{name}, {threads} threads");
        }
    }
}

#[test]
fn the_nearest_violation_does_not_depend_on_threads() {
    let protocols = protocols();
    for name in SCENARIOS {
        let entry = find(&protocols, name).expect("the table has it");
        let everything = explored(entry, 2);
        let property = everything.traces.iter().position(Option::is_some).expect(name);
        let nearest = nearest(&entry.cluster, property);
        assert!(nearest.traces[property].is_some(), "{name}");
        assert_eq!(nearest.traces[property], everything.traces[property], "{name}");
        assert!(nearest.states <= everything.states, "{name}");
    }
}
