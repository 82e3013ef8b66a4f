//! Tests of the stable period, in which clocks and timeouts keep running after the last fault.

use super::*;

fn explored(environment: Environment) -> (Cluster<Counter>, Vec<State<Counter>>) {
    let cluster = counter(DONE, environment);
    let states = all(&cluster);
    (cluster, states)
}

#[test]
fn clocks_tick_only_once_faults_have_ended() {
    let (_, states) = explored(Environment::CALM.stabilizing(2, 0));
    let latest = |stable| {
        let some = states.iter().filter(|state| state.stable == stable);
        some.map(|state| state.places[0].clock.0).max()
    };
    assert_eq!((latest(false), latest(true)), (Some(0), Some(2)));
    let (_, states) = explored(Environment::CALM);
    assert!(states.iter().all(|state| !state.stable && state.places[0].clock.0 == 0));
}

#[test]
fn time_waits_until_nothing_else_is_left_to_do() {
    let has_early_tick = |environment| {
        let (_, states) = explored(environment);
        states.iter().any(|state| state.places[0].clock.0 > 0 && !acknowledged(state))
    };
    let environment = Environment::CALM.stabilizing(1, 0);
    assert!(!has_early_tick(environment));
    assert!(has_early_tick(environment.hasty()));
}

#[test]
fn no_fault_follows_the_last_one() {
    let faults = FaultBudget { crashes: 1, forgets: 1, suspicions: 1, ..FaultBudget::NONE };
    let environment = Environment { faults, ..Environment::CALM }.stabilizing(1, 0);
    let (cluster, states) = explored(environment);
    let stable: Vec<_> = states.iter().filter(|state| state.stable).collect();
    assert!(stable.iter().any(|state| state.places[0].disk.copied.is_some()));
    for state in stable {
        let actions = possible(&cluster, state);
        let is_crash = |action: &Action<Counter>| matches!(action, Action::Crash { .. });
        assert!(!actions.iter().any(is_crash), "{actions:?}");
    }
}
