//! Scenarios in which replicas restart, with their data intact or after losing some or all of it.

use super::membership::{add_home, changing};
use super::*;
use holdfast_cluster::CrashPoints;

/// One disk is lost, and its replica comes back under its old identity.
const AMNESIA: Environment = ONCE.with_amnesias(1);

/// One replica crashes for good.
const NEVER_RETURNS: Environment = ONCE.with_permanent_crashes(1);

/// Power fails, once.
const POWER_FAILURE: Environment = ONCE.with_unclean_crashes(1);

/// Crashes also in the middle of a step, where every message arrives.
const MIDDLE_OF_A_STEP: Environment = Environment {
    crash_points: CrashPoints::BetweenEffects,
    ..ONCE.in_order().with_crashes(1).with_unclean_crashes(1)
};

/// A disk returns to an older copy. Messages from before do not arrive after those that follow the
/// restart.
const FORGETFUL: Environment = ONCE.in_order().with_older_copies(1);

/// Only the disk of the second replica does.
const SECOND_FORGETS: Environment = FORGETFUL.sparing(&[0, 2]);

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Restarts";
    "quorums-with-a-lost-disk" [C27]
        "Does a read from two of three replicas see an acknowledged write if one replica restarts with an empty disk?"
        quorums(2, 2, 3), AMNESIA, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_STORED 6, ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT 6,
            READ_QUORUMS_MEET_WRITE_QUORUMS 6, SAFE 12;

    "quorums-with-an-older-copy"
        "Does a read from two of three replicas see an acknowledged write if one disk is restored from a backup?"
        quorums(2, 2, 3), ONCE.with_older_copies(1).unnoticed(), WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_STORED 7, SAFE 13;

    "larger-quorums-with-a-lost-disk" [C27]
        "Does a read from two of three replicas see a write that all three stored, if one restarts with an empty disk?"
        quorums(3, 2, 3), AMNESIA, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;

    "three-of-four-with-a-lost-disk" [C27]
        "Does a read from three of four replicas see a write that three stored, if one restarts with an empty disk?"
        quorums(3, 3, 4), AMNESIA, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;

    "power-fails" [C02]
        "Does an acknowledged write survive a power failure?"
        quorums(2, 2, 3), POWER_FAILURE, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED,
            ACKNOWLEDGED_UPDATES_ARE_STORED, REGULAR;

    "crash-in-the-middle-of-a-step" [C02]
        "Does an acknowledged write survive a crash in the middle of a step?"
        quorums(2, 2, 3), MIDDLE_OF_A_STEP, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED,
            ACKNOWLEDGED_UPDATES_ARE_STORED, REGULAR;

    "keeper-restarts-before-a-change-is-settled" [C40]
        "Can an operator continue with the next membership change if the replica that manages membership restarts?"
        changing(1, 3), ONCE.with_crashes(1).with_retries(1),
        &[client(&[add_home(1), add_home(2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED;

    "one-of-three-never-returns"
        "Does a read from two of three replicas see an acknowledged write if one replica fails permanently?"
        quorums(2, 2, 3), NEVER_RETURNS, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "only-copy-never-returns"
        "Is an acknowledged write stored anywhere if the only replica that has it fails permanently?"
        quorums(1, 3, 3), NEVER_RETURNS, WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 4, ACKNOWLEDGED_UPDATES_ARE_STORED 4;
        holds SAFE;

    "quorums-recover-from-an-older-copy"
        "Does a read from two of three replicas see an acknowledged write if a replica restored from a backup first recovers from its peers?"
        quorums(2, 2, 3), FORGETFUL, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "two-homes-recover-together"
        "Does a read from one replica see a write to all three if two of them are restored from backups at the same time?"
        quorums(3, 1, 3), FORGETFUL.with_older_copies(2).sparing(&[2]), WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "quorums-trust-an-older-copy"
        "May a replica that was restored from a backup answer reads immediately?"
        without(Safeguard::LostRegistersRecovered, quorums(2, 2, 3)), FORGETFUL, WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE;
        violated SAFE 13;

    "recovery-goes-range-by-range"
        "Does a replica that was restored from a backup recover every key if each message carries only one key?"
        Leaderless { batch: 1, ..quorums(2, 1, 2) }, SECOND_FORGETS,
        &[client(&[write("x", "1", 0), write("y", "1", 0), read("y", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "long-value-ends-a-range"
        "Does a replica that was restored from a backup recover every key if a long value ends a batch early?"
        Leaderless { batch: 2, ..quorums(2, 1, 2) }, SECOND_FORGETS,
        &[client(&[write("x", "long", 0), write("y", "1", 0), read("y", 1)])];
        reached A_READ_FINDS_A_VALUE, A_RECOVERY_TAKES_SEVERAL_RANGES, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "forgotten-copy-is-not-counted"
        "Does a coordinator that does not store the key stop counting a replica's copy once that replica is restored from a backup?"
        Leaderless { replicas: 3, ..quorums(2, 1, 2) }, FORGETFUL,
        &[client(&[write_anywhere("x", "1"), read_anywhere("x")])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "promises-are-recovered"
        "Does at most one of two compare-and-sets succeed if a replica's disk loses the ballot that it promised?"
        agreeing(3), SECOND_FORGETS,
        &[
            client(&[compare_and_set("x", None, "1", 0)]),
            client(&[compare_and_set("x", None, "2", 2)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_DOUBT_ENDS;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "recovery-of-ranges-ends"
        "Does a recovering replica receive its last range of keys if a request or a response is lost?"
        Leaderless { batch: 1, ..quorums(2, 1, 2) },
        Environment::CALM.with_older_copies(1).with_losses(1).sparing(&[0]).repeating(),
        &[client(&[write("x", "1", 1), write("y", "1", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds DOUBTS_END;
};
