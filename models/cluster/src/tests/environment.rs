//! Tests of partitions, message loss, clocks, timers and quiescence.

use std::collections::BTreeSet;

use super::*;

fn pair(environment: Environment) -> Cluster<Counter> {
    let mut cluster = counter(DONE, environment);
    cluster.protocol.replicas = 2;
    cluster
}

fn is_told(state: &State<Counter>) -> bool {
    state.places[1].process.as_ref().is_some_and(|process| *process.replica > 0)
}

#[test]
fn nothing_passes_a_cut_link_and_the_other_direction_is_open() {
    let at_most_once = Environment { network: NetworkKind::AtMostOnce, ..Environment::CALM };
    assert!(all(&pair(at_most_once)).iter().any(is_told));
    let cut = pair(at_most_once.cutting(&[(0, 1)]));
    assert!(!all(&cut).iter().any(is_told));
    let other = pair(at_most_once.cutting(&[(1, 0)]));
    assert!(all(&other).iter().any(is_told));
}

#[test]
fn a_partition_comes_within_its_budget_and_goes() {
    let cluster = pair(Environment::CALM.arriving_once().splitting(&[(0, 1)]).with_partitions(1));
    let states = all(&cluster);
    assert!(states.iter().any(|state| state.partitioned));
    assert!(states.iter().any(|state| !state.partitioned && state.budget.partitions == 0));
    for state in states.iter().filter(|state| state.partitioned && !is_told(state)) {
        let actions = possible(&cluster, state);
        let told = actions.iter().filter_map(|action| cluster.next_state(state, action));
        assert!(!told.into_iter().any(|state| is_told(&state)));
    }
}

#[test]
fn a_cluster_is_at_rest_when_every_message_has_arrived_or_is_lost() {
    let at_rest = |losses| {
        let cluster = pair(Environment::CALM.arriving_once().with_losses(losses));
        all(&cluster).into_iter().filter(|state| cluster.is_quiescent(state)).collect::<Vec<_>>()
    };
    assert!(at_rest(0).iter().all(|state| is_told(state) && acknowledged(state)));
    assert!(!at_rest(0).is_empty());
    assert!(at_rest(1).iter().any(|state| !is_told(state)));
}

#[test]
fn replicas_that_are_down_from_the_beginning_never_start() {
    let cluster = pair(Environment::CALM.with_down(&[1]));
    assert!(all(&cluster).iter().all(|state| state.places[1].process.is_none()));
}

#[test]
fn clocks_never_differ_by_more_than_the_skew() {
    for clock_skew in 0..3 {
        let cluster = pair(Environment::CALM.with_skew(clock_skew).with_ticks(5));
        let differences: Vec<_> = all(&cluster)
            .iter()
            .map(|state| state.places[0].clock.0.abs_diff(state.places[1].clock.0))
            .collect();
        assert_eq!(differences.iter().max(), Some(&clock_skew));
    }
}

#[test]
fn a_clock_is_set_once_and_the_others_tick_as_before() {
    let faults = FaultBudget { ticks: 3, clock_jumps: 1, ..FaultBudget::NONE };
    for (jump_ticks, late) in [(-2, 1), (2, 5)] {
        let cluster = pair(Environment { faults, jump_ticks, ..Environment::CALM });
        let states = all(&cluster);
        let readings: BTreeSet<_> = states
            .iter()
            .filter(|state| state.budget.ticks == 0)
            .map(|state| [0, 1].map(|replica| state.places[replica].reading().0))
            .collect();
        assert_eq!(readings, BTreeSet::from([[3, 3], [late, 3], [3, late]]));
        // Never to a time before the beginning.
        let is_set = |state: &&State<Counter>| state.budget.clock_jumps == 0;
        let place = |state: &State<Counter>| state.places[0].clock.0.min(state.places[1].clock.0);
        let earliest = states.iter().filter(is_set).map(place).min();
        assert_eq!(earliest, Some(if jump_ticks < 0 { 2 } else { 0 }));
    }
}

/// Otherwise a replica that forgets to arm it again would look as if it never had to.
#[test]
fn an_ignored_timer_is_no_longer_armed() {
    let cluster = counter(DONE, Environment::CALM.with_repeats(1));
    let fired: Vec<_> =
        all(&cluster).into_iter().filter(|state| state.budget.repeats == 0).collect();
    assert!(!fired.is_empty());
    for process in fired.iter().filter_map(|state| state.places[0].process.as_ref()) {
        assert!(process.timers.is_empty());
    }
}

#[test]
fn a_spared_replica_does_not_crash() {
    let cluster = pair(Environment::CALM.with_crashes(1).sparing(&[0]));
    let states = all(&cluster);
    assert!(states.iter().all(|state| state.places[0].process.is_some()));
    assert!(states.iter().any(|state| state.places[1].process.is_none()));
}
