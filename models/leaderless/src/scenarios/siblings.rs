//! Scenarios in which replicas keep concurrent values as siblings.

use super::*;
use crate::Deletion;

/// Every update reaches two of three homes.
const SIBLINGS: Leaderless = Leaderless { versions: Versions::Siblings, ..quorums(2, 2, 3) };

/// One home of `x`, the second replica; the first coordinates too.
const ONE_COPY: Leaderless =
    Leaderless { replicas: 2, versions: Versions::Siblings, ..quorums(1, 1, 1) };

/// Two clients read and then write, each at a replica of its own.
const READ_THEN_WRITE: &[Client] =
    &[client(&[read("x", 0), write("x", "1", 0)]), client(&[read("x", 1), write("x", "2", 1)])];

/// The same at one replica.
const AT_ONE_REPLICA: &[Client] =
    &[client(&[read("x", 0), write("x", "1", 0)]), client(&[read("x", 0), write("x", "2", 0)])];

/// Two clients write; one of them reads, and writes again.
const LOOK_AND_MERGE: &[Client] = &[
    client(&[write("x", "1", 0)]),
    client(&[write("x", "2", 1), read("x", 1), write("x", "3", 1), read("x", 1)]),
];

/// A session that moves from one replica to another.
const MOVING: &[Client] = &[client(&[write("x", "1", 0), write("x", "2", 1)])];

/// The same, with the causal context that it has been given.
const MOVING_AND_KNOWING: &[Client] =
    &[client_with_context(&[write("x", "1", 0), write("x", "2", 1), write_anywhere("x", "3")])];

/// One of two homes has to store; a tombstone is dropped once both have it.
const DROPPING: Leaderless = Leaderless {
    versions: Versions::Siblings,
    deletion: Deletion::ReapedEverywhere,
    ..quorums(1, 1, 2)
};

