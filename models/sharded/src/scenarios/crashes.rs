//! Scenarios in which a shard or a coordinator crashes between the two phases of a commit.

use super::*;

/// Datagrams that are repeated without end, and clients that retry.
const REPEATING: Environment = Environment::CALM.repeating().retrying();

/// One crash of a process and one of a machine, and a client that may stop waiting.
const CRASHES: Environment = REPEATING.with_crashes(1).with_unclean_crashes(1).with_give_ups(1);

/// A transaction that writes on both shards.
const WRITER: &[Client] = &[client(&[transact(&[], &[("x", "1"), ("y", "1")], 0)])];

pub(super) const SECTION: Section<Sharded> = scenarios! { "Crashes";
    "shard-crashes-after-preparing"
        "Is a part of a transaction lost if a shard or the coordinator crashes between prepare and commit?"
        EXACT, CRASHES, WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, NOTHING_IS_PREPARED_AT_REST;
        holds NO_PART_IS_LOST, ONE_TIME_A_TRANSACTION, NOTHING_STAYS_PREPARED,
            EVERY_REQUEST_IS_ANSWERED;

    "shard-forgets-that-it-is-prepared"
        "Is a part of a transaction lost if prepared transactions are not on disk?"
        without(Safeguard::PreparedKept), CRASHES, WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_PART_IS_LOST 6;

    "coordinator-forgets-its-decision"
        "Is a part of a transaction lost if the coordinator's decision is not on disk?"
        without(Safeguard::DecisionsKept), CRASHES, WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_PART_IS_LOST 9;

    "coordinator-of-two-shards-is-gone"
        "Do readers block forever if the coordinator fails permanently after a shard has prepared?"
        EXACT, REPEATING.with_permanent_crashes(1).sparing(&[1]),
        &[WRITER[0], client(&[read("y", 1)])];
        reached A_READER_IS_BLOCKED, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;
        violated NOTHING_STAYS_PREPARED 6, EVERY_REQUEST_IS_ANSWERED 5;

    "second-coordinator-is-asked"
        "Can a transaction commit although its client was told that it was refused?"
        EXACT, QUIET.with_retries(1),
        &[
            client(&[Step::Ask(Ask::Transact(&[], &[("x", "1"), ("y", "1")]), At::Any)]),
            client(&[read("y", 1)]),
        ];
        reached AN_UPDATE_IS_INDETERMINATE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "shards-on-datagrams"
        "Does every transaction over two shards finish if messages are lost and duplicated?"
        EXACT, REPEATING.with_losses(3), WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable AN_UPDATE_IS_REFUSED, AN_UPDATE_IS_INDETERMINATE;
        holds NO_PART_IS_LOST, NOTHING_STAYS_PREPARED, EVERY_REQUEST_IS_ANSWERED;

    "reader-on-datagrams"
        "Does a read of two shards finish if messages are lost and duplicated?"
        EXACT, REPEATING.with_losses(2),
        &[client(&[transact(&["x", "y"], &[], 1)]), client(&[transact(&[], &[], 0)])];
        reached EVERY_CLIENT_IS_DONE;
        holds EVERY_REQUEST_IS_ANSWERED;

    "refused-transaction-is-prepared-later"
        "Does a refused transaction stay refused if a shard is asked again once the keys are unlocked?"
        EXACT, QUIET.with_repeats(2),
        &[
            client(&[transact(&[], &[("x", "1"), ("y", "1")], 0)]),
            client(&[transact(&[], &[("x", "2"), ("y", "2")], 1), read("y", 1)]),
        ];
        reached AN_UPDATE_IS_REFUSED, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;
};
