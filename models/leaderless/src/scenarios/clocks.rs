//! Scenarios with versions from clocks: when does clock skew lose a write?

use super::*;
use crate::TieBreak;

/// Clocks that may be one tick apart, and move on once.
const SKEWED: Environment = ONCE.with_ticks(1).with_skew(1);

/// Clocks that agree, and time to wait for them.
const AGREEING: Environment = ONCE.with_ticks(2).with_repeats(2);

/// Clocks that may be one tick apart, and time to wait for them.
const SKEWED_WITH_TIME: Environment = ONCE.with_ticks(3).with_repeats(1).with_skew(1);

/// One client that writes at one replica, then at another, and reads.
const ONE_AFTER_THE_OTHER: &[Client] =
    &[client(&[write("x", "1", 0), write("x", "2", 1), read("x", 1)])];

/// One writer after the other, by word of mouth, and a reader.
const BY_WORD_OF_MOUTH: &[Client] = &[
    client(&[Step::HearFrom(1), write("x", "2", 1), read("x", 1)]),
    client(&[write("x", "1", 0), Step::Tell(0)]),
];

/// Two clients write a row of two cells, one after the other: no request is about both.
const TWO_ROWS: &[Client] = &[
    client(&[write("x", "1", 0), write("y", "2", 0)]),
    client(&[write("x", "2", 0), write("y", "1", 0)]),
];

/// One home, and another replica that coordinates too.
pub(super) const ONE_COPY: Leaderless =
    Leaderless { replicas: 2, ..clocked(1, 1, 1, Versions::WallClock) };

/// Commit wait for clocks that agree, and reads that write back.
const WAITING_AND_WRITING_BACK: Leaderless = Leaderless {
    write_back: WriteBack::WriteQuorum,
    ..clocked(2, 1, 2, Versions::CommitWait { uncertainty: 0 })
};

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Clocks";
    "skewed-clocks" [C12]
        "Does a later write survive if its coordinator's clock is slower?"
        clocked(2, 2, 3, Versions::WallClock), SKEWED, ONE_AFTER_THE_OTHER;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 11, READ_QUORUMS_MEET_WRITE_QUORUMS 11, SAFE 16;

    "skewed-clocks-and-one-copy" [C12]
        "Does a later write survive a slower clock if there is only one copy?"
        ONE_COPY, SKEWED, ONE_AFTER_THE_OTHER;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 9, SAFE 12;

    "clock-stands-still" [C16]
        "Does the later of two writes with equal timestamps survive if the greater value wins?"
        Leaderless { ties: TieBreak::Value, ..clocked(1, 1, 1, Versions::WallClock) }, ONCE,
        &[client(&[write("x", "2", 0), write("x", "1", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 6, SAFE 9;

    "clock-stands-still-for-one-author" [C16]
        "Does the later of a client's two writes with equal timestamps survive if request numbers break ties?"
        clocked(1, 1, 1, Versions::WallClock), ONCE,
        &[client(&[write("x", "2", 0), write("x", "1", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "row-of-two-cells" [C43]
        "Can a row mix two clients' writes if equal timestamps are decided by value, cell by cell?"
        Leaderless { ties: TieBreak::Value, ..clocked(1, 1, 1, Versions::WallClock) }, ONCE,
        TWO_ROWS;
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated ROWS_ARE_OF_ONE_WRITER 12;

    "row-of-two-cells-and-one-author" [C43]
        "Can a row mix two clients' writes if equal timestamps are decided by author?"
        clocked(1, 1, 1, Versions::WallClock), ONCE, TWO_ROWS;
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED, ROWS_ARE_OF_ONE_WRITER;

    "commit-wait" [C14]
        "Are reads regular with wall-clock versions if a write waits until every clock has passed its timestamp?"
        clocked(2, 1, 2, Versions::CommitWait { uncertainty: 0 }), AGREEING, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;

    "commit-wait-in-sequence" [C14]
        "Are reads regular with commit wait if one client writes after the other?"
        clocked(2, 1, 2, Versions::CommitWait { uncertainty: 0 }), AGREEING, BY_WORD_OF_MOUTH;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;

    "commit-wait-and-write-back" [C15]
        "Are reads linearizable with commit wait and write-back?"
        WAITING_AND_WRITING_BACK, AGREEING, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "commit-wait-shorter-than-the-skew"
        "Does a later write survive if commit wait is shorter than the clock skew?"
        clocked(2, 1, 2, Versions::CommitWait { uncertainty: 0 }), SKEWED_WITH_TIME,
        BY_WORD_OF_MOUTH;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 13, SAFE 16;

    "commit-wait-as-long-as-the-skew"
        "Does a later write survive if commit wait is as long as the clock skew?"
        clocked(2, 1, 2, Versions::CommitWait { uncertainty: 1 }),
        ONCE.with_ticks(6).with_repeats(2).with_skew(1), BY_WORD_OF_MOUTH;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN, SAFE;

    "hybrid-clock-of-two"
        "Does a later write survive with hybrid clocks if its coordinator has not seen the earlier one?"
        clocked(2, 2, 3, Versions::HybridClock), SKEWED, BY_WORD_OF_MOUTH;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 12, SAFE 16;

    "hybrid-clock-of-all"
        "Does a later write survive with hybrid clocks if writes wait for every replica?"
        clocked(3, 1, 3, Versions::HybridClock), SKEWED, BY_WORD_OF_MOUTH;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "hybrid-clock-restarts"
        "Does a later write survive with hybrid clocks if a replica restarts?"
        clocked(2, 1, 2, Versions::HybridClock), ONCE.with_ticks(1).with_crashes(1).with_skew(1),
        BY_WORD_OF_MOUTH;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "hybrid-clock-without-a-copy"
        "Does a later write survive with hybrid clocks if its coordinator stores no copy and restarts?"
        Leaderless { versions: Versions::HybridClock, ..ONE_COPY }, crashes(1),
        &[
            client(&[Step::HearFrom(1), write("x", "2", 0), read("x", 1)]),
            client(&[write("x", "1", 0), Step::Tell(0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, SAFE;

    "hybrid-clock-learns-from-answers" [C12]
        "Does a later addition survive with hybrid clocks if its coordinator has read the earlier value?"
        clocked(2, 2, 3, Versions::HybridClock), SKEWED,
        &[client(&[add("x", 1, 0), add("x", 1, 1), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN, LINEARIZABLE;

    "commit-wait-of-a-read" [C15]
        "Does a write that replaces a value just read survive with commit wait?"
        WAITING_AND_WRITING_BACK, AGREEING,
        &[client(&[read("x", 1), write("x", "2", 1), read("x", 1)]), client(&[write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "hybrid-clock-sees-an-older-write"
        "Does a hybrid clock stay ahead if an older write arrives after newer ones?"
        clocked(1, 1, 2, Versions::HybridClock), ONCE,
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("x", "3", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds CLOCKS_NEVER_GO_BACK;
};
