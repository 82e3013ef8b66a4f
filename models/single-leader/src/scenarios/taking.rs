//! These scenarios cover two operations: `Take` reads and deletes a key, and `Clear` deletes all
//! keys.

use super::*;

const CLEAR: Step = Step::Ask(Ask::Clear, At::Replica(0));

/// Puts a value at `x`, if there is none.
const CREATE: Step = compare_and_set("x", None, "1", 0);

/// Writes `y`, unless `x` was ever written.
const UNLESS_WRITTEN: Step =
    Step::Ask(Ask::TransactUnlessWritten(&["x"], &[("y", "1")]), At::Replica(0));

/// Replaces what is at `x`, if that is `expected`.
const fn change(expected: &'static str, value: &'static str) -> Step {
    compare_and_set("x", Some(expected), value, 0)
}

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Taking and clearing";
    "take-arrives-twice"
        "Is a value taken (read and deleted) twice if the request arrives twice and the leader keeps no client table?"
        without(Safeguard::DuplicatesRecognised, ALONE), CALM.arriving_once().with_retries(1),
        &[client(&[write("x", "1", 0), take("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated REQUESTS_ARE_APPENDED_ONCE 4, LINEARIZABLE 8;

    "two-clients-take"
        "Does only one of two clients take (read and delete) a value if the leader changes?"
        MAJORITY, ONE_SUSPECTS,
        &[client(&[write("x", "1", 0), take("x", 0)]), client(&[take("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE, LINEARIZABLE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "values-are-compared-and-deleted"
        "Does a refused write leave the store unchanged?"
        ALONE, CALM,
        &[client(&[
            write("x", "one", 0),
            change("one", "two"),
            change("one", "three"),
            read("x", 0),
            add("x", 1, 0),
            delete("x", 0),
            read("x", 0),
        ])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE, AN_UPDATE_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "value-is-created-once"
        "Do a failed create and an overflowing addition leave the store unchanged?"
        ALONE, CALM,
        &[client(&[
            CREATE,
            CREATE,
            read("x", 0),
            transact(&["x"], &[("x", "2")], 0),
            read("x", 0),
            add("n", i64::MAX, 0),
            add("n", 1, 0),
            read("n", 0),
        ])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE, AN_UPDATE_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "transaction-comes-too-late"
        "Does a transaction commit after a write to a key that the transaction requires to be unchanged?"
        ALONE, CALM, &[client(&[write("x", "1", 0), UNLESS_WRITTEN, read("y", 0)])];
        claims IS_TOO_LATE;

    "transaction-comes-after-clearing"
        "Does a transaction that requires a key to be unchanged commit after the store with that key is cleared?"
        ALONE, CALM, &[client(&[write("x", "1", 0), CLEAR, UNLESS_WRITTEN, read("y", 0)])];
        claims IS_TOO_LATE;

    "transaction-comes-after-clearing-other-keys"
        "Does a transaction that requires a key to be unchanged commit after a store that never had the key is cleared?"
        ALONE, CALM, &[client(&[write("y", "2", 0), CLEAR, UNLESS_WRITTEN, read("y", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED;

    "transaction-comes-after-deleting"
        "Does a transaction that requires a key to be unchanged commit after that key is deleted?"
        ALONE, CALM, &[client(&[delete("x", 0), UNLESS_WRITTEN, read("y", 0)])];
        claims IS_TOO_LATE;

    "transaction-comes-after-another-deletion"
        "Does a transaction that requires an absent key to be unchanged commit after a different key is deleted?"
        ALONE, CALM, &[client(&[delete("y", 0), UNLESS_WRITTEN, read("y", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE;
        unreachable AN_UPDATE_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "store-is-cleared"
        "Does a cleared store stay empty under the next leader?"
        MAJORITY, ONE_SUSPECTS, &[client(&[write("x", "1", 0), CLEAR]), client(&[read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "clearing-is-lost"
        "Does a cleared store stay empty after a failover under asynchronous replication?"
        ASYNCHRONOUS, suspicions(1).at_most_once(), &[client(&[write("x", "1", 0), CLEAR])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;
};

const IS_TOO_LATE: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_REFUSED;
    unreachable EVERY_UPDATE_IS_ACKNOWLEDGED;
    holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;
};
