//! Tests with deliberately buggy event loops. Replaying the replicas' traces has to reveal each
//! bug, even though the state machines are correct.

use std::time::Duration;

use holdfast_models::protocol::Protocol;
use holdfast_models::single_leader::{AckRule, Persistence, SingleLeader};
use holdfast_models::vocabulary::{
    Key, Operation, Outcome, Request, RequestId, RequestOptions, Token, Value,
};

use super::*;
use crate::config::{Keys, Secret};
use crate::disk::{DiskError, DiskIdentity, FaultyDisk, Progress, Writing};
use crate::submission::Submission;
use crate::trace::tests::Memory;
use crate::trace::{Disagreement, Joined, join};
use crate::wire::{Boot, Identity};

const CONFIGURATION: u64 = 1;

type Node = Driver<SingleLeader, FaultyDisk>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Bug {
    None,
    /// Every message is handled twice.
    HandlesTwice,
    /// Replies leave before the update is on disk.
    AnswersEarly,
    /// A refusal is reported as success.
    Embellishes,
    /// The driver reports a write to the state machine as synced before the disk has synced it.
    CountsEarly,
}

/// The policy under which the bug shows: the leader either acknowledges updates without waiting for
/// followers, or counts its own disk together with theirs.
fn policy(mistake: Bug) -> SingleLeader {
    let majority = SingleLeader::majority(3);
    match mistake {
        Bug::CountsEarly => SingleLeader { persistence: Persistence::InParallel, ..majority },
        Bug::None | Bug::HandlesTwice | Bug::AnswersEarly | Bug::Embellishes => {
            SingleLeader { ack: AckRule::Asynchronous, ..majority }
        }
    }
}

fn node(me: ReplicaId, policy: SingleLeader, trace: Memory) -> Node {
    let identity = DiskIdentity { cluster: 1, replica: me.0 };
    let store = Store::open(FaultyDisk::default(), identity, 64 << 20, Writing::AtOnce);
    let boot = Boot { count: 1, salt: 1 };
    let wire = Identity { me, replicas: 3, cluster: 1, configuration: CONFIGURATION, boot };
    let wire = Wire::new(wire, &Keys::Cluster(Secret([7; 32])), 1_200, 1 << 20);
    let settings = Settings { me, timers: Timers::default(), limits: Limits::default(), seed: 1 };
    let tracer = Tracer::new(Box::new(trace), CONFIGURATION, 1);
    Driver::start(policy, settings, store.expect("it is empty"), wire, Some(tracer), Moment(0))
}

/// Does the same as [`Driver::datagram`], but with the given bug.
fn receive(node: &mut Node, datagram: &mut [u8], now: Moment, mistake: Bug) {
    if mistake != Bug::HandlesTwice {
        return node.datagram(datagram, now);
    }
    let mut delivered = Vec::new();
    node.peers.wire.open(datagram, now, &mut delivered).expect("it is authentic");
    for delivery in delivered {
        node.deliver(delivery.clone(), now);
        node.deliver(delivery, now);
    }
}

/// Does the same as [`Driver::commit`], but with the given bug.
fn commit(
    node: &mut Node,
    now: Moment,
    mistake: Bug,
    mut transmit: impl FnMut(ReplicaId, &[u8]),
) -> Result<(), DiskError> {
    if mistake == Bug::Embellishes {
        for (_, said) in node.outbox.waiting_mut() {
            said.reply.iter_mut().for_each(|(_, reply)| reply.outcome = Outcome::Done);
        }
    }
    if mistake == Bug::AnswersEarly {
        node.outbox.waiting_mut().for_each(|(needed, _)| *needed = Progress::default());
        node.release(now, &mut transmit);
    }
    if mistake == Bug::CountsEarly
        && let Some(message) =
            node.machine.durable().and_then(|durable| node.protocol.synced(&durable))
    {
        node.step(Input::Message { from: node.settings.me, message }, now);
    }
    node.commit(now, transmit)
}

/// A run in which clients write at the leader and at a follower, which refuses.
fn run(mistake: Bug) -> Result<Joined, Disagreement> {
    let traces = [0, 1, 2].map(|_| Memory::default());
    let mut nodes =
        [0, 1, 2].map(|id| node(ReplicaId(id), policy(mistake), traces[usize::from(id)].clone()));
    for round in 1..=8 {
        let now = Moment(0) + Duration::from_millis(20) * round;
        for (client, node) in (1..).zip(&mut nodes[..2]) {
            let operation = Operation::Write { key: Key::from("x"), value: Value::from("1") };
            let (token, terms) = (Token::default(), RequestOptions::default());
            let request = Request { id: RequestId(round.into()), token, operation, terms };
            node.submit(
                Submission {
                    client: ClientId(client),
                    request,
                    answer: Box::new(|_, _| ()),
                    after: None,
                },
                now,
            );
        }
        let mut sent = Vec::new();
        for node in &mut nodes {
            node.fire(now);
            let transmit = |to: ReplicaId, bytes: &[u8]| sent.push((to, bytes.to_vec()));
            commit(node, now, mistake, transmit).expect("no disk fails");
        }
        for (to, mut datagram) in sent {
            receive(&mut nodes[usize::from(to.0)], &mut datagram, now, mistake);
        }
    }
    let contents = traces.map(|trace| trace.0.lock().expect("there is one thread").clone());
    join(&policy(mistake).paced(&Timers::default()), CONFIGURATION, &contents)
}

#[test]
fn the_traces_of_a_right_driver_are_a_run_of_the_cluster() {
    let joined = run(Bug::None).expect("it is right");
    assert!(joined.messages > 10 && joined.replies > 10, "{joined:?}");
}

#[test]
fn a_driver_that_handles_messages_twice_is_noticed() {
    let found = run(Bug::HandlesTwice);
    assert!(matches!(found, Err(Disagreement::Unsent { .. })), "{found:?}");
}

#[test]
fn a_driver_that_answers_early_or_wrongly_is_noticed() {
    for (mistake, reason) in [
        (Bug::AnswersEarly, "was told Done before the state behind it was on disk"),
        (Bug::Embellishes, "got a reply that the state machine had not given"),
        (Bug::CountsEarly, "before its disk had synced that"),
    ] {
        let found = run(mistake).expect_err("it is wrong");
        assert!(found.to_string().contains(reason), "{mistake:?}: {found}");
    }
}
