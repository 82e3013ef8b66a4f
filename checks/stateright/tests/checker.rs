//! Compares the search with Stateright's own checkers, and tests its limits and refusals.

mod models {
    pub(crate) mod counter;
    pub(crate) mod election;
    pub(crate) mod random;
}

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use holdfast_stateright::{Holdfast, Reads};
use models::counter::{Counter, counters};
use models::election::{ONE_LEADER, election};
use models::random::{Drawn, DrawnModel, PROPERTIES, drawn};
use proptest::test_runner::{Config, TestRunner};
use stateright::report::WriteReporter;
use stateright::{Checker, Expectation, Model};

fn with_properties(drawn: Drawn, is_kept: impl Fn(&str) -> bool) -> DrawnModel {
    let kept = PROPERTIES.into_iter().filter(|(_, name, _)| is_kept(name));
    kept.fold(drawn.model(), |model, (expectation, name, condition)| {
        model.property(expectation, name, condition)
    })
}

fn counts<M: Model>(checker: &impl Checker<M>) -> [usize; 3] {
    [checker.unique_state_count(), checker.state_count(), checker.max_depth()]
}

/// The number of steps of each discovery.
fn lengths(checker: &impl Checker<DrawnModel>) -> BTreeMap<&'static str, usize> {
    checker
        .discoveries()
        .into_iter()
        .map(|(name, path)| (name, path.into_actions().len()))
        .collect()
}

