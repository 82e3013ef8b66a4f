//! Scenarios with several writers: how do their updates get distinct and correctly ordered
//! versions?

use super::*;
use crate::{AntiEntropy, Fallback, TieBreak};

/// The default settings of three nodes.
const OF_NODES: Leaderless =
    Leaderless { anti_entropy: AntiEntropy::Ranges, ..Leaderless::majority(3) };

/// One writer that writes twice, and a reader.
const ONE_WRITER: &[Client] =
    &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[read("x", 1)])];

/// A client that retries at any replica; another that writes once the first value has been seen.
const REPEATED: &[Client] = &[
    client(&[write_anywhere("x", "1")]),
    client(&[read("x", 0), write("x", "2", 0), read("x", 0)]),
];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Several writers";
    "query-and-write-back" [C10]
        "Are reads linearizable with two writers that ask for the highest version first?"
        Leaderless::majority(3), ONCE, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds STEPS_ARE_PROVED, REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL,
            VERSIONS_NEVER_DECREASE, ACKNOWLEDGED_UPDATES_ARE_STORED,
            READ_QUORUMS_MEET_WRITE_QUORUMS, LINEARIZABLE;

    "default-settings-store"
        "Does a write quorum hold an acknowledged write under the default settings of nodes?"
        OF_NODES, ONCE, ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_STORED;

    "client-reads-from-one"
        "Does a later write survive if its client asks for a read quorum of one?"
        Leaderless::majority(3), ONCE,
        &[
            Client {
                session: Session::ReadQuorum(1),
                script: &[Step::HearFrom(1), write("x", "2", 1), read("x", 1)],
            },
            client(&[write("x", "1", 0), Step::Tell(0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "queries-survive-a-crash" [C10]
        "Do overlapping quorums hold two writers' acknowledged writes if a replica crashes?"
        Leaderless::majority(3), crashes(1),
        &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL,
            VERSIONS_NEVER_DECREASE, ACKNOWLEDGED_UPDATES_ARE_STORED,
            READ_QUORUMS_MEET_WRITE_QUORUMS;

    "query-without-write-back" [C10]
        "Are reads linearizable with two writers that ask for the highest version first, without write-back?"
        Leaderless { write_back: WriteBack::Nobody, ..OF_NODES }, ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds STEPS_ARE_PROVED, REGISTERS_ARE_WELL_FORMED, REGULAR;
        violated LINEARIZABLE 14;

    "latest-arrival-wins" [C11]
        "Do replicas agree if, of two writes with equal versions, the one that arrives later wins?"
        Leaderless { ties: TieBreak::Arrival, ..Leaderless::majority(3) }, ONCE, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 9, EQUAL_VERSIONS_ARE_EQUAL 8;

    "numbers-of-two-writers"
        "Does a read see the latest write if two writers number their writes independently?"
        Leaderless { versions: Versions::SingleWriter, ..Leaderless::majority(3) }, ONCE,
        &[
            client(&[write("x", "1", 0), write("x", "2", 0)]),
            client(&[write("x", "3", 1), read("x", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10, SAFE 17;

    "older-contents-are-taken"
        "Does a read see the later of two writes if replicas accept any version that arrives?"
        without(Safeguard::OlderContentsIgnored, quorums(2, 2, 3)), ONCE, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds NO_ACKNOWLEDGED_UPDATE_IS_LOST, REGISTERS_ARE_WELL_FORMED;
        violated VERSIONS_NEVER_DECREASE 9, READ_QUORUMS_MEET_WRITE_QUORUMS 11, REGULAR 16;

    "older-contents-are-ignored"
        "Does a read see the later of two writes if replicas ignore older versions?"
        quorums(2, 2, 3), ONCE, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, VERSIONS_NEVER_DECREASE, READ_QUORUMS_MEET_WRITE_QUORUMS,
            REGULAR;

    "repeated-write-comes-back"
        "Can a replaced value return if its client retries at another coordinator?"
        Leaderless::majority(2), RETRYING, REPEATED;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated LINEARIZABLE 29;

    "numbered-write-does-not-come-back"
        "Can a replaced value return if its client numbers writes and retries at another coordinator?"
        Leaderless { versions: Versions::SingleWriter, ..Leaderless::majority(2) }, RETRYING,
        &[
            client(&[write_anywhere("x", "1"), write_anywhere("x", "2")]),
            client(&[read("x", 0), read("x", 0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "stand-in-writes-too" [C12 C20]
        "Does a later write survive if its coordinator's clock is slow and it holds a hint for the earlier one?"
        Leaderless {
            replicas: 3,
            versions: Versions::HybridClock,
            fallback: Fallback::CountsForWrites,
            ..quorums(1, 1, 1)
        }, ONCE.with_suspicions(2).with_ticks(1).with_skew(1).with_down(&[1]),
        &[client(&[write("x", "1", 2), write("x", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;

    "repeated-write-is-found"
        "Do both replicas hold a write if the coordinator of a retry found the write at only one of them?"
        Leaderless::majority(2), RETRYING, &[client(&[write_anywhere("x", "1")])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, REGISTERS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_STORED;

    "repeated-addition-finds-something-else"
        "Can two values have the same version if a coordinator restarts and an addition is retried?"
        Leaderless { replicas: 2, ..Leaderless::majority(1) }, ONCE.with_crashes(1).with_retries(1),
        &[client(&[write("n", "1", 1), add("n", 1, 0)]), client(&[write("n", "10", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL;

    "duplicate-of-an-earlier-request"
        "Is an addition counted once if its request arrives again after later additions?"
        Leaderless::majority(1), RETRYING,
        &[client(&[add("n", 1, 0), read("n", 0)]), client(&[add("n", 2, 0), read("n", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds STEPS_ARE_PROVED, REGISTERS_ARE_WELL_FORMED, EXACTLY_ONCE, LINEARIZABLE;
};
