//! Tests how a replica starts, both for the first time and after a crash.

use super::bench::{Bench, Effects, Inspect, MAJORITY, Roles, log, persistent};
use super::messages::{append, at, log_id, opened, request_vote, to, written};
use holdfast_contract::protocol::{Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{Epoch, ReplicaId, Timestamp};
use holdfast_single_leader::{
    AckMeans, Durable, Election, FIRST_EPOCH, FIRST_LEADER, Message, Persistence, PersistentState,
    Role, SingleLeader, Timer, Truncation,
};

const APPOINTED: SingleLeader =
    SingleLeader { election: Election::Appointed { unclean: false }, ..MAJORITY };

const fn electing(election: Election) -> SingleLeader {
    SingleLeader { election, ..MAJORITY }
}

const fn persisting(persistence: Persistence) -> SingleLeader {
    SingleLeader { persistence, ..MAJORITY }
}

#[test]
fn the_controller_is_an_additional_participant() {
    assert_eq!(MAJORITY.replicas(), 3);
    assert_eq!(APPOINTED.replicas(), 4);
}

#[test]
fn every_timer_but_the_heartbeat_is_a_suspicion() {
    let replica = ReplicaId(1);
    let suspicions = [Timer::Suspect, Timer::Decide, Timer::AckTimeout];
    let about_one = [Timer::Evict(replica), Timer::Appoint(replica)];
    assert_eq!(MAJORITY.purpose(Timer::Heartbeat), Purpose::Progress);
    for timer in suspicions.into_iter().chain(about_one) {
        assert_eq!(MAJORITY.purpose(timer), Purpose::Suspicion);
    }
}

#[test]
fn a_new_disk_is_synced_even_where_disks_are_synced_later() {
    let (bench, effects) = Bench::boot(persisting(Persistence::Lazy), 1, None, 0);
    assert_eq!(effects.persist, bench.synced());
}

#[test]
fn the_controller_remembers_the_registry() {
    let mut bench = Bench::start(APPOINTED, 3);
    bench.receive(1, Message::Register { incarnation: 1, unclean: true });
    let registry = bench.controller().registry.clone();
    bench.restart();
    assert_eq!(bench.controller().registry, registry);
}

/// Raft, §5.2: servers start as followers.
#[test]
fn where_votes_elect_a_restarted_leader_follows() {
    for election in [Election::Majority, Election::Fenced] {
        let mut bench = Bench::leader(electing(election), 1);
        let effects = bench.restart();
        assert_eq!(effects, Effects { arm: vec![Timer::Suspect], ..Effects::none() });
        assert_eq!(bench.replica().role, Role::Follower);
        assert_eq!(bench.replica().leader, None);
        assert_eq!(bench.epochs(), [1]);
    }
}

#[test]
fn a_restarted_leader_may_have_acknowledged_all_that_it_holds() {
    let policy = electing(Election::Anyone);
    let vote = Some(ReplicaId(1));
    let durable = Durable { vote, ..persistent(&policy, &[1, 1, 2, 2]) };
    let (bench, _) = Bench::boot(policy, 1, Some(PersistentState::Replica(durable)), 0);
    assert_eq!(bench.leading().epoch_start, at(4));
}

/// Kafka, KIP-966: a broker that was not shut down cleanly says so when it registers.
#[test]
fn a_replica_that_may_have_lost_acknowledged_entries_registers_as_unclean() {
    let lazy = SingleLeader { persistence: Persistence::Lazy, ..APPOINTED };
    let from_memory = SingleLeader { ack_means: AckMeans::Received, ..APPOINTED };
    for policy in [lazy, from_memory] {
        let effects = Bench::start(policy, 1).restart();
        let registration = Message::Register { incarnation: 1, unclean: true };
        assert_eq!(effects.send, [to(3, registration)]);
    }
}

#[test]
fn a_replica_that_does_not_persist_its_log_registers_as_unclean() {
    let epoch_only = SingleLeader { persistence: Persistence::EpochOnly, ..APPOINTED };
    let truncating = SingleLeader { truncation: Truncation::HighWatermark, ..APPOINTED };
    for policy in [epoch_only, truncating] {
        let effects = Bench::start(policy, 1).restart();
        let registration = Message::Register { incarnation: 1, unclean: true };
        assert_eq!(effects.send, [to(3, registration)]);
    }
}

#[test]
fn restarts_are_counted_durably_where_they_may_lose_acknowledged_entries() {
    for incarnation in 1..3 {
        let policy = persisting(Persistence::Lazy);
        let disk = Durable { incarnation: incarnation - 1, ..persistent(&policy, &[1]) };
        let disk = Some(PersistentState::Replica(disk));
        let (bench, effects) = Bench::boot(policy, 1, disk, 0);
        assert_eq!(bench.replica().durable.incarnation, incarnation);
        assert_eq!(effects.persist, bench.synced());
    }
}

#[test]
fn restarts_that_lose_nothing_are_not_counted() {
    let mut bench = Bench::start(MAJORITY, 1);
    let effects = bench.restart();
    assert_eq!(bench.replica().durable.incarnation, 0);
    assert_eq!(effects.persist, None);
}

/// Epoch, vote and log on the disk of a follower in a later epoch, and whether they are synced.
#[test]
fn the_policy_decides_what_is_kept_for_a_restart() {
    let all = persistent(&MAJORITY, &[1, 2]);
    let all = Durable { vote: Some(ReplicaId(2)), ..all };
    let none =
        Durable { epoch: FIRST_EPOCH, vote: Some(FIRST_LEADER), ..persistent(&MAJORITY, &[]) };
    let epoch_only = Durable { epoch: Epoch(2), vote: Some(ReplicaId(2)), ..none.clone() };
    let log_only = Durable { log: log(&[1, 2]), ..none };
    let synced = |durable| {
        Some(Persist {
            durable: PersistentState::Replica(durable),
            sync: SyncPolicy::BeforeRelease,
        })
    };
    let lazily = |durable| {
        Some(Persist { durable: PersistentState::Replica(durable), sync: SyncPolicy::Lazy })
    };
    let kept = |persistence| {
        let mut bench = Bench::start(persisting(persistence), 1);
        bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
        bench.receive(2, request_vote(2, log_id(1, 1)));
        bench.receive(2, append(2, log_id(1, 1), &[opened(2)], 0)).persist
    };
    assert_eq!(kept(Persistence::BeforeAck), synced(all.clone()));
    assert_eq!(kept(Persistence::WhileSending), synced(all.clone()), "a follower syncs first");
    assert_eq!(kept(Persistence::Lazy), lazily(all));
    assert_eq!(kept(Persistence::EpochOnly), synced(epoch_only));
    assert_eq!(kept(Persistence::LogOnly), synced(log_only));
    assert_eq!(kept(Persistence::Nothing), None);
}

/// A promise may have been given just before the crash.
#[test]
fn a_restarted_replica_starts_its_lease_promise_anew() {
    let disk = Some(PersistentState::Replica(persistent(&MAJORITY, &[1])));
    let (bench, _) = Bench::boot(MAJORITY, 1, disk, 7);
    assert_eq!(bench.replica().promised_at, Timestamp(7));
}

#[test]
fn with_high_watermark_truncation_a_restarted_replica_keeps_entries_up_to_its_commit_index() {
    assert_eq!(restarted_to_checkpoint(Persistence::BeforeAck), [1]);
}

#[test]
fn with_high_watermark_truncation_a_replica_that_counts_restarts_keeps_them_too() {
    assert_eq!(restarted_to_checkpoint(Persistence::Lazy), [1]);
}

/// The log after a restart with two entries, the first of which was known to be committed.
fn restarted_to_checkpoint(persistence: Persistence) -> Vec<u64> {
    let truncation = Truncation::HighWatermark;
    let mut bench = Bench::start(SingleLeader { truncation, ..persisting(persistence) }, 1);
    bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 1));
    bench.receive(0, append(1, log_id(1, 1), &[written(1, 2)], 1));
    bench.restart();
    bench.epochs()
}

