//! These scenarios cover availability: which operations still complete when some replicas are down
//! or unreachable.

use super::*;

pub(super) const fn down(replicas: &[u8], suspicions: u8) -> Environment {
    CALM.with_suspicions(suspicions).with_down(replicas)
}

/// Links from and to replica 0.
const ISOLATED: &[(u8, u8)] = &[(0, 1), (1, 0), (0, 2), (2, 0)];

/// Replica 0 reaches the others, and receives nothing from them.
const DEAF: &[(u8, u8)] = &[(1, 0), (2, 0)];

const READ: &[Client] = &[client(&[read_anywhere("x")])];

pub(super) const WRITES: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED;
    holds REPLICAS_ARE_WELL_FORMED;
};

/// No update completes. That requests are answered at all is shown by refusals and by elections.
pub(super) const NO_WRITES: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_APPENDED;
    unreachable AN_UPDATE_IS_ACKNOWLEDGED;
    holds REPLICAS_ARE_WELL_FORMED;
};

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Availability";
    "one-of-one-followers-down" [A17]
        "Does a write complete while the only follower that must acknowledge is down?"
        ONE_FOLLOWER, down(&[1], 0), ONE_WRITE;
        claims NO_WRITES;

    "one-of-two-followers-down" [A17]
        "Does a write that needs one acknowledgement complete while one of two followers is down?"
        SingleLeader { ack: AckRule::Followers(1), ..MAJORITY }, down(&[1], 0), ONE_WRITE;
        claims WRITES;

    "synchronous-with-a-follower-down" [A26]
        "Does a write complete while a follower is down, if all followers must acknowledge it?"
        SingleLeader { ack: AckRule::All, ..MAJORITY }, down(&[2], 0), ONE_WRITE;
        claims NO_WRITES;

    "asynchronous-with-all-followers-down" [A26]
        "Does an asynchronous write complete while every follower is down?"
        ASYNCHRONOUS, down(&[1], 0), ONE_WRITE;
        claims WRITES;

    "majority-with-the-leader-down" [A67]
        "Do a write and a read complete while the leader of three replicas is down?"
        MAJORITY, down(&[0], 1), &[client(&[write("x", "1", 1), read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "majority-down" [A67]
        "Does a write complete while a majority is down?"
        MAJORITY, down(&[1, 2], 1).alike(&[1, 2]), ONE_WRITE;
        claims NO_WRITES;

    "majority-down-read" [A67]
        "Does a linearizable read complete while a majority is down?"
        MAJORITY, down(&[1, 2], 1).alike(&[1, 2]), READ;
        reached A_READ_WAITS;
        unreachable A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED;

    "majority-down-weak-read" [A67]
        "Does a read at any replica complete while a majority is down?"
        SingleLeader { read: ReadRule::FollowerLocal, ..MAJORITY }, down(&[0, 1], 1),
        &[client(&[read("x", 2)])];
        reached A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED;

    "candidate-without-voters" [A67]
        "Does a candidate request votes again if no replica answers?"
        SingleLeader::majority(2), down(&[0], 2), &[];
        reached A_CANDIDATE_STANDS_AGAIN;
        unreachable ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;

    "isolated-leader" [A67]
        "Does a write complete at a leader that is cut off?"
        MAJORITY, suspicions(1).cutting(ISOLATED).alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_APPENDED, TWO_REPLICAS_LEAD_AT_ONCE;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "majority-side" [A67]
        "Does a write complete on the majority side of a partition?"
        MAJORITY, suspicions(1).cutting(ISOLATED),
        &[client(&[write("x", "1", 1), read("x", 1)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "partition-heals" [A67]
        "Are writes and reads linearizable while a partition appears and heals?"
        MAJORITY,
        CALM.with_partitions(1).with_suspicions(1).splitting(ISOLATED).repeating().alike(&[1, 2]),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DEPOSED_LEADER_FOLLOWS, ALL_IS_QUIET;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST, QUIET_MEANS_CONVERGED;

    "deaf-leader" [A68]
        "Does a write complete at a leader whose messages arrive but which receives none?"
        MAJORITY, CALM.cutting(DEAF).repeating().alike(&[1, 2]), ONE_WRITE;
        claims NO_WRITES;
};
