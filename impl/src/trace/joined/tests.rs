//! Tests the joining of three replicas' traces, with runs in which a node delivers messages either
//! correctly or incorrectly.

use holdfast_models::protocol::{Effects, Protocol};
use holdfast_models::single_leader::{Message, Participant, SingleLeader};
use holdfast_models::vocabulary::{
    ClientId, Key, Operation, Request, RequestId, RequestOptions, Token, Value,
};

use super::*;
use crate::trace::Tracer;
use crate::trace::tests::Memory;

const CONFIGURATION: u64 = 5;
const LEADER: ReplicaId = ReplicaId(0);

fn policy() -> SingleLeader {
    SingleLeader::majority(3)
}

/// One replica, its trace, and the messages that it has sent.
struct Site {
    me: ReplicaId,
    replica: Participant,
    tracer: Tracer<SingleLeader>,
    memory: Memory,
    sent: Vec<(ReplicaId, Message)>,
}

impl Site {
    fn new(id: u8) -> Self {
        let (me, memory) = (ReplicaId(id), Memory::default());
        let mut tracer = Tracer::new(Box::new(memory.clone()), CONFIGURATION, 1);
        let mut effects = Effects::none();
        let replica = policy().start(me, None, Timestamp(0), &mut effects);
        tracer.started(me, None, Timestamp(0), &replica, &effects);
        Self { me, replica, tracer, memory, sent: Vec::new() }
    }

    fn step(&mut self, input: Input<SingleLeader>, now: u64) {
        let mut effects = Effects::none();
        let time = Timestamp(now);
        policy().step(self.me, &mut self.replica, time, input.clone(), &mut effects);
        self.tracer.stepped((time, Pace::Usual), &input, &self.replica, &effects);
        self.sent.extend(effects.send);
    }

    fn write(&mut self, request: u64, now: u64) {
        let operation = Operation::Write { key: Key::from("x"), value: Value::from("1") };
        let (token, terms) = (Token::default(), RequestOptions::default());
        let request = Request { id: RequestId(request), token, operation, terms };
        self.step(Input::Request { from: ClientId(1), request }, now);
    }

    fn receive(&mut self, from: ReplicaId, message: Message, now: u64) {
        self.step(Input::Message { from, message }, now);
    }

    fn trace(&mut self) -> Vec<u8> {
        self.tracer.flush();
        self.memory.0.lock().expect("there is one thread").clone()
    }

    /// The last message to that replica.
    fn last_to(&self, to: u8) -> Message {
        let to_it = self.sent.iter().rev().find(|(other, _)| other.0 == to);
        to_it.expect("there is one").1.clone()
    }
}

/// A write that `deliver` brings to the followers.
fn joined(deliver: impl FnOnce(&mut [Site; 3])) -> Result<Joined, Disagreement> {
    let mut sites = [0, 1, 2].map(Site::new);
    sites[0].write(1, 1);
    deliver(&mut sites);
    join(&policy(), CONFIGURATION, &sites.each_mut().map(Site::trace))
}

/// The trace and the step in which a message arrived that was never sent.
fn unsent(found: Result<Joined, Disagreement>) -> (usize, u64) {
    match found {
        Err(Disagreement::Unsent { trace, step, .. }) => (trace, step),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_run_is_accepted_whatever_the_clocks_of_its_replicas_show() {
    let found = joined(|[leader, first, _]| {
        // The follower's clock is behind.
        first.receive(LEADER, leader.last_to(1), 0);
        leader.receive(ReplicaId(1), first.last_to(0), 3);
    });
    assert_eq!(found.expect("it is a run").messages, 2);
}

#[test]
fn a_message_that_is_delivered_to_another_replica_is_noticed() {
    let found = joined(|[leader, first, second]| {
        first.receive(LEADER, leader.last_to(1), 2);
        // This message is addressed to the leader.
        let acknowledged = first.last_to(0);
        second.receive(ReplicaId(1), acknowledged, 3);
    });
    assert_eq!(unsent(found), (2, 1));
}

#[test]
fn a_message_that_is_delivered_twice_is_noticed() {
    let found = joined(|[leader, first, _]| {
        first.receive(LEADER, leader.last_to(1), 2);
        first.receive(LEADER, leader.last_to(1), 3);
    });
    assert_eq!(unsent(found), (1, 2));
}

#[test]
fn an_acknowledgement_that_arrives_before_the_write_is_noticed() {
    let [mut leader, mut first, second] = [0, 1, 2].map(Site::new);
    leader.write(1, 1);
    first.receive(LEADER, leader.last_to(1), 2);
    let mut ahead = Site::new(0);
    ahead.receive(ReplicaId(1), first.last_to(0), 1);
    ahead.write(1, 2);
    let traces = [ahead, first, second].map(|mut site| site.trace());
    assert_eq!(unsent(join(&policy(), CONFIGURATION, &traces)), (0, 1));
}

#[test]
fn merged_messages_and_those_without_what_is_in_flight_follow_from_what_was_sent() {
    let found = joined(|[leader, first, second]| {
        let mut merged = leader.last_to(1);
        leader.write(2, 2);
        assert_eq!(policy().coalesce(&mut merged, leader.last_to(1), usize::MAX), None);
        first.receive(LEADER, merged.clone(), 3);
        SingleLeader::leave_out(&mut merged, 1);
        second.receive(LEADER, merged, 3);
    });
    assert_eq!(found.expect("it is a run").messages, 2);
}

/// The follower's step is tried again after each step of the leader. Merging all messages each time
/// takes minutes.
#[test]
fn a_follower_whose_clock_is_behind_waits_for_a_long_log() {
    let found = joined(|[leader, first, second]| {
        (2..1_000).for_each(|request| leader.write(request, 2));
        let mut merged = leader.last_to(1);
        leader.write(1_000, 2);
        assert_eq!(policy().coalesce(&mut merged, leader.last_to(1), usize::MAX), None);
        first.receive(LEADER, merged.clone(), 0);
        SingleLeader::leave_out(&mut merged, 2);
        second.receive(LEADER, merged, 0);
    });
    assert_eq!(found.expect("it is a run").messages, 2);
}

#[test]
fn a_message_may_arrive_after_hundreds_of_later_ones() {
    let others = OVERTAKEN as u64 + 10;
    let found = joined(|[leader, first, _]| {
        first.receive(LEADER, leader.last_to(1), 2);
        let early = first.last_to(0);
        for request in 2..2 + others {
            leader.write(request, 3);
            first.receive(LEADER, leader.last_to(1), 4);
        }
        leader.receive(ReplicaId(1), first.last_to(0), 5);
        leader.receive(ReplicaId(1), early, 6);
    });
    assert_eq!(found.expect("it is a run").messages, 1 + others + 2);
}
