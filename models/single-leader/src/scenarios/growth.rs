//! Growing clusters: more members than at first.

use super::membership::{MEMBERSHIP_HOLDS, add_replica};
use super::*;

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

    "whoever-joins-does-not-exist" [A60]
        "Can a replica be added that does not exist?"
        SingleLeader::majority(2), CALM, &[client(&[add_replica(2, 0), write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;
};
