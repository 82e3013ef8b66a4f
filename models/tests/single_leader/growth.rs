//! These tests cover clusters whose members have changed: restarts of added replicas, changes that
//! would leave too few members, and recovery from lost data.

use super::bench::{Bench, Inspect, Roles, half_heard, persistent};
use super::messages::{
    add, append, appended, asked, at, log_id, refused, remove, request_vote, to, vote,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Epoch, Operation, Refusal, ReplicaId, ReplicaSet, Request, RequestId, RequestOptions, Token,
};
use holdfast_single_leader::{
    Election, Joining, Message, Participant, PersistentState, Rejoin, Role, SingleLeader, Timer,
    Visibility,
};

const CHECKED: SingleLeader = SingleLeader {
    joining: Joining::AsLearner,
    rejoin: Rejoin::InDoubt,
    ..SingleLeader::majority(3)
};

const GROWING: SingleLeader = SingleLeader { members: ReplicaSet::first(1), ..CHECKED };

/// A disk whose log has these changes.
fn disk(policy: &SingleLeader, changes: &[Operation]) -> PersistentState {
    let mut durable = persistent(policy, &[]);
    for (request, change) in (1..).zip(changes) {
        durable.log.append(asked(1, 1, request, change.clone()));
    }
    PersistentState::Replica(durable)
}

fn refuses(bench: &mut Bench, change: Operation) -> bool {
    bench.ask(1, 2, change).reply == [refused(2, Refusal::Unavailable)]
}

#[test]
fn a_replica_that_has_joined_stays_leader_although_its_snapshot_is_older() {
    let mut bench = Bench::boot(GROWING, 1, Some(disk(&GROWING, &[add(1), add(2)])), 0).0;
    bench.fire(Timer::Suspect);
    bench.receive(2, vote(2, true));
    assert!(matches!(bench.replica().role, Role::Leader(_)));
}

#[test]
fn a_replica_that_has_joined_and_is_leaving_may_lead_until_that_is_committed() {
    let changes = [add(1), add(2), remove(1)];
    let mut bench = Bench::boot(GROWING, 1, Some(disk(&GROWING, &changes)), 0).0;
    bench.fire(Timer::Suspect);
    bench.receive(0, vote(2, true));
    bench.receive(2, vote(2, true));
    assert!(matches!(bench.replica().role, Role::Leader(_)));
    bench.receive(0, appended(2, 4));
    bench.receive(2, appended(2, 4));
    assert_eq!(bench.replica().role, Role::Follower);
    assert_eq!(
        bench.fire(Timer::Suspect).send,
        [0, 2].map(|id| to(id, Message::NewerEpoch { epoch: Epoch(2) }))
    );
}

#[test]
fn a_candidate_tells_its_epoch_to_a_replica_whose_removal_is_not_committed() {
    for (election, asked) in
        [(Election::Majority, &[1, 2][..]), (Election::PreVote, &[1, 2]), (Election::Fenced, &[1])]
    {
        let policy = SingleLeader { election, ..SingleLeader::majority(3) };
        let mut bench = Bench::boot(policy, 0, Some(disk(&policy, &[remove(2)])), 0).0;
        let sent = bench.fire(Timer::Suspect).send;
        assert_eq!(sent.iter().map(|(to, _)| to.0).collect::<Vec<_>>(), asked, "{election:?}");
        bench.receive(2, vote(2, true));
        assert!(!matches!(bench.replica().role, Role::Leader(_)), "its vote does not count");
    }
}

#[test]
fn a_change_is_refused_unless_a_majority_of_the_new_members_answers() {
    assert!(refuses(&mut half_heard(CHECKED), remove(1)));
    assert!(refuses(&mut half_heard(CHECKED), remove(0)));
    assert!(!refuses(&mut half_heard(CHECKED), remove(2)));
    let unchecked = SingleLeader { joining: Joining::AtOnce, ..CHECKED };
    assert!(!refuses(&mut half_heard(unchecked), remove(1)));
}

