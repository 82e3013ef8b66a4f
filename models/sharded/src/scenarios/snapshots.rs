//! Scenarios about atomic snapshots: does a reader see a transaction either on all of its shards or
//! on none?

use super::*;

pub(super) const SECTION: Section<Sharded> = scenarios! { "Snapshots";
    "shards-commit-at-one-time"
        "Does a reader see both writes of a transaction over two shards or neither?"
        EXACT, TICKING, WRITER_AND_READER;
        reached EVERY_CLIENT_IS_DONE, A_TRANSACTION_SEES_ANOTHER, A_READER_IS_BLOCKED,
            A_READ_MOVES_ON;
        holds ONE_TIME_A_TRANSACTION, SERIALIZABLE, SNAPSHOT_ISOLATION, LINEARIZABLE;

    "each-shard-commits-at-its-own-time"
        "Does a reader see half a transaction if each shard applies it at its own timestamp?"
        Sharded { commit: CommitRule::Own, ..EXACT }, TICKING, WRITER_AND_READER;
        reached A_TRANSACTION_SEES_ANOTHER;
        violated ONE_TIME_A_TRANSACTION 5, SNAPSHOT_ISOLATION 10;
        holds LINEARIZABLE;

    "reader-ignores-prepared-transactions"
        "Does a reader see half a transaction if it does not wait for a prepared shard?"
        Sharded { read: ReadRule::Heedless, ..EXACT }, TICKING, WRITER_AND_READER;
        reached A_TRANSACTION_SEES_ANOTHER;
        holds ONE_TIME_A_TRANSACTION;
        violated SNAPSHOT_ISOLATION 9;

    "shard-forgets-its-reads"
        "Does a reader see half a transaction if a shard proposes a commit timestamp at which it has already served a read?"
        without(Safeguard::ReadsRemembered), TICKING, WRITER_AND_READER;
        reached A_TRANSACTION_SEES_ANOTHER;
        holds ONE_TIME_A_TRANSACTION;
        violated SNAPSHOT_ISOLATION 10;

    "earlier-transaction-commits-later"
        "Does a shard's next write replace the last one after an earlier transaction has committed late?"
        EXACT, QUIET,
        &[
            client(&[write("x", "1", 1)]),
            client(&[write("z", "1", 0), write("z", "2", 0), write("z", "3", 0), read("z", 0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        unreachable AN_UPDATE_IS_REFUSED, A_READER_IS_BLOCKED;
        holds SERIALIZABLE, LINEARIZABLE;

    "doctors-on-two-shards"
        "Does write skew occur between transactions that lock what they read on two shards?"
        EXACT, QUIET, ON_CALL;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED, A_TRANSACTION_SEES_ANOTHER;
        holds SERIALIZABLE;

    "update-reads-two-shards"
        "Does a transaction that reads two shards and writes one see an earlier transaction on both?"
        EXACT, QUIET,
        &[client(&[
            transact(&[], &[("x", "1"), ("y", "1")], 0),
            transact(&["x", "y"], &[("x", "2")], 0),
        ])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_SEES_ANOTHER;
        holds SERIALIZABLE;
};
