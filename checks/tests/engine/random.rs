//! Tests of random protocols in random environments, against a naive search.

use std::collections::HashSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_models::cluster::script::{
    add, call, client, client_with_token, write, write_anywhere,
};
use holdfast_models::cluster::{
    Ask, Client, Cluster, CrashPoints, Directive, Environment, FaultBudget, Handled, Heard, Links,
    NetworkKind, Property, Stability, Stage, Step, demand, then,
};
use holdfast_models::consistency::Guarantee;
use holdfast_models::protocol::Protocol;
use holdfast_models::vocabulary::{Operation, ReplicaId, ReplicaSet};
use proptest::prelude::*;
use rustc_hash::FxBuildHasher;

use super::table::{Table, tables};
use crate::support::sample::part;
use crate::support::supervised::{cluster_of, counting, erased, searched};
use holdfast_check::explore::{End, Engine, Exploration, SearchOptions, silently};

/// Properties with few, many, and conditional dependencies.
fn properties() -> Vec<Property<Table>> {
    vec![
        Property::invariant("not-all-at-two", "", |view| {
            view.running().any(|(_, replica)| *replica != 2)
        }),
        Property::invariant("rest-is-at-one", "", |view| {
            !view.clients_are_done()
                || !view.is_quiescent()
                || view.replica(ReplicaId(0)) == Some(&1)
        }),
        Property::invariant("what-is-acknowledged-is-on-disk", "", |view| {
            view.history().acknowledged_updates().next().is_none()
                || view.ids().any(|id| view.disk(id).synced.is_some())
        }),
        Property::invariant("no-two-at-three", "", |view| {
            view.every_two_running(|one, other| one + other != 6)
        }),
        Property::invariant("none-is-ahead-of-its-disk", "", |view| {
            view.every_running(|view, id, it| {
                view.disk(id).synced.as_deref() != Some(&3) || *it != 0
            })
        }),
        Property::transition("none-rests-at-two", "", |_, after| {
            after.running().all(|(_, replica)| *replica != 2) || !after.is_quiescent()
        }),
        Property::witness("one-at-three", "", |view| {
            view.running().any(|(_, replica)| *replica == 3)
        }),
        Property::witness("all-is-quiet", "", |view| view.is_quiescent()),
        Property::transition("none-goes-from-three-to-one", "", |before, after| {
            before.ids().all(|id| before.replica(id) != Some(&3) || after.replica(id) != Some(&1))
        }),
        Property::transition("nothing-is-acknowledged-at-one", "", |before, after| {
            let acknowledged = after.history().acknowledged_updates().count();
            before.replica(ReplicaId(0)) != Some(&1)
                || before.history().acknowledged_updates().count() == acknowledged
        }),
        Property::guarantee(Guarantee::Linearizable),
        Property::OBSOLETE_MESSAGES_ARE_IGNORED,
    ]
}

/// The properties that name no replica.
pub(crate) fn symmetric_properties() -> Vec<Property<Table>> {
    let names_one = ["rest-is-at-one", "nothing-is-acknowledged-at-one"];
    properties().into_iter().filter(|property| !names_one.contains(&property.name)).collect()
}

pub(crate) const SCRIPTS: [&[Client]; 4] = [
    &[client(&[write_anywhere("x", "1")])],
    &[
        client_with_token(&[write("x", "1", 0), Step::Tell(1)]),
        client_with_token(&[Step::HearFrom(0), write("x", "2", 1)]),
    ],
    &[client(&[write_anywhere("x", "1")]), client(&[add("y", 1, 1)])],
    &[client(&[write_anywhere("x", "1")]), client(&[write_anywhere("x", "2")])],
];

/// The scripts that name replicas or clients, and so allow no symmetry.
const ASYMMETRIC_SCRIPTS: [&[Client]; 2] = [
    &[client(&[write("x", "1", 0), then!(second_write, 1)])],
    &[client(&[call(&Directive::Prepare(PREPARATION), 0), write("x", "1", 1)])],
];

const PREPARATION: &[Stage] =
    &[Stage::Delay(0, 1), Stage::Send(Ask::Write("x", "0"), 0), Stage::Copy(1), Stage::Wait(1)];

