//! Tests of the node's event loop (the driver), both in isolation and as part of the main loop.

#![expect(clippy::disallowed_methods, reason = "tests look into replicas")]

mod admission;
mod awaited_disk;
mod slow_disk;

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;
use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::home_region::{self, Disaster, HomeRegion};
use holdfast_models::single_leader::{
    AckRule, Leaving, Message, Participant, Persistence, Role, SingleLeader,
};
use holdfast_models::vocabulary::{
    ClientId, Epoch, Key, LogPosition, Operation, Outcome, Refusal, ReplicaId, Reply, Request,
    RequestId, RequestOptions, Token, Value,
};

use super::*;
use crate::admin::Board;
use crate::config::{Keys, Secret};
use crate::disk::{self, DiskIdentity, FaultyDisk, Writing};
use crate::submission::Submission;
use crate::submission::{Status, Submitter};
use crate::wire::{Boot, Dropped, Identity};

const ME: ReplicaId = ReplicaId(0);

fn driver<P: Hosted>(policy: P, replicas: u8, message: usize) -> Driver<P, FaultyDisk> {
    on((FaultyDisk::default(), Writing::AtOnce), policy, replicas, message)
}

fn on<P: Hosted, D: Disk>(
    (disk, writing): (D, Writing),
    policy: P,
    replicas: u8,
    message: usize,
) -> Driver<P, D> {
    let identity = DiskIdentity { cluster: 1, replica: ME.0 };
    let store = Store::open(disk, identity, 64 << 20, writing);
    let boot = Boot { count: 1, salt: 1 };
    let wire = Identity { me: ME, replicas, cluster: 1, configuration: 1, boot };
    let wire = Wire::new(wire, &Keys::Cluster(Secret([7; 32])), 1_200, message);
    let limits = Limits { message, ..Limits::default() };
    let settings = Settings { me: ME, timers: Timers::default(), limits, seed: 1 };
    Driver::start(policy, settings, store.expect("it is empty"), wire, None, Clock::new().now())
}

/// The first request of a client: a write of `length` bytes to a key of its own.
fn write(client: u64, length: usize, answer: impl FnOnce(Reply) + Send + 'static) -> Submission {
    let key = Key::from(client.to_string().as_str());
    let operation = Operation::Write { key, value: Value::from("v".repeat(length).as_str()) };
    let (token, terms) = (Token::default(), RequestOptions::default());
    let request = Request { id: RequestId(1), token, operation, terms };
    Submission {
        client: ClientId(client),
        request,
        answer: Box::new(|reply, _| answer(reply)),
        after: None,
    }
}

/// The callback for the first answer submits the second request, and then asks the node to stop.
#[test]
fn requests_submitted_before_a_stop_are_answered() {
    let own = SocketAddr::from(([127, 0, 0, 1], 0));
    let sockets = Sockets::bind(own, Vec::new()).expect("some port is free");
    let status = Status::new("test".to_owned(), ME, 1);
    let (submitter, submitted) = Submitter::new(8, Vec::new(), status, sockets.waker());
    let (stop, (tell, told)) = (Arc::new(AtomicBool::new(false)), channel());
    let (stopping, next) = (Arc::clone(&stop), submitter.clone());
    let first = write(1, 10, move |_| {
        let second =
            write(2, 10, move |reply| tell.send(reply).expect("the test holds the receiver"));
        next.submit(second).expect("there is room");
        stopping.store(true, Ordering::Release);
    });
    submitter.submit(first).expect("there is room");
    let driver = driver(SingleLeader::majority(1), 1, 1 << 20);
    run(driver, sockets, &submitter, submitted, Arc::new(Board::default()), &stop)
        .expect("it stops");
    assert!(told.try_recv().is_ok(), "it was dropped");
}

