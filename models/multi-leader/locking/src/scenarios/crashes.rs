//! Scenarios in which a coordinator is down, and the other replicas have to wait for it.

use super::*;

const ONE_CRASH: Environment = QUIET.with_crashes(1);

const ONE_SUSPICION: Environment = QUIET.with_suspicions(1);

/// One client writes, and another reads at the other replica, which may be prepared for the write.
pub(super) const WRITER_AND_READER: &[Client] =
    &[client(&[add("n", 1, 0)]), client(&[read("n", 1), read("n", 1)])];

pub(super) const ONE_WRITER: &[Client] = &[client(&[add("n", 1, 0)])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Crashes";
    "coordinator-crashes" [B02]
        "Are reads linearizable while replicas are blocked by a crashed coordinator?"
        Locking::wait_die(2), ONE_CRASH, WRITER_AND_READER;
        reached A_PARTICIPANT_IS_BLOCKED, A_READ_IS_REFUSED;
        holds STEPS_ARE_PROVED, ONE_PROMISE_A_KEY, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED,
            GRANTS_ONLY_GROW, LINEARIZABLE;

    "blocked-until-the-coordinator-is-back" [B02]
        "Are prepared replicas released once their coordinator is back?"
        Locking::wait_die(2), ONE_CRASH.with_repeats(2).with_retries(1), ONE_WRITER;
        reached A_PARTICIPANT_IS_BLOCKED, ALL_IS_FREE_AT_REST;
        holds STEPS_ARE_PROVED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, ONE_PROMISE_A_KEY;

    "locks-of-a-coordinator-that-crashed" [B02]
        "Is every lock of a crashed coordinator released eventually?"
        deciding(Conflict::Wait), Environment::CALM.with_crashes(1).retrying().repeating(),
        ONE_WRITER;
        reached ALL_IS_FREE_AT_REST;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, EVERY_KEY_IS_FREE_IN_THE_END,
            DECISIONS_ARE_FORGOTTEN_IN_THE_END, EVERY_REQUEST_IS_ANSWERED;

    "locks-lose-a-message" [B01]
        "Is every client answered and every key unlocked if a message is lost?"
        Locking::wait_die(2), Environment::CALM.with_losses(1).retrying().repeating(), ONE_WRITER;
        reached ALL_IS_FREE_AT_REST;
        holds ONE_PROMISE_A_KEY, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, REPLICAS_AGREE_IN_THE_END,
            EVERY_KEY_IS_FREE_IN_THE_END, DECISIONS_ARE_FORGOTTEN_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED;

    "locks-behind-a-partition" [B02]
        "Do all replicas hold every acknowledged write if the network partitions and clients time out?"
        Locking::wait_die(2),
        QUIET.with_partitions(1).with_give_ups(1).splitting(&[(0, 1), (1, 0)]), WRITER_AND_READER;
        reached A_READ_IS_REFUSED, ALL_IS_FREE_AT_REST;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, ONE_PROMISE_A_KEY, LINEARIZABLE;

    "machine-of-a-coordinator-crashes"
        "Does a decision survive a crash of its coordinator's machine?"
        Locking::wait_die(2), QUIET.with_unclean_crashes(1).with_repeats(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, DISKS_HOLD_WHAT_IS_APPLIED;

    "decision-is-not-kept"
        "Does a decision survive a crash if the coordinator sends it before writing it to disk?"
        without(Safeguard::DecisionsKept, Locking::wait_die(2)),
        QUIET.with_unclean_crashes(1).with_repeats(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 6, DISKS_HOLD_WHAT_IS_APPLIED 6,
            EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 12;

    "silent-coordinator-is-waited-for"
        "Is a write lost if replicas release the unprepared locks of a slow coordinator?"
        Locking::wait_die(2), ONE_SUSPICION, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, ONE_PROMISE_A_KEY, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED,
            QUIET_MEANS_AGREED;

    "prepared-and-impatient"
        "Do replicas converge if they release both the locks and the prepared changes of a slow coordinator?"
        without(Safeguard::PreparedWait, Locking::wait_die(2)), ONE_SUSPICION, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 6, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 8, QUIET_MEANS_AGREED 14;

    "disk-of-a-participant-is-replaced"
        "Do all replicas hold every acknowledged write after one disk was replaced?"
        Locking::wait_die(2), QUIET.with_amnesias(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 1, GRANTS_ONLY_GROW 3, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 9;

    "disk-of-a-participant-returns-to-an-older-copy"
        "Do all replicas hold every acknowledged write after one disk was restored from a backup?"
        Locking::wait_die(2), QUIET.with_older_copies(1).unnoticed(), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated GRANTS_ONLY_GROW 4, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 9;

    "coordinator-returns-to-an-older-copy"
        "Do replicas converge if a coordinator is restored from a backup taken before its decision?"
        Locking::wait_die(2), QUIET.with_older_copies(1).with_repeats(1).unnoticed().sparing(&[1]),
        ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_IS_FREE_AT_REST;
        holds ONE_PROMISE_A_KEY;
        violated STEPS_ARE_PROVED 4, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 9, QUIET_MEANS_AGREED 12;

    "one-of-all-is-down"
        "Which operations complete while one replica is down?"
        Locking::wait_die(2), Environment::CALM.repeating().with_down(&[1]),
        &[client(&[read("n", 0), add("n", 1, 0)])];
        reached A_READ_IS_ANSWERED;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 5;

    "one-of-three-was-down" [B02]
        "Does a replica apply decisions that were made while it was down?"
        Locking::wait_die(3), ONE_CRASH.with_repeats(1).in_order(), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, ONE_PROMISE_A_KEY;

    "silence-is-noticed-each-time"
        "Does a replica release the locks of a silent coordinator each time it falls silent?"
        Locking::wait_die(2), QUIET.with_suspicions(2),
        &[client(&[add("n", 1, 0), add("n", 2, 0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_INDETERMINATE;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "deleted-key-keeps-its-grants"
        "Does a deleted key keep its fencing token?"
        Locking::wait_die(2), QUIET, &[client(&[write("x", "1", 0), delete("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_IS_FREE_AT_REST;
        holds GRANTS_ONLY_GROW, QUIET_MEANS_AGREED;

    "locks-of-a-coordinator-that-never-returns" [B02]
        "Is every lock released eventually if its coordinator crashes for good?"
        deciding(Conflict::Wait),
        Environment::CALM.with_permanent_crashes(1).retrying().repeating(), ONE_WRITER;
        reached ALL_IS_FREE_AT_REST;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;
        violated EVERY_KEY_IS_FREE_IN_THE_END 3;
};
