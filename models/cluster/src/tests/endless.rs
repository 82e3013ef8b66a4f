//! Tests of searches that cannot end: which growing value is reported, and which scenarios are
//! refused.

use super::*;

#[test]
fn what_grows_with_a_repeated_step_is_named() {
    let cluster = counter(Habit::Endless, Environment::CALM);
    let mut path = vec![(cluster.initial_state(), None)];
    // The client asks, and its request arrives twice.
    for _ in 0..3 {
        let (state, taken) = path.last_mut().expect("there is a first state");
        let actions = possible(&cluster, state);
        let action = actions.into_iter().find(|action| match action {
            Action::Deliver(envelope) => matches!(envelope.body, Body::Request(_)),
            action => matches!(action, Action::Ask { .. }),
        });
        let next = cluster.next_state(state, action.as_ref().expect("it is possible"));
        *taken = action;
        path.push((next.expect("it changes something"), None));
    }
    let grown = growth(&cluster, &path).expect("the counter grows");
    assert!(grown.starts_with("replica 0 grows each time that this happens: "), "{grown}");
    assert!(grown.contains("is asked by client 0"), "{grown}");
    assert_eq!(growth(&cluster, &path[..3]), None, "one arrival repeats nothing");
    let bounded = counter(Habit::AnswerThenPersist, Environment::CALM);
    assert_eq!(growth(&bounded, &path), None, "it has grown twice, and then stays as it is");
}

#[test]
fn copies_without_end_are_refused_where_each_arrives() {
    let problem = |environment| counter(DONE, environment).problem();
    assert_eq!(problem(Environment::CALM.repeating().retrying()), None);
    assert_eq!(problem(Environment::CALM.at_most_once()), None);
    let refused = problem(Environment::CALM.at_most_once().repeating()).expect("it has no end");
    assert!(refused.contains("at_most_once() and repeating() exclude each other"), "{refused}");
    let refused = problem(Environment::CALM.at_most_once().retrying()).expect("it has no end");
    assert!(refused.contains("retrying()"), "{refused}");
}

#[test]
fn clients_that_ask_or_wait_for_nobody_are_refused() {
    let problem = |script: &'static [Client]| {
        let mut cluster = counter(DONE, Environment::CALM);
        cluster.clients = script;
        cluster.problem().expect("it makes no sense")
    };
    let nobody = problem(&[Client {
        session: Session::Plain,
        script: &[Step::Ask(Ask::Clear, At::Replica(3))],
    }]);
    assert_eq!(nobody, "client 0 asks replica 3, and the last one is 0");
    let silent = problem(&[
        Client { session: Session::Plain, script: &[WRITE] },
        Client { session: Session::Plain, script: &[Step::HearFrom(0)] },
    ]);
    assert_eq!(silent, "client 1 waits to hear from client 0, which never tells it");
}
