//! Tests that a search ends with a true result, whatever goes wrong on the way.

use std::sync::atomic::{AtomicU8, Ordering};

use holdfast_check::explore::{Cause, End, Engine, Exploration, SearchOptions, Sought};
use holdfast_models::cluster::fault_free::Recovering;
use holdfast_models::cluster::script::{call, client, write};
use holdfast_models::cluster::{
    Ask, Client, Cluster, Directive, Environment, Handled, Property, Stage, View, demand,
};
use holdfast_models::protocol::Purpose;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::tiny::{Event, StepContext, Tiny};
use crate::support::supervised::{cluster_of, erased, searched, supervised};

const ONE_WRITE: &[Client] = &[client(&[write("x", "1", 0)])];
const ONCE: Environment = Environment::CALM.arriving_once();
const EMPTY: Property<Tiny> =
    Property::invariant("empty", "", |view| view.running().all(|(_, log)| log.is_empty()));

fn cluster(
    handler: fn(&mut StepContext<'_>, Event),
    environment: Environment,
    properties: &[Property<Tiny>],
) -> Cluster<Tiny> {
    let protocol = Tiny { handler, is_buggy: true, has_notices: false };
    cluster_of(protocol, environment, ONE_WRITE, properties.to_vec())
}

/// The results of Holdfast's search and of Stateright's.
fn both(cluster: &Cluster<Tiny>) -> [Exploration; 2] {
    [
        searched(&erased(cluster), SearchOptions::default()),
        searched(&erased(cluster), SearchOptions::by(Engine::Stateright)),
    ]
}

#[track_caller]
fn assert_fails_with(cluster: &Cluster<Tiny>, words: &str) {
    for Exploration { end, .. } in both(cluster) {
        assert!(
            matches!(&end, End::Panicked { message, .. } if message.contains(words)),
            "{end:?}"
        );
    }
}

#[track_caller]
fn assert_violates(cluster: &Cluster<Tiny>, expected: &[bool]) {
    for Exploration { end, traces, .. } in both(cluster) {
        assert!(matches!(end, End::Exhausted), "{end:?}");
        assert_eq!(Vec::from_iter(traces.iter().map(Option::is_some)), expected);
    }
}

/// Answers each write, and keeps it only in memory.
fn remember(step: &mut StepContext<'_>, event: Event) {
    if let Event::Write(write) = event {
        step.add(write);
        step.answer(write);
    }
}

#[test]
fn a_violation_that_cannot_be_repeated_is_an_error() {
    static BOOTS: AtomicU8 = AtomicU8::new(0);
    let draws = |step: &mut StepContext<'_>, _| _ = step.add(BOOTS.fetch_add(1, Ordering::Relaxed));
    let idle = Cluster { clients: &[], ..cluster(draws, ONCE, &[EMPTY]) };
    assert!(idle.problem_at_start().is_some_and(|it| it.contains("not deterministic")));
    let found = searched(&erased(&idle), SearchOptions::default());
    assert!(
        matches!(found.end, End::Panicked { message, .. } if message.contains("not deterministic"))
    );
}

#[test]
fn a_failed_preparation_is_an_error() {
    const PREPARED: &[Client] =
        &[client(&[call(&Directive::Prepare(&[Stage::Succeed(Ask::Write("x", "1"), 0)]), 0)])];
    let prepared = |handler| Cluster { clients: PREPARED, ..cluster(handler, ONCE, &[EMPTY]) };
    assert_fails_with(&prepared(|_, _| {}), "preparation does not succeed");
    assert_violates(&prepared(remember), &[true]);
}

fn sends_nothing(step: &Handled<'_, Tiny>) -> Result<(), String> {
    demand(step.sent.len() < 2, "send at most one message")
}

#[test]
fn a_rejected_step_is_reported_although_it_changes_nothing() {
    // The two datagrams of the request are already in flight.
    let repeats = |step: &mut StepContext<'_>, event| match event {
        Event::Start { .. } => step.send(1),
        Event::Write(_) => (0..2).for_each(|_| step.send(1)),
        _ => {}
    };
    let alone = Property::refinement(|view| view.every_step(sends_nothing));
    let first_of_two =
        Property::refinement(|view| view.every_step(sends_nothing) & view.every_step(|_| Ok(())));
    let either =
        Property::refinement(|view| view.every_step(sends_nothing) || view.every_step(|_| Ok(())));
    for (property, is_violated) in [(alone, true), (first_of_two, true), (either, false)] {
        assert_violates(&cluster(repeats, Environment::CALM, &[property]), &[is_violated]);
    }
}

#[test]
fn a_transition_property_cannot_pass_by_checking_no_step() {
    let rule = Property::transition("rule", "", |_, after| after.every_step(sends_nothing));
    assert_fails_with(&cluster(remember, ONCE, &[rule]), "would check no step");
}

impl Recovering for Tiny {
    fn suffice(_: &View<'_, Self>, _: ReplicaSet) -> bool {
        true
    }

    fn suspects_rightly(_: &View<'_, Self>, _: ReplicaId, _: Purpose, _: ReplicaSet) -> bool {
        false
    }

    fn has_recovered(view: &View<'_, Self>) -> bool {
        let is_empty = view.replica(ReplicaId(0)).is_some_and(Vec::is_empty);
        !is_empty || view.history().acknowledged_updates().next().is_none()
    }
}

#[test]
fn the_result_of_a_calm_period_is_not_reused_for_another_history() {
    // After a lost request, the replicas are in the same states as after a crash.
    let faults = ONCE.with_crashes(1).with_losses(1);
    assert_violates(&cluster(remember, faults, &[Property::REPLICAS_RECOVER]), &[true]);
}

#[test]
fn properties_may_share_a_name() {
    let always = Property::invariant("empty", "", |_| true);
    assert_violates(&cluster(remember, ONCE, &[always, EMPTY]), &[false, true]);
}

#[test]
fn a_search_that_ends_early_finds_the_same_with_any_number_of_threads() {
    // The sixth level has 6^6 states. The violation is its first, and the panic its 6,481st.
    let notes_writes = |step: &mut StepContext<'_>, event| {
        if let Event::Message(digit) = event {
            step.log.push(digit);
            assert_ne!(*step.log, [0, 5, 0, 0, 0, 0], "a bug");
        } else if step.is_first {
            (0..6).for_each(|digit| step.send(digit));
        }
    };
    let zeros = Property::invariant("zeros", "", |view: &View<'_, Tiny>| {
        view.running().all(|(_, log)| *log != [0; 6])
    });
    let digits = Cluster { clients: &[], ..cluster(notes_writes, Environment::CALM, &[zeros]) };
    let [one, two] = [1, 2].map(|threads| {
        let found = supervised(|handle| {
            erased(&digits).explore(
                &Sought::Nearest(vec![0]),
                SearchOptions::default().threads(threads),
                handle,
            )
        });
        (found.states, matches!(found.end, End::Satisfied))
    });
    assert_eq!(one, two);
}

#[test]
fn an_error_of_the_disk_is_reported_after_a_time_limit() {
    let cause = supervised(|handle| {
        handle.stop(Cause::Time);
        handle.stop(Cause::Disk("the disk is full".to_owned()));
        handle.cause()
    });
    assert_eq!(cause, Some(Cause::Disk("out of time, and the disk is full".to_owned())));
}
