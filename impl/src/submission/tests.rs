//! Tests of the queue between the code that serves clients (gateways) and the node's event loop
//! (the driver).

use std::sync::atomic::AtomicUsize;

use super::*;
use holdfast_models::vocabulary::{Key, Operation, RequestId, RequestOptions, Token};

fn status() -> Status {
    Status::new("test".to_owned(), ReplicaId(0), 1)
}

fn submission() -> Submission {
    let operation = Operation::Read { key: Key::from("x") };
    let request = Request {
        id: RequestId(1),
        token: Token::default(),
        operation,
        terms: RequestOptions::default(),
    };
    Submission { client: ClientId(1), request, answer: Box::new(|_, _| ()), after: None }
}

#[test]
fn a_replica_leads_if_it_names_itself_as_the_leader() {
    for (leader, expected) in [(None, false), (Some(0), true), (Some(1), false)] {
        let mut status = status();
        let leader = leader.map(ReplicaId);
        status.observation.facts = Facts::Log(LogFacts { leader, ..LogFacts::default() });
        assert_eq!(status.leads(), expected, "{leader:?}");
    }
}

#[test]
fn a_full_queue_refuses_submissions_and_each_one_wakes_the_driver() {
    let woken = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&woken);
    let wake = move || {
        count.fetch_add(1, Ordering::Relaxed);
    };
    let (submitter, taken) = Submitter::new(1, Vec::new(), status(), wake);
    assert_eq!(submitter.submit(submission()), Ok(()));
    assert_eq!(submitter.submit(submission()), Err(Busy));
    assert_eq!(woken.load(Ordering::Relaxed), 1);
    assert!(matches!(taken.try_recv(), Ok(Submitted::Request(_))));
    assert_eq!(submitter.submit(submission()), Ok(()));
}

#[test]
fn a_node_with_too_many_unanswered_requests_is_busy() {
    let (submitter, _taken) = Submitter::new(9, Vec::new(), status(), || ());
    submitter.limit_waiting(2);
    submitter.set_waiting(2);
    assert_eq!(submitter.submit(submission()), Err(Busy));
    submitter.set_waiting(1);
    assert_eq!(submitter.submit(submission()), Ok(()));
}

#[test]
fn a_stopping_node_refuses_submissions() {
    let (submitter, _taken) = Submitter::new(1, Vec::new(), status(), || ());
    submitter.stop();
    assert_eq!(submitter.submit(submission()), Err(Busy));
}
