//! Tests of symmetry reduction against searches of all states.

use std::cell::Cell;

use holdfast_check::catalog::{AnyProtocol, AnyScenario, entries, protocols};
use holdfast_check::explore::{
    Cause, End, Exploration, Reductions, SearchOptions, Sought, silently,
};
use holdfast_check::verdict::{Kind, Statement};
use holdfast_models::cluster::{
    Cluster, CrashPoints, Environment, FaultBudget, Property, Symmetry, Tier,
};
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::single_leader::scenarios::SECTIONS;
use holdfast_models::vocabulary::{ClientId, ReplicaId, ReplicaSet};
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

use super::random::{self, explored, naive, symmetric_properties};
use super::table::{Table, tables};
use crate::support::quick::of_size;
use crate::support::sample::part;
use crate::support::supervised::{cluster_of, counting, erased, nearest, searched, supervised};

/// The number of states from which a full search takes seconds.
const LARGE: usize = 20_000;
/// The number of states from which the full search is skipped.
const TOO_MANY: usize = 12_000_000;

fn lengths(exploration: &Exploration) -> Vec<Option<usize>> {
    let traces = exploration.traces.iter();
    traces.map(|trace| trace.as_ref().map(|trace| trace.path.len() - 1)).collect()
}

/// The scenarios of one tier that declare a symmetry.
fn declaring(tier: Tier, protocols: &[AnyProtocol]) -> Vec<&AnyScenario> {
    let declares = |entry: &&AnyScenario| {
        let is_liveness = |(what, _): &(Statement, _)| what.kind == Kind::Liveness;
        entry.tier == tier
            && entry.environment.symmetry != Symmetry::NONE
            && !entry.claims.iter().any(is_liveness)
    };
    entries(protocols).filter(declares).collect()
}

