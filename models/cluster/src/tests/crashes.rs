//! Tests of what a crash loses, and of when a crash may happen.

use super::*;

/// Whether an acknowledged write can be missing from a replica that runs.
fn can_be_lost(cluster: &Cluster<Counter>) -> bool {
    all(cluster).iter().any(|state| {
        let process = state.places[0].process.as_ref();
        acknowledged(state) && process.is_some_and(|process| *process.replica == 0)
    })
}

const CLEAN: Environment = Environment::CALM.with_crashes(1);
const UNCLEAN: Environment = Environment::CALM.with_unclean_crashes(1);
const AMNESIA: Environment = Environment::CALM.with_amnesias(1);

#[test]
fn synced_data_survives_any_crash_but_amnesia() {
    assert!(!can_be_lost(&counter(DONE, CLEAN)));
    assert!(!can_be_lost(&counter(DONE, UNCLEAN)));
    assert!(can_be_lost(&counter(DONE, AMNESIA)));
}

#[test]
fn lazily_written_data_survives_only_a_crash_of_the_process() {
    let habit = Habit::PersistThenAnswer(SyncPolicy::Lazy);
    assert!(!can_be_lost(&counter(habit, CLEAN)));
    assert!(can_be_lost(&counter(habit, UNCLEAN)));
}

#[test]
fn answering_before_persisting_loses_acknowledged_writes() {
    let cluster = counter(Habit::AnswerThenPersist, CLEAN.with_repeats(FaultBudget::UNLIMITED));
    assert!(can_be_lost(&cluster));
}

#[test]
fn a_flush_makes_lazy_writes_safe() {
    let habit = Habit::PersistThenAnswer(SyncPolicy::Lazy);
    let cluster = counter(habit, UNCLEAN);
    assert!(all(&cluster).iter().any(|state| {
        let process = state.places[0].process.as_ref();
        state.budget.unclean_crashes == 0 && process.is_some_and(|process| *process.replica > 0)
    }));
}

#[test]
fn a_crash_discards_the_state_of_the_process() {
    let down: Vec<_> = all(&counter(DONE, CLEAN))
        .into_iter()
        .filter(|state| state.places[0].process.is_none())
        .collect();
    assert!(!down.is_empty());
    assert!(down.iter().all(|state| state.budget.crashes == 0));
}

/// Three replicas, the first of which sends to the others in one step. No message is lost.
fn told_in_one_step(crash_points: CrashPoints) -> Vec<State<Counter>> {
    let environment = Environment { crash_points, ..CLEAN.arriving_once().sparing(&[1, 2]) };
    let mut cluster = counter(DONE, environment);
    cluster.protocol.replicas = 3;
    all(&cluster)
}

/// Whether replica 1 can have the message although replica 2 never gets it, with the write
/// persisted.
fn told_by_halves(states: &[State<Counter>]) -> bool {
    states.iter().any(|state| {
        let count = |replica: usize| state.places[replica].process.as_ref().map(|p| *p.replica);
        count(1) == Some(1)
            && count(2) == Some(0)
            && state.network.iter().next().is_none()
            && state.places[0].disk.synced.as_deref() == Some(&1)
    })
}

#[test]
fn a_crash_may_leave_some_messages_of_a_step_undelivered() {
    assert!(told_by_halves(&told_in_one_step(CrashPoints::BetweenEffects)));
    assert!(told_by_halves(&told_in_one_step(CrashPoints::BetweenSteps)));
}

#[test]
fn effects_happen_in_order_so_no_message_is_sent_before_the_state_is_persisted() {
    for state in told_in_one_step(CrashPoints::BetweenEffects) {
        let left = state.network.iter().any(|e| e.from == Address::Replica(ReplicaId(0)));
        if left || acknowledged(&state) {
            assert_eq!(state.places[0].disk.synced.as_deref(), Some(&1));
        }
    }
}

#[test]
fn a_panic_is_a_final_state_with_its_message() {
    let mut cluster = counter(Habit::Panic, Environment::CALM);
    cluster.clients = &[Client { session: Session::Plain, script: &[WRITE, WRITE] }];
    let panicked: Vec<_> =
        all(&cluster).into_iter().filter(|state| state.panicked.is_some()).collect();
    assert!(!panicked.is_empty());
    for state in panicked {
        assert_eq!(state.panicked.as_deref(), Some("two is too many"));
        let actions = possible(&cluster, &state);
        assert!(actions.is_empty());
    }
}

#[test]
fn on_connections_messages_in_flight_to_a_crashed_replica_are_lost() {
    let write_waits = |network| {
        let cluster = counter(DONE, Environment { network, ..CLEAN });
        let crash = Action::Crash { replica: ReplicaId(0), crash: Crash::Clean };
        let asked = all(&cluster).into_iter().find(|state| state.network.iter().next().is_some());
        let down = cluster.next_state(&asked.expect("the client asks"), &crash);
        down.expect("the replica runs").network.iter().next().is_some()
    };
    assert!(write_waits(NetworkKind::Datagram));
    assert!(write_waits(NetworkKind::AtMostOnce));
    assert!(!write_waits(NetworkKind::Fifo));
}
