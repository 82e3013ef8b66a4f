//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use holdfast_cluster::designs::{A_CRASH, A_LOSS, A_TIMEOUT};
use holdfast_cluster::script::read_anywhere;
use holdfast_cluster::workloads::ONE_WRITE;

const REGULAR: Property<Locking> = Property::guarantee(Guarantee::Regular);

const READ_BACK: &[Client] = &[client(&[write("x", "1", 0), read_anywhere("x")])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Well-known designs";
    "design-locking-write"
        "Does an acknowledged write survive a crash and a timeout if a write locks all replicas?"
        Locking::wait_die(3), A_CRASH, ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ONE_PROMISE_A_KEY, QUORUMS_INTERSECT, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "design-locking-convergence"
        "Do replicas converge after a lost message if a write locks all replicas?"
        Locking::wait_die(3), A_LOSS, ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-locking-read"
        "Does a read at any replica return the last acknowledged write if a write locks all replicas?"
        Locking::wait_die(3), A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;
};
