//! These tests cover learners, which are replicas that copy the log before they become members.

use super::bench::{Bench, Effects, Inspect, Roles, half_heard};
use super::messages::{append, appended, at, done, log_id, refused, to};
use holdfast_contract::vocabulary::{Operation, Refusal, ReplicaId, ReplicaSet};
use holdfast_single_leader::{AckRule, Eviction, Joining, SingleLeader, Timer};

const LEARNING: SingleLeader = SingleLeader {
    members: ReplicaSet::first(2),
    joining: Joining::AsLearner,
    ..SingleLeader::majority(3)
};

const ADD: Operation = Operation::AddReplica(ReplicaId(2));

/// A leader whose first write is committed, and that was asked to add replica 2.
fn teaching() -> Bench {
    let mut bench = half_heard(LEARNING);
    let effects = bench.ask(1, 2, ADD);
    let expected = Effects {
        send: vec![to(2, append(1, log_id(1, 1), &[], 1))],
        reply: vec![refused(2, Refusal::ChangeUnderWay)],
        arm: vec![Timer::CatchUp],
        ..Effects::none()
    };
    assert_eq!(effects, expected);
    bench
}

#[test]
fn a_learner_receives_entries_and_its_acknowledgement_counts_for_nothing() {
    let mut bench = teaching();
    bench.receive(2, appended(1, 1));
    let sent = bench.write(3).send;
    assert!(sent.iter().any(|(to, _)| *to == ReplicaId(2)), "{sent:?}");
    assert_eq!(bench.receive(2, appended(1, 2)).reply, []);
    assert_eq!(bench.replica().commit_position, at(1));
    assert_eq!(bench.receive(1, appended(1, 2)).reply, [done(3, 2)]);
}

#[test]
fn a_learner_is_added_only_with_what_was_committed_an_election_timeout_ago() {
    let mut bench = teaching();
    for request in 3..=21 {
        bench.write(request);
    }
    bench.receive(1, appended(1, 20));
    bench.receive(2, appended(1, 19));
    let is_added = |mut bench: Bench| {
        bench.ask(1, 22, ADD);
        bench.replica().members.contains(ReplicaId(2))
    };
    assert!(is_added(bench.clone()), "the last entry is less than a timeout old");
    assert_eq!(bench.fire(Timer::CatchUp).arm, [Timer::CatchUp]);
    assert!(!is_added(bench.clone()));
    bench.receive(2, appended(1, 20));
    assert!(is_added(bench));
}

/// Whether the leader of five members begins to remove replica `removed` while only the `answering`
/// followers answer.
fn removes(bench: &mut Bench, answering: &[u8], removed: u8) -> bool {
    answering.iter().for_each(|follower| drop(bench.receive(*follower, appended(1, 0))));
    bench.ask(1, 1, Operation::RemoveReplica(ReplicaId(removed)));
    !bench.replica().members.contains(ReplicaId(removed))
}

#[test]
fn a_change_of_members_is_refused_unless_the_answering_ones_can_acknowledge_it() {
    let five = |ack| SingleLeader { ack, joining: Joining::AsLearner, ..SingleLeader::majority(5) };
    let leader = |ack| Bench::leader(five(ack), 0);
    for ack in [AckRule::All, AckRule::InSync { at_least: 2 }, AckRule::Followers(3)] {
        assert!(removes(&mut leader(ack), &[1, 2, 3], 4), "{ack:?}: the silent member");
        assert!(!removes(&mut leader(ack), &[1, 2, 3], 3), "{ack:?}: another member");
    }
    assert!(removes(&mut leader(AckRule::Majority), &[1, 2, 3], 3));
    for (at_least, is_enough) in [(3, true), (4, false)] {
        let policy =
            SingleLeader { eviction: Eviction::Local, ..five(AckRule::InSync { at_least }) };
        let mut bench = Bench::leader(policy, 0);
        bench.fire(Timer::Evict(ReplicaId(4)));
        assert_eq!(removes(&mut bench, &[1, 2, 3], 3), is_enough, "{at_least} in sync");
    }
}
