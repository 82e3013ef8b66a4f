//! Scenarios about conflicts over a lock: which transaction gets the key, and which one is aborted.

use super::*;

/// Lost messages are repeated twice.
const REPEATED: Environment = QUIET.with_repeats(2);

/// One addition after the other, by the same coordinator.
const TWO_ADDITIONS: &[Client] = &[client(&[add("n", 1, 0), add("n", 2, 0)])];

/// Clocks that run, by `ticks` in all.
const fn ticks(ticks: u8) -> Environment {
    QUIET.with_ticks(ticks).with_skew(2)
}

/// Locks that expire, while transactions wait for them and ask again.
const EXPIRING: Environment = QUIET.with_ticks(1).with_repeats(1).with_skew(2);

/// Additions to two counters, one after the other, at any replica.
const TWO_COUNTERS: &[Client] = &[client(&[add_anywhere("n", 1), add_anywhere("m", 2)])];

/// Every request may be retried once, at any replica.
const ASKED_AGAIN: Environment = QUIET.with_retries(1);

/// One replica is asked three times and the other one once, each for a counter of its own.
const DIFFERENT_KEYS: &[Client] =
    &[client(&[add("n", 1, 0), add("n", 2, 0), add("n", 4, 0)]), client(&[add("m", 1, 1)])];

pub(super) const SECTION: Section<Locking> = scenarios! { "Locks";
    "locked-everywhere" [B01]
        "Is every acknowledged write held by all replicas if keys are locked everywhere first?"
        Locking::wait_die(2), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED, ALL_IS_FREE_AT_REST;
        holds STEPS_ARE_PROVED, ONE_PROMISE_A_KEY, ONLY_THE_OLDER_WAIT,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED, DISKS_HOLD_WHAT_IS_APPLIED,
            PARTS_FIT_TOGETHER, REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED, LINEARIZABLE,
            EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "locked-by-three" [B01]
        "Do conflicting writes complete if three replicas lock keys everywhere?"
        Locking::wait_die(3), QUIET.in_order(), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable EVERY_UPDATE_IS_REFUSED;
        holds STEPS_ARE_PROVED, ONE_PROMISE_A_KEY, ONLY_THE_OLDER_WAIT,
            EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, PARTS_FIT_TOGETHER, EVERY_REQUEST_IS_ANSWERED;

    "locks-on-datagrams" [B01]
        "Do locks work if messages are lost and duplicated?"
        Locking::wait_die(2), Environment::CALM, &[client(&[add("n", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ONE_PROMISE_A_KEY, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, PARTS_FIT_TOGETHER;

    "two-wait-for-each-other"
        "Do two transactions deadlock if each waits for a locked key?"
        deciding(Conflict::Wait), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_WAIT_FOR_EACH_OTHER;
        violated ONLY_THE_OLDER_WAIT 5;
        holds STEPS_ARE_PROVED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 6, EVERY_KEY_IS_FREE_IN_THE_END 6;

    "whoever-finds-a-lock-dies"
        "Does either of two conflicting transactions succeed if each aborts when it finds the key locked?"
        deciding(Conflict::Die), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_UPDATE_IS_REFUSED;
        unreachable TWO_WAIT_FOR_EACH_OTHER;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, EVERY_REQUEST_IS_ANSWERED;

    "the-older-of-two-gets-through"
        "Does the older of two transactions succeed under wait-die?"
        deciding(Conflict::WaitDie), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED;
        unreachable EVERY_UPDATE_IS_REFUSED;

    "two-ask-one-coordinator"
        "Does either of two conflicting transactions succeed if both use the same coordinator?"
        deciding(Conflict::WaitDie), QUIET, &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED;
        unreachable EVERY_UPDATE_IS_REFUSED;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, LINEARIZABLE, EVERY_REQUEST_IS_ANSWERED;

    "nobody-wants-the-same-key"
        "Do transactions on different keys all succeed?"
        Locking::wait_die(2), QUIET.in_order(), DIFFERENT_KEYS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable AN_UPDATE_IS_REFUSED;
        holds EVERY_REQUEST_IS_ANSWERED, PARTS_FIT_TOGETHER;

    "lock-expires" [B04]
        "Is a write lost if a lock expires and its holder does not detect that?"
        expiring(Conflict::Die), ticks(2), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED, ONE_PROMISE_A_KEY;

    "lock-expires-at-its-coordinator"
        "Can a transaction be prepared without its lock if the coordinator does not check that it still holds its local lock?"
        without(Safeguard::OwnLockChecked, expiring(Conflict::Die)), ticks(2), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated ONE_PROMISE_A_KEY 12;

    "lock-expires-while-others-wait"
        "When a lock expires, is it granted exactly once to a waiting transaction?"
        expiring(Conflict::Wait), EXPIRING, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_WAIT_FOR_EACH_OTHER;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            PARTS_FIT_TOGETHER;

    "old-messages-arrive-again"
        "Is a write lost if a message of an old lock arrives late?"
        Locking::wait_die(2), REPEATED, TWO_ADDITIONS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, ONE_PROMISE_A_KEY, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED;

    "old-messages-without-a-token" [B04]
        "Is a write lost if a message of an old lock arrives late and there are no fencing tokens?"
        without(Safeguard::TokensCompared, Locking::wait_die(2)), REPEATED, TWO_ADDITIONS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 9, EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED 20;

    "locked-addition-asked-again"
        "Is an addition counted once if its client retries at any replica?"
        Locking::wait_die(2), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "locked-addition-repeated"
        "Is an addition counted once if its client retries and replicas do not deduplicate requests?"
        without(Safeguard::RequestsRecognised, Locking::wait_die(2)), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 13;

    "locked-addition-waits-for-itself"
        "Is an addition counted once if its retry waits for the first request's lock?"
        deciding(Conflict::Wait), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "decisions-about-two-counters-cross"
        "Are additions to two counters counted once if their decisions arrive in any order?"
        Locking::wait_die(2), ASKED_AGAIN, TWO_COUNTERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, EVERY_REQUEST_IS_ANSWERED, LINEARIZABLE;

    "two-open-one-locked-packet" [D04]
        "If two clients try to take (read and delete) the same value at different replicas, does only one get it?"
        Locking::wait_die(2), QUIET,
        &[
            client(&[compare_and_set("packet", None, "1", 0)]),
            client(&[compare_and_set("packet", None, "2", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE;
        holds LINEARIZABLE;

    "locked-comparison-asked-again"
        "Does a client that retries a compare-and-set get the original result?"
        Locking::wait_die(2), ASKED_AGAIN,
        &[
            client(&[compare_and_set("packet", Some("1"), "2", 0), read("packet", 0)]),
            client(&[write("packet", "1", 0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE;
        holds LINEARIZABLE;
};
