//! The counterexamples that `config/limits.rs` names, unless another section has them.

use super::*;
use holdfast_cluster::workloads::READ_AFTER_A_RESTORE;
use holdfast_cluster::{Ask, Crash, Stage, prepare};

/// Both disks return to backups from before a write.
const BOTH_RESTORED: &[Client] = &[client(&[prepare![
    Stage::Copy(0),
    Stage::Copy(1),
    Stage::Succeed(Ask::Write("x", "1"), 0),
    Stage::Isolate(&[0]),
    Stage::Crash(0, Crash::Forgetful),
    Stage::Crash(1, Crash::Forgetful),
    Stage::Reconnect,
]])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Limits";
    "every-disk-returns-to-a-backup"
        "Does a write survive if every disk is restored from a backup that lacks it?"
        Locking::wait_die(2), QUIET.in_order(), BOTH_RESTORED;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;

    "backup-goes-unnoticed"
        "Does every replica show a write if one is restored from a backup without noticing?"
        Locking::wait_die(2), QUIET.in_order().unnoticed(), READ_AFTER_A_RESTORE;
        reached EVERY_CLIENT_IS_DONE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 3, REPLICAS_CONVERGE_WHEN_CALM 3,
            QUORUMS_INTERSECT 3, REGULAR 6, LINEARIZABLE 6;

    "read-ignores-a-commit"
        "Does a read see an acknowledged write if it ignores prepared transactions?"
        Locking { read: ReadRule::Heedless, ..Locking::wait_die(2) }, QUIET,
        &[client(&[write("x", "1", 0), read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUORUMS_INTERSECT 7, REGULAR 10, LINEARIZABLE 10;

    "decision-is-lost-with-its-coordinator"
        "Do two replicas converge if the coordinator is lost after only one of them has heard its decision?"
        Locking::wait_die(3), QUIET.in_order().with_permanent_crashes(1).sparing(&[1, 2]),
        &[client(&[write("x", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 12;
};
