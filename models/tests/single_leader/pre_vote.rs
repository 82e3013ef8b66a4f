//! Tests each rule of pre-vote and check-quorum.

use super::bench::{Bench, Effects, Inspect, Roles};
use super::messages::{append, appended, at, log_id, to};
use holdfast_contract::vocabulary::{Epoch, ReplicaId, ReplicaSet};
use holdfast_single_leader::{Election, Message, ReadRule, Role, SingleLeader, Timer};

const PRE_VOTE: SingleLeader =
    SingleLeader { election: Election::PreVote, ..SingleLeader::majority(3) };

fn pre_vote(epoch: u64, position: u64) -> Message {
    Message::PreVote { epoch: Epoch(epoch), last: log_id(epoch, position) }
}

fn pre_voted(epoch: u64) -> Message {
    Message::PreVoted { epoch: Epoch(epoch) }
}

#[test]
fn a_replica_agrees_only_while_it_misses_the_leader() {
    let mut bench = Bench::start(PRE_VOTE, 1);
    assert_eq!(bench.receive(2, pre_vote(1, 0)), Effects::none());
    bench.fire(Timer::Suspect);
    assert_eq!(bench.receive(2, pre_vote(1, 0)).send, [to(2, pre_voted(1))]);
    bench.receive(0, append(1, log_id(0, 0), &[], 0));
    assert_eq!(bench.receive(2, pre_vote(1, 0)), Effects::none());
}

/// etcd 8243: two replicas, one with the longer log and one with the newer epoch, would refuse each
/// other for ever.
#[test]
fn a_question_spreads_its_epoch_although_it_is_refused() {
    let mut bench = Bench::follower(PRE_VOTE, &[1, 1]);
    let question = Message::PreVote { epoch: Epoch(2), last: log_id(1, 1) };
    assert_eq!(bench.receive(2, question).send, []);
    assert_eq!(bench.replica().durable.epoch, Epoch(2));
}

/// Ongaro, §6.2.
#[test]
fn a_leader_stays_while_a_majority_answers_between_two_checks() {
    let mut bench = Bench::leader(PRE_VOTE, 1);
    bench.receive(2, appended(1, 1));
    let stays = Effects { arm: vec![Timer::CheckQuorum], ..Effects::none() };
    assert_eq!(bench.fire(Timer::CheckQuorum), stays);
    bench.fire(Timer::CheckQuorum);
    assert!(matches!(bench.replica().role, Role::Follower));
    assert_eq!((bench.replica().leader, bench.replica().durable.epoch), (None, Epoch(1)));
    assert_eq!(bench.replica().durable.vote, Some(ReplicaId(0)));
    assert_eq!(bench.replica().commit_position, at(1));
}

#[test]
fn a_replica_without_pre_votes_agrees_although_it_hears_the_leader() {
    let mut bench = Bench::start(SingleLeader::majority(3), 1);
    assert_eq!(bench.receive(2, pre_vote(1, 0)).send, [to(2, pre_voted(1))]);
}

#[test]
fn a_replica_alone_needs_no_agreement() {
    let election = Election::PreVote;
    let mut bench = Bench::start(SingleLeader { election, ..SingleLeader::majority(1) }, 0);
    bench.restart();
    bench.fire(Timer::Suspect);
    assert!(matches!(bench.replica().role, Role::Leader(_)));
}

#[test]
fn a_heartbeat_between_two_checks_forgets_no_answer() {
    let mut bench = Bench::leader(PRE_VOTE, 1);
    bench.receive(2, appended(1, 1));
    bench.fire(Timer::Heartbeat);
    bench.fire(Timer::CheckQuorum);
    assert!(matches!(bench.replica().role, Role::Leader(_)));
}

#[test]
fn a_replica_that_has_promised_a_lease_grants_no_pre_vote() {
    let read = ReadRule::Lease { duration: 1, promise: 3 };
    let mut bench = Bench::follower(SingleLeader { read, ..PRE_VOTE }, &[1]);
    assert_eq!(bench.receive(2, pre_vote(1, 1)).send, []);
}

/// Its log may lack the entry that has made it a member.
#[test]
fn a_replica_that_takes_itself_for_an_outsider_agrees_once_it_misses_the_leader() {
    let mut bench =
        Bench::follower(SingleLeader { members: ReplicaSet::of(&[0, 2]), ..PRE_VOTE }, &[]);
    bench.receive(0, append(1, log_id(0, 0), &[], 0));
    assert_eq!(bench.receive(2, pre_vote(1, 1)).send, []);
    assert_eq!(bench.fire(Timer::Suspect).send, []);
    assert_eq!(bench.receive(2, pre_vote(1, 1)).send, [to(2, pre_voted(1))]);
}

#[test]
fn a_replica_agrees_to_nothing_where_no_majority_elects() {
    let mut bench = Bench::start(SingleLeader { election: Election::Never, ..PRE_VOTE }, 1);
    assert_eq!(bench.receive(2, pre_vote(5, 0)), Effects::none());
}