#[test]
fn a_forced_change_begins_although_too_few_answer() {
    let mut bench = half_heard(CHECKED);
    let (id, token, terms) = (
        RequestId(2),
        Token::default(),
        RequestOptions { forced: true, ..RequestOptions::default() },
    );
    assert_eq!(bench.request(1, Request { id, token, operation: remove(1), terms }).reply, []);
    assert_eq!(bench.replica().members, ReplicaSet::of(&[0, 2]));
}

#[test]
fn an_answer_from_before_the_last_heartbeat_allows_no_change() {
    let mut bench = half_heard(CHECKED);
    bench.fire(Timer::Heartbeat);
    assert!(refuses(&mut bench, remove(2)));
}

#[test]
fn the_answer_of_a_follower_in_doubt_allows_no_change() {
    let mut bench = half_heard(CHECKED);
    let (epoch, position) = (Epoch(1), at(1));
    bench.receive(2, Message::AppendedInDoubt { epoch, position, incarnation: 7, nonce: 7 });
    assert!(refuses(&mut bench, remove(1)));
}

#[test]
fn a_leader_without_a_successor_does_not_remove_itself() {
    let mut bench =
        half_heard(SingleLeader { election: Election::Never, ..SingleLeader::majority(3) });
    assert_eq!(bench.ask(1, 2, remove(0)).reply, [refused(2, Refusal::ChangeImpossible)]);
    bench.ask(1, 3, remove(2));
    assert_eq!(bench.replica().members, ReplicaSet::first(2));
}

#[test]
fn a_disk_is_doubted_however_few_members_it_names() {
    let doubts = |policy: SingleLeader, me, changes: &[Operation]| {
        let doubting = policy.doubting(&disk(&policy, changes), true, 7);
        Bench::boot(policy, me, doubting, 0).0.replica().recovering.is_some()
    };
    assert!(doubts(GROWING, 0, &[add(1), add(2)]));
    assert!(doubts(GROWING, 2, &[add(1)]), "the copy is from before it joined");
    assert!(doubts(GROWING, 0, &[]) && doubts(GROWING, 1, &[add(1)]), "the cluster may have grown");
    assert!(doubts(CHECKED, 0, &[remove(2)]), "the copy may be from the middle of a replacement");
}

#[test]
fn an_addition_is_refused_if_the_learner_does_not_make_up_for_the_larger_majority() {
    let mut bench = half_heard(SingleLeader { replicas: 4, ..CHECKED });
    bench.ask(2, 1, add(3));
    bench.receive(3, appended(1, 1));
    bench.fire(Timer::Heartbeat);
    bench.receive(1, appended(1, 1));
    assert!(refuses(&mut bench, add(3)), "two of four answer");
}

#[test]
fn followers_of_an_empty_log_count_once_they_answer() {
    let mut bench = Bench::leader(CHECKED, 0);
    bench.receive(1, appended(1, 0));
    assert!(!refuses(&mut bench, remove(2)));
}

#[test]
fn a_leader_that_shows_its_removal_stays_until_that_is_committed() {
    let mut bench =
        half_heard(SingleLeader { visibility: Visibility::Appended, ..SingleLeader::majority(3) });
    bench.ask(1, 2, remove(0));
    bench.write(3);
    bench.receive(1, appended(1, 2));
    bench.receive(2, appended(1, 2));
    assert!(matches!(bench.replica().role, Role::Leader(_)), "it shows the write after it");
    bench.receive(1, appended(1, 3));
    bench.receive(2, appended(1, 3));
    assert_eq!(bench.replica().role, Role::Follower);
}

#[test]
fn a_replica_that_is_no_member_does_not_take_over() {
    let mut bench = Bench::follower(GROWING, &[]);
    assert_eq!(
        bench.receive(0, Message::TakeOver { epoch: Epoch(1), last: log_id(0, 0) }).send,
        []
    );
}

/// Replicas 0 to 2 are the members of four.
const WITH_A_SPARE: SingleLeader = SingleLeader { replicas: 4, ..SingleLeader::majority(3) };

