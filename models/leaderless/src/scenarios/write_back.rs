//! Scenarios about read repair: where must a read write its value back, and what does each choice
//! guarantee?

use super::*;

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Write-back";
    "write-back-to-two-of-three" [C05]
        "Are reads linearizable if they write back to two of three replicas before they answer?"
        repairing(2, 2, 3, WriteBack::WriteQuorum), crashes(1), WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, VERSIONS_NEVER_DECREASE, READ_QUORUMS_MEET_WRITE_QUORUMS,
            MONOTONIC_READS, LINEARIZABLE;

    "write-back-to-all-of-three" [C05]
        "Are reads from one replica linearizable if they write back to all three?"
        repairing(3, 1, 3, WriteBack::WriteQuorum), crashes(1), WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "deletion-is-written-back" [C05 C28]
        "Can a reader see a deletion and then the deleted value again?"
        repairing(2, 1, 2, WriteBack::WriteQuorum), ONCE,
        &[client(&[write("x", "1", 0), delete("x", 0)]), client(&[read("x", 0), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "write-back-to-two-of-four" [C05]
        "Are reads linearizable with four replicas, w = 2 and r = 3, with write-back?"
        repairing(2, 3, 4, WriteBack::WriteQuorum), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "contacted-replicas-are-repaired" [C06]
        "Are reads linearizable if they repair only the two of three replicas that answered?"
        repairing(2, 2, 3, WriteBack::Contacted), crashes(1), WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "only-one-is-contacted"
        "Are reads linearizable if they repair only the one replica that answered?"
        repairing(3, 1, 3, WriteBack::Contacted), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;
        violated MONOTONIC_READS 8, LINEARIZABLE 8;

    "unanimous-answers" [C08]
        "Are reads linearizable if they write back only when two answers differ?"
        repairing(2, 2, 3, WriteBack::UnlessUnanimous), crashes(1), WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "one-answer-is-unanimous"
        "Are reads linearizable with r = 1 if they write back only when answers differ?"
        repairing(3, 1, 3, WriteBack::UnlessUnanimous), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;
        violated LINEARIZABLE 8;

    "asynchronous-repair" [C09 C41]
        "Are reads linearizable if they repair replicas in the background?"
        repairing(2, 2, 3, WriteBack::Asynchronous), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;
        violated MONOTONIC_READS 12, LINEARIZABLE 12;

    "write-back-without-intersection"
        "Can write-back replace overlapping quorums?"
        repairing(1, 1, 3, WriteBack::WriteQuorum), ONCE, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 3, SAFE 6;
};
