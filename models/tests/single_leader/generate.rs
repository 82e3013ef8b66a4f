//! Generates arbitrary configurations and inputs for property-based tests, including ones that make
//! no sense.

use holdfast_laws::Laws;
use holdfast_laws::generate::{choice, numbers, operations, replicas};
use proptest::collection::{btree_map, vec};
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use super::messages::{asked, at, confirm, confirmed, log_id, opened, request_vote, vote};
use holdfast_contract::vocabulary::{
    Epoch, LogEntry, LogId, Operation, ReplicaId, ReplicaSet, StateMachine,
};
use holdfast_single_leader::spelling::ELECTIONS;
use holdfast_single_leader::{AckRule, Message, ReadRule, Registry, SingleLeader, Timer};

fn ack_rules() -> impl Strategy<Value = AckRule> {
    prop_oneof![
        Just(AckRule::Asynchronous),
        (0..4_u8).prop_map(AckRule::Followers),
        Just(AckRule::All),
        (0..4_u8).prop_map(|at_least| AckRule::InSync { at_least }),
        Just(AckRule::Majority),
    ]
}

fn read_rules() -> impl Strategy<Value = ReadRule> {
    prop_oneof![
        Just(ReadRule::LeaderLocal),
        (0..4_u64, 0..4_u64).prop_map(|(duration, promise)| ReadRule::Lease { duration, promise }),
        Just(ReadRule::ReadIndex),
        Just(ReadRule::FollowerLocal),
        Just(ReadRule::FollowerWithToken),
    ]
}

/// Ids that a set can hold, most of them of no replica.
fn members() -> impl Strategy<Value = ReplicaId> {
    prop_oneof![4 => 0..5_u8, 1 => 5..ReplicaSet::CAPACITY].prop_map(ReplicaId)
}

fn sets() -> impl Strategy<Value = ReplicaSet> {
    vec(members(), 0..4).prop_map(|ids| ids.into_iter().collect())
}

/// The operations in a log: no leader adds a replica that no set can hold.
fn appended() -> impl Strategy<Value = Operation> {
    operations().prop_filter("no set holds it", |operation| {
        !matches!(operation, Operation::AddReplica(added) if added.0 >= ReplicaSet::CAPACITY)
    })
}

fn entries() -> impl Strategy<Value = Vec<LogEntry>> {
    let update = (0..5_u64, 0..3_u64, 0..4_u64, appended())
        .prop_map(|(epoch, client, request, operation)| asked(epoch, client, request, operation));
    vec(prop_oneof![1 => (0..5_u64).prop_map(opened), 2 => update], 0..4)
}

fn log_ids() -> impl Strategy<Value = LogId> {
    (0..5_u64, numbers()).prop_map(|(epoch, position)| log_id(epoch, position))
}

fn snapshots() -> impl Strategy<Value = StateMachine> {
    (sets(), entries()).prop_map(|(members, entries)| {
        let mut snapshot = StateMachine::new(members);
        entries.iter().for_each(|entry| snapshot.apply(entry));
        snapshot
    })
}

fn registries() -> impl Strategy<Value = Registry> {
    let incarnations = btree_map(members(), numbers(), 0..3);
    (0..5_u64, numbers(), option::of(members()), sets(), sets(), incarnations).prop_map(
        |(epoch, version, leader, in_sync, eligible, incarnations)| {
            let epoch = Epoch(epoch);
            Registry { epoch, version, leader, in_sync, eligible, incarnations }
        },
    )
}

pub(super) fn laws() -> Laws<SingleLeader> {
    Laws::new(configurations(), messages(), timers())
}

