//! These scenarios cover pre-vote and check-quorum: when a leader stays in place, and when it steps
//! down.

use super::*;
use crate::{Joining, Persistence, Rejoin};

const PRE_VOTE: SingleLeader = SingleLeader { election: Election::PreVote, ..MAJORITY };

/// The settings that the specification describes, apart from the sizes of batches and snapshots.
const DEFAULTS: SingleLeader = SingleLeader {
    persistence: Persistence::InParallel,
    rejoin: Rejoin::InDoubt,
    joining: Joining::AsLearner,
    ..PRE_VOTE
};

/// Replica 2 misses the leader, and the others hear it: it was cut off, and returns.
const ONE_RETURNS: Environment = suspicions(1).suspected_by(&[2]).at_most_once();

/// Every replica hears the leader, and the leader hears none. So only the leader notices.
const DEAF: Environment = suspicions(3).cutting(&[(1, 0), (2, 0)]).at_most_once();

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Pre-vote and check-quorum";
    "returning-replica-deposes-the-leader"
        "Does a healthy leader stay in office if a replica that was cut off returns, under majority elections without pre-vote?"
        MAJORITY, ONE_RETURNS, ONE_WRITE;
        reached A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated HEARD_LEADERS_ARE_KEPT 2;

    "returning-replica-asks-first"
        "Does a healthy leader stay in office if a returning replica first asks whether the others still hear from the leader (pre-vote)?"
        PRE_VOTE, ONE_RETURNS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HEARD_LEADER_STAYS;
        unreachable A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED, HEARD_LEADERS_ARE_KEPT, UNHEARD_LEADERS_LEAVE;

    "pre-vote-compares-logs-alone"
        "Does a healthy leader stay in office if replicas grant a pre-vote although they still hear from the leader?"
        without(Safeguard::HeardLeaderKept, PRE_VOTE), ONE_RETURNS, ONE_WRITE;
        reached A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated HEARD_LEADERS_ARE_KEPT 4;

    "unheard-leader-stays"
        "Is a leader that hears from no follower replaced, under pre-vote without check-quorum?"
        without(Safeguard::UnheardLeaderLeaves, PRE_VOTE), DEAF, WRITE_ANYWHERE;
        unreachable A_LEADER_STEPS_DOWN;
        holds REPLICAS_ARE_WELL_FORMED;
        violated UNHEARD_LEADERS_LEAVE 0;

    "unheard-leader-leaves"
        "Is a leader that hears from no follower replaced, under pre-vote with check-quorum?"
        PRE_VOTE, DEAF, WRITE_ANYWHERE;
        reached A_LEADER_STEPS_DOWN, ANOTHER_REPLICA_LEADS, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, UNHEARD_LEADERS_LEAVE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "pre-vote-elects"
        "Does an acknowledged write survive a crash, a restart and an election that begins with a pre-vote?"
        PRE_VOTE, failures(1, 2).at_most_once().alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH,
            LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "default-settings-elect"
        "Does an acknowledged write survive an election under the default settings of nodes?"
        DEFAULTS, suspicions(2).at_most_once().alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "default-settings-elect-anybody"
        "Does an acknowledged write survive under the default settings if voters ignore the candidate's log?"
        without(Safeguard::BehindLogsRefused, DEFAULTS),
        suspicions(2).at_most_once().alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 13;
};