fn second_write(heard: Heard<'_>) -> Option<Operation> {
    (heard.outcomes().count() == 1).then(|| Ask::Write("x", "2").operation())
}

fn syncs_at_two(step: &Handled<'_, Table>) -> Result<(), String> {
    let disk = &step.after.disk;
    demand(step.replicas() != Some((&2, &2)) || disk.synced == disk.written, "sync")
}

const REFINEMENTS: [Property<Table>; 2] = [
    Property::refinement(|view| view.every_step(syncs_at_two)),
    Property::right_steps(|view| view.every_step(syncs_at_two)),
];

pub(crate) fn faults() -> impl Strategy<Value = FaultBudget> {
    // Few faults, so that most state spaces stay small.
    prop::collection::vec((0..13_usize, 1..3_u8), 0..3).prop_map(|faults| {
        let mut budget = FaultBudget::NONE;
        for (kind, count) in faults {
            let of_kind = [
                &mut budget.crashes,
                &mut budget.unclean_crashes,
                &mut budget.amnesias,
                &mut budget.suspicions,
                &mut budget.repeats,
                &mut budget.ticks,
                &mut budget.losses,
                &mut budget.partitions,
                &mut budget.retries,
                &mut budget.give_ups,
                &mut budget.permanent_crashes,
                &mut budget.clock_jumps,
                &mut budget.forgets,
            ];
            // Only due steps may be unlimited: repetitions and retries.
            let unlimited = (kind == 4 || kind == 8) && count == 2;
            *of_kind.into_iter().nth(kind).expect("one of thirteen") =
                if unlimited { FaultBudget::UNLIMITED } else { count };
        }
        budget
    })
}

pub(crate) fn networks() -> impl Strategy<Value = NetworkKind> {
    prop_oneof![Just(NetworkKind::Datagram), Just(NetworkKind::AtMostOnce), Just(NetworkKind::Fifo)]
}

fn environments() -> impl Strategy<Value = Environment> {
    let crash_points =
        prop_oneof![Just(CrashPoints::BetweenSteps), Just(CrashPoints::BetweenEffects)];
    let links = || prop_oneof![Just(Links::NONE), Just(Links::of(&[(0, 1)]))];
    let few = || prop_oneof![3 => Just(ReplicaSet::EMPTY), 1 => Just(ReplicaSet::of(&[1]))];
    let clocks = (0..2_u64, prop_oneof![Just(-1), Just(1)]);
    let stable = (0..3_u8, 0..3_u8, prop::bool::weighted(0.3))
        .prop_map(|(ticks, timeouts, is_hasty)| Stability { ticks, timeouts, is_hasty });
    let stability = prop_oneof![2 => Just(Stability::NONE), 1 => stable];
    let (flags, replicas) = (any::<[bool; 2]>(), (few(), few()));
    (networks(), faults(), crash_points, flags, clocks, links(), replicas, stability).prop_map(
        |(network, faults, crash_points, flags, clocks, cut, (down, spared), stability)| {
            Environment {
                network,
                faults,
                crash_points,
                forgets: flags[0],
                unnoticed: flags[1],
                clock_skew: clocks.0,
                jump_ticks: clocks.1,
                cut,
                down,
                spared,
                partition: Links::of(&[(0, 1), (1, 0)]),
                stability,
                ..Environment::CALM
            }
        },
    )
}

pub(crate) fn clusters() -> impl Strategy<Value = Cluster<Table>> {
    let scripts = prop::sample::select([&SCRIPTS[..], &ASYMMETRIC_SCRIPTS].concat());
    (tables(), environments(), scripts, 0..2 * REFINEMENTS.len()).prop_map(
        |(protocol, environment, clients, refinement)| {
            let mut properties = properties();
            properties.extend(REFINEMENTS.get(refinement).copied());
            cluster_of(protocol, environment, clients, properties)
        },
    )
}

/// The result of a search.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Explored {
    pub(crate) states: usize,
    pub(crate) depth: usize,
    generated: usize,
    /// For each property, the depth of its violation or witness.
    pub(crate) found: Vec<Option<usize>>,
    /// The depth of a panic.
    panicked: Option<usize>,
}

