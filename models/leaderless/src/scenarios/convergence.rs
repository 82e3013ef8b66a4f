//! Scenarios about convergence: do all replicas of a key end up with the same versions?

use super::membership::{add_home, changing};
use super::*;
use crate::{AntiEntropy, TieBreak};

/// A network that loses this many messages for good; timers that repeat lost messages fire without
/// end.
const fn losing(losses: u8) -> Environment {
    Environment::CALM.with_losses(losses).repeating()
}

/// One message is lost for good; clients and replicas retry until they are answered.
const INSISTING: Environment = losing(1).retrying();

/// One of two homes has to store; the other may miss the update.
const LAZY: Leaderless = quorums(1, 1, 2);

const COMPARING: Leaderless = Leaderless { anti_entropy: AntiEntropy::Ranges, ..LAZY };

const WRITE_TWICE: &[Client] = &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Convergence";
    "lost-write-is-not-repaired" [C25]
        "Do replicas converge after a lost message without reads or anti-entropy?"
        LAZY, losing(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated HOMES_CONVERGE 5;

    "homes-compare" [C25]
        "Do replicas converge after a lost message with anti-entropy?"
        COMPARING, losing(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_HOMES_ARE_QUIET;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN, VERSIONS_NEVER_DECREASE,
            HOMES_CONVERGE;

    "homes-compare-part-by-part" [C25]
        "Do replicas converge if anti-entropy compares one key at a time?"
        Leaderless { batch: 1, ..COMPARING }, losing(1),
        &[client(&[write("x", "1", 0), write("y", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_HOMES_ARE_QUIET;
        holds REGISTERS_ARE_WELL_FORMED, VERSIONS_NEVER_DECREASE, HOMES_CONVERGE;

    "homes-compare-after-a-deletion" [C25 C28]
        "Do replicas converge with anti-entropy if one of them missed a deletion?"
        COMPARING, losing(1), &[client(&[write("x", "1", 0), delete("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_HOMES_ARE_QUIET;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "equal-times" [C42]
        "Do replicas converge if, of two writes with equal timestamps, the one that arrives later wins?"
        Leaderless { versions: Versions::WallClock, ties: TieBreak::Arrival, ..LAZY }, losing(0),
        WRITE_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated HOMES_CONVERGE 10;

    "equal-times-and-authors" [C42]
        "Do replicas converge if ties between equal timestamps are broken by author?"
        Leaderless { versions: Versions::WallClock, ..LAZY }, losing(0), WRITE_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "coordinator-asks-again"
        "Is every request answered if its coordinator resends lost messages?"
        quorums(2, 2, 2), INSISTING, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "repair-is-lost" [C06]
        "Is every request answered if a read waits for a repair that is lost?"
        repairing(1, 2, 2, WriteBack::Contacted), INSISTING,
        &[client(&[write("x", "1", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "proposal-is-lost" [C34]
        "Is every request answered if replicas use Paxos and a message is lost?"
        agreeing(2), INSISTING, &[client(&[compare_and_set("x", None, "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN, EVERY_REQUEST_IS_ANSWERED;

    "change-is-sent-again" [C40]
        "Does every membership change eventually complete if a message is lost?"
        changing(1, 3), INSISTING, &[client(&[add_home(1), add_home(2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "two-homes-are-out-of-reach" [C31]
        "Is every request answered if its coordinator is cut off from both other replicas?"
        quorums(2, 2, 3), losing(0).cutting(&[(0, 1), (1, 0), (0, 2), (2, 0)]), ONE_WRITE;
        reached AN_UPDATE_IS_UNDER_WAY;
        holds REGISTERS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 2;

    "read-repairs" [C25]
        "Do replicas converge through read repair in the background?"
        repairing(1, 2, 2, WriteBack::Asynchronous), losing(1),
        &[client(&[write("x", "1", 0), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "read-repairs-another-home" [C25]
        "Does a read repair another replica that is out of date?"
        repairing(1, 2, 2, WriteBack::Asynchronous), losing(1),
        &[client(&[write("x", "1", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;

    "read-repairs-a-deletion" [C25 C28]
        "Does a read repair another replica that still holds a deleted value?"
        repairing(1, 2, 2, WriteBack::Asynchronous), losing(1),
        &[client(&[write("x", "1", 0), delete("x", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_TOMBSTONE_IS_HELD;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_CONVERGE;
};
