//! The counterexamples that `config/limits.rs` names, unless another section has them.

use super::sets::by_states;
use super::*;
use crate::{Collection, Propagation, SetRule, Topology};
use holdfast_cluster::script::{erase, exclude, include, insert};
use holdfast_cluster::workloads::RecoveryWorkloads;
use holdfast_cluster::{Ask, At, Crash, Stage, prepare};

const MERGING: Convergent = Convergent::keeping_all(2);

const BY_STATES: Convergent = Convergent { propagation: Propagation::States, ..MERGING };

/// Replica 2 receives a removal, but not its addition. The other two lose both.
const ONLY_THE_REMOVAL_IS_LEFT: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Copy(1),
        Stage::Isolate(&[2]),
        Stage::Succeed(Ask::Include("s", "a"), 0),
        Stage::Isolate(&[0]),
        Stage::Succeed(Ask::Exclude("s", "a"), 1),
        Stage::Crash(0, Crash::Forgetful),
        Stage::Crash(1, Crash::Forgetful),
        Stage::Reconnect,
    ],
    include("s", "b", 0),
])];

/// Replica 2 is lost for good, and replica 0 returns to a backup with a write that only it has.
const RECOVERY_WITHOUT_A_PEER: &[Client] = &[client(&[prepare![
    Stage::Isolate(&[0]),
    Stage::Succeed(Ask::Write("x", "1"), 0),
    Stage::Copy(0),
    Stage::Succeed(Ask::Write("y", "1"), 0),
    Stage::Crash(2, Crash::Permanent),
    Stage::Crash(0, Crash::Forgetful),
]])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Limits";
    "last-arrival-loses-a-write"
        "Does the later of two writes survive if each replica keeps the write that arrives last?"
        ruled(RegisterRule::LastArrived, 2), ONCE,
        &[client(&[write("x", "1", 0), write("x", "2", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, REPLICAS_CONVERGE_WHEN_CALM 5;

    "larger-total-loses-an-addition"
        "Does a counter include every addition if merging keeps the larger total?"
        Convergent { counter: CounterRule::LargerTotal, ..BY_STATES }, ONCE,
        &[client(&[add("n", 1, 0), add("n", -2, 0)]), client(&[add("n", 4, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 5;

    "totals-are-added-again"
        "Do counters converge if merging adds two totals?"
        Convergent { counter: CounterRule::SumOfTotals, ..BY_STATES }, ONCE,
        &[client(&[add("n", 1, 0)]), client(&[add("n", 4, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 2;

    "removal-takes-an-unseen-addition"
        "Does an element survive if a removal also deletes additions that it has not seen?"
        Convergent { set: SetRule::Elements, ..MERGING }, ONCE,
        &[client(&[include("s", "a", 0), exclude("s", "a", 0), include("s", "a", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 9, REPLICAS_CONVERGE_WHEN_CALM 8;

    "tombstone-goes-too-early"
        "Does a removal last if its tombstone expires before another replica has heard of it?"
        Convergent { collection: Collection::AfterAWhile, ..by_states(SetRule::Tombstones) },
        CALM.with_repeats(2), &[client(&[include("s", "a", 0), exclude("s", "a", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;

    "removal-outlives-its-addition"
        "Does a set keep a new element if a removal has overtaken its addition, and two restores have lost that addition?"
        Convergent { delivery: Delivery::Fifo, ..Convergent::keeping_all(3) }, ONCE.in_order(),
        ONLY_THE_REMOVAL_IS_LEFT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "causal-removal-is-lost-with-its-addition"
        "Does a set keep a new element after the same faults, if a removal has to wait for its addition?"
        Convergent::keeping_all(3), ONCE.in_order(), ONLY_THE_REMOVAL_IS_LEFT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "erasure-overtakes-its-insertion"
        "Does a character stay erased if the erasure arrives before the insertion?"
        Convergent { delivery: Delivery::Any, propagation: Propagation::Events, ..MERGING }, ONCE,
        &[client(&[insert("t", 0, "a", 0), erase("t", 0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7, REPLICAS_CONVERGE_WHEN_CALM 6;

    "hub-is-lost"
        "Do the other replicas of a star converge if its hub is lost for good?"
        Convergent { topology: Topology::Star, ..Convergent::keeping_all(3) },
        ONCE.with_permanent_crashes(1).sparing(&[1, 2]), &[client(&[write("x", "1", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 3;

    "counter-hides-a-register"
        "Can a client read a write if another replica concurrently uses its key as a counter?"
        MERGING, ONCE, &[client(&[add("x", 1, 0), write("x", "5", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "repeated-insertion-outlives-its-erasure"
        "Does a character stay erased if its client has repeated the insertion at another replica?"
        MERGING, ONCE.with_retries(1),
        &[client(&[Step::Ask(Ask::Insert("t", 0, "a"), At::Any), erase("t", 0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 8;

    "repeated-take-deletes-unseen"
        "Does a write survive a `DEL` that has found nothing, if the `DEL` also reached another replica?"
        MERGING, ONCE.with_retries(1),
        &[client(&[write("x", "1", 0), Step::Ask(Ask::Take("x"), At::Any)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 8;

    "unnoticed-copy-reuses-an-id"
        "Do replicas converge if one is restored from a backup without noticing, and accepts a write?"
        MERGING, ONCE.unnoticed(), Convergent::RESTORED_AFTER_A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 5;

    "winners-allow-no-recovery"
        "Do replicas converge if one is restored from a backup, and their states cannot be merged twice?"
        Convergent { register: RegisterRule::KeepWinner, ..MERGING }, ONCE, Convergent::RESTORED_AFTER_A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 5;

    "dropped-tombstones-allow-no-recovery"
        "Do replicas converge if one is restored from a backup, and their sets drop tombstones?"
        Convergent { set: SetRule::Tombstones, collection: Collection::WhenAllHaveThem, ..MERGING },
        ONCE, Convergent::RESTORED_AFTER_A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 5;

    "recovery-waits-for-a-replica-that-is-gone"
        "Do replicas converge if one is restored from a backup, and another one is lost for good?"
        Convergent::keeping_all(3), ONCE, RECOVERY_WITHOUT_A_PEER;
        reached A_REPLICA_IS_IN_DOUBT;
        violated REPLICAS_CONVERGE_WHEN_CALM 6;

    "write-has-not-arrived-yet"
        "Does a read at one replica see a write that another replica has acknowledged?"
        MERGING, ONCE, &[client(&[write("x", "1", 0), read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REGULAR 6, LINEARIZABLE 6;
};
