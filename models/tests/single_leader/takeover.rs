//! Tests how a replica becomes leader, including the kinds of election that need no majority.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles};
use super::messages::{append, done, log_id, opened, request_vote, to, vote, written};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_single_leader::{AckRule, Election, Role, SingleLeader, Timer};

const ANYONE: SingleLeader = SingleLeader { election: Election::Anyone, ..MAJORITY };
const FENCED: SingleLeader = SingleLeader { election: Election::Fenced, ..MAJORITY };
const BEST: SingleLeader = SingleLeader { election: Election::BestReachable, ..MAJORITY };

/// Replica 1, which follows replica 0 and holds one entry of epoch 1.
fn follower(policy: SingleLeader) -> Bench {
    let mut bench = Bench::start(policy, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
    bench
}

#[test]
fn every_member_but_the_suspected_leader_must_agree() {
    for (election, epoch) in [(Election::Fenced, 2), (Election::BestReachable, 1)] {
        let mut bench = follower(SingleLeader { election, ..SingleLeader::majority(4) });
        bench.fire(Timer::Suspect);
        bench.receive(2, vote(epoch, true));
        assert!(matches!(bench.replica().role, Role::Candidate(_)), "{election:?}");
        bench.receive(0, vote(epoch, true));
        assert!(matches!(bench.replica().role, Role::Candidate(_)), "{election:?}");
        bench.receive(3, vote(epoch, true));
        assert!(matches!(bench.replica().role, Role::Leader(_)), "{election:?}");
    }
}

/// A promise is kept even if the candidate may not lead: the old leader is fenced off.
#[test]
fn a_fenced_replica_follows_no_older_leader() {
    let mut bench = follower(FENCED);
    let effects = bench.receive(2, request_vote(2, log_id(0, 0)));
    let expected = Effects {
        persist: bench.synced(),
        send: vec![to(2, vote(2, false))],
        arm: vec![Timer::Suspect],
        ..Effects::none()
    };
    assert_eq!(effects, expected);
    assert_eq!(bench.receive(0, append(1, log_id(1, 1), &[written(1, 2)], 0)), Effects::none());
}

#[test]
fn a_fenced_replica_promises_once_in_an_epoch() {
    let mut bench = follower(FENCED);
    bench.receive(2, request_vote(2, log_id(1, 1)));
    assert_eq!(bench.receive(0, request_vote(2, log_id(1, 1))).send, [to(0, vote(2, false))]);
    assert_eq!(bench.replica().durable.vote, Some(ReplicaId(2)));
}

#[test]
fn a_refused_candidate_does_not_lead_after_its_timeout() {
    let mut bench = follower(BEST);
    bench.fire(Timer::Suspect);
    bench.receive(2, vote(1, false));
    assert_eq!(bench.fire(Timer::Decide), Effects::none());
}

/// The table of clients is part of the log, so the next leader inherits it.
#[test]
fn a_new_leader_knows_the_requests_in_its_log() {
    let policy = SingleLeader { ack: AckRule::Asynchronous, ..ANYONE };
    let mut bench = follower(policy);
    bench.fire(Timer::Suspect);
    assert_eq!(bench.write(1), Effects { reply: vec![done(1, 1)], ..Effects::none() });
}

#[test]
fn a_candidate_that_was_refused_does_not_lead_after_a_restart() {
    let mut bench = follower(BEST);
    bench.fire(Timer::Suspect);
    bench.receive(2, vote(1, false));
    bench.restart();
    assert_eq!(bench.replica().role, Role::Follower);
}

#[test]
fn a_candidate_that_follows_by_now_does_not_lead_after_a_restart() {
    let mut bench = follower(BEST);
    bench.fire(Timer::Suspect);
    bench.receive(2, append(2, log_id(1, 1), &[opened(2)], 0));
    bench.restart();
    assert_eq!(bench.replica().role, Role::Follower);
}