/// The message with which `work` panics.
fn refusal<T>(work: impl FnOnce() -> T) -> String {
    let payload = catch_unwind(AssertUnwindSafe(work)).err().expect("it panics");
    holdfast_search::silence::message(&*payload)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn random_models_have_the_counts_and_the_shortest_discoveries_of_stateright() {
    let exercised = RefCell::new(BTreeSet::new());
    let compare = |drawn: Drawn| {
        let all = || with_properties(drawn, |_| true);
        let search = |depth| all().holdfast().target_max_depth(depth).spawn().join();
        // The greatest depth that Stateright reaches soon.
        let depth = (3..40).find(|it| search(*it).unique_state_count() > 300).unwrap_or(0);
        let (own, theirs) =
            (search(depth), all().checker().target_max_depth(depth).spawn_bfs().join());
        assert_eq!(counts(&own), counts(&theirs));
        // Stateright replaces a discovery by later ones, unless it has no other property to look
        // for.
        let alone =
            |name| with_properties(drawn, |it| it == name).checker().target_max_depth(depth);
        let shortest =
            theirs.discoveries().into_keys().flat_map(|it| lengths(&alone(it).spawn_bfs().join()));
        assert_eq!(lengths(&own), shortest.collect());
        let hinted =
            all().holdfast().reads("history", Reads::History).reads("actors", Reads::Actors);
        let hinted = hinted.reads("true", Reads::Nothing).target_max_depth(depth).spawn().join();
        assert_eq!((counts(&hinted), hinted.discoveries()), (counts(&own), own.discoveries()));
        let mut exercised = exercised.borrow_mut();
        if depth == 0 && own.unique_state_count() > 20 {
            own.assert_no_discovery("true");
            assert_eq!(counts(&own)[..2], counts(&all().checker().spawn_dfs().join())[..2]);
            exercised.insert(format!("complete on network {}", drawn.network));
        }
        let actions = own.discoveries().into_values().flat_map(|it| it.into_actions());
        exercised.extend(actions.map(|it| format!("{it:?}").split(['(', ' ']).take(1).collect()));
        Ok(())
    };
    TestRunner::new(Config { failure_persistence: None, ..Config::with_cases(200) })
        .run(&drawn(), compare)
        .expect("they agree");
    // Six kinds of actions, and three networks.
    assert_eq!(exercised.borrow().len(), 9, "{exercised:?}");
}

#[test]
fn threads_change_no_count_and_no_discovery() {
    let [one, three] = [1, 3].map(|threads| {
        let model = election(3, 2, false).property(Expectation::Always, "true", |_, _| true);
        model.holdfast().threads(threads).target_max_depth(10).spawn().join()
    });
    assert!(one.unique_state_count() > 10_000 && one.discovery(ONE_LEADER).is_some(), "{one:?}");
    assert_eq!((counts(&one), one.discoveries()), (counts(&three), three.discoveries()));
}

#[test]
fn the_assertions_and_the_report_of_stateright_work() {
    let mut report = Vec::new();
    let checker =
        election(3, 1, false).spawn_holdfast().report(&mut WriteReporter::new(&mut report));
    let path = checker.assert_any_discovery(ONE_LEADER);
    assert!(String::from_utf8_lossy(&report).contains(&path.encode(checker.model())));
    checker.assert_discovery(ONE_LEADER, path.into_actions());
    assert!(refusal(|| checker.assert_properties()).contains("counterexample"));
    assert!(refusal(|| checker.assert_no_discovery("a typo")).contains("has no property"));
    election(3, 1, true).spawn_holdfast().assert_properties();
}

#[test]
fn a_truncated_search_lets_no_assertion_pass() {
    let endless = || election(5, 200, true).holdfast();
    for (options, why) in [
        (endless().timeout(Duration::ZERO), "out of time"),
        (endless().max_memory(1), "out of memory"),
    ] {
        let checker = options.spawn().join();
        assert!(checker.is_done() && checker.discoveries().is_empty());
        let said = refusal(|| checker.assert_properties());
        assert!(said.contains("truncated") && said.contains(why), "{said}");
    }
}

#[test]
fn a_field_that_only_the_hash_sees_counts_within_the_depth() {
    let model = || {
        counters(1, Counter { up_to: 5_000, panics: false }).property(
            Expectation::Always,
            "small",
            |_, it| it.actor_states[0].0 < 5_000,
        )
    };
    model().spawn_holdfast().assert_any_discovery("small");
    model().holdfast().target_max_depth(10).spawn().assert_properties();
}

#[test]
fn a_handler_may_panic_after_the_last_example() {
    let model = counters(1, Counter { up_to: 1_400, panics: true }).property(
        Expectation::Sometimes,
        "one",
        |_, it| it.actor_states[0].0 == 1,
    );
    assert!(refusal(|| model.spawn_holdfast().join()).starts_with("counted too far"));
}

#[test]
fn a_wrong_hint_is_found_although_it_matters_in_one_state_or_in_none() {
    let model = || counters(3, Counter { up_to: 29, panics: false });
    for model in [
        model().property(Expectation::Always, "p", |_, it| {
            it.actor_states.iter().map(|it| it.0).ne([20, 11, 25])
        }),
        model().property(Expectation::Always, "p", |_, it| it.actor_states[0].0 < 99),
    ] {
        let said = refusal(|| model.holdfast().reads("p", Reads::History).spawn().join());
        assert!(said.contains("\"p\" is wrong"), "{said}");
    }
}

#[test]
fn a_wrong_hint_is_named() {
    let options = || election(3, 1, false).holdfast();
    let said = refusal(|| options().reads(ONE_LEADER, Reads::History).spawn().join());
    assert!(
        said.starts_with(&format!("the hint Reads::History for \"{ONE_LEADER}\" is wrong")),
        "{said}"
    );
    let said = refusal(|| options().boundary_reads(Reads::Nothing).spawn().join());
    assert!(said.contains("\"within_boundary\" is wrong"), "{said}");
}

#[test]
fn a_panic_of_the_model_is_reported_with_its_path() {
    let model = election(3, 1, true).property(Expectation::Always, "quiet", |_, state| {
        assert!(state.network.len() < 3, "too many messages");
        true
    });
    let said = refusal(|| model.spawn_holdfast().report(&mut WriteReporter::new(&mut Vec::new())));
    assert!(
        said.starts_with("too many messages") && said.contains("Path[1]:\n- Timeout"),
        "{said}"
    );
}

#[test]
fn what_is_not_supported_is_refused_by_name() {
    let eventually = election(3, 1, true).property(Expectation::Eventually, "elects", |_, _| true);
    assert!(
        refusal(|| eventually.spawn_holdfast())
            .contains("`Expectation::Eventually`: check \"elects\"")
    );
    assert!(refusal(|| election(3, 1, true).holdfast().symmetry()).contains("`symmetry`"));
    assert!(refusal(|| election(16, 1, true).spawn_holdfast()).contains("15 actors"));
    assert_eq!(election(15, 0, true).spawn_holdfast().join().unique_state_count(), 16);
    let with = |count: usize| {
        let names = (1..count).map(|it| &*it.to_string().leak());
        names.fold(election(1, 0, true), |model, name| {
            model.property(Expectation::Always, name, |_, _| true)
        })
    };
    with(31).spawn_holdfast().assert_properties();
    assert!(refusal(|| with(32).spawn_holdfast()).contains("31 properties"));
}
