//! Tests of replies from a replica that did not receive the request, as in chain replication.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{ClientId, Outcome, Refusal, ReplicaId, Reply, RequestId};
use holdfast_node::bounds::OWN_CLIENTS;

use super::{PATIENCE, Three, outcome, write};

/// Replica 2 answers all `requests` with `outcome` until `ask` returns.
fn replying<T>(
    three: &Three,
    client: ClientId,
    (requests, outcome): (&[RequestId], Outcome),
    ask: impl FnOnce() -> T,
) -> T {
    let is_done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let started = Instant::now();
            while !is_done.load(Ordering::Acquire) && started.elapsed() < 2 * PATIENCE {
                for request in requests {
                    let reply = Reply::new(*request, outcome.clone());
                    three.cluster.submitters[2].pass_on(client, reply);
                }
                std::thread::sleep(Duration::from_millis(5));
            }
        });
        let answer = ask();
        is_done.store(true, Ordering::Release);
        answer
    })
}

/// A cluster whose leader answers nothing itself, and the possible first request numbers.
fn with_a_silent_leader(reports_aborts: bool) -> (Three, Vec<RequestId>) {
    let second = || SystemTime::now().duration_since(UNIX_EPOCH).expect("it is later").as_secs();
    let before = second();
    let three = Three::with(SingleLeader::majority(3), |config| {
        (config.deadline, config.transacts) = (PATIENCE, false);
        config.service.reports_aborts = reports_aborts;
    });
    three.cluster.silence(0);
    // The first request number of a client id in the first boot. The number contains the boot time
    // in seconds.
    let first = |second: u64| RequestId((1 << 44) | (second % (1 << 19)) << 24);
    (three, (before..=second()).map(first).collect())
}

#[test]
fn a_reply_reaches_its_client_from_any_replica() {
    let (three, requests) = with_a_silent_leader(true);
    let done = || (&requests[..], Outcome::Done);
    for node in 0..3 {
        let mut wire = three.connect(node);
        let client = ClientId((node as u64) << 32);
        let answer = replying(&three, client, done(), || wire.ask("SET x 1"));
        assert_eq!(answer, "+OK", "at node {node}");
    }
    let mut native = three.cluster.client();
    let client = ClientId(OWN_CLIENTS.into());
    let answer = replying(&three, client, done(), || outcome(&mut native, write("x", "1")));
    assert_eq!(answer, Ok(Outcome::Done));
}

#[test]
fn a_follower_gets_answers_although_the_leader_knows_only_its_old_port() {
    let three = Three::with(SingleLeader::majority(3), |config| config.deadline = PATIENCE);
    let old = std::net::UdpSocket::bind("127.0.0.1:0").expect("a port is free");
    three.cluster.submitters[0].relocate(ReplicaId(1), old.local_addr().expect("it is bound"));
    assert_eq!(three.connect(1).ask("SET x 1"), "+OK");
}

/// The gateway is configured as for locking, and as for the other protocols.
#[test]
fn native_clients_get_an_abort_as_the_refusal_that_they_retry() {
    for (reports_aborts, expected) in
        [(true, Outcome::Refused(Refusal::Locked)), (false, Outcome::Indeterminate)]
    {
        let (three, requests) = with_a_silent_leader(reports_aborts);
        let mut native = three.cluster.client();
        let ask = || native.ask_once(ReplicaId(0), write("x", "1"), PATIENCE);
        let client = ClientId(OWN_CLIENTS.into());
        let reply = replying(&three, client, (&requests, Outcome::Indeterminate), ask);
        assert_eq!(reply.map(|it| it.outcome), Ok(expected));
    }
}
