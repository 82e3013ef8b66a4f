//! Scenarios in which a recovery from a backup meets a second fault.

use super::*;
use holdfast_cluster::workloads::RecoveryWorkloads;
use holdfast_cluster::{Ask, Crash, Stage, prepare};

const THREE: Convergent = Convergent::keeping_all(3);

const IN_ORDER: Environment = ONCE.in_order();

const RESTORED: Environment = IN_ORDER.with_older_copies(1);

impl RecoveryWorkloads for Convergent {
    const KEY_AMONG_TWO: &'static str = "x";
    const OTHER_KEY_AMONG_TWO: &'static str = "y";
    const KEY_AMONG_THREE: &'static str = "x";
}

/// Replica 0 returns to a backup with a write that it has not sent.
const UNSENT_IN_THE_BACKUP: &[Client] = &[
    client(&[prepare![
        Stage::Isolate(&[0]),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Copy(0),
        Stage::Succeed(Ask::Write("y", "1"), 0),
        Stage::Crash(0, Crash::Forgetful),
    ]]),
    client(&[write("z", "1", 1)]),
];

/// Client 0 reads `x` at a replica that has an unsent write of `y`, and writes `x` with that
/// context after client 1 has.
const CONTEXT_FROM_BEFORE: &[Client] = &[
    client_with_context(&[
        prepare![Stage::Copy(0), Stage::Isolate(&[0]), Stage::Succeed(Ask::Write("y", "1"), 0),],
        read("x", 0),
        Step::Tell(1),
        Step::HearFrom(1),
        write("x", "3", 0),
    ]),
    client_with_context(&[Step::HearFrom(0), write("x", "2", 0), Step::Tell(0)]),
];

/// Replica 0 has written `x` after a recovery. A client overwrites it twice at replica 1, which has
/// all updates.
const CONTEXT_WITHOUT_A_LOSS: &[Client] = &[client_with_context(&[
    prepare![
        Stage::Copy(0),
        Stage::Succeed(Ask::Write("y", "1"), 0),
        Stage::Crash(0, Crash::Forgetful),
        Stage::Succeed(Ask::Write("x", "1"), 0),
    ],
    read("x", 1),
    write("x", "2", 1),
    write("x", "3", 1),
])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Recoveries";
    "merging-replicas-meet-a-restore-and-a-crash"
        "Do three replicas recover if any of them is restored from a backup, and any of them crashes?"
        THREE, RESTORED.with_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "merging-replicas-meet-two-restores" thorough
        "Do three replicas recover if disks are restored from backups twice, at any moments?"
        THREE, RESTORED.with_older_copies(2), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "merging-replicas-meet-a-restore-and-a-lost-machine"
        "Do the two other replicas converge if one is restored from a backup, and lost for good at any moment?"
        THREE, RESTORED.with_permanent_crashes(1).sparing(&[1, 2]), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "merging-replicas-meet-a-crash-and-a-lost-machine"
        "Do the two other replicas converge if any machine is lost, and any replica crashes?"
        THREE, IN_ORDER.with_crashes(1).with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "merging-replicas-meet-a-later-backup"
        "Do replicas converge if one returns to a backup, and later to the disk that it had before?"
        Convergent::keeping_all(2), RESTORED.sparing(&[1]).keeping_disks(), Convergent::LATER_BACKUP;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "merging-replicas-are-restored-in-turn"
        "Does a write survive if all disks are restored in turn, and one backup has a write that an earlier recovery gave up?"
        THREE, IN_ORDER.keeping_disks(), Convergent::RESTORED_IN_TURN;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 19;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "merging-replicas-are-restored-together"
        "If all replicas return to their backups at once, do they keep a write that only one backup has?"
        Convergent::keeping_all(2), IN_ORDER, Convergent::ALL_RESTORED;
        reached A_READ_FINDS_A_VALUE;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "merging-replicas-recover-while-a-relay-is-late"
        "Do replicas converge if two recover together while a lost write of one is in flight from the other?"
        THREE, IN_ORDER.with_repeats(1), Convergent::RELAY_IN_FLIGHT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "merging-replicas-outlive-a-recovering-peer"
        "Do two replicas go on replicating if a third is lost after it has shared an unsent write with only one of them?"
        THREE, IN_ORDER.with_permanent_crashes(1).sparing(&[1, 2]),
        UNSENT_IN_THE_BACKUP;
        reached A_REPLICA_IS_IN_DOUBT, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "merging-replicas-keep-a-disk-until-it-is-replaced"
        "Does a replica keep its backup while a peer of a later generation has not yet sent any data?"
        Convergent::keeping_all(2), IN_ORDER.with_repeats(1).with_permanent_crashes(1).sparing(&[0]),
        Convergent::ONLY_THE_GENERATION;
        reached TWO_REPLICAS_ARE_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "context-outlives-a-recovery"
        "Does a write survive if a client that has not seen it writes with a context from before a recovery?"
        Convergent::keeping_all(2), RESTORED.sparing(&[1]), CONTEXT_FROM_BEFORE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_WRITE_GIVES_WAY_UNSHOWN, WRITES_REPLACE_ONLY_WHAT_WAS_SHOWN;

    "context-stays-valid-if-nothing-is-lost"
        "Can a client write with a context from before a recovery that has lost none of its updates?"
        Convergent::keeping_all(2), RESTORED.sparing(&[1]), CONTEXT_WITHOUT_A_LOSS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds NO_REQUEST_IS_REFUSED;

    "late-report-gets-a-relay"
        "Does a recovered replica pass on an update of which it has no event, if an old report shows that a peer lacks it?"
        Convergent::keeping_all(2), CALM.arriving_once().with_older_copies(1).with_repeats(1).sparing(&[1]), ONE_WRITE;
        reached A_DOUBT_ENDS;
        holds PARTS_FIT_TOGETHER;
};
