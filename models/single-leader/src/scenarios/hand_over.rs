//! These scenarios cover leadership transfer, in which a leader that is about to shut down asks a
//! follower to take over.

use super::*;
use crate::Leaving;

const HANDS_OVER: SingleLeader = SingleLeader { leaving: Leaving::HandsOver, ..MAJORITY };

/// A leader that answers reads without asking whether it still leads.
const READS_ALONE: SingleLeader = SingleLeader { read: ReadRule::LeaderLocal, ..HANDS_OVER };

/// No replica misses the leader: it leaves.
const ONE_LEAVES: Environment = suspicions(1).suspected_by(&[0]).at_most_once();

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Leadership transfer";
    "leader-hands-over"
        "Does an acknowledged write survive if the leader transfers its leadership before it stops?"
        HANDS_OVER, suspicions(2).suspected_by(&[0, 1]).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LEADERS_ARE_COMPLETE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "leader-steps-down-and-hands-over"
        "Are reads linearizable during a planned change of leaders if the old leader steps down first?"
        READS_ALONE, ONE_LEAVES, WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "leader-hands-over-and-stays"
        "Are reads linearizable during a planned change of leaders if the old leader keeps serving until it learns of the new one?"
        without(Safeguard::HandOverEndsLeadership, READS_ALONE), ONE_LEAVES, WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 13;
};
