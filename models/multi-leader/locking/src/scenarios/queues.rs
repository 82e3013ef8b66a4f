//! Scenarios in which several transactions wait for the same key. They show what happens when the
//! key becomes free.

use super::*;

/// Three clients count at one replica, one of them twice.
const THREE_AT_ONE: &[Client] = &[
    client(&[add("n", 1, 0)]),
    client(&[add("n", 2, 0)]),
    client(&[add("n", 4, 0), add("n", 8, 0)]),
];

pub(super) const SECTION: Section<Locking> = scenarios! { "Queues";
    "lock-expires-before-three"
        "Do only older transactions wait for younger ones if three transactions want one key and locks expire?"
        Locking { life: LockLife::Ticks(1), ..Locking::wait_die(3) },
        QUIET.with_ticks(1).in_order().with_skew(1).cutting(&[(0, 1), (1, 0)]), THREE_COUNT;
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED, TWO_WAIT_FOR_ONE_KEY;
        holds ONLY_THE_OLDER_WAIT, PARTS_FIT_TOGETHER, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "one-of-three-stops-waiting"
        "Are the other transactions answered if one of three gives up waiting?"
        deciding(Conflict::Wait),
        Environment { forgets: true, ..QUIET.with_give_ups(1).in_order() }, THREE_AT_ONE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_WAIT_FOR_ONE_KEY;
        holds EVERY_REQUEST_IS_ANSWERED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "waiting-transaction-is-named-on-disk"
        "Is a transaction's id on its coordinator's disk while the transaction waits there for a lock?"
        deciding(Conflict::Wait), QUIET, &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds DISKS_HOLD_WHAT_IS_APPLIED;
};
