//! In these scenarios, a replica restarts and continues from its durable state.

use super::*;
use crate::{AckMeans, Persistence};
use holdfast_cluster::CrashPoints;

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Restarts";
    "candidate-that-asked-in-vain-restarts" [A11]
        "Can a candidate become leader by restarting without a vote?"
        SingleLeader { election: Election::BestReachable, ..of_three(ONE_FOLLOWER) },
        failures(1, 1).suspected_by(&[1]).sparing(&[0, 2]).cutting(&[(2, 1)]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_STANDS;
        unreachable ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "candidate-that-followed-restarts" [A11]
        "Can a candidate that follows another leader lead the same epoch after a restart?"
        SingleLeader { election: Election::BestReachable, ..of_three(ASYNCHRONOUS) },
        failures(1, 3).suspected_by(&[1, 2]).sparing(&[0, 2]).cutting(&[(1, 2)]).at_most_once(),
        &[];
        reached A_REPLICA_STANDS, ANOTHER_REPLICA_LEADS, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, VOTERS_COMPARE_LOGS, ONE_LEADER_PER_EPOCH;

    "follower-forgets-what-it-acknowledged" [A42]
        "Does a follower catch up after it lost entries that its leader believes it holds?"
        SingleLeader { persistence: Persistence::Lazy, ..LED },
        CALM.with_unclean_crashes(1).with_losses(1).sparing(&[0]).repeating(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED;
        violated FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE 6;
        holds QUIET_MEANS_CONVERGED;

    "follower-forgets-what-it-received" [A42]
        "Does a follower catch up after it lost entries that it acknowledged before syncing?"
        SingleLeader { ack_means: AckMeans::Received, ..LED },
        CALM.with_unclean_crashes(1).with_losses(1).sparing(&[0]).repeating(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, QUIET_MEANS_CONVERGED;

    "compacted-log-restarts" [A64]
        "Does a replica still have the data of its compacted entries after a restart?"
        SingleLeader { compact_after: Some(1), ..LED }, failures(1, 0), OWN_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, A_FOLLOWER_HAS_A_SNAPSHOT;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
            LINEARIZABLE;

    "leader-reads-after-a-restart" [A51]
        "Is a read linearizable at a leader that leads again after a restart?"
        SingleLeader { ack: AckRule::Followers(1), ..LED }, failures(1, 0),
        &[client(&[write("x", "1", 0), write("x", "2", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST, LINEARIZABLE;

    "leader-goes-down-between-two-messages" [A45]
        "Do followers converge if the leader crashes after it sent an entry to one of them?"
        of_three(LED),
        Environment { crash_points: CrashPoints::BetweenEffects, ..failures(1, 0) }.repeating(),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, QUIET_MEANS_CONVERGED,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
