//! Scenarios about the total order of transactions: every replica applies the same log, and readers
//! do not see a transaction until it is applied from that log.

use super::*;

/// Two clients write different keys, and one client reads at each replica.
const TWO_WRITE_TWO_LOOK: &[Client] = &[
    client(&[write("x", "1", 0)]),
    client(&[write("y", "1", 1)]),
    client(&[transact(&["x", "y"], &[], 0)]),
    client(&[transact(&["x", "y"], &[], 1)]),
];

/// Any one message is lost for good, and every replica repeats its messages.
const ONE_IS_LOST: Environment = Environment::CALM.with_losses(1).retrying().repeating();

/// Two clients write the same key, and another one reads at the replica of the second.
const TWO_MEET_ONE_LOOKS: &[Client] = &[
    client(&[write("x", "1", 0)]),
    client(&[write("x", "2", 1)]),
    client(&[transact(&["x"], &[], 1)]),
];

/// Two replicas that show transactions to readers as soon as they are executed.
const fn showing_their_own() -> Certification {
    without(Safeguard::PlaceAwaited, write_sets(2))
}

pub(super) const SECTION: Section<Certification> = scenarios! { "Order";
    "everybody-commits-in-one-order" [B12]
        "Do all readers see two independent transactions in the same order?"
        write_sets(2), QUIET, TWO_WRITE_TWO_LOOK;
        reached EVERY_CLIENT_IS_DONE, A_TRANSACTION_SEES_ANOTHER;
        holds SNAPSHOT_ISOLATION, NO_LONG_FORK;

    "everybody-sees-their-own-first" [B12]
        "Do all readers see two transactions in the same order if each replica shows its own transactions before they are certified?"
        showing_their_own(), QUIET, TWO_WRITE_TWO_LOOK;
        reached EVERY_CLIENT_IS_DONE;
        holds PARALLEL_SNAPSHOT_ISOLATION;
        violated SNAPSHOT_ISOLATION 10, NO_LONG_FORK 10;

    "own-is-seen-and-does-not-count" [B12]
        "Can a reader see a transaction that later aborts, if each replica shows its own transactions before they are certified?"
        showing_their_own(), QUIET, TWO_MEET_ONE_LOOKS;
        reached A_TRANSACTION_IS_ABORTED;
        holds DECISIONS_AGREE;
        violated PARALLEL_SNAPSHOT_ISOLATION 11;

    "order-loses-a-message"
        "Are all clients answered and do replicas converge if a message is lost?"
        write_sets(2), ONE_IS_LOST, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, DECISIONS_AGREE, REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED;

    "order-is-compacted"
        "Are all clients answered if a message is lost and the log is compacted?"
        compacting(), ONE_IS_LOST, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, THE_LOG_IS_COMPACTED;
        holds STEPS_ARE_PROVED, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, DECISIONS_AGREE, PARTS_FIT_TOGETHER,
            REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED;

    "conflicts-after-the-order-is-compacted"
        "Is a conflict detected after the log was compacted?"
        compacting(), QUIET.with_repeats(3), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, THE_LOG_IS_COMPACTED, A_TRANSACTION_IS_ABORTED;
        holds STEPS_ARE_PROVED, COUNTERS_SHOW_NO_MORE_THAN_ASKED, SNAPSHOT_ISOLATION,
            QUIET_MEANS_COUNTED, PARTS_FIT_TOGETHER;

    "lost-message-is-not-repeated"
        "Are all clients answered if a message is lost and never sent again?"
        write_sets(2), Environment::CALM.with_losses(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds DECISIONS_AGREE;
        violated QUIET_MEANS_AGREED 4, REPLICAS_AGREE_IN_THE_END 4, QUIET_MEANS_REMEMBERED 2,
            EVERY_REQUEST_IS_ANSWERED 2;

    "end-of-the-order-is-asked-again"
        "Is a read that waits for a read barrier answered if a message is lost?"
        barrier(), ONE_IS_LOST, &[client(&[read("n", 1)])];
        reached A_READ_IS_ANSWERED;
        holds EVERY_REQUEST_IS_ANSWERED;

    "end-of-the-order-is-an-old-one"
        "Is a read that waits for a read barrier linearizable if an old reply from the leader arrives again?"
        barrier(), Environment::CALM,
        &[client(&[write("x", "1", 0)]), client(&[read("x", 1), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "order-behind-a-partition"
        "Do all replicas reach the same decisions if the network partitions and clients time out?"
        write_sets(2), QUIET.with_partitions(1).with_give_ups(1).splitting(&[(0, 1), (1, 0)]),
        TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds DECISIONS_AGREE, FIRST_COMMITTER_WINS, SNAPSHOT_ISOLATION,
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;

    "client-goes-on-elsewhere"
        "Does a replica stop submitting a transaction after its client has timed out and moved on to another replica?"
        write_sets(2), QUIET.with_give_ups(1).with_retries(1),
        &[client(&[add("n", 1, 1), add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds PARTS_FIT_TOGETHER, COUNTERS_SHOW_NO_MORE_THAN_ASKED, DECISIONS_AGREE;

    "nobody-takes-over"
        "Which operations complete while the leader is down and no replica takes over?"
        write_sets(2), Environment::CALM.repeating().with_down(&[0]),
        &[client(&[read("n", 1), add("n", 1, 1)])];
        reached A_READ_IS_ANSWERED;
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 5;
};
