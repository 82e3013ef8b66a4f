//! The counterexamples that `config/limits.rs` names, unless another section has them.

use super::*;
use holdfast_cluster::workloads::RecoveryWorkloads;
use holdfast_cluster::{Ask, Crash, Stage, prepare};

/// Region 2 is lost for good, and region 0 returns to a backup with a write that only it has.
const RECOVERY_WITHOUT_A_PEER: &[Client] = &[client(&[prepare![
    Stage::Isolate(&[0]),
    Stage::Succeed(Ask::Write("packet", "1"), 0),
    Stage::Copy(0),
    Stage::Succeed(Ask::Write("packet", "2"), 0),
    Stage::Crash(2, Crash::Permanent),
    Stage::Crash(0, Crash::Forgetful),
]])];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Limits";
    "copy-lags-behind-its-home"
        "Does a read of a region's own copy see a write that the key's home has acknowledged?"
        HomeRegion::fixed(2), ONCE, &[client(&[write("x", "1", 1), read("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REGULAR 6, LINEARIZABLE 6;

    "snapshot-stays-behind"
        "Does some region's snapshot always show an acknowledged write?"
        reading(ReadRule::Snapshot, 2), ONCE, &[client(&[write("x", "1", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUORUMS_INTERSECT 3;

    "unnoticed-copy-reuses-a-number"
        "Do regions converge if one is restored from a backup without noticing, and accepts a write?"
        HomeRegion::fixed(2), ONCE.unnoticed(), HomeRegion::RESTORED_AFTER_A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 3;

    "recovery-waits-for-a-lost-region"
        "Do regions converge if one is restored from a backup, and another one is lost for good?"
        HomeRegion::fixed(3), ONCE, RECOVERY_WITHOUT_A_PEER;
        reached A_REPLICA_IS_IN_DOUBT;
        violated REPLICAS_CONVERGE_WHEN_CALM 6;
};
