//! In these scenarios, a replica crashes in the middle of a save. A save writes the snapshot, its
//! applied position and the log, and the crash leaves only some of these three on disk.

use super::*;
use crate::Notice;
use holdfast_cluster::CrashPoints;

/// A leader and a follower that replace two entries at a time by a snapshot.
const SAVING: SingleLeader = SingleLeader { compact_after: Some(2), ..LED };

const ONE_CRASH: Environment =
    Environment { crash_points: CrashPoints::BetweenEffects, ..failures(1, 0) }.at_most_once();

const ADD_AND_READ: &[Client] =
    &[client(&[add("n", 1, 0), add("n", 10, 0)]), client(&[read("n", 0)])];

/// One crash at any moment of a step, of a replica that is not spared, and suspicions by those in
/// `suspected_by`.
const fn one_crash(spared: &[u8], suspicions: u8, suspected_by: &[u8]) -> Environment {
    Environment {
        crash_points: CrashPoints::BetweenEffects,
        ..failures(1, suspicions).suspected_by(suspected_by).sparing(spared)
    }
}

/// Followers answer reads once they have applied what the session has seen.
const READ_WITH_TOKENS: SingleLeader = SingleLeader { read: ReadRule::FollowerWithToken, ..SAVING };

const OVERWRITE_AND_READ: &[Client] = &[
    client(&[write("x", "1", 0), write("x", "2", 0)]),
    client_with_token(&[read("x", 1), read("x", 1)]),
];

const THREE_REPLICAS: SingleLeader = of_three(ASYNCHRONOUS);

/// Snapshots are followed by at least one entry.
const KEEPING_ONE: SingleLeader =
    SingleLeader { compact_after: Some(1), compact_keeping: 1, ..THREE_REPLICAS };

/// Replica 1 takes over from replica 0, which crashes. Replica 2 hears replica 0 alone.
const DEPOSED_LEADER_CRASHES: Environment =
    one_crash(&[1, 2], 1, &[1]).at_most_once().cutting(&[(1, 2), (2, 0), (2, 1)]);

/// The same, and replica 1 does not hear replica 0.
const DEPOSED_LEADER_IS_NOT_HEARD: Environment =
    DEPOSED_LEADER_CRASHES.cutting(&[(0, 1), (1, 2), (2, 0), (2, 1)]);

const WRITE_AT_TWO_LEADERS: &[Client] =
    &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("y", "1", 1)])];

const WRITE_THREE_TIMES: &[Client] =
    &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("y", "1", 0)])];

/// Each committed entry is compacted.
const COMPACTING_MAJORITY: SingleLeader =
    SingleLeader { compact_after: Some(1), notice: Notice::AtOnce, ..MAJORITY };

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Snapshot and log on disk";
    "snapshot-is-saved-first"
        "Does a replica lose anything in a crash after it saved a snapshot and before it dropped the log?"
        SAVING, ONE_CRASH, ADD_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, A_FOLLOWER_HAS_A_SNAPSHOT;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST, LINEARIZABLE;

    "log-is-dropped-first"
        "Is it safe for a replica to drop its log before it has saved the snapshot that replaces the log?"
        without(Safeguard::SnapshotBeforeLog, SAVING), ONE_CRASH, ADD_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 5, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE 9;

    "position-is-saved-first"
        "Is it safe for a replica to save its applied index before it saves the applied data?"
        without(Safeguard::PositionNotAhead, SAVING), ONE_CRASH, ADD_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 5;

    "data-is-saved-first"
        "Is it safe for a replica to save the applied data before it saves its applied index?"
        without(Safeguard::PositionNotBehind, SAVING), ONE_CRASH, ADD_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 9;

    "reads-during-replay"
        "Can a session read an older value while a restarted replica applies its log?"
        READ_WITH_TOKENS, one_crash(&[0], 0, &[]), OVERWRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE, A_FOLLOWER_HAS_A_SNAPSHOT;
        unreachable A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED, MONOTONIC_READS;

    "reads-during-repeated-replay"
        "Can a session read an older value while a restarted replica applies writes again that its data already contains?"
        without(Safeguard::PositionNotBehind, READ_WITH_TOKENS), one_crash(&[0], 0, &[]),
        OVERWRITE_AND_READ;
        reached A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated MONOTONIC_READS 14;

    "received-snapshot-is-saved-first"
        "Do logs match if a replica crashes after it saved its leader's snapshot and before it replaced its own log?"
        KEEPING_ONE, DEPOSED_LEADER_CRASHES, WRITE_AT_TWO_LEADERS;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH;

    "old-log-follows-a-received-snapshot"
        "Is it safe for a restarted replica to keep its own log after its leader's snapshot without comparing their epochs?"
        without(Safeguard::SnapshotContinued, KEEPING_ONE), DEPOSED_LEADER_CRASHES,
        WRITE_AT_TWO_LEADERS;
        reached A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LOGS_MATCH 14;

    "voter-saves-its-snapshot-first"
        "Does an acknowledged write survive an election if a voter crashed while it compacted its log?"
        COMPACTING_MAJORITY, one_crash(&[0, 1], 1, &[1]).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_FOLLOWER_HAS_A_SNAPSHOT;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "voter-drops-its-log-first"
        "Does an acknowledged write survive an election if a voter drops its log before it saves the snapshot?"
        without(Safeguard::SnapshotBeforeLog, COMPACTING_MAJORITY),
        one_crash(&[0, 1], 1, &[1]).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "epoch-is-saved-with-the-log"
        "Do logs match if a deposed leader crashes while it saves its successor's epoch and entries in one step?"
        THREE_REPLICAS, DEPOSED_LEADER_IS_NOT_HEARD, WRITE_THREE_TIMES;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        unreachable A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH;

    "epoch-is-saved-last"
        "Is it safe for a replica to save the entries of a newer epoch before it saves the epoch itself?"
        without(Safeguard::EpochNotBehind, THREE_REPLICAS), DEPOSED_LEADER_IS_NOT_HEARD,
        WRITE_THREE_TIMES;
        reached A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LOGS_MATCH 12;

    "epoch-of-a-voter-is-saved-last"
        "Is it safe for a voter to save the entries of a newer epoch before the epoch itself, if a majority elects each leader?"
        without(Safeguard::EpochNotBehind, MAJORITY), one_crash(&[0, 1], 2, &[1, 2]).at_most_once(),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DISK_IS_HALF_SAVED;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, ONE_LEADER_PER_EPOCH, LEADERS_ARE_COMPLETE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
