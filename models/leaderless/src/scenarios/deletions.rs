//! Scenarios about deletions: how long must tombstones be kept so that deleted values do not
//! return?

use super::*;
use crate::{AntiEntropy, Deletion, Fallback};

const fn deleting(deletion: Deletion) -> Leaderless {
    Leaderless { deletion, write_back: WriteBack::WriteQuorum, ..quorums(2, 2, 3) }
}

/// One client writes, deletes, and reads at another replica.
const WRITE_DELETE_READ: &[Client] = &[client(&[write("x", "1", 0), delete("x", 0), read("x", 1)])];

/// Tombstones are dropped when a home believes that they are old, which up to two homes do.
const IMPATIENT: Environment = suspicions(2, &[0, 1]);

/// One home has to store; anti-entropy does the rest.
const LAZY: Leaderless = Leaderless {
    anti_entropy: AntiEntropy::Ranges,
    deletion: Deletion::ReapedEverywhere,
    ..quorums(1, 1, 2)
};

/// All homes store an update before it is acknowledged.
const DILIGENT: Leaderless = Leaderless { write_quorum: 2, ..LAZY };

const WRITE_DELETE: &[Client] = &[client(&[write("x", "1", 0), delete("x", 0)])];

const REPEATING: Environment = ONCE.with_repeats(1);

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Deletions";
    "tombstone-is-kept" [C28]
        "Can a deleted value return if tombstones are kept?"
        deleting(Deletion::Tombstone), crashes(1), WRITE_DELETE_READ;
        reached EVERY_CLIENT_IS_DONE, EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE, LINEARIZABLE;

    "tombstone-is-dropped-after-a-while" [C29]
        "Can a deleted value return if tombstones expire?"
        deleting(Deletion::ReapedAfterAWhile), IMPATIENT, WRITE_DELETE_READ;
        reached EVERY_CLIENT_IS_DONE, EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, WHOEVER_WAITS_IS_WOKEN_AGAIN;
        violated TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE 12, SAFE 18;

    "deletion-leaves-no-tombstone" [C30]
        "Can a deleted value return if deletions leave no tombstone?"
        deleting(Deletion::Erased), ONCE, WRITE_DELETE_READ;
        reached EVERY_CLIENT_IS_DONE, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED;
        violated TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE 10, SAFE 17;

    "tombstone-is-dropped-once-everybody-has-it" [C28]
        "Can a deleted value return if its tombstone is dropped once every replica has stored both the value and the tombstone?"
        DILIGENT, ONCE, WRITE_DELETE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD, A_DELETION_IS_FORGOTTEN;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED,
            TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE;

    "late-write-after-the-tombstone" [C28]
        "Can a deleted value return if its tombstone is dropped while the old write is still in flight?"
        LAZY, ONCE, WRITE_DELETE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED;
        violated TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE 10;

    "connections-keep-the-order" [C28]
        "Can a deleted value return if its tombstone is dropped early but messages arrive in order?"
        LAZY, REPEATING.in_order(), WRITE_DELETE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD, A_DELETION_IS_FORGOTTEN;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN,
            TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE;

    "hint-outlives-the-tombstone" [C28]
        "Can a deleted value return from a hint after its tombstone was dropped?"
        Leaderless {
            replicas: 3,
            fallback: Fallback::KeepsHints,
            anti_entropy: AntiEntropy::Off,
            ..LAZY
        }, suspicions(1, &[0]).in_order(), WRITE_DELETE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;
        violated TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE 13;

    "tombstone-is-kept-for-a-home" [C20 C28]
        "Does a replica count as having a tombstone that another replica only keeps as a hint for it?"
        Leaderless {
            replicas: 3,
            fallback: Fallback::CountsForWrites,
            deletion: Deletion::ReapedEverywhere,
            ..quorums(2, 2, 2)
        }, suspicions(1, &[0]), &[client(&[write("x", "1", 1), delete("x", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_HINT_IS_KEPT, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;

    "deleted-again" [C28]
        "Does a replica count as having a tombstone if it has only stored an earlier tombstone?"
        Leaderless { deletion: Deletion::ReapedEverywhere, ..quorums(1, 1, 3) }, ONCE,
        &[client(&[delete("x", 0), delete("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DELETION_IS_FORGOTTEN;
        holds REGISTERS_ARE_WELL_FORMED, TOMBSTONES_COUNT_WHERE_THEY_ARE;

    "written-again-after-the-tombstone" [C28]
        "Does a new value survive if it is written while the old tombstone is dropped?"
        DILIGENT, ONCE,
        &[client(&[write("x", "1", 0), delete("x", 0), write("x", "2", 0), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;
};
