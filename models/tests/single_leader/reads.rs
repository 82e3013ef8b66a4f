//! These tests cover reads: which replicas answer them, and what those replicas check first.

use super::bench::{Bench, Effects, Inspect, Roles};
use super::messages::{
    answer, append, appended, confirm, confirmed, found, log_id, read, to, written,
};
use holdfast_contract::vocabulary::{
    ClientId, Key, LogPosition, Operation, Outcome, Refusal, Reply, Request, RequestId, Token,
    Value,
};
use holdfast_single_leader::{ReadRule, SingleLeader};

const READ_INDEX: SingleLeader = SingleLeader::majority(3);

const fn reading(read: ReadRule) -> SingleLeader {
    SingleLeader { read, ..READ_INDEX }
}

/// Replica 0, the first leader, with one update that is acknowledged.
fn leader(policy: SingleLeader) -> Bench {
    let mut bench = Bench::leader(policy, 1);
    (1..policy.replicas).for_each(|follower| {
        bench.receive(follower, appended(1, 1));
    });
    assert_eq!(bench.positions(), (1, 1));
    bench
}

fn replies(reply: (ClientId, Reply)) -> Effects {
    Effects { reply: vec![reply], ..Effects::none() }
}

#[test]
fn a_session_reads_at_least_what_it_has_seen() {
    let mut bench = Bench::start(reading(ReadRule::FollowerWithToken), 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1), written(1, 2), written(1, 3)], 2));
    let mut ask = |token| {
        let token = Token(LogPosition(token));
        bench.request(2, Request { token, ..Request::new(RequestId(1), read()) })
    };
    assert_eq!(ask(0), replies(found(2, 1, Some(2), 2)));
    assert_eq!(ask(2), replies(found(2, 1, Some(2), 2)));
    assert_eq!(ask(3), replies(answer(2, 1, Outcome::Refused(Refusal::Behind), 0)));
}

#[test]
fn a_read_is_answered_once_a_majority_has_confirmed() {
    let confirmations_needed = |replicas| {
        let mut bench = leader(SingleLeader::majority(replicas));
        if !bench.ask(2, 1, read()).reply.is_empty() {
            return Some(0);
        }
        (1..replicas)
            .find(|follower| !bench.receive(*follower, confirmed(1, 1, 0)).reply.is_empty())
    };
    let needed = [1, 2, 3, 4, 5].map(confirmations_needed);
    assert_eq!(needed, [Some(0), Some(1), Some(1), Some(2), Some(2)]);
}

/// A confirmation proves who led when it was requested. It says nothing about later writes.
#[test]
fn a_read_needs_a_confirmation_that_was_asked_for_after_it_arrived() {
    let mut bench = leader(READ_INDEX);
    bench.ask(2, 1, read());
    assert_eq!(bench.ask(3, 1, read()), Effects::none());
    let question = confirm(1, 2, 0);
    let expected = Effects {
        send: vec![to(1, question.clone()), to(2, question)],
        ..replies(found(2, 1, Some(1), 1))
    };
    assert_eq!(bench.receive(1, confirmed(1, 1, 0)), expected);
    assert_eq!(bench.receive(2, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.receive(2, confirmed(1, 2, 0)), replies(found(3, 1, Some(1), 1)));
}

#[test]
fn duplicate_confirmations_of_one_member_count_once() {
    let mut bench = leader(SingleLeader::majority(5));
    bench.ask(2, 1, read());
    assert_eq!(bench.receive(1, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.receive(1, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.receive(7, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.leading().reads.len(), 1);
}

#[test]
fn a_confirmation_of_an_older_epoch_is_ignored() {
    let mut bench = Bench::elected(READ_INDEX, &[]);
    bench.receive(0, appended(2, 1));
    bench.ask(2, 1, read());
    assert_eq!(bench.receive(0, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.leading().reads.len(), 1);
}

#[test]
fn a_duplicate_of_an_answered_read_gets_the_same_answer_without_a_new_round() {
    for rule in [ReadRule::LeaderLocal, ReadRule::ReadIndex] {
        let mut bench = leader(reading(rule));
        let mut answers = bench.ask(2, 2, read()).reply;
        answers.extend(bench.receive(1, confirmed(1, 1, 0)).reply);
        assert_eq!(answers.len(), 1);
        bench.write(3);
        bench.receive(1, appended(1, 3));
        assert_eq!(bench.ask(2, 2, read()), Effects { reply: answers, ..Effects::none() });
        assert_eq!(bench.ask(2, 1, read()), Effects::none());
    }
}

/// Ongaro, *Consensus*, 2014, §6.4, step 1: not before an entry of its own epoch is committed.
#[test]
fn a_new_leader_answers_no_read_before_an_entry_of_its_own_is_acknowledged() {
    let mut bench = Bench::elected(READ_INDEX, &[1]);
    bench.ask(2, 1, read());
    assert_eq!(bench.receive(0, confirmed(2, 1, 0)), Effects::none());
    assert_eq!(bench.receive(0, appended(2, 2)).reply, [found(2, 1, Some(1), 2)]);
}

#[test]
fn a_new_leader_that_reads_locally_also_waits_for_its_own_entry() {
    let mut bench = Bench::elected(reading(ReadRule::LeaderLocal), &[1]);
    assert_eq!(bench.ask(2, 1, read()), Effects::none());
    assert_eq!(bench.receive(0, appended(2, 2)), replies(found(2, 1, Some(1), 2)));
}

#[test]
fn a_follower_confirms_no_leader_of_an_older_epoch() {
    let mut bench = Bench::follower(READ_INDEX, &[2]);
    assert_eq!(bench.receive(0, confirm(1, 1, 0)), Effects::none());
}

#[test]
fn a_leader_confirms_no_other_leader_of_its_epoch() {
    let mut bench = Bench::leader(READ_INDEX, 1);
    assert_eq!(bench.receive(2, confirm(1, 1, 0)), Effects::none());
}

#[test]
fn a_duplicate_of_a_waiting_read_does_not_wait_again() {
    let mut bench = leader(READ_INDEX);
    let waiting = [1, 1, 2].map(|request| {
        bench.ask(2, request, read());
        bench.leading().reads.len()
    });
    assert_eq!(waiting, [1, 1, 2]);
}

/// The first read has the leader delete the deadline. The second finds none at the end of the log,
/// and one in `exposed`.
#[test]
fn a_read_finds_no_deadline_that_a_write_has_ended() {
    let mut bench = Bench::leader(reading(ReadRule::LeaderLocal), 0);
    let (key, value) = (Key::from("x"), Value::from("1"));
    let transact = |reads, writes| Operation::Transact { reads, writes, unchanged: Vec::new() };
    let both = vec![(key.clone(), Some(value.clone())), (key.deadline(), Some(Value::from(9_000)))];
    bench.ask(1, 1, transact(Vec::new(), both));
    bench.ask(1, 2, Operation::Write { key: key.clone(), value: value.clone() });
    bench.receive(1, appended(1, 2));
    let look = transact(vec![key.clone(), key.deadline()], Vec::new());
    assert_eq!(bench.ask(2, 1, look.clone()).reply, []);
    assert_eq!(
        bench.ask(3, 1, look),
        replies(answer(3, 1, Outcome::Transacted(vec![Some(value), None]), 2))
    );
}
