//! In these scenarios, the replicas' logs diverge, and have to be repaired.

use super::*;
use crate::Truncation;
use holdfast_cluster::{Crash, Stage, prepare};

/// Replica 0 commits a write, which replica 1 truncates when it restarts. Two later leaders go on
/// without that write.
const A_COMMIT_IS_LOST: &[Client] = &[client(&[
    prepare![
        Stage::Isolate(&[2]),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Isolate(&[0]),
        Stage::Crash(1, Crash::Clean),
        Stage::TimeOut(1, "Suspect"),
        Stage::Succeed(Ask::Write("x", "2"), 1),
        Stage::Crash(1, Crash::Clean),
        Stage::TimeOut(2, "Suspect"),
    ],
    write("x", "3", 2),
])];

const fn truncating(truncation: Truncation, protocol: SingleLeader) -> SingleLeader {
    SingleLeader { truncation, ..protocol }
}

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Divergence";
    "old-leader-keeps-its-tail" [A20]
        "Do logs agree if a deposed leader returns and keeps entries that no other replica has?"
        truncating(Truncation::Never, ONE_FOLLOWER), suspicions(1),
        &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        violated LOGS_MATCH 6, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE 5;

    "majority-without-truncation" [A45]
        "Do logs agree under majority replication if followers keep entries that conflict with the leader's log?"
        truncating(Truncation::Never, MAJORITY), suspicions(1).at_most_once().alike(&[1, 2]),
        TWO_WRITES;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LOGS_MATCH 8, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE 7;

    "restarted-leader-truncates" [A21]
        "Does an acknowledged write survive if a restarted leader truncates to its commit index?"
        SingleLeader { ack: AckRule::Followers(1), ..truncating(Truncation::HighWatermark, LED) },
        failures(1, 0), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 7;

    "truncation-to-the-high-watermark" [A46]
        "Does an acknowledged write survive if a restarted follower truncates to its high watermark and takes over?"
        SingleLeader { election: Election::Fenced, ..truncating(Truncation::HighWatermark, ALL) },
        failures(1, 1).with_repeats(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 10;

    "high-watermark-covers-a-lost-entry"
        "Does a replica catch up if its high watermark covers an entry that later leaders have lost?"
        truncating(Truncation::HighWatermark, MAJORITY), CALM.in_order(), A_COMMIT_IS_LOST;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_RECOVER;

    "truncation-by-epoch-and-position" [A47]
        "Does an acknowledged write survive if followers truncate only entries that conflict with the leader's log?"
        ALL, failures(1, 2), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_CAN_KEEP_DIFFERENCES, LOGS_MATCH,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "truncation-by-snapshot" [A47]
        "Does an acknowledged write survive if a diverged follower replaces its log by the leader's?"
        truncating(Truncation::Snapshot, MAJORITY), suspicions(1).at_most_once().alike(&[1, 2]),
        TWO_WRITES;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, LOGS_MATCH,
            ACKNOWLEDGED_LOGS_AGREE, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "message-proves-a-part-of-the-log" [A47]
        "Does a follower commit only the part of its log that a message has verified?"
        SingleLeader { batch: 1, ..MAJORITY },
        suspicions(1).with_repeats(1).cutting(&[(0, 2), (2, 0)]).suspected_by(&[1]).at_most_once()
            .with_clients_alike(), TWO_WRITERS;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "logs-converge" [A45]
        "Do all logs become equal once the cluster is idle?"
        MAJORITY, suspicions(1).repeating().alike(&[1, 2]), ONE_WRITE;
        reached A_DEPOSED_LEADER_FOLLOWS, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, QUIET_MEANS_CONVERGED;

    "lost-messages-are-repeated" [A45]
        "Do all logs become equal if a message is lost?"
        LED, CALM.with_losses(1).repeating().with_clients_alike(), TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, MESSAGES_COPY_THE_LOG, QUIET_MEANS_CONVERGED;

    "truncation-by-epoch-and-position-at-length" [A47] thorough
        "Do acknowledged writes survive two failovers of three replicas whose logs diverge?"
        of_three(ALL), failures(1, 2).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
