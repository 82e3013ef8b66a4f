//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::CERTIFICATION;
use holdfast_cluster::designs;
use holdfast_cluster::designs::A_TIMEOUT;

const REGULAR: Property<Certification> = Property::guarantee(Guarantee::Regular);

pub(super) const SECTION: Section<Certification> = designs! {
    CERTIFICATION "if writes are certified in a Raft log" {
        "write" A_TIMEOUT.with_crashes(1);
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                DECISIONS_AGREE, ELECTIONS_MEET_WRITE_QUORUMS,
                ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        "read" A_TIMEOUT;
            reached A_READ_FINDS_A_VALUE, ANOTHER_LEADS;
            violated REGULAR 8;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }
};