/// Checks that both searches have the same results, and prints how many states were saved.
fn compare(entry: &AnyScenario, reduced: &Exploration) {
    let whole = searched(&entry.cluster, SearchOptions::with(Reductions::None));
    assert!(matches!(reduced.end, End::Exhausted), "{}: {:?}", entry.name, reduced.end);
    assert!(matches!(whole.end, End::Exhausted), "{}: {:?}", entry.name, whole.end);
    let orbits = reduced.orbits.expect("one state stands for many");
    // The sizes of all orbits add up to all states, and the same for steps.
    assert_eq!(reduced.states, whole.states, "states of {}", entry.name);
    assert_eq!(reduced.generated, whole.generated, "steps of {}", entry.name);
    assert_eq!(reduced.coverage, whole.coverage, "coverage of {}", entry.name);
    assert_eq!(reduced.depth, whole.depth, "depth of {}", entry.name);
    assert_eq!(lengths(reduced), lengths(&whole), "traces of {}", entry.name);
    let traces = reduced.traces.iter().enumerate();
    for (property, trace) in
        traces.filter_map(|(property, trace)| Some((property, trace.as_ref()?)))
    {
        let retraced = entry.cluster.retrace(&trace.path, property);
        assert_eq!(retraced.as_ref(), Some(trace), "{} can be retraced", entry.name);
    }
    let shrinks = whole.states as f64 / orbits as f64;
    println!(
        "{:<50} {:>10} states {:>10} orbits {shrinks:>5.2} {:>8.2} s {:>8.2} s",
        entry.name,
        whole.states,
        orbits,
        whole.time.as_secs_f64(),
        reduced.time.as_secs_f64(),
    );
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn looking_at_one_of_each_orbit_changes_no_verdict_and_no_count() {
    let protocols = protocols();
    let declaring = declaring(Tier::Quick, &protocols);
    let is_declared =
        |(entry, _): &(&AnyScenario, _)| declaring.iter().any(|other| other.name == entry.name);
    let small = of_size(0..LARGE).filter(is_declared);
    let compared = small.map(|(entry, _)| compare(entry, &counting(&entry.cluster, 1))).count();
    assert!(compared > 20, "only {compared} small scenarios declare a symmetry");
}

/// Thorough scenarios are explored only once a week.
#[test]
fn the_symmetries_of_thorough_scenarios_are_accepted() {
    let protocols = protocols();
    for entry in declaring(Tier::Thorough, &protocols) {
        let end = supervised(|handle| {
            handle.stop(Cause::Interrupted);
            entry.cluster.explore(&Sought::Everything, SearchOptions::default(), handle).end
        });
        assert!(matches!(end, End::Truncated(Cause::Interrupted)), "{}: {end:?}", entry.name);
    }
}

#[test]
#[ignore = "minutes: `.ci/weekly oracles`"]
fn looking_at_one_of_each_orbit_changes_nothing_where_there_are_many() {
    let protocols = protocols();
    for tier in [Tier::Quick, Tier::Thorough] {
        for entry in declaring(tier, &protocols) {
            let reduced = counting(&entry.cluster, 1);
            if reduced.states < TOO_MANY {
                compare(entry, &reduced);
            }
        }
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_number_of_threads_changes_neither_orbits_nor_traces() {
    let mut compared = 0;
    for (entry, _) in
        of_size(20_000..100_000).filter(|(_, found)| found.orbits.is_some()).step_by(3)
    {
        let (alone, together) = (counting(&entry.cluster, 1), counting(&entry.cluster, 3));
        assert_eq!(together.states, alone.states, "{}", entry.name);
        assert_eq!(together.orbits, alone.orbits, "{}", entry.name);
        assert_eq!(together.coverage, alone.coverage, "{}", entry.name);
        assert_eq!(together.traces, alone.traces, "{}", entry.name);
        compared += 1;
    }
    assert!(compared > 4, "only {compared} scenarios are of a size to share");
}

fn cluster(name: &str) -> Cluster<SingleLeader> {
    let scenarios = SECTIONS.iter().flat_map(|section| section.scenarios);
    let named = scenarios.into_iter().find(|scenario| scenario.name == name);
    Cluster::new(named.expect("there is such a scenario"))
}

#[test]
fn replicas_and_clients_are_renamed_together_where_scripts_name_replicas() {
    // Client 0 removes replica 1, and client 1 removes replica 2.
    let symmetries = cluster("one-change-at-a-time").symmetries().expect("it declares a symmetry");
    assert_eq!(symmetries.len(), 2);
    assert_eq!(symmetries[1].replicas, [0, 2, 1].map(ReplicaId));
    assert_eq!(symmetries[1].clients, [1, 0].map(ClientId));
}

#[test]
fn values_are_renamed_where_scripts_differ_by_what_they_write() {
    let symmetries = cluster("shown-entries-are-not-compacted").symmetries().expect("declared");
    assert_eq!(symmetries.len(), 2);
    assert_eq!(symmetries[1].values.len(), 2);
}

#[test]
fn a_symmetry_that_the_scenario_itself_contradicts_is_refused() {
    let declared = |ids: &[u8], clients, environment: Environment| {
        let mut cluster = cluster("majority-elects");
        let symmetry = Symmetry { replicas: ReplicaSet::of(ids), clients };
        cluster.environment = Environment { symmetry, ..environment };
        cluster.symmetries().expect_err("it is none")
    };
    let fault_free = Environment::CALM;
    let one = ReplicaSet::of(&[1]);
    let cases = [
        (declared(&[0, 1], false, fault_free), "no renaming of clients makes up for that"),
        (declared(&[1], true, fault_free), "nothing is interchangeable"),
        (declared(&[1, 3], false, fault_free), "of 3 replicas"),
        (declared(&[1, 2], false, Environment { suspecting: one, ..fault_free }), "who suspects"),
        (declared(&[1, 2], false, Environment { down: one, ..fault_free }), "who is down"),
        (
            declared(
                &[1, 2],
                false,
                Environment { crash_points: CrashPoints::BetweenEffects, ..fault_free },
            ),
            "a crash within a step",
        ),
    ];
    for (said, expected) in cases {
        assert!(said.contains(expected), "{said}");
    }
    let mut first = cluster("majority-down-read");
    first.environment = Environment {
        symmetry: Symmetry { replicas: ReplicaSet::first(3), clients: false },
        ..fault_free
    };
    let said = first.symmetries().expect_err("one of them leads");
    assert!(said.contains("they start differently"), "{said}");
}

#[test]
fn a_refused_symmetry_is_a_finding() {
    let mut cluster = cluster("majority-elects");
    cluster.environment.symmetry.replicas = ReplicaSet::first(2);
    let End::Panicked { message, .. } = nearest(&erased(&cluster), 0).end else {
        panic!("it was not detected");
    };
    assert!(message.contains("declared interchangeable"), "{message}");
}

/// A property that names a replica can have a different value in a renamed state.
#[test]
fn a_property_that_names_a_replica_is_detected() {
    let mut cluster = cluster("majority-elects");
    let names_one: Property<SingleLeader> =
        Property::witness("replica-1-is-down", "", |view| view.replica(ReplicaId(1)).is_none());
    cluster.properties = vec![names_one];
    let End::Panicked { message, trace } =
        searched(&erased(&cluster), SearchOptions::default()).end
    else {
        panic!("it was not detected");
    };
    assert!(message.contains("replica-1-is-down is judged differently"), "{message}");
    assert!(trace.is_some_and(|trace| trace.steps() == 1));
}

/// Environments that name no replica.
fn environments() -> impl Strategy<Value = Environment> {
    let replicas = prop_oneof![
        Just(ReplicaSet::of(&[1, 2])),
        Just(ReplicaSet::of(&[0, 1])),
        Just(ReplicaSet::first(3)),
        Just(ReplicaSet::EMPTY)
    ];
    let clocks = (0..2_u64, prop_oneof![Just(-1), Just(1)]);
    (random::networks(), random::faults(), any::<bool>(), clocks, replicas, any::<bool>()).prop_map(
        |(network, faults, forgets, clocks, replicas, clients)| Environment {
            network,
            faults: FaultBudget { partitions: 0, ..faults },
            forgets,
            clock_skew: clocks.0,
            jump_ticks: clocks.1,
            symmetry: Symmetry { replicas, clients },
            ..Environment::CALM
        },
    )
}

fn clusters(nameless: bool) -> impl Strategy<Value = Cluster<Table>> {
    (tables(), environments(), 0..random::SCRIPTS.len()).prop_map(
        move |(table, environment, script)| {
            let (table, clients) = (Table { nameless, ..table }, random::SCRIPTS[script]);
            cluster_of(table, environment, clients, symmetric_properties())
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: part(100) as u32, max_global_rejects: 20_000, ..ProptestConfig::default() })]

    #[test]
    #[cfg_attr(not(feature = "long-tests"), ignore = "long")]
    fn random_symmetric_protocols_are_explored_as_a_naive_search_explores_them(
        cluster in clusters(true)
    ) {
        prop_assume!(cluster.symmetries().is_ok());
        let expected = silently(|| naive(&cluster, 3_000));
        prop_assume!(expected.is_some());
        prop_assert_eq!(Some(explored(&counting(&erased(&cluster), 1))), expected);
    }
}

/// With so few states all are checked. A wrong symmetry is either reported, or makes no difference.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_wrong_symmetry_is_reported_or_harmless() {
    let mut runner = TestRunner::new(ProptestConfig {
        max_global_rejects: 20_000,
        source_file: Some(file!()),
        ..ProptestConfig::with_cases(200)
    });
    let complaints = Cell::new(0);
    let judged = runner.run(&clusters(false), |cluster| {
        prop_assume!(cluster.symmetries().is_ok());
        let expected = silently(|| naive(&cluster, 500));
        prop_assume!(expected.is_some());
        let found = counting(&erased(&cluster), 1);
        match &found.end {
            End::Panicked { message, .. }
                if message.starts_with("the declared symmetry is none") =>
            {
                complaints.set(complaints.get() + 1);
            }
            _ => prop_assert_eq!(Some(explored(&found)), expected),
        }
        Ok(())
    });
    judged.unwrap_or_else(|failure| panic!("{failure}"));
    assert!(complaints.get() > 5, "only {} symmetries were wrong", complaints.get());
}
