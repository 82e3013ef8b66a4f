//! These tests cover elections: which members a candidate asks, which candidate may win, and which
//! state is persisted before a message is sent.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles, candidate, compacted_follower, log};
use super::messages::{log_id, request_vote, to, vote};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_single_leader::{Candidate, Message, Role, SingleLeader, Timer};

/// Effects of a voter that sends this answer and changes nothing.
fn answers(candidate: u8, epoch: u64, granted: bool) -> Effects {
    Effects { send: vec![to(candidate, vote(epoch, granted))], ..Effects::none() }
}

fn grants(effects: &Effects) -> bool {
    effects.send.iter().any(|(_, sent)| matches!(sent, Message::Vote { granted: true, .. }))
}

/// Raft, §5.2: at most one candidate in a term, first come, first served.
#[test]
fn a_replica_votes_for_one_candidate_in_an_epoch() {
    let mut bench = Bench::start(MAJORITY, 1);
    bench.receive(2, request_vote(2, log_id(0, 0)));
    assert!(!grants(&bench.receive(0, request_vote(2, log_id(0, 0)))));
    assert_eq!(bench.replica().durable.vote, Some(ReplicaId(2)));
}

#[test]
fn the_same_candidate_gets_the_same_answer_again() {
    let mut bench = Bench::start(MAJORITY, 1);
    bench.receive(2, request_vote(2, log_id(0, 0)));
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))), answers(2, 2, true));
}

#[test]
fn a_vote_survives_a_crash() {
    let mut bench = Bench::start(MAJORITY, 1);
    bench.receive(2, request_vote(2, log_id(0, 0)));
    bench.restart();
    assert!(!grants(&bench.receive(0, request_vote(2, log_id(0, 0)))));
    assert_eq!(bench.receive(2, request_vote(2, log_id(0, 0))), answers(2, 2, true));
}

#[test]
fn no_candidate_gets_a_vote_in_the_first_epoch() {
    let mut bench = Bench::start(MAJORITY, 1);
    assert!(!grants(&bench.receive(2, request_vote(1, log_id(0, 0)))));
}

#[test]
fn a_candidate_votes_for_no_rival_in_its_epoch() {
    let mut bench = candidate(MAJORITY, &[1]);
    assert!(!grants(&bench.receive(2, request_vote(2, log_id(9, 9)))));
}

/// Raft, §5.4.1: the later last term wins; of equal ones, the longer log.
#[test]
fn a_candidate_whose_log_is_behind_is_refused() {
    let log_ids =
        || (0..=3_u64).flat_map(|epoch| (0..=3_u64).map(move |position| (epoch, position)));
    for (own_epoch, own_position) in log_ids().filter(|(epoch, _)| *epoch > 0) {
        let own = vec![own_epoch; own_position as usize];
        let ours = log(&own).last_id();
        for (epoch, position) in log_ids() {
            let mut bench = Bench::follower(MAJORITY, &own);
            let effects = bench.receive(2, request_vote(4, log_id(epoch, position)));
            let is_behind =
                epoch < ours.epoch.0 || epoch == ours.epoch.0 && position < ours.position.0;
            assert_eq!(
                grants(&effects),
                !is_behind,
                "{ours:?} asked by {:?}",
                log_id(epoch, position)
            );
        }
    }
}

/// How many members beside the candidate must agree; nothing if all of them are not enough.
fn votes_needed(policy: SingleLeader) -> Option<u8> {
    let mut bench = candidate(policy, &[]);
    let others = (0..policy.replicas).filter(|id| *id != 1);
    let leads = |bench: &Bench| matches!(bench.replica().role, Role::Leader(_));
    if leads(&bench) {
        return Some(0);
    }
    others.zip(1..).find_map(|(voter, votes)| {
        bench.receive(voter, vote(2, true));
        leads(&bench).then_some(votes)
    })
}

/// Raft, §5.2: a majority of the full cluster, for the same term.
#[test]
fn a_majority_that_includes_the_candidate_elects_it() {
    let needed = [2, 3, 4, 5].map(|of| votes_needed(SingleLeader::majority(of)));
    assert_eq!(needed, [Some(1), Some(1), Some(2), Some(2)]);
    let alone = SingleLeader { members: ReplicaSet::of(&[1]), ..MAJORITY };
    assert_eq!(votes_needed(alone), Some(0));
}

#[test]
fn duplicate_votes_count_once() {
    let mut bench = candidate(SingleLeader::majority(5), &[]);
    assert_eq!(bench.receive(0, vote(2, true)), Effects::none());
    assert_eq!(bench.receive(0, vote(2, true)), Effects::none());
    let granted = ReplicaSet::of(&[0, 1]);
    let candidate = Candidate { electorate: ReplicaSet::first(5), granted };
    assert_eq!(bench.replica().role, Role::Candidate(candidate));
}

#[test]
fn the_vote_of_a_non_member_does_not_count() {
    let policy = SingleLeader { replicas: 5, ..MAJORITY };
    let mut bench = candidate(policy, &[]);
    assert_eq!(bench.receive(3, vote(2, true)), Effects::none());
    assert!(matches!(bench.replica().role, Role::Candidate(_)));
}

#[test]
fn a_vote_for_an_older_candidacy_does_not_count() {
    let mut bench = candidate(MAJORITY, &[]);
    bench.fire(Timer::Suspect);
    assert_eq!(bench.receive(0, vote(2, true)), Effects::none());
    assert!(matches!(bench.replica().role, Role::Candidate(_)));
}

/// The candidate's log is compared where the log ends, not where it was compacted.
#[test]
fn a_candidate_with_a_compacted_log_sends_the_mark_of_its_last_entry() {
    let mut bench = compacted_follower(MAJORITY, 2, &[1, 2], 2);
    assert_eq!(bench.fire(Timer::Suspect).send[0], to(0, request_vote(3, log_id(2, 2))));
}
