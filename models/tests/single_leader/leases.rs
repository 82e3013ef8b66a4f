//! These tests cover leases: how long the leader relies on a lease, and how long the followers
//! refuse to vote.

use super::bench::{Bench, Effects, Inspect, Roles, half_heard};
use super::messages::{
    appended, confirm, confirmed, found, log_id, read, refused, request_vote, to, vote,
};
use holdfast_contract::vocabulary::{Epoch, Refusal, Timestamp};
use holdfast_single_leader::{Accepting, ReadRule, Role, SingleLeader, Timer};

const DURATION: u64 = 2;
const PROMISE: u64 = 3;

const fn lease(replicas: u8) -> SingleLeader {
    let read = ReadRule::Lease { duration: DURATION, promise: PROMISE };
    SingleLeader { read, ..SingleLeader::majority(replicas) }
}

/// The first leader of so many replicas at clock reading 10, with one update that is acknowledged.
fn leader(replicas: u8) -> Bench {
    let mut bench = Bench::start(lease(replicas), 0);
    bench.now = Timestamp(10);
    bench.write(1);
    (1..replicas).for_each(|follower| {
        bench.receive(follower, appended(1, 1));
    });
    bench
}

/// Replica 1, which promised replica 0 at clock reading 10.
fn promised() -> Bench {
    let mut bench = Bench::start(lease(3), 1);
    bench.now = Timestamp(10);
    bench.receive(0, confirm(1, 1, 5));
    bench
}

/// Ongaro, *Consensus*, 2014, §6.4.1: the lease starts when the heartbeat was sent.
#[test]
fn a_lease_starts_when_the_leader_asked_for_it() {
    let mut bench = leader(3);
    bench.now = Timestamp(11);
    bench.receive(1, confirmed(1, 1, 10));
    bench.now = Timestamp(10 + DURATION - 1);
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 1);
    bench.now = Timestamp(10 + DURATION);
    assert_eq!(bench.ask(2, 2, read()).reply.len(), 0);
}

#[test]
fn a_confirmation_after_the_lease_would_have_expired_grants_none() {
    let mut bench = leader(3);
    bench.ask(2, 1, read());
    bench.now = Timestamp(10 + DURATION);
    assert_eq!(bench.receive(1, confirmed(1, 1, 10)), Effects::none());
}

#[test]
fn a_lease_needs_a_majority() {
    let mut bench = leader(5);
    bench.receive(1, confirmed(1, 1, 10));
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 0);
    assert_eq!(bench.receive(2, confirmed(1, 1, 10)).reply.len(), 1);
}

#[test]
fn a_lease_lasts_as_long_as_the_latest_confirmations_of_a_majority() {
    let mut bench = leader(5);
    bench.receive(1, confirmed(1, 1, 12));
    bench.receive(2, confirmed(1, 1, 11));
    bench.receive(3, confirmed(1, 1, 10));
    bench.now = Timestamp(11 + DURATION - 1);
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 1);
    bench.now = Timestamp(11 + DURATION);
    assert_eq!(bench.ask(2, 2, read()).reply.len(), 0);
}

/// Clock reading 0 is a reading like any other.
#[test]
fn a_follower_that_has_not_confirmed_has_promised_nothing() {
    let mut bench = half_heard(lease(3));
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 0);
    assert_eq!(bench.receive(1, confirmed(1, 1, 0)).reply.len(), 1);
}

#[test]
fn a_new_leader_under_a_lease_still_waits_for_an_entry_of_its_own() {
    let mut bench = Bench::start(lease(3), 1);
    bench.now = Timestamp(20);
    bench.fire(Timer::Suspect);
    bench.receive(2, vote(2, true));
    bench.receive(2, confirmed(2, 1, 20));
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 0);
    assert_eq!(bench.receive(2, appended(2, 1)).reply, [found(2, 1, None, 1)]);
}

/// Ongaro, *Consensus*, 2014, §6.4.1: a follower that heard from the leader lately grants no vote.
#[test]
fn a_follower_ignores_candidates_until_its_lease_promise_expires() {
    let mut bench = promised();
    bench.now = Timestamp(10 + PROMISE - 1);
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))), Effects::none());
    assert_eq!(bench.replica().durable.epoch, Epoch(1));
    bench.now = Timestamp(10 + PROMISE);
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))).send, [to(2, vote(2, true))]);
}

#[test]
fn a_follower_does_not_become_a_candidate_until_its_lease_promise_expires() {
    let mut bench = promised();
    bench.now = Timestamp(10 + PROMISE - 1);
    bench.fire(Timer::Suspect);
    assert_eq!(bench.replica().role, Role::Follower);
    bench.now = Timestamp(10 + PROMISE);
    bench.fire(Timer::Suspect);
    assert!(matches!(bench.replica().role, Role::Candidate(_)));
}

#[test]
fn an_election_timeout_during_a_lease_promise_is_armed_again() {
    let mut bench = promised();
    assert_eq!(bench.fire(Timer::Suspect).arm, [Timer::Suspect]);
}

#[test]
fn a_clock_that_goes_back_shortens_no_promise() {
    let mut bench = promised();
    bench.now = Timestamp(8);
    bench.receive(0, confirm(1, 1, 5));
    assert_eq!(bench.replica().promised_at, Timestamp(10));
}

/// A restarted replica does not remember whether it gave a promise just before the crash.
#[test]
fn a_restarted_replica_behaves_as_if_it_had_promised_a_lease() {
    let mut bench = promised();
    bench.now = Timestamp(20);
    bench.restart();
    bench.now = Timestamp(20 + PROMISE - 1);
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))), Effects::none());
    bench.now = Timestamp(20 + PROMISE);
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))).send, [to(2, vote(2, true))]);
}

/// A leader by a key with an end accepts nothing after it.
#[test]
fn a_leader_without_its_lease_accepts_no_updates() {
    let accepting = Accepting::WhileLeased;
    let policy = SingleLeader { accepting, ..lease(3) };
    let mut bench = Bench::start(policy, 0);
    assert_eq!(bench.write(1).reply, [refused(1, Refusal::Unavailable)]);
    bench.receive(1, confirmed(1, 1, 0));
    assert_eq!(bench.write(2).reply, []);
    bench.now = Timestamp(DURATION);
    assert_eq!(bench.write(3).reply, [refused(3, Refusal::Unavailable)]);
}