#[test]
fn a_candidate_that_is_no_member_is_heard_unless_its_log_is_behind() {
    let epoch_after = |policy, from, last| {
        let mut bench = Bench::follower(policy, &[1, 1]);
        bench.receive(from, request_vote(2, last));
        bench.replica().durable.epoch.0
    };
    assert_eq!(epoch_after(WITH_A_SPARE, 3, log_id(1, 1)), 1);
    assert_eq!(epoch_after(WITH_A_SPARE, 3, log_id(1, 2)), 2);
    assert_eq!(epoch_after(WITH_A_SPARE, 2, log_id(1, 1)), 2);
    let asking = SingleLeader { election: Election::BestReachable, ..WITH_A_SPARE };
    let answers = Bench::follower(asking, &[1, 1]).receive(3, request_vote(2, log_id(1, 1))).send;
    assert_eq!(answers, [to(3, vote(2, false))], "it would take silence for consent");
}

#[test]
fn a_timeout_tells_the_epoch_to_every_replica_that_is_not_asked_for_its_vote() {
    let told = |me| {
        let mut bench = Bench::start(WITH_A_SPARE, me);
        bench.receive(2, append(3, log_id(0, 0), &[], 0));
        let sent = bench.fire(Timer::Suspect).send;
        Vec::from_iter(
            (0..4).filter(|id| sent.contains(&to(*id, Message::NewerEpoch { epoch: Epoch(3) }))),
        )
    };
    assert_eq!(told(1), [3]);
    assert_eq!(told(3), [0, 1, 2]);
}

/// A node changes the rule from step to step. A leader without followers gets no other input while
/// its store is full.
#[test]
fn the_only_member_compacts_at_its_heartbeats() {
    let base_after = |members| {
        let policy = SingleLeader {
            members: ReplicaSet::first(members),
            compact_after: Some(9),
            ..SingleLeader::majority(2)
        };
        let mut bench = half_heard(policy);
        for paced in [policy.marking().keeping_entries(), policy.compacting()] {
            bench.protocol = paced;
            bench.fire(Timer::Heartbeat);
        }
        bench.replica().durable.log.base().position
    };
    assert_eq!([1, 2].map(base_after), [at(1), at(0)]);
}

#[test]
fn stale_requests_for_votes_count_only_where_silence_means_consent() {
    let is_obsolete = |policy: SingleLeader, message| {
        let mut bench = Bench::start(policy, 1);
        bench.receive(2, vote(3, false));
        policy.is_obsolete(&message, ReplicaId(0), &bench.replica)
    };
    assert!(is_obsolete(SingleLeader::majority(3), request_vote(2, log_id(0, 0))));
    assert!(is_obsolete(WITH_A_SPARE, request_vote(2, log_id(0, 0))));
    let asking = SingleLeader { election: Election::BestReachable, ..WITH_A_SPARE };
    assert!(!is_obsolete(asking, request_vote(2, log_id(0, 0))));
    assert!(is_obsolete(WITH_A_SPARE, vote(2, true)));
}

#[test]
fn a_witness_hears_only_candidates_that_are_up_to_date() {
    let mut bench =
        Bench::start(SingleLeader { witnesses: ReplicaSet::of(&[2]), ..WITH_A_SPARE }, 2);
    bench.receive(0, append(1, log_id(1, 2), &[], 0));
    for (candidate, last, epoch) in [(1, 1, Epoch(1)), (3, 1, Epoch(1)), (3, 2, Epoch(2))] {
        bench.receive(candidate, request_vote(2, log_id(1, last)));
        assert!(matches!(&bench.replica, Participant::Witness(it) if it.durable.epoch == epoch));
    }
}

#[test]
fn a_replica_that_is_no_member_ignores_a_leader_that_has_joined_and_was_removed() {
    let policy = SingleLeader { election: Election::Fenced, ..GROWING };
    for (changes, epoch) in [(&[][..], 3), (&[add(2), remove(2)], 1)] {
        let mut bench = Bench::boot(policy, 1, Some(disk(&policy, changes)), 0).0;
        bench.receive(2, append(3, log_id(0, 0), &[asked(3, 2, 1, add(2))], 0));
        assert_eq!(bench.replica().durable.epoch, Epoch(epoch), "{changes:?}");
    }
}
