//! Scenarios about a replica that acknowledges updates before it detects that its disk is an old
//! copy.

use super::*;
use crate::Propagation;
use holdfast_cluster::script::{erase, exclude, include, insert};

const COPIED: Environment = CALM.with_older_copies(1).in_order().sparing(&[1]);

const BY_STATES: Convergent =
    Convergent { propagation: Propagation::States, ..Convergent::keeping_all(2) };

const WRITES: &[Client] =
    &[client(&[write("x", "1", 0), delete("x", 0), write_anywhere("x", "2")])];
const ADDITIONS: &[Client] = &[client(&[add("n", 1, 0), add("n", -10, 0), add("n", 100, 1)])];
const SET: &[Client] =
    &[client(&[include("s", "a", 0), exclude("s", "a", 0), include("s", "a", 0)])];
const TEXT: &[Client] =
    &[client(&[insert("t", 0, "a", 0), insert("t", 1, "b", 0), erase("t", 0, 0)])];
const MIXED: &[Client] =
    &[client(&[add("n", 1, 0), include("s", "a", 0), insert("t", 0, "a", 0), write("x", "1", 0)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Updates on an old copy";
    "writes-on-an-old-copy"
        "Do writes and deletions on an old copy of a disk replace exactly the values that the copy had?"
        Convergent::keeping_all(2), COPIED, WRITES;
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES, DISKS_CAN_KEEP_DIFFERENCES;

    "old-copy-after-a-recovery"
        "Does a client of an old copy of a disk spare the values that it has not read, also if the cluster has recovered before?"
        Convergent::keeping_all(2), COPIED.with_older_copies(2),
        &[client(&[write("x", "1", 0), write("x", "2", 0)])];
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES;

    "additions-on-an-old-copy"
        "Does each addition on an old copy of a disk count exactly once?"
        Convergent::keeping_all(2), COPIED, ADDITIONS;
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES, DISKS_CAN_KEEP_DIFFERENCES;

    "set-on-an-old-copy"
        "Does a removal on an old copy of a disk spare the additions that the copy lacked?"
        Convergent::keeping_all(2), COPIED, SET;
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES, DISKS_CAN_KEEP_DIFFERENCES;

    "text-on-an-old-copy"
        "Does a text keep the insertions and erasures that were made on an old copy of a disk?"
        Convergent::keeping_all(2), COPIED, TEXT;
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES, DISKS_CAN_KEEP_DIFFERENCES;

    "states-on-an-old-copy"
        "Are the updates on an old copy of a disk kept if replicas exchange whole states?"
        BY_STATES, COPIED, MIXED;
        reached A_COPY_WOULD_REUSE_AN_ID;
        holds OLD_COPY_KEEPS_ITS_UPDATES, DISKS_CAN_KEEP_DIFFERENCES;
};
