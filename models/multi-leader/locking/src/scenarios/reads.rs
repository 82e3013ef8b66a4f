//! Scenarios about reads at a single replica. They compare refusing a read of a prepared key with
//! answering it.

use super::*;

const NOTIFIED: Property<Locking> = Property::guarantee(Guarantee::CausalAcrossNotification);
const SEQUENTIAL: Property<Locking> = Property::guarantee(Guarantee::Sequential);

/// Two replicas that answer reads even while a key is prepared to change.
const fn heedless() -> Locking {
    Locking { read: ReadRule::Heedless, ..Locking::wait_die(2) }
}

pub(super) const SECTION: Section<Locking> = scenarios! { "Reads";
    "all-operations-under-locks"
        "Does a reader see the result of each type of operation under locks?"
        Locking::wait_die(2), QUIET.in_order(), ALL_SORTS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "reads-keep-away-from-promises" [B01]
        "Are reads at one replica linearizable if it refuses to read keys for which a transaction is prepared?"
        Locking::wait_die(2), QUIET, WRITE_AND_READ_TWICE;
        reached A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds LINEARIZABLE;

    "reads-do-not-care-about-promises" [B03]
        "Are reads at one replica linearizable if it also serves keys for which a transaction is prepared?"
        heedless(), QUIET, WRITE_AND_READ_TWICE;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 12, SEQUENTIAL 12, QUORUMS_INTERSECT 7,
            READERS_HAVE_WHAT_WAS_ACKNOWLEDGED 7;

    "red-packet-behind-a-lock" [D03]
        "With locks, does a reader at another replica see a write after hearing of it from the writer?"
        Locking::wait_die(2), QUIET, PACKET;
        reached A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds NOTIFIED, LINEARIZABLE;

    "red-packet-past-a-lock" [D01]
        "Does a reader see a write after hearing of it from the writer, if replicas also serve keys for which a transaction is prepared?"
        heedless(), QUIET, PACKET;
        reached A_READ_FINDS_A_VALUE;
        violated NOTIFIED 11;

    "reads-keep-away-from-deletions"
        "Is a deleted value gone at both replicas once the deletion is acknowledged?"
        Locking::wait_die(2), QUIET,
        &[client(&[write("x", "1", 0), delete("x", 0)]), client(&[read("x", 0), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds LINEARIZABLE;
};