/// A search that stores and compares whole states. `None` if there are more than `limit`.
pub(crate) fn naive<P: Protocol>(cluster: &Cluster<P>, limit: usize) -> Option<Explored> {
    let first = Arc::new(cluster.initial_state());
    let mut seen = HashSet::with_hasher(FxBuildHasher);
    seen.insert(first.clone());
    // In order of their depth.
    let mut states = vec![(first, 0)];
    let (mut at, mut generated) = (0, 0);
    while let Some((state, depth)) = states.get(at).cloned() {
        at += 1;
        if state.panicked.is_some() {
            continue;
        }
        let mut actions = Vec::new();
        cluster.actions(&state, &mut actions);
        for next in actions.iter().filter_map(|action| cluster.next_state(&state, action)) {
            generated += 1;
            let next = Arc::new(next);
            if seen.insert(next.clone()) {
                states.push((next, depth + 1));
            }
        }
        if states.len() > limit {
            return None;
        }
    }
    let sound = || states.iter().filter(|(state, _)| state.panicked.is_none());
    let found = cluster.properties.iter().enumerate().map(|(index, property)| {
        let is_found = |state| cluster.judge(index, state) == property.is_witness();
        sound().find(|(state, _)| is_found(state)).map(|(_, depth)| *depth)
    });
    Some(Explored {
        states: states.len(),
        depth: states.last().map_or(0, |(_, depth)| *depth),
        generated,
        found: found.collect(),
        panicked: states
            .iter()
            .find(|(state, _)| state.panicked.is_some())
            .map(|(_, depth)| *depth),
    })
}

fn by_engine(cluster: &Cluster<Table>) -> Explored {
    explored(&counting(&erased(cluster), 1))
}

/// The result of Stateright, which counts the initial state as a step.
fn by_stateright(cluster: &Cluster<Table>) -> Explored {
    let explored = explored(&searched(&erased(cluster), SearchOptions::by(Engine::Stateright)));
    Explored { generated: explored.generated - 1, ..explored }
}

/// Removes the finding that a dropped message matters later. No single state shows that, so other
/// searches do not find it.
pub(crate) fn of_states_only(mut found: Exploration) -> Exploration {
    for trace in &mut found.traces {
        trace.take_if(|it| {
            it.violation.as_ref().is_some_and(|it| it.what.contains("in a later state"))
        });
    }
    found
}

pub(crate) fn explored(explored: &Exploration) -> Explored {
    let explored = of_states_only(explored.clone());
    let panicked = match &explored.end {
        End::Exhausted => None,
        End::Panicked { trace: Some(trace), .. } => Some(trace.path.len() - 1),
        end => panic!("the search ends as {end:?}"),
    };
    let traces = explored.traces.iter();
    Explored {
        states: explored.states,
        depth: explored.depth.expect("one thread counts levels"),
        generated: explored.generated.expect("both count steps"),
        found: traces.map(|trace| trace.as_ref().map(|trace| trace.path.len() - 1)).collect(),
        panicked,
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: part(120) as u32, max_global_rejects: 3_000, ..ProptestConfig::default() })]

    #[test]
    fn random_protocols_are_explored_as_a_naive_search_explores_them(cluster in clusters()) {
        // Handlers panic here, which would clutter the output.
        let expected = silently(|| catch_unwind(AssertUnwindSafe(|| naive(&cluster, 3_000))));
        let expected = expected.expect("the cluster turns panics into states");
        prop_assume!(expected.is_some());
        let found = by_engine(&cluster);
        prop_assert_eq!(&by_stateright(&cluster), &found);
        prop_assert_eq!(Some(found), expected);
    }

    #[test]
    fn leaving_out_what_crashes_lose_changes_no_verdict(mut cluster in clusters(), kept: u16) {
        cluster.environment.faults.crashes = 1;
        let mut bits = (0..).map(|at| kept >> at & 1 == 1);
        cluster.properties.retain(|_| bits.next() == Some(true));
        let expected = silently(|| naive(&cluster, 3_000));
        prop_assume!(expected.is_some());
        let found = explored(&searched(&erased(&cluster), SearchOptions::default()));
        prop_assert_eq!(Some(found.found), expected.map(|it| it.found));
    }
}
