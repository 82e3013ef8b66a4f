//! Tests of how clients time out, retry requests and notify each other.

use super::*;
use holdfast_contract::vocabulary::{Key, Operation, Value};
use holdfast_reference::consistency::OperationId;

fn first(state: &State<Counter>) -> Option<&consistency::Record> {
    state.history.get(OperationId { session: 0, index: 0 })
}

#[test]
fn a_client_that_gives_up_leaves_its_operation_open_and_goes_on() {
    let mut cluster = counter(DONE, Environment::CALM.with_give_ups(1));
    cluster.clients = &[Client { session: Session::Plain, script: &[WRITE, WRITE] }];
    let both_asked_first_open = |state: &&State<Counter>| {
        state.history.sessions()[0].len() == 2 && first(state).is_some_and(|r| r.returned.is_none())
    };
    assert!(all(&cluster).iter().any(|state| both_asked_first_open(&state)));
    cluster.environment.faults = FaultBudget::NONE;
    assert!(!all(&cluster).iter().any(|state| both_asked_first_open(&state)));
}

#[test]
fn a_late_reply_to_a_request_given_up_is_not_heard() {
    let cluster = counter(DONE, Environment::CALM.with_give_ups(1));
    for state in all(&cluster) {
        if state.budget.give_ups == 0 {
            assert!(first(&state).is_some_and(|record| record.returned.is_none()));
            assert!(!state.network.iter().any(|e| matches!(e.body, Body::Reply(_))));
        }
    }
}

#[test]
fn a_refusal_is_definite_only_where_the_request_cannot_arrive_again() {
    let is_refused = |network| {
        let cluster = counter(Habit::Refuse, Environment { network, ..Environment::CALM });
        let finished = |state: &State<Counter>| state.clients[0].next == 1;
        let states = all(&cluster);
        let heard: Vec<_> = states.iter().filter(|state| finished(state)).collect();
        assert!(!heard.is_empty());
        heard.iter().all(|state| first(state).is_some_and(|record| record.is_refused()))
    };
    assert!(is_refused(NetworkKind::AtMostOnce));
    assert!(is_refused(NetworkKind::Fifo));
    assert!(!is_refused(NetworkKind::Datagram));
}

#[test]
fn a_request_sent_again_keeps_its_id_and_arrives_twice() {
    let cluster = counter(DONE, Environment::CALM.arriving_once().with_retries(1));
    let handled_twice = all(&cluster).into_iter().find(|state| {
        state.places[0].process.as_ref().is_some_and(|process| *process.replica == 2)
    });
    let state = handled_twice.expect("both copies arrive");
    assert_eq!(state.history.sessions()[0].len(), 1);
}

#[test]
fn a_client_waits_to_be_told_and_is_told_outside_the_store() {
    let mut cluster = counter(DONE, Environment::CALM);
    cluster.clients = &[
        Client { session: Session::Plain, script: &[WRITE, Step::Tell(1)] },
        Client { session: Session::Plain, script: &[Step::HearFrom(0), WRITE] },
    ];
    for state in all(&cluster) {
        let second = state.history.get(OperationId { session: 1, index: 0 });
        if let Some(second) = second {
            assert_eq!(second.told, vec![OperationId { session: 0, index: 0 }]);
            assert!(first(&state).is_some_and(|record| record.precedes(second)));
        }
    }
    assert!(all(&cluster).iter().any(|state| state.clients[1].next == 2));
}

/// Writes until two writes are acknowledged, each with the number of those before.
fn write_twice(heard: Heard<'_>) -> Option<Operation> {
    let count = heard.outcomes().count();
    let value = Value::from(count as i64);
    (count < 2).then(|| Operation::Write { key: Key::from("x"), value })
}

#[test]
fn a_client_sends_what_follows_from_its_answers_until_nothing_does() {
    let mut cluster = counter(DONE, Environment::CALM.arriving_once());
    cluster.clients =
        &[Client { session: Session::Plain, script: &[crate::then!(write_twice, 0)] }];
    let states = all(&cluster);
    let done: Vec<_> = states.iter().filter(|state| state.clients[0].next == 1).collect();
    assert!(!done.is_empty());
    for state in done {
        let asked = state.history.sessions()[0].iter().map(|record| record.operation.to_string());
        assert_eq!(asked.collect::<Vec<_>>(), ["write x = 0", "write x = 1"]);
    }
}

#[test]
fn a_client_that_may_ask_anywhere_asks_everywhere() {
    let mut cluster = counter(DONE, Environment::CALM);
    cluster.protocol.replicas = 3;
    cluster.environment.spared = holdfast_contract::vocabulary::ReplicaSet::of(&[2]);
    cluster.clients =
        &[Client { session: Session::Plain, script: &[Step::Ask(Ask::Delete("x"), At::Any)] }];
    let actions = possible(&cluster, &cluster.initial_state());
    let asked: Vec<_> = actions
        .iter()
        .filter_map(|action| match action {
            Action::Ask { at, .. } => Some(at.0),
            Action::Tell { .. }
            | Action::Retry { .. }
            | Action::GiveUp { .. }
            | Action::Deliver(_)
            | Action::Lose(_)
            | Action::Fire { .. }
            | Action::CrashDuring { .. }
            | Action::Crash { .. }
            | Action::Restart { .. }
            | Action::Flush { .. }
            | Action::Copy { .. }
            | Action::Tick { .. }
            | Action::SetClock { .. }
            | Action::Cut
            | Action::Heal
            | Action::Stabilize => None,
        })
        .collect();
    assert_eq!(asked, vec![0, 1]);
}

#[test]
fn every_operation_of_a_script_is_the_one_that_is_asked() {
    assert!(!Ask::Read("x").operation().is_update());
    for ask in [
        Ask::Write("x", "1"),
        Ask::Delete("x"),
        Ask::Add("x", 1),
        Ask::CompareAndSet("x", None, "1"),
        Ask::AddReplica(1),
        Ask::RemoveReplica(1),
    ] {
        assert!(ask.operation().is_update());
    }
}

#[test]
fn a_write_ends_counting_at_its_own_key_only() {
    let cluster = counter(DONE, Environment::CALM);
    let states = all(&cluster);
    let asked = states.iter().find(|state| first(state).is_some()).expect("the client asks");
    let counts = |key| judging::is_counter(&View::new(&cluster, asked), &Key::from(key));
    assert_eq!((counts("x"), counts("y")), (false, true));
}
