//! Scenarios about availability: which operations still complete when some replicas are down or
//! unreachable?

use super::*;
use crate::Fallback;

const fn down(replicas: &[u8]) -> Environment {
    ONCE.with_down(replicas)
}

const READ: &[Client] = &[client(&[read("z", 0)])];

/// The first replica on one side, all others on the other.
const SPLIT: Environment = ONCE.cutting(&[(0, 1), (1, 0), (0, 2), (2, 0)]);

/// One client on each side.
const BOTH_SIDES: &[Client] = &[client(&[write("z", "1", 0)]), client(&[read("z", 1)])];

/// The same, and the reader asks once the writer has been answered.
const ONE_SIDE_THEN_THE_OTHER: &[Client] =
    &[client(&[write("z", "1", 0), Step::Tell(1)]), client(&[Step::HearFrom(0), read("z", 1)])];

/// A partition that appears, and heals.
const HEALING: Environment = ONCE.with_partitions(1).splitting(&[(0, 1), (1, 0), (0, 2), (2, 0)]);

/// The first three of four replicas are homes of `z`. Reads can see the hints that the last keeps
/// for them.
const STANDING_IN: Leaderless =
    Leaderless { replicas: 4, fallback: Fallback::CountsForReads, ..quorums(2, 2, 3) };

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Availability";
    "write-with-one-of-three-down" [C31]
        "Does a write with w = 2 complete while one of three replicas is down?"
        quorums(2, 2, 3), down(&[2]), WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;

    "write-with-two-of-three-down" [C31]
        "Does a write with w = 2 complete while two of three replicas are down?"
        quorums(2, 2, 3), down(&[1, 2]), WRITE_Z;
        reached AN_UPDATE_IS_UNDER_WAY;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;

    "read-with-one-of-three-down" [C31]
        "Does a read with r = 2 complete while one of three replicas is down?"
        quorums(2, 2, 3), down(&[2]), READ;
        reached A_READ_IS_ANSWERED;
        holds REGISTERS_ARE_WELL_FORMED;

    "read-with-two-of-three-down" [C31]
        "Does a read with r = 2 complete while two of three replicas are down?"
        quorums(2, 2, 3), down(&[1, 2]).with_suspicions(1).suspected_by(&[0]), READ;
        reached A_READ_IS_REFUSED;
        unreachable A_READ_IS_ANSWERED;
        holds REGISTERS_ARE_WELL_FORMED;

    "write-to-all-with-one-down" [C31]
        "Does a write with w = 3 complete while one of three replicas is down?"
        quorums(3, 1, 3), down(&[2]), WRITE_Z;
        reached AN_UPDATE_IS_UNDER_WAY;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;

    "read-from-one-with-two-down" [C31]
        "Does a read with r = 1 complete while two of three replicas are down?"
        quorums(3, 1, 3), down(&[1, 2]), READ;
        reached A_READ_IS_ANSWERED;
        holds REGISTERS_ARE_WELL_FORMED;

    "write-to-three-of-five-with-two-down" [C31]
        "Does a write with w = 3 complete while two of five replicas are down?"
        quorums(3, 3, 5), down(&[3, 4]), WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;

    "write-to-three-of-five-with-three-down" [C31]
        "Does a write with w = 3 complete while three of five replicas are down?"
        quorums(3, 3, 5), down(&[2, 3, 4]), WRITE_Z;
        reached AN_UPDATE_IS_UNDER_WAY;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;

    "read-that-writes-back-with-homes-down" [C31]
        "Does a read with r = 1 complete while one replica is down, if it writes back to all three?"
        repairing(3, 1, 3, WriteBack::WriteQuorum), down(&[2]),
        &[client(&[write("z", "1", 0)]), client(&[read("z", 0)])];
        reached AN_UPDATE_IS_UNDER_WAY;
        unreachable A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;

    "fallback-with-two-of-three-down" [C31]
        "Does a write with w = 2 complete while two of the key's three replicas are down, if hints count toward w?"
        Leaderless { replicas: 4, fallback: Fallback::CountsForWrites, ..quorums(2, 2, 3) },
        suspicions(1, &[0]).with_down(&[1, 2]), WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;

    "coordinator-stands-in" [C31]
        "Does a write complete while the key's only replica is down, if the coordinator's own hint counts toward w?"
        Leaderless { replicas: 2, fallback: Fallback::CountsForWrites, ..quorums(1, 1, 1) },
        suspicions(1, &[0]).with_down(&[1]), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;

    "coordinator-stands-in-for-a-read" [C31]
        "Does a read complete with one of the key's two replicas and the coordinator, if fallback replicas count toward r?"
        Leaderless { replicas: 3, fallback: Fallback::CountsForReads, ..quorums(1, 2, 2) },
        suspicions(1, &[2]).with_down(&[1]), &[client(&[read("x", 2)])];
        reached A_READ_IS_ANSWERED;
        holds REGISTERS_ARE_WELL_FORMED;

    "stand-in-is-read"
        "Does a replica that is cut off from the writer see the write by reading a hint?"
        Leaderless { write_quorum: 1, ..STANDING_IN },
        SPLIT.with_suspicions(2).suspected_by(&[0, 1]), BOTH_SIDES;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;

    "stand-in-lacks-what-is-read" [C06]
        "Does a read wait until a fallback replica has stored the value that the read found?"
        Leaderless { write_back: WriteBack::Contacted, ..STANDING_IN }, suspicions(1, &[1]),
        BOTH_SIDES;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;

    "smaller-side-waits" [D05]
        "Does a write with w = 2 complete on the smaller side of a partition?"
        repairing(2, 2, 3, WriteBack::WriteQuorum), SPLIT, BOTH_SIDES;
        reached A_READ_IS_ANSWERED;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "both-sides-answer" [D05]
        "Are reads linearizable if both sides of a partition answer?"
        quorums(1, 1, 3), SPLIT, ONE_SIDE_THEN_THE_OTHER;
        reached EVERY_CLIENT_IS_DONE, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated LINEARIZABLE 7;

    "partition-comes-and-goes" [D05]
        "Are reads linearizable if quorums wait until a partition heals?"
        repairing(2, 2, 3, WriteBack::WriteQuorum), HEALING, ONE_SIDE_THEN_THE_OTHER;
        reached EVERY_CLIENT_IS_DONE, EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;
};
