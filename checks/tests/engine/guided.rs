//! Tests of the guided search.

#[path = "../../benches/loosened/mod.rs"]
mod loosened;

use holdfast_check::catalog::AnyScenario;
use holdfast_check::explore::{Cause, End, Guided, SearchOptions, Sought, Strategy};
use holdfast_check::guided::beside;

use crate::support::quick::of_size;
use crate::support::sample::some;
use crate::support::supervised::supervised;

fn loosened(name: &str) -> AnyScenario {
    loosened::all().into_iter().find(|it| it.name == name).expect("it has a deep violation")
}

#[test]
fn each_strategy_finds_a_deep_bug_with_a_trace_that_the_cluster_repeats() {
    for (strategy, name) in [
        (Strategy::Walks, "last-writer-wins"),
        (Strategy::Episodes, "suspended-leader-trusts-its-lease"),
        (Strategy::Priorities, "vote-names-no-election"),
        (Strategy::Duels, "old-entries-count"),
        (Strategy::Narrowed, "new-leader-changes-members-at-once"),
        (Strategy::RareStates, "doubt-ends-with-any-entry"),
    ] {
        let entry = loosened(name);
        let mut guided = Guided::new(&entry.cluster, &[strategy], 1);
        let walked = supervised(|handle| guided.advance(5_000_000, &[0], handle));
        let [(_, _, trace)] = &walked.violated[..] else { panic!("{strategy:?} misses {name}") };
        assert!(entry.cluster.retrace(&trace.path, 0).is_some(), "{name}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn the_guided_search_violates_nothing_that_holds_in_all_states() {
    const STEPS: u64 = 60_000;
    let is_checked = |it: &AnyScenario| it.guaranteed().len() > 3;
    for (entry, _) in some(of_size(500..20_000).filter(|(it, _)| is_checked(it)), 20) {
        let mut guided = Guided::new(&entry.cluster, Strategy::ALL, 0);
        let walked = supervised(|handle| guided.advance(STEPS, &entry.guaranteed(), handle));
        assert!(
            walked.steps >= STEPS && walked.violated.is_empty() && walked.panicked.is_none(),
            "{}",
            entry.name
        );
    }
}

#[test]
fn a_large_search_ends_with_the_same_guided_trace_on_any_number_of_threads() {
    let entry = loosened("old-entries-count");
    let [one, three] = [1, 3].map(|threads| {
        supervised(|handle| {
            beside(&entry.cluster, vec![0], handle, || {
                entry.cluster.explore(
                    &Sought::Everything,
                    SearchOptions::default().threads(threads),
                    handle,
                )
            })
        })
    });
    assert!(
        matches!(one.end, End::Truncated(Cause::Violation)) && one.traces[0].is_some(),
        "{:?}",
        one.end
    );
    assert_eq!((one.states, one.traces), (three.states, three.traces));
}
