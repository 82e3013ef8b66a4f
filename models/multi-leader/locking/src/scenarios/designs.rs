//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::LOCKING;
use holdfast_cluster::designs;

pub(super) const SECTION: Section<Locking> = designs! {
    LOCKING "if a write locks all replicas" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                ONE_PROMISE_A_KEY, READERS_HAVE_WHAT_WAS_ACKNOWLEDGED,
                EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
            violated EVERY_KEY_STAYS_WRITABLE 1, SOME_KEY_STAYS_WRITABLE 1;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        "read";
            reached A_READ_FINDS_A_VALUE;
            holds REGULAR;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }
};