/// The log may be long, and the first step of a new leader must be short.
#[test]
fn a_restarted_replica_has_replayed_its_log_before_it_leads() {
    let replayed = |bench: &Bench| {
        let store = bench.replica().replayed.between(at(0), at(3));
        store.map(|store| store.applied.position)
    };
    let mut bench = Bench::follower(MAJORITY, &[1, 1, 2]);
    assert_eq!(replayed(&bench), Some(at(3)));
    bench.receive(0, append(3, log_id(1, 1), &[opened(3)], 0));
    assert_eq!(replayed(&bench), None, "it has replayed entries that are truncated");
}

/// The registry then knows every epoch that a replica has answered in.
#[test]
fn under_a_controller_a_new_epoch_is_synced_also_on_a_lazy_disk() {
    let mut bench = Bench::start(SingleLeader { persistence: Persistence::Lazy, ..APPOINTED }, 1);
    assert_eq!(bench.receive(2, append(2, log_id(0, 0), &[], 0)).persist, bench.synced());
}

#[test]
fn restarts_are_counted_where_only_the_epoch_is_kept() {
    let mut bench = Bench::start(persisting(Persistence::EpochOnly), 1);
    bench.restart();
    bench.restart();
    assert_eq!(bench.replica().durable.incarnation, 2);
}
