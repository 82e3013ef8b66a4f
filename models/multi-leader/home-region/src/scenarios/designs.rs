//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::HOME_REGIONS;
use holdfast_cluster::designs;

pub(super) const SECTION: Section<HomeRegion> = designs! {
    HOME_REGIONS "if each key has a fixed home" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, EVERY_KEY_STAYS_WRITABLE 1;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        "read";
            reached A_READ_FINDS_A_VALUE;
            violated REGULAR 8;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            violated REGULAR 12;
    }
};
