//! Tests of protocols and properties that panic: the result is "panicked" with a trace, never a
//! success.

use crate::support::binary::assert_contains;
use crate::support::fragile::{Fragile, Where, cluster};
use crate::support::supervised::{erased, nearest, searched, supervised};
use holdfast_check::catalog::{find, protocols};
use holdfast_check::command::Limits;
use holdfast_check::explore::{End, Engine, Exploration, SearchOptions, Trace};
use holdfast_check::report::{Format, status, write};
use holdfast_check::scenarios::explore;
use holdfast_check::verdict::{Finding, Judgement, Statement, Status};
use holdfast_cluster::definition::Definition;
use holdfast_models::cluster::{Cluster, Property, Verdict, View, demand};

const ANSWERED: Property<Fragile> =
    Property::witness("a-client-is-answered", "A client is answered.", |view| {
        view.history().acknowledged_updates().next().is_some()
    });

const NONE_COUNTED: Property<Fragile> =
    Property::invariant("nothing-is-counted", "Nothing is counted.", |view| {
        view.running().all(|(_, count)| *count == 0)
    });

const JUDGE_PANICS: Property<Fragile> =
    Property::invariant("judge-breaks", "This cannot be judged after a step.", |view| {
        let counted: u64 = view.running().map(|(_, count)| *count).sum();
        assert!(counted < 2, "the judge breaks at {counted}");
        true
    });

const STEP_JUDGE_PANICS: Property<Fragile> =
    Property::transition("judge-breaks", "This step cannot be judged.", |before, after| {
        let counted = |view: &View<'_, Fragile>| view.running().map(|(_, count)| *count).sum();
        let (earlier, later): (u64, u64) = (counted(before), counted(after));
        assert!(later < 2 || earlier == later, "the judge breaks at {later}");
        true
    });

fn explored(cluster: &Cluster<Fragile>, threads: usize) -> Exploration {
    searched(&erased(cluster), SearchOptions::default().threads(threads))
}

fn judged(cluster: &Cluster<Fragile>, exploration: Exploration) -> Judgement {
    let cluster = erased(cluster);
    let claims = cluster.properties.iter().map(|property| (Statement::of(property), None));
    Judgement::new(exploration, claims)
}

fn panicked(exploration: &Exploration) -> (&str, &Trace) {
    match &exploration.end {
        End::Panicked { message, trace: Some(trace) } => (message, trace),
        other => panic!("no panic, or no trace to it: {other:?}"),
    }
}

#[test]
fn a_plain_invariant_about_steps_fails_instead_of_checking_nothing() {
    let refinement = Property::<Fragile>::refinement(|view| view.every_step(|_| Ok(())));
    let plain =
        Property::invariant("plain", refinement.sentence, |view| view.every_step(|_| Ok(())));
    for properties in [vec![plain], vec![refinement, plain]] {
        let exploration = explored(&cluster(Where::Nowhere, properties), 1);
        let End::Panicked { message, .. } = &exploration.end else {
            panic!("{:?}", exploration.end)
        };
        assert!(message.contains("plain calls `every_step`, but would check no step"), "{message}");
    }
}

#[test]
fn a_second_refinement_checks_steps_too_whatever_its_sentence() {
    let lenient = Property::<Fragile>::refinement(|view| view.every_step(|_| Ok(())));
    let strict = Property::refinement(|view| {
        view.every_step(|step| demand(step.input.is_none(), "stay idle"))
    });
    let strict = Property { name: "strict", sentence: "Every replica stays idle.", ..strict };
    let cluster = cluster(Where::Nowhere, vec![lenient, strict]);
    let judgement = judged(&cluster, explored(&cluster, 1));
    assert!(judgement.judged[1].finding.is_violation());
}

fn headlines(trace: &Trace) -> Vec<&str> {
    trace.story.moments.iter().map(|moment| moment.headline.as_str()).collect()
}

#[test]
fn without_a_fault_nothing_panics() {
    let cluster = cluster(Where::Nowhere, vec![ANSWERED]);
    let exploration = explored(&cluster, 1);
    assert!(matches!(exploration.end, End::Exhausted), "{:?}", exploration.end);
    assert_eq!(judged(&cluster, exploration).status(), Status::Fine);
}

#[test]
fn a_panicking_handler_is_reported_with_the_shortest_trace() {
    // A request arrives twice: the network may duplicate it.
    for (place, steps) in [(Where::SecondRequest, 3), (Where::FirstMessage, 3)] {
        for threads in [1, 2] {
            let cluster = cluster(place, vec![ANSWERED]);
            let exploration = explored(&cluster, threads);
            let (message, trace) = panicked(&exploration);
            assert_eq!(message, place.complaint(), "{threads} threads");
            assert_eq!(trace.steps(), steps, "{:?}", headlines(trace));
            assert_eq!(trace.path.len(), steps + 1);
            let status = judged(&cluster, exploration).status();
            assert_eq!((status, status.exit_code()), (Status::Panicked, 4));
        }
    }
}