#[test]
fn a_full_store_accepts_deletions_only() {
    let mut driver = driver(SingleLeader::majority(1), 1, 1 << 20);
    driver.settings.limits.store = 1 << 20;
    let (tell, told) = channel();
    let mut ask = |client, operation: &Operation| {
        let tell = tell.clone();
        let answer =
            Box::new(move |reply: Reply, _| tell.send(reply.outcome).expect("the test waits"));
        let submission = Submission { answer, ..write(client, 0, drop) };
        let request = Request { operation: operation.clone(), ..submission.request };
        let now = Clock::new().now();
        driver.submit(Submission { request, ..submission }, now);
        driver.commit(now, |_, _| {}).expect("nothing fails");
        told.try_recv().expect("one replica decides alone")
    };
    let (key, value) = (Key::from("x"), Value::from("v".repeat(600_000).as_str()));
    let write = Operation::Write { key: key.clone(), value };
    assert_eq!(ask(1, &write), Outcome::Done);
    assert_eq!(ask(2, &write), Outcome::Done);
    assert_eq!(ask(3, &write), Outcome::Refused(Refusal::Full));
    assert_eq!(ask(4, &Operation::Delete { key }), Outcome::Done);
}

#[test]
fn a_leader_that_stops_hands_over() {
    let policy = SingleLeader { leaving: Leaving::HandsOver, ..SingleLeader::majority(3) };
    let mut driver = driver(policy, 3, 1 << 20);
    let now = Clock::new().now();
    driver.commit(now, |_, _| {}).expect("nothing fails");
    driver.leave(now);
    let mut successors = Vec::new();
    driver.commit(now, |to, _| successors.push(to)).expect("nothing fails");
    assert_eq!(successors.len(), 1, "{successors:?}");
    let Participant::Replica(replica) = driver.replica() else { panic!("it keeps the log") };
    assert!(matches!(replica.role, Role::Follower));
}

#[test]
fn a_node_with_waiting_clients_has_more_to_say() {
    let mut driver = driver(SingleLeader::majority(3), 3, 1 << 20);
    assert!(!driver.has_more_to_say(Moment(0)));
    driver.submit(write(1, 10, |_| {}), Clock::new().now());
    assert!(driver.has_more_to_say(Moment(0)));
}

/// Otherwise a busy node would never repeat a lost message.
#[test]
fn a_new_request_does_not_postpone_the_timer_of_an_earlier_one() {
    let mut driver = driver(Leaderless::majority(3), 3, 1 << 20);
    let now = Clock::new().now();
    driver.submit(write(1, 10, |_| {}), now);
    let due = driver.deadline();
    assert!(due.is_some_and(|due| due > now));
    driver.submit(write(2, 10, |_| {}), now + Duration::from_millis(10));
    assert_eq!(driver.deadline(), due);
}

/// The disk operations of a write in three phases: before its first message is sent, during the
/// rest of that commit, and while a follower's acknowledgement is handled.
fn disk_operations_of_a_write(persistence: Persistence) -> [Vec<disk::Operation>; 3] {
    let (disk, now) = (FaultyDisk::default(), Clock::new().now());
    let policy = SingleLeader { persistence, ..SingleLeader::majority(3) };
    let mut driver = on((disk.clone(), Writing::AtOnce), policy, 3, 1 << 20);
    driver.commit(now, |_, _| {}).expect("nothing fails");
    let recorded = || disk.record().into_iter().map(|(operation, _)| operation).collect();
    let (tell, told) = channel();
    driver.submit(write(1, 10, move |reply| tell.send(reply).expect("the test waits")), now);
    let (_, mut before): (Vec<_>, _) = (recorded(), None);
    let sends = |_, _: &[u8]| {
        before.get_or_insert_with(recorded);
    };
    driver.commit(now, sends).expect("nothing fails");
    let after = recorded();
    assert!(told.try_recv().is_err(), "no follower has it");
    let (epoch, position) = (Epoch(1), LogPosition(1));
    let message = Message::Appended { epoch, position, incarnation: 0 };
    driver.step(Input::Message { from: ReplicaId(1), message }, now);
    driver.commit(now, |_, _| {}).expect("nothing fails");
    assert_eq!(told.try_recv().map(|reply| reply.outcome), Ok(Outcome::Done));
    [before.expect("it is sent"), after, recorded()]
}

