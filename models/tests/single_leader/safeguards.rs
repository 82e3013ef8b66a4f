//! Switches off each safeguard and tests what goes wrong. This confirms that each switch disables
//! the mechanism that its name describes.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles, log, persistent};
use super::messages::{
    append, appended, asked, at, confirmed, log_id, read, remove, vote, written,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet, Timestamp};
use holdfast_single_leader::{
    AckRule, Durable, Eviction, PersistentState, ReadRule, Safeguard, Safeguards, SingleLeader,
    Timer,
};

const fn without(safeguard: Safeguard, policy: SingleLeader) -> SingleLeader {
    SingleLeader { safeguards: policy.safeguards.without(safeguard), ..policy }
}

#[test]
fn a_safeguard_is_on_until_it_is_switched_off() {
    for safeguard in Safeguard::ALL {
        assert!(MAJORITY.has(*safeguard));
        for other in Safeguard::ALL {
            assert_eq!(Safeguards::ALL.without(*safeguard).contain(*other), safeguard != other);
        }
    }
}

#[test]
fn without_epoch_checks_only_followers_obey() {
    let policy = without(Safeguard::StaleEpochsRejected, MAJORITY);
    let mut bench = Bench::elected(policy, &[1]);
    assert_eq!(bench.receive(0, append(1, log_id(1, 1), &[written(1, 2)], 2)), Effects::none());
}

#[test]
fn without_the_own_commit_rule_there_is_still_one_change_at_a_time() {
    let policy = without(Safeguard::ChangesAfterOwnCommit, MAJORITY);
    let mut entries = log(&[1]);
    entries.append(asked(1, 3, 1, remove(2)));
    let durable = Durable { log: entries, ..persistent(&policy, &[1]) };
    let mut bench = Bench::boot(policy, 1, Some(PersistentState::Replica(durable)), 0).0;
    bench.fire(Timer::Suspect);
    bench.receive(0, vote(2, true));
    bench.ask(2, 1, remove(0));
    assert_eq!(bench.replica().members, ReplicaSet::of(&[0, 1]));
}

#[test]
fn without_lease_promises_a_lease_still_expires() {
    let read_rule = ReadRule::Lease { duration: 3, promise: 3 };
    let policy = SingleLeader { read: read_rule, ..MAJORITY };
    let mut bench = Bench::start(without(Safeguard::LeaseHonoured, policy), 0);
    bench.receive(1, confirmed(1, 1, 0));
    bench.now = Timestamp(2);
    assert_eq!(bench.ask(2, 1, read()).reply.len(), 1);
    bench.now = Timestamp(3);
    assert_eq!(bench.ask(2, 2, read()).reply.len(), 0);
}

#[test]
fn without_the_epoch_start_rule_a_follower_is_in_sync_at_the_leaders_commit_index() {
    let policy = SingleLeader { ack: AckRule::All, eviction: Eviction::Local, ..MAJORITY };
    let joins = |policy| {
        let mut bench = Bench::elected(policy, &[1, 1]);
        bench.fire(Timer::Evict(ReplicaId(0)));
        bench.receive(0, appended(2, 1));
        assert_eq!(bench.leading().epoch_start, at(3));
        bench.leading().in_sync.contains(ReplicaId(0))
    };
    assert!(joins(without(Safeguard::CaughtUpBeforeInSync, policy)));
    assert!(!joins(policy));
}
