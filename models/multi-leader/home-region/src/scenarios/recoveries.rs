//! Scenarios in which a recovery from a backup meets a second fault.

use super::*;
use holdfast_cluster::script::{Amended, call};
use holdfast_cluster::workloads::RecoveryWorkloads;
use holdfast_cluster::{Ask, Crash, Stage, prepare};

const THREE: HomeRegion = HomeRegion::fixed(3);

/// One write at the key's home, which is region 0 of three.
const ONE_WRITE: &[Client] = &[client(&[write("packet", "1", 0)])];

const IN_ORDER: Environment = ONCE.in_order();

const RESTORED: Environment = IN_ORDER.with_older_copies(1);

impl RecoveryWorkloads for HomeRegion {
    const KEY_AMONG_TWO: &'static str = "y";
    const OTHER_KEY_AMONG_TWO: &'static str = "m";
    const KEY_AMONG_THREE: &'static str = "packet";
}

/// Replica 0 returns to a backup with a write that it has not sent.
const UNSENT_IN_THE_BACKUP: &[Client] = &[
    client(&[prepare![
        Stage::Isolate(&[0]),
        Stage::Succeed(Ask::Write("packet", "1"), 0),
        Stage::Copy(0),
        Stage::Succeed(Ask::Write("packet", "1"), 0),
        Stage::Crash(0, Crash::Forgetful),
    ]]),
    client(&[write("y", "1", 1)]),
];

/// A session's token gets further ahead than the writes of a fault-free period advance the clocks.
const LONG_SESSION: &[Client] = &[client_with_token(&[write("y", "1", 0); 8])];

/// A write whose token no region has issued moves its home's clock further than a recovery does.
const MADE_UP_TOKEN: &[Client] =
    &[client_with_token(&[call(&Amended::new(Ask::Write("y", "1")).token(13_000), 0)])];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Recoveries";
    "regions-meet-a-restore-and-a-crash"
        "Do three regions recover if any of them is restored from a backup, and any of them crashes?"
        THREE, RESTORED.with_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "survivors-serve-after-a-takeover"
        "Do the remaining regions serve every key if they may take keys over, and any region is lost?"
        HomeRegion { disaster: Disaster::TakeOver, ..THREE }, IN_ORDER.with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_REPLICA_SERVES;

    "read-waits-for-a-lost-home"
        "Is a key readable if only its home answers reads, that region is lost, and no update has taken the key over?"
        HomeRegion { disaster: Disaster::TakeOver, read: ReadRule::Home, ..THREE }, IN_ORDER.with_permanent_crashes(1), ONE_WRITE;
        violated EVERY_REPLICA_SERVES 2;

    "regions-meet-two-restores" thorough
        "Do three regions recover if disks are restored from backups twice, at any moments?"
        THREE, RESTORED.with_older_copies(2), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "regions-meet-a-restore-and-a-lost-machine"
        "Do the two other regions converge if one is restored from a backup, and lost for good at any moment?"
        THREE, RESTORED.with_permanent_crashes(1).sparing(&[1, 2]), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "regions-meet-a-crash-and-a-lost-machine"
        "Do the two other regions converge if any machine is lost, and any region crashes?"
        THREE, IN_ORDER.with_crashes(1).with_permanent_crashes(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "regions-meet-a-later-backup"
        "Do regions converge if one returns to a backup, and later to the disk that it had before?"
        HomeRegion::fixed(2), RESTORED.sparing(&[1]).keeping_disks(), HomeRegion::LATER_BACKUP;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "regions-are-restored-in-turn"
        "Does a write survive if all regions are restored in turn, and one backup has a write that an earlier recovery gave up?"
        HomeRegion::fixed(3), IN_ORDER.keeping_disks(), HomeRegion::RESTORED_IN_TURN;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 19;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "regions-are-restored-together"
        "If all regions return to their backups at once, do they keep a write that only one backup has?"
        HomeRegion::fixed(2), IN_ORDER, HomeRegion::ALL_RESTORED;
        reached A_READ_FINDS_A_VALUE;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "regions-recover-while-a-relay-is-late"
        "Do regions converge if two recover together while a lost write of one is in flight from the other?"
        THREE, IN_ORDER.with_repeats(1), HomeRegion::RELAY_IN_FLIGHT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds REPLICAS_CONVERGE_WHEN_CALM, EVERY_REPLICA_SERVES;

    "regions-outlive-a-recovering-peer"
        "Do two regions go on replicating if a third is lost after it has shared an unsent write with only one of them?"
        THREE, IN_ORDER.with_permanent_crashes(1).sparing(&[1, 2]),
        UNSENT_IN_THE_BACKUP;
        reached A_REPLICA_IS_IN_DOUBT, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "snapshot-meets-a-recovering-peer"
        "Is a region's snapshot complete if it gets a third region's writes within the state of a recovering one?"
        HomeRegion { read: ReadRule::Snapshot, ..THREE }, IN_ORDER,
        &[client(&[prepare![
            Stage::Isolate(&[1]),
            Stage::Succeed(Ask::Write("n", "1"), 2),
            Stage::Isolate(&[2]),
            Stage::Succeed(Ask::Write("packet", "1"), 0),
            Stage::Succeed(Ask::Write("y", "1"), 1),
            Stage::Copy(0),
            Stage::Isolate(&[1]),
            Stage::Succeed(Ask::Write("n", "2"), 2),
            Stage::Succeed(Ask::Write("n", "3"), 2),
        ]])];
        reached A_DOUBT_ENDS;
        holds SNAPSHOTS_ARE_COMPLETE;

    "regions-keep-a-disk-until-it-is-replaced"
        "Does a region keep its backup while a peer of a later generation has not yet sent any data?"
        HomeRegion::fixed(2), IN_ORDER.with_repeats(1).with_permanent_crashes(1).sparing(&[0]),
        HomeRegion::ONLY_THE_GENERATION;
        reached TWO_REPLICAS_ARE_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "session-outlives-a-lost-write"
        "Can a session read again after a recovery has given up the write that its token names?"
        HomeRegion::fixed(2), RESTORED.sparing(&[1]), LONG_SESSION;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds EVERY_REPLICA_SERVES;

    "made-up-token-outruns-a-recovery"
        "Can a session read again if a recovery has given up a write that carried a huge token, which no region had issued?"
        HomeRegion::fixed(2), RESTORED.sparing(&[1]), MADE_UP_TOKEN;
        reached A_DOUBT_ENDS;
        holds EVERY_REPLICA_SERVES;
};
