//! Scenarios in which a lost disk meets a second fault, or a write that few disks have.

use super::*;
use crate::Fallback;
use crate::config::designs::{SLOPPY_QUORUMS, STRICT_QUORUMS};
use holdfast_cluster::workloads::WRITE_AFTER_A_RESTORE;
use holdfast_cluster::{Crash, Stage, prepare};

const STRICT: Leaderless = STRICT_QUORUMS.settings;

const SLOPPY: Leaderless = SLOPPY_QUORUMS.settings;

/// All three replicas store a write, so that it survives two lost disks.
const ALL_STORE: Leaderless = Leaderless { write_quorum: 3, ..STRICT };

const IN_ORDER: Environment = ONCE.in_order();

const RESTORED: Environment = IN_ORDER.with_older_copies(1);

/// Replica 2 coordinates a write of `x`, which it does not store, and returns to a backup.
const FORGOTTEN_DOTS: &[Client] = &[client(&[
    prepare![
        Stage::Copy(2),
        Stage::Succeed(Ask::Write("x", "1"), 2),
        Stage::Succeed(Ask::Take("x"), 1),
        Stage::Crash(2, Crash::Forgetful),
    ],
    write("x", "2", 2),
])];

/// Replica 0 acknowledges two writes of `x` that replica 2 keeps as a hint, and is restored.
const HINTED_DOTS: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Isolate(&[1]),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Succeed(Ask::Write("x", "2"), 0),
        Stage::Isolate(&[]),
        Stage::Crash(0, Crash::Forgetful),
    ],
    write("x", "3", 0),
])];

const RETRY_AS_GATEWAYS: Step = prepare![Stage::RepeatUpdates];

/// If the first write were executed again, it could replace the second.
const RETRIED_WRITE: &[Client] = &[
    client(&[RETRY_AS_GATEWAYS, write("x", "1", 0)]),
    client(&[read("x", 1), write("x", "2", 1), read("x", 1)]),
];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Recoveries";
    "quorums-meet-a-restore-and-a-crash"
        "Does a write survive if any replica is restored from a backup, and any replica crashes?"
        STRICT, RESTORED.with_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "quorums-meet-two-restores"
        "Does a write to all three replicas survive if any two disks are restored from backups?"
        ALL_STORE, RESTORED.with_older_copies(2), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "quorums-meet-a-restore-and-a-lost-machine"
        "Does a write to all three replicas survive if any replica is restored from a backup, and any machine is lost?"
        ALL_STORE, RESTORED.with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "quorums-meet-a-crash-and-a-lost-machine"
        "Does a write survive if any replica crashes, and any machine is lost?"
        STRICT, IN_ORDER.with_crashes(1).with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "quorums-meet-a-later-backup"
        "Does a write survive if a replica returns to a backup, and later to the disk that it had before?"
        ALL_STORE, RESTORED.sparing(&[1, 2]).keeping_disks(), WRITE_AFTER_A_RESTORE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "gateway-retries-until-a-crash"
        "Are writes linearizable if each is retried at its coordinator, but only until that restarts?"
        Leaderless::majority(2), IN_ORDER.with_crashes(1), RETRIED_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "retry-outlives-a-crash"
        "Are writes linearizable if a retry may reach its coordinator after a restart, which nodes prevent?"
        Leaderless::majority(2), ONCE.with_crashes(1).sparing(&[1]), RETRIED_WRITE;
        violated LINEARIZABLE 31;

    "dots-are-recovered"
        "Does a sibling survive if its coordinator, which does not store the key, was restored from a backup?"
        Leaderless { replicas: 3, versions: Versions::Siblings, ..quorums(2, 1, 2) }, IN_ORDER,
        FORGOTTEN_DOTS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "dots-in-hints-are-recovered"
        "Does a sibling survive if only a hint has it when its coordinator is restored from a backup, and writes again?"
        Leaderless { replicas: 3, copies: 2, read_quorum: 1, ..SLOPPY }, IN_ORDER.with_repeats(2), HINTED_DOTS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_REPLICA_SERVES;

    "ballot-of-a-lone-promise-is-recovered"
        "With r = 1, do two additions both count if the replica that promised a ballot is restored from a backup?"
        Leaderless { replicas: 3, read_quorum: 1, ..agreeing(2) }, RESTORED.sparing(&[0, 2]).with_repeats(1),
        &[client(&[add("x", 2, 0)]), client(&[add("x", 1, 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds LINEARIZABLE;

    "lone-promise-meets-a-late-message"
        "With r = 1, are additions linearizable if a message from before a restore may arrive after it, which nodes prevent?"
        Leaderless { read_quorum: 1, ..agreeing(2) }, ONCE.with_older_copies(1).sparing(&[1]),
        &[client(&[add("x", 2, 1), read("x", 1)]), client(&[add("x", 1, 0)])];
        violated LINEARIZABLE 21;

    "recovery-is-overtaken-by-an-acknowledgement"
        "Does a write survive if an acknowledgement from before a restore may arrive after it, which nodes prevent?"
        Leaderless { replicas: 3, ..quorums(2, 1, 2) }, ONCE.with_older_copies(1), &[client(&[write("x", "1", 2)])];
        violated QUORUMS_INTERSECT 16;

    "one-disk-counts-once"
        "Does a write survive the loss of its coordinator, which keeps hints for several replicas that it cannot reach?"
        SLOPPY, suspicions(2, &[3]).in_order().with_permanent_crashes(1).sparing(&[0, 1, 2]),
        &[client(&[write("z", "1", 3)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "sloppy-quorum-writes-with-two-down"
        "Is a write acknowledged if two of its three replicas are down, and a hint counts toward w?"
        SLOPPY, suspicions(1, &[0]).with_down(&[1, 2]), WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "strict-quorum-waits-with-two-down"
        "Is a write acknowledged if two of its three replicas are down, and hints do not count toward w?"
        Leaderless { fallback: Fallback::KeepsHints, ..SLOPPY },
        suspicions(1, &[0]).with_down(&[1, 2]), WRITE_Z;
        reached A_HINT_IS_KEPT;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
};
