//! These scenarios have learners, which are replicas that copy the log before they become members.

use super::membership::{add_replica, remove};
use super::*;
use crate::Joining;
use holdfast_cluster::{Stage, prepare};

/// Three members of four replicas.
const LEARNING: SingleLeader =
    SingleLeader { members: MEMBERS_3, joining: Joining::AsLearner, ..SingleLeader::majority(4) };

/// The leader reaches only the learner, and replica 1 takes over.
const ONLY_THE_LEARNER_HEARS: Environment =
    ONE_SUSPECTS.cutting(&[(0, 1), (1, 0), (0, 2), (2, 0), (1, 3), (3, 1), (2, 3), (3, 2)]);

/// Two members, and a third replica that is added to them.
const fn growing(joining: Joining) -> SingleLeader {
    SingleLeader { members: ReplicaSet::first(2), joining, ..MAJORITY }
}

/// The addition is repeated, as clients do while it is refused.
const WRITE_AND_ADD: &[Client] =
    &[client(&[write("x", "1", 0), add_replica(2, 0), add_replica(2, 0)])];

const ADD_AND_WRITE: &[Client] = &[client(&[add_replica(3, 0), write("x", "1", 0)])];

/// A log of ten entries, and a write between the two attempts to add a replica.
const ADD_WHILE_WRITING: &[Client] = &[client(&[
    prepare![Stage::Succeed(Ask::Add("n", 1), 0); 10],
    add_replica(2, 0),
    write("x", "1", 0),
    add_replica(2, 0),
])];

/// The read between the two attempts lets the leader hear its followers.
const ADD_TWICE: &[Client] = &[client(&[add_replica(3, 0), read("x", 0), add_replica(3, 0)])];

/// Member 2 is lost.
const WITHOUT_TWO: Environment = CALM.in_order().cutting(&[(0, 2), (2, 0)]);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Joining as a learner";
    "member-joins-with-an-empty-log"
        "Does a new member have the committed entries if it counts towards quorums as soon as its addition is appended?"
        growing(Joining::AtOnce), ONE_SUSPECTS, WRITE_AND_ADD;
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NEW_MEMBERS_HOLD_THE_LOG 7;

    "arbiter-joins"
        "Can an arbiter become a member, although it never copies the log?"
        SingleLeader { arbiters: ReplicaSet::of(&[2]), ..growing(Joining::AsLearner) }, CALM, WRITE_AND_ADD;
        reached MEMBERS_CHANGE, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "member-joins-as-a-learner"
        "Does a new member have the committed entries if it first copies the log as a learner?"
        growing(Joining::AsLearner), ONE_SUSPECTS, WRITE_AND_ADD;
        reached AN_UPDATE_IS_REFUSED, MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
            NEW_MEMBERS_HOLD_THE_LOG, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        holds REFINES_THE_PROOF;

    "learner-lags-behind-writes"
        "Can a learner become a member if it is always one write behind?"
        growing(Joining::AsLearner), CALM.in_order(), ADD_WHILE_WRITING;
        reached A_LAGGING_LEARNER_JOINS;
        holds REPLICAS_ARE_WELL_FORMED, NEW_MEMBERS_HOLD_THE_LOG, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "learner-falls-a-timeout-behind"
        "Does a learner become a member if it lacks a write that was committed an election timeout ago?"
        growing(Joining::AsLearner), CALM.in_order().with_repeats(1), ADD_WHILE_WRITING;
        reached A_LEARNER_IS_LATE, A_LAGGING_LEARNER_JOINS;
        holds REPLICAS_ARE_WELL_FORMED, NEW_MEMBERS_HOLD_THE_LOG;

    "learner-joins-beside-a-lost-member"
        "Can a learner become a member while another member is lost, if writes need only a majority?"
        LEARNING, WITHOUT_TWO, ADD_TWICE;
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;

    "addition-would-need-a-lost-member"
        "Does a leader begin to add a replica while a member is lost, if all members have to acknowledge the addition?"
        SingleLeader { ack: AckRule::All, ..LEARNING }, WITHOUT_TWO, ADD_TWICE;
        reached AN_UPDATE_IS_REFUSED;
        unreachable AN_UPDATE_IS_APPENDED;
        holds REPLICAS_ARE_WELL_FORMED;

    "learner-is-counted"
        "Does an acknowledged write survive if a learner's acknowledgement counts?"
        without(Safeguard::LearnersUncounted, LEARNING), ONLY_THE_LEARNER_HEARS, ADD_AND_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated REFINES_THE_PROOF 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 11;

    "learner-is-not-counted"
        "Is a write acknowledged that only the leader and a learner hold?"
        LEARNING, ONLY_THE_LEARNER_HEARS, ADD_AND_WRITE;
        reached AN_UPDATE_IS_APPENDED, ANOTHER_REPLICA_LEADS;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "returning-member-promotes-itself"
        "Does a write of the only member survive if a removed replica restarts and times out while it is added again?"
        SingleLeader { replicas: 3, election: Election::BestReachable, ..SingleLeader::majority(2) },
        failures(1, 2).suspected_by(&[1]).sparing(&[0, 2]).in_order(),
        &[client(&[remove(1, 0), write("x", "1", 0), add_replica(1, 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, MAKES_PROGRESS;
};
