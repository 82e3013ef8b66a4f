//! Tests of liveness: graphs with known results, and random ones against a naive checker.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_models::cluster::{Action, Cluster, Judge, Narrate, Property, State};
use holdfast_models::protocol::Protocol;
use proptest::prelude::*;

use super::graph::{Graph, RECOVERS, SETTLES, graphs};
use super::random::clusters;
use super::table::Table;
use crate::support::sample::part;
use crate::support::supervised::{erased, searched, supervised};
use holdfast_check::explore::{
    AnyCluster, Cause, End, Exploration, SearchOptions, Sought, Then, Trace, silently,
};
use holdfast_check::report::steps;
use holdfast_check::verdict::{Finding, Kind};

fn explored(cluster: &AnyCluster, threads: usize) -> Exploration {
    searched(cluster, SearchOptions::default().threads(threads))
}

/// The violation in a graph without faults: the length of the path to it, and its continuation.
fn found(property: Property<Graph>, good: &[u8], edges: &[&[u8]]) -> Option<(usize, Then)> {
    found_with_faults(property, good, edges, 0)
}

/// Like [`found`], but treats the last `faults` labels as faults.
fn found_with_faults(
    property: Property<Graph>,
    good: &[u8],
    edges: &[&[u8]],
    faults: usize,
) -> Option<(usize, Then)> {
    let graph = Graph {
        due: (edges[0].len() - faults) as u8,
        edges: edges.iter().map(|edges| edges.to_vec()).collect(),
        good: good.iter().fold(0, |good, node| good | 1 << node),
    };
    let exploration = explored(&erased(&graph.cluster(vec![property])), 1);
    assert!(matches!(exploration.end, End::Exhausted), "{:?}", exploration.end);
    exploration.traces[0].as_ref().map(|trace| (trace.steps(), trace.then))
}

#[test]
fn a_cycle_with_a_bad_node_is_a_violation() {
    assert_eq!(found(SETTLES, &[1], &[&[1], &[0]]), Some((0, Then::Again(2))));
    assert_eq!(found(SETTLES, &[0, 2], &[&[1], &[2], &[3], &[1]]), Some((1, Then::Again(3))));
    assert_eq!(found(SETTLES, &[1, 2], &[&[1], &[2], &[1]]), None);
}

#[test]
fn a_cycle_that_a_due_action_always_leaves_is_unfair() {
    let leave_from_both: [&[u8]; 3] = [&[1, 2], &[0, 2], &[2, 2]];
    assert_eq!(found(SETTLES, &[2], &leave_from_both), None);
    // At node 1 the second action is impossible, so a fair run need not take it.
    let leave_from_one: [&[u8]; 3] = [&[1, 2], &[0, 1], &[2, 2]];
    assert_eq!(found(SETTLES, &[2], &leave_from_one), Some((0, Then::Again(2))));
    // The action is possible everywhere, but need not leave the cycle.
    let stay_by_it: [&[u8]; 3] = [&[1, 2], &[0, 0], &[2, 2]];
    assert_eq!(found(SETTLES, &[2], &stay_by_it), Some((0, Then::Again(2))));
}

#[test]
fn a_bad_dead_end_is_a_violation() {
    assert_eq!(found(SETTLES, &[0], &[&[1], &[1]]), Some((1, Then::Nothing)));
    assert_eq!(found(RECOVERS, &[0], &[&[1], &[1]]), Some((1, Then::NoWay)));
    assert_eq!(found(SETTLES, &[1], &[&[1], &[1]]), None);
}

#[test]
fn a_good_node_that_is_left_and_reached_again_is_recoverable_but_not_eventual() {
    let around: [&[u8]; 3] = [&[1], &[2], &[0]];
    assert_eq!(found(RECOVERS, &[1], &around), None);
    assert_eq!(found(SETTLES, &[1], &around), Some((0, Then::Again(3))));
}

