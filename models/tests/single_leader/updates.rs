//! Tests how the leader handles updates: appending them, replying, recognising retries, and
//! refusing them.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles};
use super::messages::{
    answer, append, appended, at, done, log_id, refused, request_vote, to, value, write, written,
};
use holdfast_contract::vocabulary::{ClientId, Edit, Key, Operation, Outcome, Refusal, RequestId};
use holdfast_single_leader::{AckRule, PendingUpdate, Role, SingleLeader};

const ASYNCHRONOUS: SingleLeader = SingleLeader { ack: AckRule::Asynchronous, ..MAJORITY };

fn add(amount: i64) -> Operation {
    Operation::Add { key: Key::from("n"), amount }
}

/// Raft, §5.3: the leader appends the command to its log, then copies it to the others.
#[test]
fn an_update_is_persisted_and_replicated_while_its_client_waits() {
    let mut bench = Bench::start(MAJORITY, 0);
    let effects = bench.write(1);
    let copy = append(1, log_id(0, 0), &[written(1, 1)], 0);
    let expected = Effects {
        persist: bench.synced(),
        send: vec![to(1, copy.clone()), to(2, copy)],
        ..Effects::none()
    };
    assert_eq!(effects, expected);
    let waits = PendingUpdate { position: at(1), client: ClientId(1), request: RequestId(1) };
    assert_eq!(bench.leading().pending, [waits]);
}

#[test]
fn the_reply_is_the_result_of_the_update_in_log_order() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, add(2));
    bench.ask(2, 1, add(3));
    let effects = bench.receive(1, appended(1, 2));
    let replies = [answer(1, 1, Outcome::Counted(2), 1), answer(2, 1, Outcome::Counted(5), 2)];
    assert_eq!(effects.reply, replies);
}

#[test]
fn a_compare_and_set_is_judged_where_it_is_in_the_log() {
    let mut bench = Bench::leader(MAJORITY, 1);
    let change = |expected| Operation::CompareAndSet {
        key: Key::from("x"),
        expected: Some(value(expected)),
        value: value(7),
    };
    bench.ask(2, 1, change(1));
    bench.ask(3, 1, change(1));
    let effects = bench.receive(1, appended(1, 3));
    let swapped =
        |client, swapped, position| answer(client, 1, Outcome::Swapped(swapped), position);
    assert_eq!(effects.reply, [done(1, 1), swapped(2, true, 2), swapped(3, false, 3)]);
}

#[test]
fn a_duplicate_of_a_take_gets_the_same_value() {
    let mut bench = Bench::leader(MAJORITY, 1);
    let take = || Operation::Take { key: Key::from("x") };
    bench.ask(2, 1, take());
    bench.ask(3, 1, take());
    let effects = bench.receive(1, appended(1, 3));
    let taken = |client, found, position| answer(client, 1, Outcome::Found(found), position);
    let first = taken(2, Some(value(1)), 2);
    assert_eq!(effects.reply, [done(1, 1), first.clone(), taken(3, None, 3)]);
    assert_eq!(bench.ask(2, 1, take()).reply, [first]);
}

#[test]
fn sets_and_texts_are_refused_and_not_logged() {
    let mut bench = Bench::leader(MAJORITY, 1);
    let include = Operation::Edit { key: Key::from("x"), edit: Edit::Include(value(1)) };
    let effects = bench.ask(1, 2, include);
    assert_eq!(effects.reply, [refused(2, Refusal::Unsupported)]);
    assert!(effects.send.is_empty() && effects.persist.is_none());
}

/// Viewstamped Replication Revisited, §4.1: a request that is under way is not started again.
#[test]
fn a_duplicate_of_a_waiting_update_changes_nothing() {
    let mut bench = Bench::leader(MAJORITY, 1);
    assert_eq!(bench.write(1), Effects::none());
    assert_eq!(bench.receive(1, appended(1, 1)).reply, [done(1, 1)]);
}

/// Viewstamped Replication Revisited, §4.1: the answer to the latest request is sent again.
#[test]
fn a_duplicate_of_an_acknowledged_update_is_answered_from_the_client_table() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, add(2));
    bench.ask(2, 1, add(3));
    bench.receive(1, appended(1, 2));
    let reply = vec![answer(1, 1, Outcome::Counted(2), 1)];
    assert_eq!(bench.ask(1, 1, add(2)), Effects { reply, ..Effects::none() });
}

/// Viewstamped Replication Revisited, §4.1: an older request than the latest is dropped.
#[test]
fn a_duplicate_of_an_update_before_the_latest_is_ignored() {
    let mut bench = Bench::leader(MAJORITY, 2);
    bench.receive(1, appended(1, 2));
    assert_eq!(bench.write(1), Effects::none());
}

/// Raft, §8: the response is found in the state machine, under any leader.
#[test]
fn a_later_leader_answers_a_duplicate_once_it_knows_that_the_update_is_acknowledged() {
    let mut bench = Bench::elected(MAJORITY, &[1]);
    assert_eq!(bench.write(1), Effects::none());
    let effects = bench.receive(0, appended(2, 2));
    assert_eq!(effects.reply, [done(1, 1)]);
    assert_eq!(bench.epochs(), [1, 2]);
}

#[test]
fn a_duplicate_waits_in_the_order_of_the_log() {
    let mut bench = Bench::elected(MAJORITY, &[1]);
    bench.ask(2, 1, write(2));
    bench.write(1);
    let waiting: Vec<u64> = bench.leading().pending.iter().map(|of| of.position.0).collect();
    assert_eq!(waiting, [1, 3]);
    let effects = bench.receive(0, appended(2, 3));
    assert_eq!(effects.reply, [done(1, 1), answer(2, 1, Outcome::Done, 3)]);
}

#[test]
fn a_deposed_leader_does_not_refer_clients_to_itself() {
    let mut bench = Bench::leader(MAJORITY, 0);
    bench.receive(1, request_vote(2, log_id(0, 0)));
    assert_eq!(bench.replica().role, Role::Follower);
    assert_eq!(bench.write(1).reply, [refused(1, Refusal::NotLeader { leader: None })]);
}

#[test]
fn a_duplicate_is_answered_even_while_updates_are_refused() {
    let policy = SingleLeader { lag_limit: Some(1), ..ASYNCHRONOUS };
    let mut bench = Bench::leader(policy, 1);
    assert_eq!(bench.write(1).reply, [done(1, 1)]);
}
