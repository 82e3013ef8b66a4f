//! Scenarios in which a recovery from a backup meets a second fault.

use super::*;
use holdfast_cluster::workloads::{ONE_WRITE, WRITE_AFTER_A_RESTORE};

const THREE: Locking = Locking::wait_die(3);

const IN_ORDER: Environment = QUIET.in_order();

const RESTORED: Environment = IN_ORDER.with_older_copies(1);

pub(super) const SECTION: Section<Locking> = scenarios! { "Recoveries";
    "locks-meet-a-restore-and-a-crash"
        "Under locks, do three replicas recover if any of them is restored from a backup, and any of them crashes?"
        THREE, RESTORED.with_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "locks-meet-two-restores" thorough
        "Under locks, do three replicas recover if disks are restored from backups twice, at any moments?"
        THREE, RESTORED.with_older_copies(2), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "locks-meet-a-restore-and-a-lost-machine"
        "Under locks, does a write survive if any replica is restored from a backup, and any machine is lost?"
        THREE, RESTORED.with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "locks-meet-a-crash-and-a-lost-machine"
        "Under locks, does a write survive if any replica crashes, and any machine is lost?"
        THREE, IN_ORDER.with_crashes(1).with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "locks-meet-a-later-backup"
        "Under locks, does a write survive if a replica returns to a backup, and later to the disk that it had before?"
        Locking::wait_die(2), RESTORED.sparing(&[1]).keeping_disks(), WRITE_AFTER_A_RESTORE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    // Nodes drop the late message.
    "abort-is-overtaken-by-a-recovery"
        "Do replicas converge if a coordinator loses an abort from its disk, and that abort arrives during the recovery?"
        Locking::wait_die(2), QUIET.with_older_copies(1).with_give_ups(1).sparing(&[1]),
        &[client(&[write("x", "1", 0), write("y", "1", 0)])];
        reached A_DOUBT_ENDS;
        violated REPLICAS_CONVERGE_WHEN_CALM 16;
};