#[test]
fn panics_are_found_where_stateright_finds_them() {
    let places = [Where::SecondRequest, Where::FirstMessage, Where::Ignoring];
    let broken_handlers = places.map(|place| cluster(place, vec![ANSWERED]));
    let broken_judges = [JUDGE_PANICS, STEP_JUDGE_PANICS]
        .map(|judge| cluster(Where::Nowhere, vec![ANSWERED, judge]));
    for cluster in broken_handlers.into_iter().chain(broken_judges) {
        let reference = searched(&erased(&cluster), SearchOptions::by(Engine::Stateright));
        let found = explored(&cluster, 1);
        assert_eq!(panicked(&found), panicked(&reference));
        assert_eq!(found.states, reference.states);
        assert_eq!(found.depth, reference.depth);
        assert_eq!(found.traces, reference.traces);
    }
}

#[test]
fn a_replica_that_cannot_start_is_reported_before_the_first_step() {
    let cluster = cluster(Where::Start, vec![ANSWERED]);
    let exploration = explored(&cluster, 1);
    let (message, trace) = panicked(&exploration);
    assert_eq!((message, trace.steps()), (Where::Start.complaint(), 0));
}

#[test]
fn other_properties_are_still_decided_after_a_panic() {
    let cluster = cluster(Where::SecondRequest, vec![ANSWERED, NONE_COUNTED]);
    let judgement = judged(&cluster, explored(&cluster, 1));
    let findings: Vec<_> = judgement.judged.iter().map(|judged| judged.finding).collect();
    assert!(matches!(findings[0], Finding::ReachedIn(3)), "{findings:?}");
    let violated = Finding::Decided(Verdict::Violated { steps: 2 });
    assert_eq!(findings[1], violated, "{findings:?}");
    assert_eq!(judgement.status(), Status::Panicked);
}

#[test]
fn a_panicking_property_is_reported_with_the_shortest_trace() {
    for threads in [1, 2] {
        let cluster = cluster(Where::Nowhere, vec![ANSWERED, JUDGE_PANICS]);
        let exploration = explored(&cluster, threads);
        let (message, trace) = panicked(&exploration);
        assert_contains(message, &["judge-breaks", "the judge breaks at 2"]);
        assert_eq!(trace.steps(), 3, "{threads} threads: {:?}", headlines(trace));
        assert_eq!(judged(&cluster, exploration).status(), Status::Panicked);
    }
}

#[test]
fn a_search_for_the_nearest_reports_a_panic_too() {
    let cluster = cluster(Where::Nowhere, vec![JUDGE_PANICS]);
    let exploration = nearest(&erased(&cluster), 0);
    assert_eq!(panicked(&exploration).1.steps(), 3);
}

#[test]
fn every_report_of_a_panic_says_so() {
    let protocols = protocols();
    let usual = find(&protocols, "asynchronous-failover").expect("the table has it");
    let cluster = cluster(Where::SecondRequest, vec![ANSWERED]);
    let mut entry = usual.with_cluster(erased(&cluster));
    let definition = Definition::<Fragile>::new(usual.protocol, &[], |_, _| panic!("nobody asks"));
    entry.definition = Box::leak(Box::new(definition.erased()));
    entry.claims = vec![(Statement::of(&entry.properties[0]), Verdict::Reached)];
    let outcomes = explore(vec![usual, &entry], &Limits::default(), false);
    assert_eq!(outcomes[0].judgement.status(), Status::Fine, "the other is not touched by it");
    assert_eq!(status(&outcomes).exit_code(), 4);
    let words =
        [(Format::Table, "panicked"), (Format::Json, "panicked"), (Format::Junit, "<error")];
    for (format, word) in words {
        let mut report = Vec::new();
        write(&outcomes, format, &mut report).expect("memory can be written");
        let report = String::from_utf8(report).expect("reports are UTF-8");
        for part in [word, Where::SecondRequest.complaint()] {
            assert!(report.contains(part), "{format:?}: {report}");
        }
    }
}

#[test]
fn a_walk_ends_at_a_panic_with_its_trace() {
    for (place, steps) in
        [(Where::SecondRequest, Some(3)), (Where::Start, Some(0)), (Where::Nowhere, None)]
    {
        let cluster =
            cluster(place, vec![Property::invariant("all-is-well", "All is well.", |_| true)]);
        let walked = supervised(|handle| erased(&cluster).walk(0..200, 50, &[0], handle));
        assert_eq!(walked.panicked.map(|(_, trace)| trace.steps()), steps);
    }
}