#[test]
fn faults_can_cause_a_violation_and_never_prevent_one() {
    // Only a fault reaches the good node.
    let needs_a_fault: [&[u8]; 2] = [&[0, 1], &[1, 1]];
    assert_eq!(found_with_faults(SETTLES, &[1], &needs_a_fault, 1), Some((0, Then::Nothing)));
    assert_eq!(found_with_faults(RECOVERS, &[1], &needs_a_fault, 1), Some((0, Then::NoWay)));
    // Only a fault leaves it.
    let strays: [&[u8]; 2] = [&[0, 1], &[1, 1]];
    assert_eq!(found_with_faults(SETTLES, &[0], &strays, 1), Some((1, Then::Nothing)));
    // A cycle that needs faults ends when they are used up.
    let needs_many: [&[u8]; 2] = [&[0, 1], &[0, 1]];
    assert_eq!(found_with_faults(SETTLES, &[0], &needs_many, 1), None);
}

#[test]
fn a_retraced_path_shows_a_violation_only_if_its_cycle_is_fair() {
    let followed = |edges: Vec<Vec<u8>>, path: &[usize]| {
        let cluster = Graph { edges, due: 2, good: 0b100 }.cluster(vec![SETTLES]);
        erased(&cluster).retrace(path, 0).map(|trace| trace.then)
    };
    let leave_from_one = vec![vec![1, 2], vec![0, 1], vec![2, 2]];
    assert_eq!(followed(leave_from_one.clone(), &[0, 0, 0]), Some(Then::Again(2)));
    assert_eq!(followed(leave_from_one, &[0, 0]), None);
    let leave_from_both = vec![vec![1, 2], vec![0, 2], vec![2, 2]];
    assert_eq!(followed(leave_from_both, &[0, 0, 0]), None);
}

#[test]
fn traces_separate_the_cycle_from_the_path_to_it() {
    let told = |edges: Vec<Vec<u8>>, good| {
        let cluster = Graph { edges, due: 1, good }.cluster(vec![SETTLES]);
        let exploration = explored(&erased(&cluster), 1);
        let trace = exploration.traces[0].as_ref().expect("it is violated");
        (steps(trace), trace.story.mermaid(None))
    };
    let (around, drawn) = told(vec![vec![1], vec![2], vec![1]], 0b011);
    let lines: Vec<_> = around.lines().filter(|line| !line.contains("is at")).collect();
    assert_eq!(
        lines,
        [
            "  1. Replica 0 follows 0.",
            "  and then for ever:",
            "  2. Replica 0 follows 0.",
            "  3. Replica 0 follows 0.",
        ]
    );
    let (before, repeated) = drawn.split_once("    loop for ever\n").expect("a loop is drawn");
    assert_eq!((before.matches("follows").count(), repeated.matches("follows").count()), (1, 2));
    assert!(repeated.ends_with("    end\n"), "{drawn}");
    let (stopped, drawn) = told(vec![vec![1], vec![1]], 0b001);
    assert!(stopped.ends_with("  and then nothing more happens\n"), "{stopped}");
    assert!(!drawn.contains("loop"), "{drawn}");
}

#[test]
fn a_search_that_was_stopped_decides_nothing() {
    let graph = Graph { edges: vec![vec![1], vec![0]], due: 1, good: 0 };
    let cluster = graph.cluster(vec![SETTLES, RECOVERS]);
    let exploration = supervised(|handle| {
        handle.stop(Cause::Interrupted);
        erased(&cluster).explore(&Sought::Everything, SearchOptions::default(), handle)
    });
    assert!(matches!(exploration.end, End::Truncated(Cause::Interrupted)));
    for trace in &exploration.traces {
        let finding = Finding::new(Kind::Liveness, trace.as_ref(), &exploration.end);
        assert_eq!(finding, Finding::Undecided);
    }
}

