//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{
    PARTIAL_QUORUMS, SLOPPY_QUORUMS, STRICT_QUORUMS, TIMESTAMPED_QUORUMS,
};
use holdfast_cluster::designs;
use holdfast_cluster::designs::A_LOSS_UNTIL_CALM;

pub(super) const SECTION: Section<Leaderless> = designs! {
    STRICT_QUORUMS "with w + r > n and versions from a quorum" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                READ_QUORUMS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence" A_LOSS_UNTIL_CALM;
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;
        "read";
            reached A_READ_FINDS_A_VALUE;
            holds REGULAR;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }

    TIMESTAMPED_QUORUMS "with w + r > n and timestamps" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                READ_QUORUMS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 12;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 11;
        "convergence" A_LOSS_UNTIL_CALM;
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;
        "read";
            reached A_READ_FINDS_A_VALUE;
            holds REGULAR;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            violated REGULAR 19;
    }

    PARTIAL_QUORUMS "with w + r ≤ n" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM,
                NO_ACKNOWLEDGED_UPDATE_IS_LOST;
            violated QUORUMS_INTERSECT 3, READ_QUORUMS_MEET_WRITE_QUORUMS 3;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;
        "convergence" A_LOSS_UNTIL_CALM;
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;
        "read";
            reached A_READ_FINDS_A_VALUE;
            violated REGULAR 6;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            violated REGULAR 10;
    }

    SLOPPY_QUORUMS "if a hint counts toward w" {
        "write";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM,
                NO_ACKNOWLEDGED_UPDATE_IS_LOST;
            violated QUORUMS_INTERSECT 5, READ_QUORUMS_MEET_WRITE_QUORUMS 6;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence" A_LOSS_UNTIL_CALM;
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;
        "read";
            reached A_READ_FINDS_A_VALUE;
            violated REGULAR 11;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_SIBLINGS;
            holds REGULAR;
    }
};
