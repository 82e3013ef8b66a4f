//! The claims of this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{ASYNCHRONOUS, MAJORITY, SEMI_SYNCHRONOUS, SYNCHRONOUS};
use holdfast_cluster::designs;

pub(super) const SECTION: Section<SingleLeader> = designs! {
    ASYNCHRONOUS "if the leader waits for no follower" {
        "write";
            reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
            holds REPLICAS_CONVERGE_WHEN_CALM;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4, QUORUMS_INTERSECT 3, LEADERS_ARE_COMPLETE 2,
                ELECTIONS_MEET_WRITE_QUORUMS 3, NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached AN_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;
        "read";
            reached A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
            violated REGULAR 6;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }

    SEMI_SYNCHRONOUS "if the leader waits for one of two followers" {
        "write";
            reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
            holds REPLICAS_CONVERGE_WHEN_CALM;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, QUORUMS_INTERSECT 5, LEADERS_ARE_COMPLETE 4,
                ELECTIONS_MEET_WRITE_QUORUMS 5, NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;
        "skew";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;
        "lost-machine";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
            violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6;
        "two-writers";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        "convergence";
            reached AN_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;
        "read";
            reached A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
            violated REGULAR 8;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }

    SYNCHRONOUS "if the leader waits for all followers" {
        "write";
            reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                LEADERS_ARE_COMPLETE, ELECTIONS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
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
            reached AN_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;
        "read";
            reached A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
            holds REGULAR;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }

    MAJORITY "with Raft" {
        "write";
            reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
            holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
                LEADERS_ARE_COMPLETE, ELECTIONS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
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
            reached AN_UPDATE_IS_ACKNOWLEDGED;
            holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;
        "read";
            reached A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
            holds REGULAR;
        "skewed-read";
            reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
            holds REGULAR;
    }
};