pub(super) fn configurations() -> impl Strategy<Value = SingleLeader> {
    let limits = (option::of(0..4_u64), 0..4_u16, option::of(0..4_u64), 0..3_u64);
    let acknowledgement = (ack_rules(), choice(), choice());
    let reading = (choice(), choice(), read_rules());
    let leading = (
        select(ELECTIONS),
        choice(),
        choice(),
        choice(),
        choice(),
        (choice(), choice(), choice(), sets(), sets(), choice(), choice()),
    );
    (1..5_u8, sets(), acknowledgement, reading, leading, limits).prop_map(
        |(replicas, members, acknowledgement, reading, leading, limits)| {
            let (ack, ack_means, ack_timeout) = acknowledgement;
            let (notice, visibility, read) = reading;
            let ((_, election), eviction, truncation, persistence, rejoin, members_do) = leading;
            let (changing, joining, leaving, witnesses, arbiters, monitors, accepting) = members_do;
            let (lag_limit, batch, compact_after, compact_keeping) = limits;
            let all = SingleLeader::majority(replicas);
            let members = Some(members.intersection(all.members)).filter(|set| !set.is_empty());
            SingleLeader {
                members: members.unwrap_or(all.members),
                ack,
                ack_means,
                ack_timeout,
                notice,
                visibility,
                read,
                election,
                eviction,
                truncation,
                persistence,
                rejoin,
                changing,
                joining,
                leaving,
                witnesses,
                arbiters,
                monitors,
                accepting,
                lag_limit,
                batch,
                compact_after,
                compact_keeping,
                ..all
            }
        },
    )
}

fn timers() -> impl Strategy<Value = Timer> {
    prop_oneof![
        Just(Timer::Heartbeat),
        Just(Timer::Suspect),
        Just(Timer::Decide),
        Just(Timer::AckTimeout),
        replicas().prop_map(Timer::Evict),
        replicas().prop_map(Timer::Appoint),
        Just(Timer::CheckQuorum),
        Just(Timer::CatchUp),
        replicas().prop_map(Timer::HandOver),
    ]
}

fn messages() -> impl Strategy<Value = Message> {
    let epoch = || (0..5_u64).prop_map(Epoch);
    let position = || numbers().prop_map(at);
    let replication = prop_oneof![
        3 => (epoch(), log_ids(), entries(), position()).prop_map(
            |(epoch, previous, entries, commit)| Message::Append { epoch, previous, entries, commit, incarnation: 0 }
        ),
        2 => (epoch(), position(), numbers()).prop_map(
            |(epoch, position, incarnation)| Message::Appended { epoch, position, incarnation }
        ),
        1 => (epoch(), position(), numbers(), numbers()).prop_map(
            |(epoch, position, incarnation, nonce)| {
                Message::AppendedInDoubt { epoch, position, incarnation, nonce }
            }
        ),
        1 => (epoch(), position(), numbers()).prop_map(
            |(epoch, position, incarnation)| Message::Remind { epoch, position, incarnation }
        ),
        1 => (epoch(), position(), numbers()).prop_map(
            |(epoch, position, incarnation)| Message::Readmit { epoch, position, incarnation }
        ),
        1 => epoch().prop_map(|epoch| Message::NewerEpoch { epoch }),
        1 => (epoch(), option::of(position()), numbers()).prop_map(
            |(epoch, resume, incarnation)| Message::NotAppended { epoch, resume, incarnation }
        ),
        1 => (epoch(), snapshots(), entries(), position()).prop_map(
            |(epoch, snapshot, entries, commit)| {
                let entries = entries.into_iter().collect();
                Message::Snapshot { epoch, snapshot, entries, commit, incarnation: 0 }
            }
        ),
    ];
    let leading = prop_oneof![
        (epoch(), log_ids()).prop_map(|(epoch, last)| request_vote(epoch.0, last)),
        (epoch(), any::<bool>()).prop_map(|(epoch, granted)| vote(epoch.0, granted)),
        (epoch(), log_ids()).prop_map(|(epoch, last)| Message::PreVote { epoch, last }),
        epoch().prop_map(|epoch| Message::PreVoted { epoch }),
        (epoch(), log_ids()).prop_map(|(epoch, last)| Message::TakeOver { epoch, last }),
        (epoch(), numbers(), numbers()).prop_map(|(epoch, round, at)| confirm(epoch.0, round, at)),
        (epoch(), numbers(), numbers())
            .prop_map(|(epoch, round, at)| confirmed(epoch.0, round, at)),
        (numbers(), sets()).prop_map(|(version, in_sync)| Message::Propose { version, in_sync }),
        (numbers(), any::<bool>())
            .prop_map(|(incarnation, unclean)| Message::Register { incarnation, unclean }),
        registries().prop_map(Message::Announce),
    ];
    prop_oneof![replication, leading]
}
