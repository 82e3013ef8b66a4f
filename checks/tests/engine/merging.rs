//! Tests of merging against the full search. Small scenarios are forced to merge. Large ones merge
//! as they do in `check run`.

use std::cell::RefCell;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use holdfast_check::catalog::AnyScenario;
use holdfast_check::explore::{AnyCluster, End, Exploration, Merging, Reductions, SearchOptions};
use holdfast_models::cluster::{Cluster, Narrate, NetworkKind, Property, Section, Symmetry, View};
use holdfast_models::multi_leader::{certification, convergent, home_region, locking};
use holdfast_models::{leaderless, sharded, single_leader};
use proptest::prelude::*;
use rustc_hash::{FxHashMap, FxHashSet};

use super::random::{clusters, naive};
use crate::support::quick::{ONE_IN, of_size};
use crate::support::sample::{is_whole, least, part};
use crate::support::supervised::{erased, searched};

fn merged(cluster: &AnyCluster, when: Merging, threads: usize) -> Exploration {
    searched(cluster, SearchOptions::with(Reductions::Merging(when)).threads(threads))
}

/// The scenarios to compare: the smallest that are forced to merge and the smallest that are not,
/// or else all.
fn compared() -> impl Iterator<Item = (&'static AnyScenario, Exploration)> {
    let unforced = Merging::USUAL.after;
    let ends = if is_whole() { [unforced, usize::MAX] } else { [3_000, 2 * unforced] };
    of_size(0..ends[0]).chain(of_size(unforced..ends[1]))
}

/// When a scenario of `states` states begins to merge. Forced merging of a large one may reach far
/// more cores than really exist.
fn when(states: usize) -> Merging {
    if states < Merging::USUAL.after { Merging::EAGER } else { Merging::USUAL }
}

/// For each property, the length of the shortest trace to its violation or witness.
fn lengths(exploration: &Exploration) -> Vec<Option<usize>> {
    exploration.traces.iter().map(|trace| trace.as_ref().map(|it| it.path.len())).collect()
}

fn are_real(cluster: &AnyCluster, exploration: &Exploration) -> bool {
    let mut traces = exploration.traces.iter().enumerate();
    traces.all(|(property, trace)| {
        trace.iter().all(|it| cluster.retrace(&it.path, property).is_some())
    })
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn merging_changes_no_verdict_and_no_length_of_a_scenario() {
    let mut count = 0;
    for (entry, full) in compared() {
        let found = merged(&entry.cluster, when(full.states), 1);
        assert!(matches!(found.end, End::Exhausted), "{}: {:?}", entry.name, found.end);
        assert_eq!(lengths(&found), lengths(&full), "{}", entry.name);
        assert!(are_real(&entry.cluster, &found), "{}", entry.name);
        count += usize::from(found.is_merged);
    }
    assert!(count > least(200, ONE_IN), "merging has decided only {count} scenarios");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn merging_counts_the_same_with_any_number_of_threads() {
    let mut count = 0;
    for (entry, _) in of_size(20_000..60_000).take(12) {
        let [alone, together] =
            [1, 3].map(|threads| merged(&entry.cluster, Merging::EAGER, threads));
        let counts = |it: &Exploration| {
            (it.states, it.generated, it.depth, it.coverage.clone(), it.is_merged)
        };
        assert_eq!(counts(&alone), counts(&together), "{}", entry.name);
        assert_eq!(alone.traces, together.traces, "{}", entry.name);
        count += usize::from(alone.is_merged);
    }
    assert!(count > 0, "merging has decided none of them");
}

thread_local! {
    /// The digests of the cores that a search on this thread has checked.
    static CORES: RefCell<FxHashSet<u64>> = RefCell::default();
}

/// An invariant that always holds, and notes all that it can see of a core.
fn notes_its_core<P: Narrate>(view: &View<'_, P>) -> bool {
    let node =
        |id| (view.replica(id), view.disk(id), view.clock(id), view.timers(id), view.is_gone(id));
    let core = (view.ids().map(node).collect::<Vec<_>>(), view.history(), view.clients_are_done());
    CORES.with_borrow_mut(|all| {
        all.insert(BuildHasherDefault::<DefaultHasher>::default().hash_one(core))
    });
    true
}

/// The number of cores that the full search reaches and merging misses. `None` if merging does not
/// decide the cluster.
fn missed_cores<P: Narrate>(mut cluster: Cluster<P>, when: Merging) -> Option<usize> {
    cluster.properties = vec![Property::invariant("notes-its-core", "", notes_its_core::<P>)];
    // The two searches may choose different representatives.
    cluster.environment.symmetry = Symmetry::NONE;
    let (is_merged, reached) = (merged(&erased(&cluster), when, 1).is_merged, CORES.take());
    is_merged.then(|| {
        searched(&erased(&cluster), SearchOptions::with(Reductions::None));
        let real = CORES.take();
        assert!(!real.is_empty(), "the search judges on another thread");
        real.difference(&reached).count()
    })
}

/// Returns the number of scenarios that were compared.
fn compare_cores<P: Narrate>(
    sections: &'static [Section<P>],
    sizes: &FxHashMap<&str, usize>,
) -> usize {
    let scenarios = sections.iter().flat_map(|section| section.scenarios);
    let missed = scenarios.filter_map(|it| {
        Some((it.name, missed_cores(Cluster::new(it), when(*sizes.get(it.name)?))?))
    });
    missed.map(|(name, missed)| assert_eq!(missed, 0, "{name}")).count()
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn merging_reaches_every_core_of_a_scenario() {
    let sizes = compared().map(|(entry, full)| (entry.name, full.states)).collect();
    let count = compare_cores(single_leader::scenarios::SECTIONS, &sizes)
        + compare_cores(leaderless::scenarios::SECTIONS, &sizes)
        + compare_cores(convergent::scenarios::SECTIONS, &sizes)
        + compare_cores(home_region::scenarios::SECTIONS, &sizes)
        + compare_cores(locking::scenarios::SECTIONS, &sizes)
        + compare_cores(certification::scenarios::SECTIONS, &sizes)
        + compare_cores(sharded::scenarios::SECTIONS, &sizes);
    assert!(count > least(200, ONE_IN), "only {count} scenarios were compared");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: part(300) as u32, max_global_rejects: 10_000, ..ProptestConfig::default() })]

    #[test]
    fn merging_agrees_with_the_full_search_on_random_protocols(mut cluster in clusters(), reads_quiescence: bool) {
        prop_assume!(cluster.environment.network != NetworkKind::Fifo);
        prop_assume!(holdfast_check::explore::silently(|| naive(&cluster, 3_000)).is_some());
        // With these properties, merging has to give way to the full search.
        let at_rest = ["rest-is-at-one", "none-rests-at-two", "all-is-quiet"];
        cluster.properties.retain(|it| reads_quiescence || !at_rest.contains(&it.name));
        let whole = SearchOptions::with(Reductions::None);
        let full = searched(&erased(&cluster), whole);
        let found = merged(&erased(&cluster), Merging::EAGER, 1);
        prop_assert_eq!(lengths(&found), lengths(&full));
        prop_assert_eq!(std::mem::discriminant(&found.end), std::mem::discriminant(&full.end));
        prop_assert!(are_real(&erased(&cluster), &found));
        prop_assert_eq!(missed_cores(cluster, Merging::EAGER).unwrap_or_default(), 0);
    }
}