/// A client that reads twice through a replica that is no home, and then replaces what it saw.
const LOOK_TWICE: &[Client] =
    &[client(&[read("x", 2), read("x", 2), write("x", "2", 2)]), client(&[write("x", "1", 0)])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Siblings";
    "last-writer-wins" [C32]
        "Is an acknowledged write lost to a concurrent one under last-writer-wins?"
        Leaderless { versions: Versions::WallClock, ..SIBLINGS }, ONCE, READ_THEN_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_UPDATE_IS_LOST_UNSEEN 20;

    "siblings-are-kept" [C33]
        "Is an acknowledged write lost to a concurrent one if siblings are kept?"
        SIBLINGS, ONCE, READ_THEN_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_STORED, NO_UPDATE_IS_LOST_UNSEEN,
            SIBLINGS_ARE_CONCURRENT;

    "siblings-are-merged" [C33]
        "Does a client's merged value replace the siblings that the client has read?"
        SIBLINGS, ONCE, LOOK_AND_MERGE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_SIBLINGS,
            A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, NO_UPDATE_IS_LOST_UNSEEN,
            SIBLINGS_ARE_CONCURRENT;

    "siblings-at-one-replica" [C33]
        "Are both of two concurrent writes kept if they use the same coordinator?"
        SIBLINGS, ONCE, AT_ONE_REPLICA;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN, SIBLINGS_ARE_CONCURRENT;

    "replica-stands-for-its-clients"
        "Is an acknowledged write lost if a write replaces everything its coordinator holds?"
        without(Safeguard::DotsTellUpdatesApart, SIBLINGS), ONCE, AT_ONE_REPLICA;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_UPDATE_IS_LOST_UNSEEN 20;

    "session-moves-on"
        "Do a client's own writes become siblings if it moves to another coordinator?"
        SIBLINGS, ONCE, MOVING;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;
        violated SIBLINGS_ARE_CONCURRENT 7;

    "session-says-what-it-knows"
        "Do a client's own writes become siblings if it sends its causal context?"
        SIBLINGS, ONCE, MOVING_AND_KNOWING;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN, SIBLINGS_ARE_CONCURRENT;

    "siblings-through-a-replica-that-is-no-home" [C33]
        "Are both of two concurrent writes kept if their coordinator stores no copy?"
        ONE_COPY, ONCE, &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "siblings-through-a-replica-that-restarts" [C33]
        "Are concurrent writes kept if their coordinator stores no copy and restarts?"
        ONE_COPY, crashes(1),
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("x", "3", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "client-knows-more-than-its-coordinator" [C27 C33]
        "Does a client see its latest write if its coordinator has lost its disk?"
        Leaderless { versions: Versions::Siblings, ..quorums(2, 2, 2) }, ONCE.with_amnesias(1),
        &[client_with_context(&[
            write("x", "1", 0),
            write("x", "2", 0),
            write("x", "3", 0),
            read("x", 1),
        ])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_YOUR_WRITES;

    "updates-that-read-first-leave-no-sibling" [C33]
        "Does a read-modify-write replace the value that it found?"
        ONE_COPY, ONCE,
        &[client(&[
            add("x", 1, 0),
            add("x", 1, 1),
            compare_and_set("x", Some("2"), "5", 0),
            take("x", 1),
            read("x", 0),
        ])];
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED, SIBLINGS_ARE_CONCURRENT, LINEARIZABLE;

    "one-of-two-siblings-is-expected" [C33]
        "Is a sibling lost if a compare-and-set expects the other one?"
        ONE_COPY, ONCE,
        &[
            client(&[write("x", "1", 0)]),
            client(&[write("x", "2", 1)]),
            client(&[compare_and_set("x", Some("1"), "3", 1)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "siblings-are-taken" [C33]
        "Is a sibling lost if a client adds to the value or takes it?"
        ONE_COPY, ONCE,
        &[
            client(&[write("x", "1", 0)]),
            client(&[write("x", "2", 1)]),
            client(&[add("x", 5, 1), take("x", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "replaced-although-it-was-out-of-sight" [C33]
        "Does a write replace a version that its client has seen, if the client has since read from a replica that lacks it?"
        Leaderless { replicas: 3, versions: Versions::Siblings, ..quorums(1, 1, 2) }, ONCE,
        LOOK_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SIBLINGS_ARE_CONCURRENT;

    "tombstone-beside-a-sibling" [C28]
        "Does a concurrent value survive a deletion once its tombstone is dropped everywhere?"
        DROPPING, ONCE, &[client(&[write("x", "1", 0)]), client(&[delete("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "old-tombstone-beside-a-sibling" [C29]
        "Does a concurrent value survive a deletion if its tombstone expires?"
        Leaderless { deletion: Deletion::ReapedAfterAWhile, ..ONE_COPY }, suspicions(1, &[1]),
        &[client(&[write("x", "1", 0)]), client(&[delete("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "tombstone-is-sent-again" [C28]
        "Does a resent tombstone still identify the versions that it deletes?"
        DROPPING, ONCE.with_repeats(1).with_losses(1).in_order(),
        &[client(&[write("x", "1", 0), delete("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, TOMBSTONES_OUTLIVE_WHAT_THEY_DELETE;

    "abandoned-write-arrives-late"
        "Does a write survive if an earlier one, which its client has given up, reaches the coordinator after it?"
        Leaderless { versions: Versions::Siblings, ..Leaderless::majority(2) }, ONCE.with_give_ups(1),
        &[client(&[write("x", "1", 0), write("x", "2", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_INDETERMINATE;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "failed-read-shows-no-sibling"
        "Does a sibling survive the write of a client whose read has found it, but has timed out in its write-back?"
        Leaderless { versions: Versions::Siblings, ..Leaderless::majority(2) }, suspicions(1, &[0]).in_order(),
        &[client_with_context(&[write("x", "1", 1)]), client_with_context(&[read("x", 0), write("x", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
};
