//! Tests the exact number of acknowledgements at which each acknowledgement rule commits an update.

use super::bench::{Bench, Effects, Inspect, Roles, half_heard};
use super::messages::{appended, at, done};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_single_leader::{AckRule, Eviction, SingleLeader, Timer};

const fn rule(replicas: u8, ack: AckRule) -> SingleLeader {
    SingleLeader { ack, ..SingleLeader::majority(replicas) }
}

const fn evicting(replicas: u8, ack: AckRule) -> SingleLeader {
    SingleLeader { eviction: Eviction::Local, ..rule(replicas, ack) }
}

/// How many followers have to acknowledge an update before its client is answered; nothing if all
/// of them are not enough.
fn followers_needed(policy: SingleLeader) -> Option<u8> {
    let mut bench = Bench::start(policy, 0);
    if !bench.write(1).reply.is_empty() {
        return Some(0);
    }
    (1..policy.replicas)
        .find(|follower| bench.receive(*follower, appended(1, 1)).reply == [done(1, 1)])
}

/// Raft, §5.3: an entry is committed once a majority holds it, the leader included.
#[test]
fn a_majority_counts_the_leader() {
    let needed = [1, 2, 3, 4, 5].map(|of| followers_needed(rule(of, AckRule::Majority)));
    assert_eq!(needed, [Some(0), Some(1), Some(1), Some(2), Some(2)]);
}

/// MySQL, `rpl_semi_sync_source_wait_for_replica_count`; PostgreSQL, `ANY k (...)`.
#[test]
fn semi_synchronous_rules_count_followers_beside_the_leader() {
    for replicas in 1..=5 {
        for count in 0..replicas {
            let policy = rule(replicas, AckRule::Followers(count));
            assert_eq!(followers_needed(policy), Some(count), "{count} of {replicas}");
        }
        let too_many = rule(replicas, AckRule::Followers(replicas));
        assert_eq!(followers_needed(too_many), None, "{replicas} of {replicas}");
    }
}

#[test]
fn the_synchronous_rule_waits_for_every_member() {
    let needed = [1, 2, 3, 4, 5].map(|of| followers_needed(rule(of, AckRule::All)));
    assert_eq!(needed, [Some(0), Some(1), Some(2), Some(3), Some(4)]);
}

/// Kafka, `acks=all`: all replicas in sync, however few are required.
#[test]
fn every_replica_in_sync_is_waited_for_even_if_fewer_are_required() {
    for at_least in 1..=3 {
        assert_eq!(followers_needed(rule(3, AckRule::InSync { at_least })), Some(2));
    }
}

#[test]
fn duplicate_acknowledgements_of_one_follower_count_once() {
    let mut bench = half_heard(rule(5, AckRule::Majority));
    assert_eq!(bench.receive(1, appended(1, 1)), Effects::none());
    assert_eq!(bench.positions(), (0, 0));
}

#[test]
fn acknowledgements_of_non_members_do_not_count() {
    let mut bench = Bench::leader(rule(3, AckRule::Majority), 1);
    assert_eq!(bench.receive(7, appended(1, 1)), Effects::none());
    assert_eq!(bench.positions(), (0, 0));
}

#[test]
fn the_commit_index_is_the_position_that_enough_followers_hold() {
    let mut bench = Bench::leader(rule(5, AckRule::Majority), 3);
    bench.receive(1, appended(1, 3));
    bench.receive(2, appended(1, 1));
    assert_eq!(bench.positions(), (1, 1));
    bench.receive(3, appended(1, 2));
    assert_eq!(bench.positions(), (2, 2));
    bench.receive(4, appended(1, 3));
    assert_eq!(bench.positions(), (3, 3));
}

#[test]
fn a_late_acknowledgement_does_not_lower_the_commit_index() {
    let mut bench = Bench::leader(rule(3, AckRule::Majority), 2);
    bench.receive(1, appended(1, 2));
    bench.receive(1, appended(1, 1));
    assert_eq!(bench.leading().matched(ReplicaId(1)), at(2));
    assert_eq!(bench.positions(), (2, 2));
}

/// Raft, §5.4.2: only entries of the leader's own epoch are committed by counting.
#[test]
fn an_entry_of_an_older_epoch_is_acknowledged_with_one_of_the_leaders_own() {
    let mut bench = Bench::elected(rule(3, AckRule::Majority), &[1, 1]);
    bench.receive(0, appended(2, 2));
    assert_eq!(bench.positions(), (0, 0));
    bench.receive(0, appended(2, 3));
    assert_eq!(bench.positions(), (3, 3));
}

#[test]
fn the_own_epoch_rule_applies_to_every_acknowledgement_rule() {
    for ack in [AckRule::Followers(1), AckRule::All, AckRule::InSync { at_least: 1 }] {
        let mut bench = Bench::elected(rule(3, ack), &[1, 1]);
        bench.receive(0, appended(2, 2));
        bench.receive(2, appended(2, 2));
        assert_eq!(bench.positions(), (0, 0), "{ack:?}");
        bench.receive(0, appended(2, 3));
        bench.receive(2, appended(2, 3));
        assert_eq!(bench.positions(), (3, 3), "{ack:?}");
    }
}

/// Kafka, KIP-966: the high watermark does not move while fewer than required are in sync.
#[test]
fn nothing_is_acknowledged_while_fewer_than_required_are_in_sync() {
    let answers = |at_least| {
        let mut bench = Bench::leader(evicting(2, AckRule::InSync { at_least }), 1);
        bench.fire(Timer::Evict(ReplicaId(1))).reply
    };
    assert_eq!(answers(1), [done(1, 1)]);
    assert!(answers(2).is_empty());
}
