//! Scenarios with clock skew: does a reader see every write that was acknowledged before the read
//! began?

use super::*;

/// Clocks that differ by a tick.
const APART: Environment = TICKING.with_skew(1);

/// A client writes through one shard, and tells another client, which reads through the other
/// shard.
const TOLD: &[Client] =
    &[client(&[write("x", "1", 0), Step::Tell(1)]), client(&[Step::HearFrom(0), read("x", 1)])];

pub(super) const SECTION: Section<Sharded> = scenarios! { "Clocks that differ";
    "reader-allows-for-clock-skew"
        "Are reads linearizable if a reader advances its timestamp to include writes that a faster clock may have stamped?"
        Sharded::one_time(2), APART, TOLD;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "reader-trusts-its-clock"
        "Are reads linearizable if readers ignore clock skew?"
        EXACT, APART, TOLD;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 10;

    "snapshots-under-clock-skew"
        "Does a reader see both writes of a transaction or neither if the clocks of two shards differ?"
        Sharded::one_time(2), APART, WRITER_AND_READER;
        reached A_TRANSACTION_SEES_ANOTHER, A_READ_MOVES_ON;
        holds SERIALIZABLE, LINEARIZABLE;

    "next-write-after-a-late-commit"
        "Does a client's next write replace a transaction that got a later timestamp from another shard's clock?"
        Sharded::one_time(2), APART,
        &[client(&[transact(&[], &[("x", "1"), ("y", "1")], 0), write("x", "2", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "clock-is-set-back-before-a-read"
        "Does a read see the last write if its clock is set back by more than the assumed maximum skew?"
        EXACT, QUIET.with_ticks(1).with_clock_jumps(1), TOLD;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 11;
};
