//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{LAST_WRITER_WINS, MERGING};
use holdfast_cluster::designs;

pub(super) const SECTION: Section<Convergent> = designs! {
    LAST_WRITER_WINS "if the latest timestamp wins" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, LATER_WRITES_WIN,
                NO_WRITE_GIVES_WAY_UNSEEN;
            violated QUORUMS_INTERSECT 3;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 8;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;
        "convergence";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        "read";
            reached A_READ_FINDS_A_VALUE;
            violated REGULAR 6;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            violated REGULAR 10;
    }

    MERGING "if concurrent writes are kept as siblings" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, LATER_WRITES_WIN,
                NO_WRITE_GIVES_WAY_UNSEEN;
            violated QUORUMS_INTERSECT 3;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_VERSIONS_ARE_KEPT;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        "read";
            reached A_READ_FINDS_A_VALUE;
            violated REGULAR 6;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            violated REGULAR 10;
    }
};
