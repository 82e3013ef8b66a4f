//! These scenarios cover log compaction, in which a snapshot has replaced the beginning of a log.

use super::*;
use crate::Visibility;

/// The log is compacted after every applied entry.
const COMPACTING: SingleLeader = SingleLeader {
    election: Election::Never,
    ack: AckRule::Majority,
    read: ReadRule::FollowerLocal,
    compact_after: Some(1),
    ..MAJORITY
};

/// One message is lost for good, and senders repeat theirs without end.
const ONE_IS_LOST: Environment = CALM.with_losses(1).repeating().alike(&[1, 2]);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Compaction";
    "follower-behind-the-compacted-log" [A64]
        "Does a follower catch up if the leader has compacted the entries that the follower needs next?"
        COMPACTING, ONE_IS_LOST, ADD_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_HAS_A_SNAPSHOT, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, READERS_SEE_A_PREFIX, QUIET_MEANS_CONVERGED;

    "follower-behind-a-log-that-keeps-its-end" [A64]
        "Does a follower catch up if the leader compacts its log but keeps the last entry?"
        SingleLeader { compact_keeping: 1, ..COMPACTING }, ONE_IS_LOST, ADD_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_HAS_A_SNAPSHOT, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, READERS_SEE_A_PREFIX, QUIET_MEANS_CONVERGED;

    "no-snapshot-for-what-was-compacted" [A64]
        "Does a follower catch up if the leader sends its remaining entries instead of a snapshot?"
        without(Safeguard::SnapshotForPurged, COMPACTING), ONE_IS_LOST, ADD_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated QUIET_MEANS_CONVERGED 14;

    "follower-skips-what-was-compacted" [A64]
        "Do readers see a gap if a follower accepts the entries after the leader's compacted ones without checking that it has those?"
        without(Safeguard::SnapshotForPurged, without(Safeguard::PrefixChecked, COMPACTING)),
        CALM.with_repeats(1),
        &[client(&[add("n", 1, 0), add("n", 10, 0)]), client(&[read("n", 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated CONSISTENT_PREFIX 11;

    "replica-joins-by-a-snapshot" [A60 A64]
        "Does a replica that joins through a snapshot learn the members from it?"
        SingleLeader { members: ReplicaSet::first(2), ..COMPACTING }, CALM,
        &[client(&[Step::Ask(Ask::AddReplica(2), At::Replica(0))])];
        reached MEMBERS_CHANGE, EVERYBODY_KNOWS_THE_CHANGE, A_FOLLOWER_HAS_A_SNAPSHOT;
        holds REPLICAS_ARE_WELL_FORMED;

    "voters-have-compacted-their-logs" [A34 A64]
        "Does an acknowledged write survive an election by replicas that have compacted it?"
        SingleLeader { compact_after: Some(1), ..MAJORITY },
        suspicions(1).with_repeats(1).at_most_once().alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_HAS_A_SNAPSHOT, A_LATER_LEADER_ACKNOWLEDGES,
            A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, VOTERS_COMPARE_LOGS, DISKS_CAN_KEEP_DIFFERENCES, LOGS_MATCH,
            FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE, ACKNOWLEDGED_LOGS_AGREE, LEADERS_ARE_COMPLETE,
            READERS_SEE_A_PREFIX, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        holds REFINES_THE_PROOF;

    "shown-entries-are-not-compacted" [A64]
        "Can a replica that compacts visible entries still follow a new leader?"
        SingleLeader { visibility: Visibility::Appended, compact_after: Some(2), ..ONE_FOLLOWER },
        suspicions(1).with_clients_alike(), TWO_WRITERS;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
            EVERY_PACE_COMPACTS_ALIKE;

    "lost-update-was-compacted" [A64]
        "Does a deposed leader converge if it has compacted entries that its successor never had?"
        SingleLeader { compact_after: Some(1), ..ASYNCHRONOUS }, suspicions(1).repeating(),
        ONE_WRITE;
        claims COMES_ROUND;

    "lost-update-was-about-to-be-compacted" [A64]
        "Does a deposed leader converge if it was about to compact entries that its successor never had?"
        SingleLeader { compact_after: Some(1), compact_keeping: 1, ..ASYNCHRONOUS },
        suspicions(1).repeating(), WRITE_TWICE;
        claims COMES_ROUND;

    "next-leader-holds-something-else" [A64]
        "Does a deposed leader converge if its successor has different entries at the positions that the deposed leader has compacted?"
        SingleLeader { compact_after: Some(1), ..of_three(ONE_FOLLOWER) },
        suspicions(1).suspected_by(&[1]).repeating().cutting(&[(1, 2), (2, 1)]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;

    "more-was-compacted-than-the-next-leader-holds" [A64]
        "Does a deposed leader converge if it has compacted more than its successor's whole log?"
        SingleLeader { compact_after: Some(2), ..ASYNCHRONOUS }, suspicions(1).repeating(),
        WRITE_TWICE;
        claims COMES_ROUND;

    "leaders-compact-in-turn" [A64]
        "Do logs converge if two replicas each compact entries that the other never had?"
        SingleLeader { compact_after: Some(1), batch: 1, ..ASYNCHRONOUS },
        suspicions(2).repeating(), ONE_WRITE;
        claims COMES_ROUND;

    "follower-has-compacted-more-than-a-message" [A64]
        "Does replication continue to a follower that has compacted more entries than one message carries?"
        SingleLeader { compact_after: Some(2), batch: 1, ..ONE_FOLLOWER },
        suspicions(2).with_losses(1).repeating(), ONE_WRITE;
        claims COMES_ROUND;
};

const COMES_ROUND: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS, ALL_IS_QUIET;
    holds REPLICAS_ARE_WELL_FORMED, DISKS_CAN_KEEP_DIFFERENCES, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
        QUIET_MEANS_CONVERGED;
};
