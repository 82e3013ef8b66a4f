//! These scenarios cover synchronous replication, in which the leader waits for every follower.

use super::*;
use crate::{AckMeans, Eviction};

/// Every follower acknowledges but the previous leader.
const ALL_BUT_DEPOSED: SingleLeader = SingleLeader { eviction: Eviction::Deposed, ..ALL };

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Synchronous";
    "every-follower-acknowledges" [A22]
        "Does an acknowledged write survive any failover if every follower has it?"
        of_three(ALL), failures(1, 1).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST, REFINES_THE_PROOF;

    "deposed-leader-is-waited-for" [A23]
        "Are reads at a deposed leader up to date if the new leader still waits for the deposed leader's acknowledgement?"
        ALL, suspicions(1), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST, LINEARIZABLE;

    "deposed-leader-is-evicted" [A24 A25]
        "Are reads at a deposed leader linearizable if the new leader no longer waits for its acknowledgement?"
        ALL_BUT_DEPOSED, suspicions(1), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE,
            A_FOLLOWER_IS_EVICTED;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated LINEARIZABLE 7;

    "deposed-leader-of-three-is-evicted" [A24 A25]
        "Are reads at a deposed leader of three replicas linearizable if the new leader no longer waits for its acknowledgement?"
        of_three(ALL_BUT_DEPOSED), suspicions(1).at_most_once(),
        &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)]), client(&[read("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated LINEARIZABLE 10;

    "silent-follower-is-dropped" [A27]
        "Does an acknowledged write survive if the leader drops a silent follower on its own and that follower takes \
                       over?"
        SingleLeader { eviction: Eviction::Local, ..ALL }, suspicions(2), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_EVICTED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 5;

    "followers-show-what-not-all-have" [A56]
        "What do readers see at a follower that shows a write before the other followers have it?"
        SingleLeader {
            ack_means: AckMeans::Applied,
            read: ReadRule::FollowerLocal,
            ..of_three(ALL)
        }, suspicions(1).at_most_once(), &[client(&[write("x", "1", 0)]), client(&[read("x", 2)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated NO_READ_IS_UNDONE 7;

    "every-follower-acknowledges-at-length" [A22] thorough
        "Do two writes survive two failovers and a crash if every follower acknowledges them?"
        of_three(ALL), failures(1, 2).at_most_once(), TWO_WRITES;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
