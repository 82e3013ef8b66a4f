//! These tests cover adding and removing members.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles, log, persistent};
use super::messages::{
    add, answer, append, appended, asked, at, confirmed, done, found, log_id, read, refused,
    remove, request_vote, to, vote, write,
};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, ReplicaSet};
use holdfast_single_leader::{
    AckRule, Durable, Eviction, PersistentState, Role, SingleLeader, Timer,
};

const TWO_OF_THREE: SingleLeader = SingleLeader { members: ReplicaSet::first(2), ..MAJORITY };

/// Ongaro, *Consensus*, 2014, §4.1: two changes at once could make two majorities that do not meet.
#[test]
fn a_second_change_waits_until_the_first_is_committed() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, remove(2));
    let refusal = Outcome::Refused(Refusal::ChangeUnderWay);
    let reply = vec![answer(2, 1, refusal, 0)];
    assert_eq!(bench.ask(2, 1, remove(1)), Effects { reply, ..Effects::none() });
    bench.write(2);
    assert_eq!(bench.receive(1, appended(1, 2)).reply, [done(2, 2)]);
    assert_eq!(bench.ask(2, 1, remove(1)).reply, [answer(2, 1, Outcome::Done, 3)]);
    assert_eq!(bench.replica().members, ReplicaSet::of(&[0]));
}

/// Ongaro, raft-dev, 10 July 2015: not before the leader has committed an entry of its own term.
#[test]
fn a_new_leader_changes_members_once_an_entry_of_its_own_is_acknowledged() {
    let mut bench = Bench::elected(MAJORITY, &[1]);
    let refusal = Outcome::Refused(Refusal::ChangeUnderWay);
    assert_eq!(bench.ask(2, 1, remove(0)).reply, [answer(2, 1, refusal, 0)]);
    bench.receive(0, appended(2, 2));
    assert!(bench.ask(2, 1, remove(0)).reply.is_empty());
}

#[test]
fn a_change_that_an_earlier_leader_began_is_waited_for() {
    let mut entries = log(&[1]);
    entries.append(asked(1, 3, 1, remove(2)));
    let durable = Durable { log: entries, ..persistent(&MAJORITY, &[1]) };
    let mut bench = Bench::boot(MAJORITY, 1, Some(PersistentState::Replica(durable)), 0).0;
    bench.fire(Timer::Suspect);
    bench.receive(0, vote(2, true));
    let refusal = Outcome::Refused(Refusal::ChangeUnderWay);
    assert_eq!(bench.ask(2, 1, add(2)).reply, [answer(2, 1, refusal, 0)]);
    bench.receive(0, appended(2, 3));
    assert!(bench.ask(2, 1, add(2)).reply.is_empty());
}

/// Ongaro, *Consensus*, 2014, §4.2.2: it does not count itself, and steps down once it is
/// committed.
#[test]
fn a_removed_leader_leads_until_its_removal_is_acknowledged() {
    let mut bench = Bench::start(MAJORITY, 0);
    let effects = bench.ask(1, 1, remove(0));
    assert_eq!(effects.send.len(), 2);
    assert_eq!(bench.receive(1, appended(1, 1)), Effects::none());
    let effects = bench.receive(2, appended(1, 1));
    assert_eq!(effects.reply, [done(1, 1)]);
    let news = append(1, log_id(1, 1), &[], 1);
    assert_eq!(effects.send, [to(1, news.clone()), to(2, news)]);
    assert_eq!(effects.arm, [Timer::Suspect]);
    assert_eq!(bench.replica().role, Role::Follower);
    assert_eq!(bench.fire(Timer::Suspect), Effects::none());
}

#[test]
fn a_removed_leader_does_not_wait_for_later_updates() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, remove(0));
    let effects = bench.ask(2, 1, write(1));
    let copy = append(1, log_id(1, 1), &[asked(1, 2, 1, write(1))], 0);
    assert_eq!(effects.send, [to(1, copy.clone()), to(2, copy)]);
    bench.receive(1, appended(1, 2));
    assert_eq!(bench.receive(2, appended(1, 1)).reply, [done(1, 1)]);
    assert_eq!(bench.replica().role, Role::Follower);
}

