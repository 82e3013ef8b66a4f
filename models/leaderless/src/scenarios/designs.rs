//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::{AntiEntropy, Fallback};
use holdfast_cluster::designs::{A_CRASH, A_LOSS, A_TIMEOUT};

const STRICT: Leaderless =
    Leaderless { anti_entropy: AntiEntropy::Ranges, ..Leaderless::majority(3) };
const PARTIAL: Leaderless = Leaderless { write_quorum: 1, read_quorum: 1, ..STRICT };

/// The fourth replica stands in for the homes of `z`.
const SLOPPY: Leaderless =
    Leaderless { replicas: 4, fallback: Fallback::CountsForWrites, ..STRICT };

/// Anti-entropy among three homes takes millions of states. With w = 1, only anti-entropy can
/// repair the other home.
const fn with_two_copies(design: Leaderless) -> Leaderless {
    Leaderless { replicas: design.replicas - 1, copies: 2, write_quorum: 1, ..design }
}

/// The second write has to find the version of the first.
const IN_TURN: &[Client] = &[client(&[write("z", "1", 1), write("z", "2", 0)])];
const READ_BACK: &[Client] = &[client(&[write("z", "1", 0), read_anywhere("z")])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Well-known designs";
    "design-strict-quorums-write"
        "Does an acknowledged write survive a crash and a timeout with w + r > n?"
        STRICT, A_CRASH, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds READ_QUORUMS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-strict-quorums-convergence"
        "Do replicas converge after a lost message with w + r > n?"
        with_two_copies(STRICT), A_LOSS, WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "design-strict-quorums-read"
        "Does a read at any replica return the last acknowledged write with w + r > n?"
        STRICT, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-partial-quorums-write"
        "Does an acknowledged write survive a crash and a timeout with w + r ≤ n?"
        PARTIAL, A_CRASH, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 3, NO_ACKNOWLEDGED_UPDATE_IS_LOST 9;

    "design-partial-quorums-convergence"
        "Do replicas converge after a lost message with w + r ≤ n?"
        with_two_copies(PARTIAL), A_LOSS, WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "design-partial-quorums-read"
        "Does a read at any replica return the last acknowledged write with w + r ≤ n?"
        PARTIAL, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-sloppy-quorums-write"
        "Does an acknowledged write survive a crash and a timeout if a hint counts toward w?"
        SLOPPY, A_CRASH, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 8, NO_ACKNOWLEDGED_UPDATE_IS_LOST 18;

    "design-sloppy-quorums-convergence"
        "Do replicas converge after a lost message if a hint counts toward w?"
        with_two_copies(SLOPPY), A_LOSS, WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "design-sloppy-quorums-read"
        "Does a read at any replica return the last acknowledged write if a hint counts toward w?"
        SLOPPY, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 13;
};
