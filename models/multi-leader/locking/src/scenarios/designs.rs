//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::LOCKING;
use holdfast_cluster::designs::{
    A_LOSS, A_LOST_MACHINE, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK, TWO_TIMEOUTS,
    TWO_TIMEOUTS_AND_A_CRASH, TWO_WRITERS, TWO_WRITERS_AND_A_READ, TWO_WRITERS_REVERSED,
};

pub(super) const SECTION: Section<Locking> = scenarios! { "Well-known designs";
    "design-locking-write"
        "Does a write survive a crash and two timeouts if a write locks all replicas?"
        LOCKING.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            ONE_PROMISE_A_KEY, READERS_HAVE_WHAT_WAS_ACKNOWLEDGED,
            EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "design-locking-skew"
        "Does the later of two writes survive clock skew if a write locks all replicas?"
        LOCKING.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-locking-lost-machine"
        "Do writes survive the loss of a machine, and go on, if a write locks all replicas?"
        LOCKING.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        violated EVERY_KEY_STAYS_WRITABLE 1, SOME_KEY_STAYS_WRITABLE 1;

    "design-locking-two-writers"
        "Does the later of two writes survive ties and a timeout if a write locks all replicas?"
        LOCKING.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-locking-convergence"
        "Do replicas converge after a lost message if a write locks all replicas?"
        LOCKING.settings, A_LOSS, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-locking-read"
        "Does every read return the last acknowledged write if a write locks all replicas?"
        LOCKING.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-locking-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if a write locks all replicas?"
        LOCKING.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;
};