/// The complete state graph of a cluster.
struct Explicit<P: Protocol> {
    states: Vec<State<P>>,
    /// The depth of each state.
    depths: Vec<usize>,
    /// The due steps of each state, with their targets.
    due: Vec<Vec<(Action<P>, usize)>>,
    /// Reachability by due steps.
    reaches: Vec<Vec<bool>>,
}

impl<P: Protocol> Explicit<P> {
    /// The graph, or `None` if there are more states than `limit`.
    fn new(cluster: &Cluster<P>, limit: usize) -> Option<Self> {
        let first = cluster.initial_state();
        let mut numbers = HashMap::from([(first.clone(), 0)]);
        let (mut states, mut depths, mut due) = (vec![first], vec![0], Vec::new());
        while due.len() < states.len() {
            let (at, state) = (due.len(), states[due.len()].clone());
            let mut actions = Vec::new();
            cluster.actions(&state, &mut actions);
            let mut steps = Vec::new();
            for action in actions {
                let Some(next) = cluster.next_state(&state, &action) else { continue };
                let number = *numbers.entry(next.clone()).or_insert_with(|| {
                    states.push(next);
                    depths.push(depths[at] + 1);
                    states.len() - 1
                });
                if cluster.is_due(&state, &action) {
                    steps.push((action, number));
                }
            }
            due.push(steps);
            if states.len() > limit {
                return None;
            }
        }
        let mut reaches = vec![vec![false; states.len()]; states.len()];
        for (first, reached) in reaches.iter_mut().enumerate() {
            let mut open = vec![first];
            while let Some(state) = open.pop() {
                if !std::mem::replace(&mut reached[state], true) {
                    open.extend(due[state].iter().map(|(_, next)| *next));
                }
            }
        }
        Some(Self { states, depths, due, reaches })
    }

    /// The depth of the nearest state from which `property` need not come true.
    fn violated(&self, cluster: &Cluster<P>, property: usize) -> Option<usize> {
        let is_good = |state: usize| {
            self.states[state].panicked.is_some() || cluster.judge(property, &self.states[state])
        };
        let all = 0..self.states.len();
        let together =
            |one: usize, other: usize| self.reaches[one][other] && self.reaches[other][one];
        let is_bad = |state: usize| match cluster.properties[property].judge {
            Judge::Recoverable(_) => {
                all.clone().all(|other| !self.reaches[state][other] || !is_good(other))
            }
            Judge::Eventually(_) => {
                let members: Vec<_> = all.clone().filter(|other| together(state, *other)).collect();
                members.iter().any(|member| !is_good(*member)) && self.is_fair(&members)
            }
            Judge::Guarantee(_)
            | Judge::Invariant(_)
            | Judge::Transition(_)
            | Judge::Witness(_) => {
                unreachable!("only what has to come true is asked about")
            }
        };
        all.clone().filter(|state| is_bad(*state)).map(|state| self.depths[state]).min()
    }

    fn is_fair(&self, members: &[usize]) -> bool {
        let is_done = |action: &Action<P>| {
            members.iter().any(|member| {
                let mut taken = self.due[*member].iter().filter(|(other, _)| other == action);
                taken.next().is_none_or(|(_, next)| members.contains(next))
            })
        };
        members.iter().flat_map(|member| &self.due[*member]).all(|(action, _)| is_done(action))
    }
}

/// The number of actions before the cycle. `Trace::steps` also counts the stages of a preparation.
fn depth(trace: &Trace) -> usize {
    trace.path.len() - 1 - trace.story.cycle
}

