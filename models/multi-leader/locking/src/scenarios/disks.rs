//! Scenarios in which a replica's disk loses synced data.

use super::crashes::{ONE_WRITER, WRITER_AND_READER};
use super::*;

/// A disk returns to an older copy. Messages from before do not arrive after those that follow the
/// restart.
const FORGETFUL: Environment = QUIET.with_older_copies(1).with_repeats(1).in_order();

/// The disk of the first replica does, and no message is repeated.
const COORDINATOR_FORGETS: Environment = QUIET.in_order().with_older_copies(1).sparing(&[1, 2]);

const TWO_FORGET: Environment = QUIET.in_order().with_older_copies(2);

const EXPIRING: Locking = Locking { life: LockLife::Ticks(1), ..Locking::wait_die(2) };

/// A lock expires, and the message about the abort is lost.
const FORGETS_AN_ABORT: Environment = COORDINATOR_FORGETS.with_ticks(1).with_losses(1);

/// Two additions at the first replica, and a read at the second.
const TWO_AT_ONE: &[Client] = &[client(&[add("n", 1, 0), read("n", 1)]), client(&[add("n", 2, 0)])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Disks that lose synced data";
    "replica-recovers-from-an-older-copy"
        "Are reads linearizable if a replica restored from a backup first recovers from the other replicas?"
        Locking::wait_die(2), FORGETFUL, WRITER_AND_READER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS,
            A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE, PARTS_FIT_TOGETHER, ONE_PROMISE_A_KEY, QUIET_MEANS_AGREED;

    "replica-trusts-an-older-copy"
        "Is it safe for a replica that was restored from a backup to take part in transactions at once?"
        without(Safeguard::LostPromisesRecovered, Locking::wait_die(2)), FORGETFUL,
        WRITER_AND_READER;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 13, QUIET_MEANS_AGREED 12;

    "one-of-three-recovers-from-an-older-copy"
        "Do three replicas agree on a write if any one of them is restored from a backup?"
        Locking::wait_die(3), FORGETFUL, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds PARTS_FIT_TOGETHER, QUIET_MEANS_AGREED;

    "all-return-from-different-copies"
        "Do replicas agree if all of them are restored from backups, which may have been taken at different times?"
        Locking::wait_die(2), QUIET.with_older_copies(2).with_repeats(1).in_order(), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds PARTS_FIT_TOGETHER, COUNTERS_SHOW_NO_MORE_THAN_ASKED, REPLICAS_RECOVER;

    "coordinator-recovers-with-a-participant"
        "Do three replicas agree on a write if two of them recover from backups at the same time?"
        Locking::wait_die(3), TWO_FORGET, &[client(&[add("n", 1, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds REPLICAS_RECOVER;

    "three-recoveries-overlap" thorough
        "Do three replicas agree on a write if disks return to backups three times, at any moments?"
        Locking::wait_die(3), TWO_FORGET.with_older_copies(3), &[client(&[add("n", 1, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds REPLICAS_RECOVER;

    "coordinator-recovers-a-write-that-changes-nothing"
        "Does a recovering coordinator abort the deletion of an absent key if one replica has not prepared it?"
        Locking::wait_die(3), COORDINATOR_FORGETS.with_losses(1).with_retries(1), &[client(&[delete("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds READERS_HAVE_WHAT_WAS_ACKNOWLEDGED;

    "coordinator-recovers-its-decision"
        "Does an acknowledged write survive if its coordinator's disk loses the decision, and the commit message is lost?"
        Locking::wait_die(2), COORDINATOR_FORGETS.with_losses(1).with_repeats(2),
        &[client(&[add("n", 1, 0), read("n", 1)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-recovers-its-answers"
        "Is a retried addition counted once if its coordinator's disk has lost the record of the first answer?"
        Locking::wait_die(2), COORDINATOR_FORGETS.with_retries(1), ONE_WRITER;
        reached A_DOUBT_ENDS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED;

    "participant-forgets-a-decision"
        "Does a write reach a replica that applied it, lost it from its disk, and then recovered from a replica that has only prepared it?"
        Locking::wait_die(3), FORGETFUL.sparing(&[0]), &[client(&[add("n", 1, 2), read("n", 1)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "applied-overtaken-by-a-doubt"
        "Does a write reach a replica that applied it and lost it from its disk, if the replica's earlier messages can arrive \
         during its recovery?"
        Locking::wait_die(3), QUIET.with_older_copies(1).with_repeats(1).sparing(&[0, 2]),
        &[client(&[add("n", 1, 2), read("n", 1)])];
        reached A_DOUBT_ENDS;
        holds LINEARIZABLE;

    "coordinator-of-three-recovers-its-decision"
        "Does an acknowledged write survive if its coordinator's disk loses a decision that only one of two other replicas has received?"
        Locking::wait_die(3), COORDINATOR_FORGETS.with_losses(2).with_repeats(1),
        &[client(&[add("n", 1, 0), read("n", 2)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-forgets-an-abort"
        "Does a refused addition have no effect if its lock expires and its coordinator's disk loses the abort?"
        EXPIRING, FORGETS_AN_ABORT, TWO_AT_ONE;
        reached AN_UPDATE_IS_REFUSED, A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-prepares-without-its-lock"
        "Is it safe for a coordinator that has lost its own lock to ask other replicas to prepare, if its disk can lose the abort?"
        without(Safeguard::OwnLockChecked, EXPIRING), FORGETS_AN_ABORT, TWO_AT_ONE;
        reached AN_UPDATE_IS_REFUSED, A_DOUBT_ENDS;
        violated LINEARIZABLE 22;

    "locks-recover-although-a-message-is-lost"
        "Does a recovering locking replica ask its peers again if its request or the answer is lost?"
        Locking::wait_die(2), Environment::CALM.with_older_copies(1).with_losses(1).repeating(), &[];
        reached A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds DOUBTS_END;
};
