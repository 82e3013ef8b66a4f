//! Scenarios about reads at a single replica, with and without first waiting for that replica to
//! catch up with the log.

use super::*;

const READ_YOUR_WRITES: Property<Certification> = Property::guarantee(Guarantee::ReadYourWrites);
const MONOTONIC_READS: Property<Certification> = Property::guarantee(Guarantee::MonotonicReads);
const NOTIFIED: Property<Certification> = Property::guarantee(Guarantee::CausalAcrossNotification);
const SEQUENTIAL: Property<Certification> = Property::guarantee(Guarantee::Sequential);

/// A client writes at one replica, and reads at the other.
const MOVING_WRITER: &[Client] = &[client(&[write("x", "1", 0), read("x", 1)])];

/// Messages arrive once, and in any order.
const UNORDERED: Environment = QUIET.arriving_once();

/// One client writes, another reads at both replicas, with the last read at the leader.
const RETURNING_READER: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[read("x", 1), read("x", 0)])];

/// As [`PACKET`], and the message to the friend carries the token of what was seen.
const PACKET_WITH_TOKEN: &[Client] = &[
    client_with_token(&[write("packet", "1", 0), Step::Tell(1)]),
    client_with_token(&[Step::HearFrom(0), read("packet", 1)]),
];

/// Every operation on one key, one after the other; then another client requires that the key was
/// never written.
const ALL_SORTS: &[Client] = &[client(&[
    write("x", "1", 1),
    compare_and_set("x", Some("1"), "2", 1),
    compare_and_set("x", Some("1"), "3", 1),
    read("x", 1),
    take("x", 1),
    read("x", 1),
    add("x", 1, 1),
    add("x", 2, 1),
    Step::Ask(Ask::TransactDeleting(&["x"], &[("y", "1")]), At::Replica(1)),
    read("x", 1),
    write("x", "4", 1),
    delete("x", 1),
    read("x", 1),
    Step::Ask(Ask::TransactUnlessWritten(&["x"], &[]), At::Replica(1)),
])];

pub(super) const SECTION: Section<Certification> = scenarios! { "Reads";
    "all-operations-certified"
        "Does a reader see the result of each certified operation?"
        write_sets(2), QUIET, ALL_SORTS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_TRANSACTION_IS_ABORTED;
        holds LINEARIZABLE;

    "old-value-is-written-again"
        "Does a client see its last write if it writes the same value that its replica's stale copy still holds?"
        write_sets(2), QUIET,
        &[client(&[write("x", "1", 0), write("x", "2", 0), write("x", "1", 1), read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds LINEARIZABLE;

    "deletion-at-a-lagging-replica"
        "Does a deletion take effect at a replica that has not yet applied the write of the key?"
        write_sets(2), QUIET, &[client(&[write("x", "1", 0), take("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds LINEARIZABLE, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "local-read-at-another-replica" [B07]
        "Does a client see its own committed transaction at another replica?"
        write_sets(2), QUIET, MOVING_WRITER;
        reached A_READ_FINDS_A_VALUE;
        holds SERIALIZABLE;
        violated READ_YOUR_WRITES 6, LINEARIZABLE 6;

    "barrier-before-reading" [B08]
        "Does a client see its own write at another replica if reads wait for a read barrier?"
        barrier(), UNORDERED, MOVING_WRITER;
        reached A_READ_FINDS_A_VALUE;
        holds READ_YOUR_WRITES, LINEARIZABLE, EVERY_REQUEST_IS_ANSWERED;

    "reader-moves-behind-a-barrier" [B08]
        "Can a reader see a write and then miss it at another replica if reads wait for a read barrier?"
        barrier(), QUIET, WRITE_AND_READ_TWICE;
        reached A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "follower-is-ahead-of-the-barrier"
        "Can a reader see a write and then miss it despite read barriers, if followers apply entries before they are committed?"
        Certification { snapshot: SnapshotRule::Barrier, ..applied_everywhere() }, QUIET,
        RETURNING_READER;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 11;

    "writer-waits-for-everybody" [B08]
        "Does a client see its own write at another replica if writes wait until all replicas have applied them?"
        applied_everywhere(), QUIET, RETURNING_WRITER;
        reached A_READ_FINDS_A_VALUE;
        holds READ_YOUR_WRITES, LINEARIZABLE;

    "writer-asks-again-and-waits-for-everybody" [B08]
        "Does a client see its own retried write at another replica if writes wait until all replicas have applied them?"
        applied_everywhere(), QUIET.with_retries(1), MOVING_WRITER;
        reached A_READ_FINDS_A_VALUE;
        holds READ_YOUR_WRITES, LINEARIZABLE;

    "reader-moves-while-the-writer-waits" [B08]
        "Can a reader see a write and then miss it at another replica if writes wait until all replicas have applied them?"
        applied_everywhere(), QUIET, RETURNING_READER;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 9, SEQUENTIAL 9;

    "red-packet-before-it-is-applied" [D01]
        "Does a reader at another replica see a committed transaction after hearing of it from the writer?"
        write_sets(2), QUIET, PACKET;
        reached A_READ_FINDS_A_VALUE;
        violated NOTIFIED 7;

    "red-packet-with-a-place-in-the-order" [D03]
        "Does a reader at another replica see a transaction if the writer passes its log position on?"
        write_sets(2), QUIET, PACKET_WITH_TOKEN;
        reached A_READ_FINDS_A_VALUE;
        holds EVERY_REQUEST_IS_ANSWERED, NOTIFIED;

    "red-packet-certified-everywhere" [D03]
        "Does a reader at another replica see a transaction that is acknowledged only after all replicas have applied it?"
        applied_everywhere(), QUIET, PACKET;
        reached A_READ_FINDS_A_VALUE;
        holds NOTIFIED;

    "red-packet-behind-a-barrier" [D03]
        "Does a reader that waits for a read barrier see a transaction after hearing of it from the writer?"
        barrier(), QUIET, PACKET;
        reached A_READ_FINDS_A_VALUE;
        holds NOTIFIED;

    "reader-moves-with-its-place" [B08]
        "Can a reader with a session token see a write and then miss it at another replica?"
        write_sets(2), QUIET,
        &[client(&[write("x", "1", 0)]), client_with_token(&[read("x", 0), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE;
        holds MONOTONIC_READS, EVERY_REQUEST_IS_ANSWERED;

    "comparison-behind-a-barrier" [B08]
        "Does a compare-and-set that waits for a read barrier see every acknowledged write?"
        barrier(), QUIET, &[client(&[write("x", "1", 0), compare_and_set("x", Some("1"), "2", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds LINEARIZABLE;
};
