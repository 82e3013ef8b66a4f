//! Tests of single-leader replication on a node.

use holdfast_models::protocol::{Effects, Input, Protocol};
use holdfast_models::single_leader::AckTimeout;
use holdfast_models::vocabulary::{
    ClientId, Command, Epoch, Key, LogEntry, LogId, LogPosition, Operation, RequestId,
    RequestOptions, Timestamp, Token, Value,
};

use super::plausible::is_plausible_entry;
use super::*;

#[test]
fn entries_after_a_snapshot_are_kept_while_a_follower_installs_it() {
    let usual = SingleLeader { compact_after: Some(4), ..SingleLeader::majority(1) };
    for (policy, is_kept) in [(usual, false), (usual.at_pace(Pace::Patient), true)] {
        let (me, mut effects) = (ReplicaId(0), Effects::none());
        let mut participant = policy.start(me, None, Timestamp(0), &mut effects);
        for id in 1..=20 {
            let operation = Operation::Write { key: Key::from("x"), value: Value::from("1") };
            let (token, terms) = (Token::default(), RequestOptions::default());
            let request = Request { id: RequestId(id), token, operation, terms };
            let input = Input::Request { from: ClientId(1), request };
            policy.step(me, &mut participant, Timestamp(id), input, &mut effects);
        }
        let Participant::Replica(replica) = participant else { panic!("it leads") };
        let base = replica.durable.log.base().position;
        assert_eq!(base == LogPosition::ZERO, is_kept, "the log begins after {base:?}");
    }
}

#[test]
fn followers_accept_every_membership_change_that_a_leader_accepts() {
    let policy = SingleLeader::majority(3);
    for (id, expected) in [(0, Ok(())), (15, Ok(())), (16, Err(Refusal::Unsupported))] {
        for operation in [Operation::AddReplica, Operation::RemoveReplica] {
            let operation = operation(ReplicaId(id));
            let (token, terms) = (Token::default(), RequestOptions::default());
            let request = Request { id: RequestId(1), token, operation, terms };
            assert_eq!(policy.admits(&request), expected, "{id}");
            let Request { id: number, operation, .. } = request;
            let command = Command::Update { client: ClientId(1), request: number, operation };
            let entry = LogEntry { epoch: Epoch(1), command };
            assert_eq!(is_plausible_entry(&entry), expected.is_ok(), "{id}");
        }
    }
}

/// A merged message has to fit a datagram, and should fill it.
#[test]
fn merged_writes_fill_a_datagram_and_never_exceed_it() {
    let policy = SingleLeader::majority(3);
    let write = |position: u64, length: usize| {
        let (client, request) = (ClientId(1 << (position % 30)), RequestId(position << 40));
        let value = Value::from("v".repeat(length).as_str());
        let operation = Operation::Write { key: Key::from("key"), value };
        let command = Command::Update { client, request, operation };
        let previous = LogId { epoch: Epoch(300), position: LogPosition(position - 1) };
        let entries = vec![LogEntry { epoch: Epoch(300), command }];
        Message::Append {
            epoch: Epoch(300),
            previous,
            entries,
            commit: LogPosition(0),
            incarnation: 0,
        }
    };
    for length in [0, 1, 100, 127, 128, 300] {
        let (mut message, room) = (write(1, length), 1_150);
        let merged = (2..).take_while(|position| {
            policy.coalesce(&mut message, write(*position, length), room).is_none()
        });
        let count = merged.count();
        let bytes = postcard::to_stdvec(&message).expect("it is plain data").len();
        assert!(bytes <= room, "{bytes} bytes with {length} in each");
        let is_full =
            bytes + bytes / (count + 1) + 64 > room || count + 1 == usize::from(policy.batch);
        assert!(is_full, "only {bytes} bytes with {length} in each");
    }
}

#[test]
fn a_leader_that_may_acknowledge_alone_has_a_backlog() {
    let has_backlog = |ack, ack_timeout| {
        let policy = SingleLeader { ack, ack_timeout, ..SingleLeader::majority(3) };
        let leader = policy.start(FIRST_LEADER, None, Timestamp(0), &mut Effects::none());
        policy.backlog(FIRST_LEADER, &leader).is_some()
    };
    assert!(has_backlog(AckRule::Asynchronous, AckTimeout::Block));
    assert!(has_backlog(AckRule::Followers(1), AckTimeout::Degrade));
    assert!(has_backlog(AckRule::InSync { at_least: 1 }, AckTimeout::Block));
    assert!(!has_backlog(AckRule::Followers(1), AckTimeout::Block));
}