/// Checks a trace: it can be retraced, its cycle consists of due steps with a bad state, and no
/// action is possible all the way round and never taken.
fn assert_shows<P: Protocol>(cluster: &Cluster<P>, property: usize, trace: &Trace) {
    let mut state = cluster.initial_state();
    let mut round = vec![state.clone()];
    let mut taken = Vec::new();
    for (step, index) in trace.path[1..].iter().enumerate() {
        let mut actions = Vec::new();
        cluster.actions(&state, &mut actions);
        let action = actions.swap_remove(*index);
        let is_due = cluster.is_due(&state, &action);
        state =
            cluster.next_state(&state, &action).expect("every step of a trace changes something");
        if step < depth(trace) {
            round.clear();
        } else {
            assert!(is_due, "{action:?} is no part of a loop");
            taken.push(action);
        }
        round.push(state.clone());
    }
    let is_bad = |state: &State<P>| !cluster.judge(property, state);
    match trace.then {
        Then::Found => panic!("that says nothing about what may follow"),
        Then::NoWay => assert!(is_bad(&state)),
        Then::Nothing => assert!(is_bad(&state) && cluster.is_quiescent(&state)),
        Then::Again(steps) => {
            assert_eq!((round.len(), round.first()), (steps + 1, round.last()));
            assert!(round.iter().any(is_bad));
            let is_possible =
                |state: &State<P>, action: &Action<P>| cluster.next_state(state, action).is_some();
            let mut actions = Vec::new();
            cluster.actions(&round[0], &mut actions);
            actions.retain(|action| cluster.is_due(&round[0], action) && !taken.contains(action));
            for action in actions {
                let possible = |state: &State<P>| {
                    let mut all = Vec::new();
                    cluster.actions(state, &mut all);
                    all.contains(&action) && is_possible(state, &action)
                };
                assert!(!round.iter().all(possible), "{action:?} is put off for ever");
            }
        }
    }
}

/// Compares the results of the search with the naive ones. Returns the number of violated
/// properties.
fn compare<P: Narrate>(cluster: &Cluster<P>, explicit: &Explicit<P>) -> usize {
    let any = erased(cluster);
    let (exploration, together) = (explored(&any, 1), explored(&any, 3));
    assert_eq!(together.traces, exploration.traces);
    for (property, trace) in exploration.traces.iter().enumerate() {
        let steps = trace.as_ref().map(depth);
        assert_eq!(
            steps,
            explicit.violated(cluster, property),
            "{}",
            cluster.properties[property].name
        );
        if let Some(trace) = trace {
            assert_shows(cluster, property, trace);
            assert_eq!(any.retrace(&trace.path, property).as_ref(), Some(trace));
        }
    }
    exploration.traces.iter().flatten().count()
}

/// Properties for random protocols with messages, clients and faults.
const OF_TABLES: [Property<Table>; 4] = [
    Property::eventually("all-are-even", "", |view| {
        view.running().all(|(_, replica)| replica % 2 == 0)
    }),
    Property::eventually("every-client-is-done", "", |view| view.clients_are_done()),
    Property::recoverable("one-is-at-two", "", |view| {
        view.running().any(|(_, replica)| *replica == 2)
    }),
    Property::recoverable("all-is-quiet", "", |view| view.is_quiescent()),
];

proptest! {
    #![proptest_config(ProptestConfig { cases: part(1_000) as u32, ..ProptestConfig::default() })]

    #[test]
    fn a_naive_checker_agrees_on_random_graphs(graph in graphs()) {
        let cluster = graph.cluster(vec![SETTLES, RECOVERS]);
        let explicit = Explicit::new(&cluster, 100).expect("no more states than nodes");
        compare(&cluster, &explicit);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: part(300) as u32, max_global_rejects: 10_000, ..ProptestConfig::default() })]

    #[test]
    fn a_naive_checker_agrees_on_random_protocols(cluster in clusters()) {
        let cluster = Cluster { properties: OF_TABLES.to_vec(), ..cluster };
        let explicit =
            silently(|| catch_unwind(AssertUnwindSafe(|| Explicit::new(&cluster, 300))));
        let explicit = explicit.expect("the cluster turns panics into states");
        prop_assume!(explicit.is_some());
        compare(&cluster, &explicit.expect("that is assumed"));
    }
}