#[test]
fn a_leader_syncs_a_write_once_before_or_while_it_sends_it() {
    use disk::Operation::{Overwrite, Sync};
    let synced = vec![Sync, Overwrite];
    let before_ack = disk_operations_of_a_write(Persistence::BeforeAck);
    assert_eq!(before_ack, [[vec![Overwrite], synced.clone()].concat(), vec![], vec![]]);
    let in_parallel = disk_operations_of_a_write(Persistence::InParallel);
    assert_eq!(in_parallel, [vec![Overwrite], synced, vec![]]);
}

#[test]
fn a_region_that_sends_heartbeats_is_never_suspected() {
    let policy = HomeRegion { disaster: Disaster::TakeOver, ..HomeRegion::fixed(3) };
    let mut driver = driver(policy, 3, 1 << 20);
    let mut now = Clock::new().now();
    for _ in 0..30 {
        now = now + Duration::from_millis(100);
        let message = home_region::Message::Have { applied: 0, made: 0, time: 0 };
        driver.step(Input::Message { from: ReplicaId(1), message }, now);
        driver.fire(now);
        assert!(!driver.replica().suspected.contains(ReplicaId(1)), "at {now:?}");
    }
    assert!(driver.replica().suspected.contains(ReplicaId(2)), "it was never heard");
}

#[test]
fn no_snapshot_is_encoded_for_a_replica_that_is_not_there() {
    let ack = AckRule::Asynchronous;
    let policy = SingleLeader { ack, compact_after: Some(5), ..SingleLeader::majority(3) };
    let mut driver = driver(policy, 3, 1 << 20);
    let mut now = Clock::new().now();
    let mut pass = |driver: &mut Driver<_, _>| {
        now = now + Duration::from_millis(50);
        driver.fire(now);
        driver.commit(now, |_, _| {}).expect("nothing fails");
        now
    };
    for client in 0..60 {
        let now = pass(&mut driver);
        driver.submit(write(client, 30_000, |_| {}), now);
    }
    let snapshots = |driver: &Driver<SingleLeader, _>| {
        driver.messages().sent.into_iter().find(|(kind, _)| *kind == "snapshot")
    };
    let before = snapshots(&driver);
    for _ in 0..200 {
        pass(&mut driver);
    }
    assert_eq!(snapshots(&driver), before);
    assert_eq!(driver.counters().dropped(Dropped::Oversized), 0);
    let heartbeats = driver.messages().sent.into_iter().find(|(kind, _)| *kind == "append");
    assert!(
        heartbeats.is_some_and(|(_, count)| count > 300),
        "both followers still get heartbeats"
    );
}

/// Otherwise the vote would be sent with the salt of the candidate's new boot.
#[test]
fn a_vote_that_waits_for_the_disk_is_dropped_when_its_candidate_has_restarted() {
    for restarts in [false, true] {
        let disk = (FaultyDisk::default(), Writing::WhenTold);
        let (mut voter, now) =
            (on(disk, SingleLeader::majority(3), 3, 1 << 20), Clock::new().now());
        let start = |count| {
            let boot = Boot { count, salt: count };
            let identity =
                Identity { me: ReplicaId(1), replicas: 3, cluster: 1, configuration: 1, boot };
            Wire::new(identity, &Keys::Cluster(Secret([7; 32])), 1_200, 1 << 20)
        };
        let mut say = |wire: &mut Wire, message: Message| {
            wire.send(ME, Envelope::plain(&message), false, now);
            wire.flush(now, |_, datagram| voter.datagram(&mut datagram.to_vec(), now));
        };
        let mut candidate = start(1);
        say(
            &mut candidate,
            Message::RequestVote { epoch: Epoch(2), last: Default::default(), incarnation: 0 },
        );
        if restarts {
            candidate = start(2);
            say(&mut candidate, Message::PreVoted { epoch: Epoch(1) });
        }
        let mut delivered = Vec::new();
        let hear =
            |_, datagram: &[u8]| _ = candidate.open(&mut datagram.to_vec(), now, &mut delivered);
        voter.commit_all(now, hear).expect("nothing fails");
        let vote =
            Envelope::plain(&Message::Vote { epoch: Epoch(2), granted: true, incarnation: 0 });
        assert_eq!(delivered.contains(&(ME, vote)), !restarts);
    }
}
