//! These scenarios have members that store no data: witnesses, which acknowledge and vote, and
//! arbiters, which only vote.

use super::availability::{NO_WRITES, WRITES, down};
use super::membership::remove;
use super::*;
use crate::Persistence;
use holdfast_cluster::{Stage, prepare};

/// Two replicas, and a witness.
const WITNESSED: SingleLeader = SingleLeader { witnesses: ReplicaSet::of(&[2]), ..MAJORITY };

/// Two replicas, and an arbiter.
const ARBITRATED: SingleLeader = SingleLeader { arbiters: ReplicaSet::of(&[2]), ..MAJORITY };

/// Both replicas suspect the leader, and any member may restart.
const FAILURES: Environment = failures(1, 2).suspected_by(&[0, 1]).at_most_once();

/// Replicas 1 and 3 are removed, and do not learn of it.
const TWO_ARE_REMOVED_UNAWARE: &[Client] = &[client(&[prepare![
    Stage::Succeed(Ask::Write("x", "1"), 0),
    Stage::Isolate(&[3]),
    Stage::Succeed(Ask::RemoveReplica(3), 0),
    Stage::Isolate(&[1, 3]),
    Stage::Succeed(Ask::RemoveReplica(1), 0),
    Stage::Reconnect,
]])];

const SURVIVES: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH,
        LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};

const IS_LOST: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
    holds REPLICAS_ARE_WELL_FORMED;
    violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;
};

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Witnesses and arbiters";
    "witness-votes-for-any-candidate"
        "Does an acknowledged write survive if a witness acknowledges it, and votes for any candidate?"
        without(Safeguard::WitnessRemembers, WITNESSED), ONE_SUSPECTS, WRITE_TWICE;
        claims IS_LOST;

    "witness-votes-by-what-it-acknowledged"
        "Does an acknowledged write survive if a witness refuses to vote for candidates whose log ends before that write?"
        WITNESSED, ONE_SUSPECTS, WRITE_TWICE;
        claims SURVIVES;

    "witness-forgets-in-a-restart"
        "Does an acknowledged write survive if a witness keeps the position that it acknowledged only in memory?"
        SingleLeader { persistence: Persistence::EpochOnly, ..WITNESSED },
        failures(1, 1).suspected_by(&[1]).at_most_once().sparing(&[0, 1]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "witness-and-two-replicas-fail-over"
        "Does an acknowledged write survive a restart and two elections with two replicas and a witness?"
        WITNESSED, FAILURES, ONE_WRITE;
        claims SURVIVES;

    "witness-acknowledges-for-a-replica-that-is-down"
        "Does a write complete while one of two replicas is down, and a witness is up?"
        WITNESSED, down(&[1], 0), ONE_WRITE;
        claims WRITES;

    "removed-member-raises-the-epoch-of-a-witness"
        "Do writes continue if a removed member starts an election, and only the witness adopts its epoch?"
        WITNESSED, suspicions(1).suspected_by(&[1]).in_order(), &[client(&[remove(1, 0)])];
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "removed-members-keep-asking-a-witness"
        "Do writes continue if two removed members keep asking a witness for its vote?"
        SingleLeader { witnesses: ReplicaSet::of(&[2]), ..SingleLeader::majority(4) },
        CALM.in_order(), TWO_ARE_REMOVED_UNAWARE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds MAKES_PROGRESS;

    "leader-leaves-a-replica-and-a-witness"
        "Does the witness vote for the remaining replica after the leader has removed itself during a write?"
        WITNESSED, CALM.in_order().with_losses(1), &[client(&[remove(0, 0)]), client(&[write("x", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_LEADER_STEPS_DOWN;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "leader-dies-and-the-witness-knows-more"
        "Can a new leader be elected if the old one dies after only a witness has acknowledged a write?"
        WITNESSED, CALM, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_CAN_BE_REPLACED 3;

    "leader-dies-and-another-replica-knows-more"
        "Can a new leader be elected if the old one dies after one of two other replicas has acknowledged a write?"
        MAJORITY, CALM, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_CAN_BE_REPLACED;

    "witness-misses-the-leader"
        "Does a witness grant a pre-vote once it no longer hears from the leader?"
        SingleLeader { election: Election::PreVote, ..WITNESSED }, down(&[0], 2),
        &[client(&[write("x", "1", 1)])];
        reached ANOTHER_REPLICA_LEADS, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "arbiter-votes-and-never-acknowledges"
        "Does an acknowledged write survive a restart and two elections with two replicas and an arbiter?"
        ARBITRATED, FAILURES, ONE_WRITE;
        claims SURVIVES;

    "arbiter-does-not-acknowledge-for-a-replica-that-is-down"
        "Does a write complete while one of two replicas is down, and an arbiter is up?"
        ARBITRATED, down(&[1], 0), ONE_WRITE;
        claims NO_WRITES;
};
