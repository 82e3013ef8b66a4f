//! These scenarios cover semi-synchronous replication, in which the leader waits for some of the
//! followers.

use super::membership::add_replica;
use super::*;
use crate::AckMeans;

/// One follower acknowledges; a majority elects.
const fn elected(replicas: u8) -> SingleLeader {
    SingleLeader {
        ack: AckRule::Followers(1),
        read: ReadRule::LeaderLocal,
        ..SingleLeader::majority(replicas)
    }
}

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Semi-synchronous";
    "one-follower-of-one-acknowledges" [A09]
        "Does an acknowledged write survive if the only follower acknowledges and takes over?"
        ONE_FOLLOWER, failures(1, 1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK, ONE_LEADER_PER_EPOCH,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "any-follower-takes-over" [A10]
        "Does an acknowledged write survive if one of two followers acknowledges and either may take over?"
        of_three(ONE_FOLLOWER), suspicions(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;

    "best-reachable-follower-takes-over" [A11]
        "Does an acknowledged write survive if the follower with the longest log takes over, without fencing the \
                       others?"
        SingleLeader { election: Election::BestReachable, ..of_three(ONE_FOLLOWER) },
        suspicions(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_CANDIDATE_IS_REFUSED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, VOTERS_COMPARE_LOGS, LEADERS_ARE_REMEMBERED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;

    "unreachable-follower-had-it" [A11 A13]
        "Does an acknowledged write survive if the new leader could not reach the follower that acknowledged it?"
        SingleLeader { election: Election::BestReachable, ..of_three(ONE_FOLLOWER) },
        suspicions(2).cutting(&[(1, 2), (2, 1)]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 7;

    "all-followers-are-fenced-first" [A12]
        "Does an acknowledged write survive a failover if every follower is first fenced, so that it ignores the old leader?"
        SingleLeader { election: Election::Fenced, ..of_three(ONE_FOLLOWER) },
        failures(1, 1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES,
            A_CANDIDATE_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, VOTERS_COMPARE_LOGS, LEADERS_ARE_REMEMBERED,
            ONE_LEADER_PER_EPOCH, LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "majority-of-three-elects" [A14]
        "Is one follower's acknowledgement enough if a majority of three elects the leader?"
        elected(3), failures(1, 1).alike(&[1, 2]), ONE_WRITE;
        claims ELECTED_HOLDS;

    "majority-of-four-elects" [A14]
        "Is one follower's acknowledgement enough if a majority of four elects the leader?"
        elected(4), suspicions(1).at_most_once().alike(&[1, 2, 3]), ONE_WRITE;
        claims ELECTED_HOLDS;

    "majority-of-five-elects" [A15]
        "Is one follower's acknowledgement enough if a majority of five elects the leader?"
        elected(5),
        suspicions(1).cutting(&[
            (0, 2), (0, 3), (0, 4), (1, 2), (1, 3), (1, 4), (2, 0), (2, 1), (3, 0), (3, 1),
            (4, 0), (4, 1),
        ]).alike(&[2, 3, 4]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 7;

    "two-followers-acknowledge" [A15]
        "Are two followers' acknowledgements enough if a majority of five elects the leader?"
        SingleLeader { ack: AckRule::Followers(2), ..elected(5) },
        // Two followers make a majority with the leader, and one of them with those that elect.
        suspicions(1).suspected_by(&[2]).at_most_once().cutting(&[
            (0, 2), (2, 0), (0, 4), (4, 0), (1, 2), (2, 1), (1, 3), (3, 1), (1, 4), (4, 1),
            (3, 4), (4, 3),
        ]), ONE_WRITE;
        claims ELECTED_HOLDS;

    "follower-acknowledges-from-memory" [A41]
        "Does an acknowledged write survive if the follower acknowledges before it syncs?"
        SingleLeader { ack_means: AckMeans::Received, ..ONE_FOLLOWER },
        CALM.with_unclean_crashes(1).with_suspicions(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_ON_DISK 5, NO_ACKNOWLEDGED_UPDATE_IS_LOST 8,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 8;

    "write-follows-a-committed-change"
        "Is a write that one follower has stored committed as soon as a majority has the change of members before it?"
        elected(4), CALM.with_down(&[2]), &[client(&[add_replica(2, 0)]), client(&[write("x", "1", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "majority-of-four-elects-at-length" [A14] thorough
        "Is one follower's acknowledgement enough if a majority of four elects the leader, and one replica crashes?"
        elected(4), failures(1, 1).at_most_once().alike(&[1, 2, 3]), ONE_WRITE;
        claims ELECTED_HOLDS;
};

const ELECTED_HOLDS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LOGS_MATCH, LEADERS_ARE_COMPLETE,
        ACKNOWLEDGED_UPDATES_ARE_ON_DISK, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