#[test]
fn a_removed_leader_is_confirmed_by_the_remaining_members_alone() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, remove(0));
    bench.ask(2, 1, read());
    assert_eq!(bench.receive(1, confirmed(1, 1, 0)), Effects::none());
    assert_eq!(bench.receive(2, confirmed(1, 1, 0)).reply, [found(2, 1, None, 0)]);
}

/// Ongaro, *Consensus*, 2014, §4.2.2: it may have to lead in order to see its own removal through,
/// and its own vote does not count.
#[test]
fn a_removed_replica_may_stand_until_its_removal_is_acknowledged() {
    let removed = |commit| {
        let mut bench = Bench::start(MAJORITY, 1);
        bench.receive(0, append(1, log_id(0, 0), &[asked(1, 1, 1, remove(1))], commit));
        bench
    };
    let mut bench = removed(0);
    let question = request_vote(2, log_id(1, 1));
    assert_eq!(bench.fire(Timer::Suspect).send, [to(0, question.clone()), to(2, question)]);
    bench.receive(0, vote(2, true));
    assert!(matches!(bench.replica().role, Role::Candidate(_)));
    bench.receive(2, vote(2, true));
    assert!(matches!(bench.replica().role, Role::Leader(_)));
    assert_eq!(removed(1).fire(Timer::Suspect), Effects::none());
}

#[test]
fn a_replica_that_no_set_can_hold_is_not_added() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, add(ReplicaSet::CAPACITY));
    assert_eq!(bench.replica().members, MAJORITY.members);
}

#[test]
fn a_replica_that_does_not_exist_is_not_added() {
    let mut bench = Bench::start(MAJORITY, 0);
    let effects = bench.ask(1, 1, add(3));
    assert!(effects.send.iter().all(|(to, _)| to.0 < MAJORITY.replicas));
    assert_eq!(bench.replica().members, MAJORITY.members);
}

#[test]
fn the_last_member_is_not_removed() {
    let mut bench = Bench::start(SingleLeader::majority(1), 0);
    bench.ask(1, 1, remove(0));
    assert_eq!(bench.replica().members, ReplicaSet::first(1));
}

#[test]
fn an_asynchronous_leader_leaves_only_once_a_majority_of_the_others_has_its_removal() {
    let policy = SingleLeader { ack: AckRule::Asynchronous, ..MAJORITY };
    let mut bench = Bench::start(policy, 0);
    let effects = bench.ask(1, 1, remove(0));
    assert_eq!((effects.send.len(), effects.reply.len()), (2, 0));
    assert!(bench.receive(1, appended(1, 1)).reply.is_empty());
    let effects = bench.receive(2, appended(1, 1));
    assert_eq!((effects.send.len(), effects.reply.len()), (2, 1));
}

#[test]
fn a_new_member_is_waited_for() {
    let policy = SingleLeader { ack: AckRule::All, eviction: Eviction::Never, ..TWO_OF_THREE };
    let mut bench = Bench::start(policy, 0);
    bench.ask(1, 1, add(2));
    bench.receive(1, appended(1, 1));
    bench.receive(2, appended(1, 1));
    bench.ask(1, 2, write(2));
    assert!(bench.receive(1, appended(1, 2)).reply.is_empty());
}

#[test]
fn a_removed_member_does_not_count_as_lagging() {
    let policy = SingleLeader { lag_limit: Some(2), ..MAJORITY };
    let mut bench = Bench::start(policy, 0);
    bench.ask(1, 1, remove(2));
    bench.receive(1, appended(1, 1));
    bench.ask(1, 2, write(2));
    bench.receive(1, appended(1, 2));
    assert_eq!(bench.leading().matched(ReplicaId(1)), at(2));
    assert!(bench.ask(1, 3, write(3)).reply.is_empty());
}

#[test]
fn a_leader_that_has_left_does_not_refer_clients_to_itself() {
    let mut bench = Bench::start(MAJORITY, 0);
    bench.ask(1, 1, remove(0));
    bench.receive(1, appended(1, 1));
    bench.receive(2, appended(1, 1));
    assert_eq!(bench.write(2).reply, [refused(2, Refusal::NotLeader { leader: None })]);
}

#[test]
fn a_replica_that_does_not_exist_is_not_removed() {
    for replica in [3, u8::MAX] {
        let reply = Bench::start(MAJORITY, 0).ask(1, 1, remove(replica)).reply;
        assert_eq!(reply, [refused(1, Refusal::ChangeImpossible)]);
    }
}
