//! Scenarios in which a replica's disk loses synced data.

use super::crashes::{ONE_WRITER, WRITER_AND_READER};
use super::*;

/// A disk returns to an older copy. Messages from before do not arrive after those that follow the restart.
const FORGETFUL: Environment = QUIET.with_older_copies(1).with_repeats(1).in_order();

/// The disk of the first replica does, and no message is repeated.
const COORDINATOR_FORGETS: Environment = QUIET.in_order().with_older_copies(1).sparing(&[1, 2]);

const EXPIRING: Locking = Locking { life: LockLife::Ticks(1), ..Locking::wait_die(2) };

/// A lock expires, and the message about the abort is lost.
const FORGETS_AN_ABORT: Environment = COORDINATOR_FORGETS.with_ticks(1).with_losses(1);

/// Two additions at the first replica, and a read at the second.
const TWO_AT_ONE: &[Client] = &[client(&[add("n", 1, 0), read("n", 1)]), client(&[add("n", 2, 0)])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Disks that forget";
    "replica-recovers-from-an-older-copy"
        "Are reads linearizable if a replica whose disk returned to an older copy first asks the others?"
        Locking::wait_die(2), FORGETFUL, WRITER_AND_READER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS,
            A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE, PARTS_FIT_TOGETHER, ONE_PROMISE_A_KEY, QUIET_MEANS_AGREED;

    "replica-trusts-an-older-copy"
        "May a replica whose disk returned to an older copy take part at once?"
        without(Safeguard::LostPromisesRecovered, Locking::wait_die(2)), FORGETFUL,
        WRITER_AND_READER;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 13, QUIET_MEANS_AGREED 12;

    "one-of-three-recovers-from-an-older-copy"
        "Do three replicas agree on a write if one of them returned to an older copy of its disk, whichever it is?"
        Locking::wait_die(3), FORGETFUL, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds PARTS_FIT_TOGETHER, QUIET_MEANS_AGREED;

    "all-return-from-different-copies"
        "Do replicas agree if all their disks return to older copies, of any two moments?"
        Locking::wait_die(2), QUIET.with_older_copies(2).with_repeats(1).in_order(), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds PARTS_FIT_TOGETHER, COUNTERS_SHOW_NO_MORE_THAN_ASKED, REPLICAS_RECOVER;

    "coordinator-recovers-its-decision"
        "Does an acknowledged write survive if its coordinator forgets the decision, and the commit message is lost?"
        Locking::wait_die(2), COORDINATOR_FORGETS.with_losses(1).with_repeats(2),
        &[client(&[add("n", 1, 0), read("n", 1)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-recovers-its-answers"
        "Is a retried addition counted once if its coordinator has forgotten that it answered?"
        Locking::wait_die(2), COORDINATOR_FORGETS.with_retries(1), ONE_WRITER;
        reached A_DOUBT_ENDS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED;

    "participant-forgets-a-decision"
        "Does a write reach a replica that has applied it, forgotten it, and copied one that is only prepared?"
        Locking::wait_die(3), FORGETFUL.sparing(&[0]), &[client(&[add("n", 1, 2), read("n", 1)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    // The coordinator counts the late message, forgets its decision, and presumes an abort. Nodes drop that message.
    "applied-overtaken-by-a-doubt"
        "Does a write reach such a replica if what it said before its disk forgot may arrive during its recovery?"
        Locking::wait_die(3), QUIET.with_older_copies(1).with_repeats(1).sparing(&[0, 2]),
        &[client(&[add("n", 1, 2), read("n", 1)])];
        reached A_DOUBT_ENDS;
        violated LINEARIZABLE 32;

    "coordinator-of-three-recovers-its-decision"
        "Does an acknowledged write survive if its coordinator forgets a decision that only one of two others has heard?"
        Locking::wait_die(3), COORDINATOR_FORGETS.with_losses(2).with_repeats(1),
        &[client(&[add("n", 1, 0), read("n", 2)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-forgets-an-abort"
        "Does a refused addition stay without effect if its lock expires and its coordinator forgets the abort?"
        EXPIRING, FORGETS_AN_ABORT, TWO_AT_ONE;
        reached AN_UPDATE_IS_REFUSED, A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "coordinator-prepares-without-its-lock"
        "May a coordinator whose own lock was taken ask the others to prepare, if its disk can forget the abort?"
        without(Safeguard::OwnLockChecked, EXPIRING), FORGETS_AN_ABORT, TWO_AT_ONE;
        reached AN_UPDATE_IS_REFUSED, A_DOUBT_ENDS;
        violated LINEARIZABLE 22;

    "locks-recover-although-a-message-is-lost"
        "Does a locking replica in doubt ask again if its question or the answer is lost?"
        Locking::wait_die(2), Environment::CALM.with_older_copies(1).with_losses(1).repeating(), &[];
        reached A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds DOUBTS_END;
};
