//! In these scenarios, a cluster grows beyond its initial members.

use super::membership::{MEMBERSHIP_HOLDS, add_replica};
use super::*;
use crate::Joining;
use holdfast_cluster::script::call;
use holdfast_cluster::{Crash, Directive, FaultBudget, Stage, prepare};

/// Of five, replicas 0, 3 and 4 reach each other through 0 alone, and 1 reaches 2.
const NEW_ONES_HEAR_ONLY_ZERO: &[(u8, u8)] = &[
    (0, 1),
    (1, 0),
    (0, 2),
    (2, 0),
    (1, 3),
    (3, 1),
    (1, 4),
    (4, 1),
    (2, 3),
    (3, 2),
    (2, 4),
    (4, 2),
    (3, 4),
    (4, 3),
];

pub(super) const NEW_ONES_ANSWER: Environment = ONE_SUSPECTS.cutting(NEW_ONES_HEAR_ONLY_ZERO);

pub(super) const TWO_JOIN: &[Client] =
    &[client(&[add_replica(3, 0)]), client(&[add_replica(4, 0)])];

/// Three members of five replicas, as nodes elect and join.
const GROWS: SingleLeader = SingleLeader {
    members: MEMBERS_3,
    election: Election::PreVote,
    joining: Joining::AsLearner,
    ..SingleLeader::majority(5)
};

/// Two join while replica 2 is cut off. Then the other first members are lost.
const TWO_MISSES_THE_GROWTH: &[Stage] = &[
    Stage::Isolate(&[2]),
    Stage::Succeed(Ask::AddReplica(3), 0),
    Stage::Succeed(Ask::AddReplica(4), 0),
    Stage::Crash(0, Crash::Permanent),
    Stage::Crash(1, Crash::Permanent),
];

/// Replica 3 takes the place of replica 2.
const TWO_IS_REPLACED: &[Client] = &[
    client(&[prepare![Stage::Succeed(Ask::Write("x", "1"), 0)]]),
    client(&[
        call(&Directive::Insist(Ask::RemoveReplica(2), 2), 0),
        call(&Directive::Insist(Ask::AddReplica(3), 2), 0),
    ]),
];

/// Replica 2 is removed, and does not hear of it.
const TWO_HAS_LEFT: &[Client] = &[client(&[prepare![Stage::Succeed(Ask::RemoveReplica(2), 0)]])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Growth";
    "one-member-becomes-three" [A60]
        "Does a write need a majority of the current members after a cluster grew from one to three?"
        SingleLeader { members: ReplicaSet::first(1), ..MAJORITY }, ONE_BETWEEN,
        &[client(&[add_replica(1, 0), add_replica(2, 0), write("x", "1", 0)])];
        claims MEMBERSHIP_HOLDS;

    "one-member-that-became-three-reads" [A60]
        "Does a linearizable read need a majority of the current members after a cluster grew from one to three?"
        SingleLeader { members: ReplicaSet::first(1), ..MAJORITY }, ONE_BETWEEN.in_order(),
        &[
            client(&[add_replica(1, 0), add_replica(2, 0), read("x", 0)]),
            client(&[write("x", "1", 1)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable A_READ_FINDS_A_VALUE;
        reached TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "two-join-at-once" [A60]
        "Can two replicas that are added at the same time outvote the old members?"
        SingleLeader { members: MEMBERS_3, ..SingleLeader::majority(5) }, NEW_ONES_ANSWER, TWO_JOIN;
        reached AN_UPDATE_IS_APPENDED, AN_UPDATE_IS_REFUSED, ANOTHER_REPLICA_LEADS;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "voter-has-missed-the-growth"
        "Can a new member be elected with the vote of a replica that has never heard of it?"
        GROWS, suspicions(3).in_order(),
        &[client(&[call(&Directive::Prepare(TWO_MISSES_THE_GROWTH), 0)])];
        reached A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "voter-has-missed-the-growth-in-a-later-epoch"
        "Can a new member be elected if a voter that has never heard of it is in a later epoch?"
        SingleLeader { replicas: 4, ..GROWS },
        Environment {
            faults: FaultBudget { permanent_crashes: 1, suspicions: 3, ..FaultBudget::NONE },
            ..CALM.in_order().suspected_by(&[1, 2]).sparing(&[1, 2, 3]).cutting(&[(0, 2), (2, 0)])
        },
        TWO_IS_REPLACED;
        reached MEMBERS_CHANGE, A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "removed-replica-deposes-the-leader"
        "Does a healthy leader stay in office if members receive vote requests from a replica that has been removed?"
        without(Safeguard::HeardLeaderKept, MAJORITY), suspicions(2).suspected_by(&[2]), TWO_HAS_LEFT;
        reached A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated HEARD_LEADERS_ARE_KEPT 3;

    "removed-replica-is-not-heard"
        "Does a healthy leader stay in office if a replica that has not learned of its removal starts an election?"
        MAJORITY, suspicions(2).suspected_by(&[2]), TWO_HAS_LEFT;
        reached A_REPLICA_STANDS;
        holds REPLICAS_ARE_WELL_FORMED, HEARD_LEADERS_ARE_KEPT;

    "whoever-joins-does-not-exist" [A60]
        "Can a replica be added that does not exist?"
        SingleLeader::majority(2), CALM, &[client(&[add_replica(2, 0), write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;
};
