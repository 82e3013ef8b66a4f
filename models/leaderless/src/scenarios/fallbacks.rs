//! Scenarios with sloppy quorums and hinted handoff.

use super::*;
use crate::{Agreement, Fallback, HintExpiry};

/// Four replicas, of which `z` has the first three as homes; the last stands in for them.
const fn standing_in(fallback: Fallback) -> Leaderless {
    Leaderless { replicas: 4, fallback, ..quorums(2, 2, 3) }
}

/// The same where all three have to store, and one answers.
const fn all_store(fallback: Fallback) -> Leaderless {
    Leaderless { write_quorum: 3, read_quorum: 1, ..standing_in(fallback) }
}

/// One home of `x`, the second replica, and one stand-in.
const ONE_HOME: Leaderless =
    Leaderless { replicas: 2, fallback: Fallback::KeepsHints, ..quorums(1, 1, 1) };

const Z_AND_READ: &[Client] = &[client(&[write("z", "1", 0)]), client(&[read("z", 1)])];

/// A network that loses messages for good; timers that repeat lost messages fire without end.
const fn losing(losses: u8, suspicions: u8) -> Environment {
    Environment::CALM.with_losses(losses).with_suspicions(suspicions).suspected_by(&[0]).repeating()
}

/// The first two homes are cut off from each other, and only the last replica reaches both.
const HALF_CUT: Environment = suspicions(1, &[0]).cutting(&[(0, 1), (1, 0), (0, 2), (2, 0)]);

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Fallbacks";
    "hints-count-for-writes" [C20]
        "Does a read from two of three replicas see a write if a hint counts toward w (sloppy quorum)?"
        standing_in(Fallback::CountsForWrites), suspicions(1, &[0]), Z_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_STORED 6, READ_QUORUMS_MEET_WRITE_QUORUMS 6, SAFE 11;

    "hints-count-for-nothing" [C22]
        "Does a read from two of three replicas see a write if hints do not count toward w?"
        standing_in(Fallback::KeepsHints),
        ONCE.with_suspicions(1).with_crashes(1).suspected_by(&[0]), Z_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_STORED,
            READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;

    "stand-ins-count-for-reads"
        "Does a read see an acknowledged write if a fallback replica, which holds only hints, counts toward r?"
        standing_in(Fallback::CountsForReads), suspicions(1, &[1]), Z_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS;
        violated SAFE 11;

    "stand-ins-do-not-count-for-paxos"
        "Does a Paxos read see an acknowledged write if its coordinator is a fallback replica without the key?"
        Leaderless { fallback: Fallback::CountsForReads, agreement: Agreement::Everything, ..ONE_HOME },
        suspicions(1, &[0]), &[client(&[write("x", "1", 1), read("x", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "stand-ins-are-not-asked"
        "Does a read see an acknowledged write if fallback replicas do not count toward r?"
        standing_in(Fallback::KeepsHints), suspicions(1, &[1]), Z_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;

    "hint-is-handed-over" [C22]
        "Does a hint reach its intended replica if a message is lost?"
        standing_in(Fallback::KeepsHints), losing(1, 1), WRITE_Z;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN,
            HINTS_ARE_KEPT_UNTIL_HANDED_OVER, HINTS_CAN_BE_HANDED_OVER;

    "home-that-nobody-waited-for" [C22]
        "Is a hint kept for an unresponsive replica after the client was answered?"
        Leaderless { replicas: 3, fallback: Fallback::KeepsHints, ..quorums(1, 1, 2) },
        losing(1, 1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, HINTS_ARE_KEPT_UNTIL_HANDED_OVER, HINTS_CAN_BE_HANDED_OVER;

    "hint-goes-to-another-home" [C23]
        "Does a hint reach its intended replica if it is handed to another replica of the key?"
        without(Safeguard::HintsGoToTheirOwner, standing_in(Fallback::KeepsHints)), losing(1, 1),
        WRITE_Z;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;
        violated HINTS_ARE_KEPT_UNTIL_HANDED_OVER 7;

    "hint-is-dropped-when-sent"
        "Does a hint reach its intended replica if it is dropped as soon as it is sent?"
        without(Safeguard::HintsKeptUntilStored, standing_in(Fallback::KeepsHints)), losing(1, 1),
        WRITE_Z;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;
        violated HINTS_ARE_KEPT_UNTIL_HANDED_OVER 5;

    "hint-expires" [C24]
        "Do replicas converge if hints expire and there is no other repair?"
        Leaderless { hints: HintExpiry::AfterAWhile, ..standing_in(Fallback::KeepsHints) },
        losing(1, 2).suspected_by(&[0, 3]), WRITE_Z;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN;
        violated HINTS_ARE_KEPT_UNTIL_HANDED_OVER 5, HOMES_CONVERGE 7;

    "owner-is-cut-off-from-its-stand-in" [C22]
        "Does a hint reach its intended replica if the replica that keeps the hint cannot reach that replica?"
        standing_in(Fallback::KeepsHints), losing(1, 1).cutting(&[(3, 1), (3, 2)]), WRITE_Z;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, HINTS_ARE_KEPT_UNTIL_HANDED_OVER;
        violated HINTS_CAN_BE_HANDED_OVER 4;

    "hints-reach-a-home-that-is-cut-off" [C20]
        "Does a replica acknowledge a write if it can reach only a fallback replica?"
        standing_in(Fallback::CountsForWrites), HALF_CUT, Z_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED;
        violated SAFE 11;

    "newer-hint-is-handed-over"
        "Does a newer hint reach its intended replica while an older hint is being handed off?"
        ONE_HOME, losing(0, 2), &[client(&[write("x", "1", 0), write("x", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, HINTS_ARE_KEPT_UNTIL_HANDED_OVER, HINTS_CAN_BE_HANDED_OVER;

    "stand-in-restarts" [C22]
        "Does a hint reach its intended replica if the replica that keeps the hint restarts?"
        ONE_HOME, losing(0, 1).with_crashes(1), ONE_WRITE;
        reached A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED,
            HINTS_ARE_KEPT_UNTIL_HANDED_OVER, HINTS_CAN_BE_HANDED_OVER;

    "two-homes-are-stood-in-for" [C22]
        "Does a hint for two replicas reach the second after the first has received it?"
        standing_in(Fallback::KeepsHints), losing(0, 2), WRITE_Z;
        reached A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, HINTS_ARE_KEPT_UNTIL_HANDED_OVER, HINTS_CAN_BE_HANDED_OVER;

    "one-owner-stays-away" [C22]
        "Does a replica keep offering a hint for two replicas if one of them stays unreachable?"
        all_store(Fallback::KeepsHints),
        ONCE.with_suspicions(2).with_repeats(1).suspected_by(&[0])
            .cutting(&[(0, 1), (0, 2), (3, 1)]),
        &[client(&[write("z", "1", 0)]), client(&[read("z", 2)])];
        reached A_HINT_IS_KEPT, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN;

    "home-answers-after-all" [C20]
        "Is an acknowledged write stored or hinted for all three replicas if one answers after a fallback has replaced it?"
        all_store(Fallback::CountsForWrites), suspicions(1, &[0]), WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT;

    "older-hint-arrives-late"
        "Does the later of two writes survive if the hint for the earlier one arrives last?"
        Leaderless { replicas: 3, fallback: Fallback::CountsForWrites, ..quorums(1, 1, 1) },
        suspicions(2, &[0]), &[client(&[write("z", "1", 0), write("z", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds REGISTERS_ARE_WELL_FORMED, NO_UPDATE_IS_LOST_UNSEEN;
};
