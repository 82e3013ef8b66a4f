//! Scenarios about conflicts: which of two concurrent transactions commits.

use super::*;
use holdfast_single_leader::{Joining, Persistence, Rejoin};

/// Two doctors are on call, and each transaction requires that the other doctor's register is
/// unchanged.
const ON_CALL_AND_WATCHING: &[Client] = &[
    client(&[Step::Ask(Ask::TransactUnlessWritten(&["y"], &[("x", "off")]), At::Replica(0))]),
    client(&[Step::Ask(Ask::TransactUnlessWritten(&["x"], &[("y", "off")]), At::Replica(1))]),
];

/// 20 come in at y; 11 go out at x, for both together are too low; and a third client reads both.
const TWO_ACCOUNTS: &[Client] = &[
    client(&[transact(&["y"], &[("y", "20")], 0)]),
    client(&[transact(&["x", "y"], &[("x", "-11")], 1)]),
    client(&[transact(&["x", "y"], &[], 0)]),
];

/// Every request may be retried once, at any replica.
const ASKED_AGAIN: Environment = QUIET.with_retries(1);

/// A client writes a key that was never written, and reads it.
const CREATE_ANYWHERE: &[Client] = &[client(&[
    Step::Ask(Ask::TransactUnlessWritten(&["x"], &[("x", "1")]), At::Any),
    read("x", 0),
])];

/// A client that finds no name on a packet writes its own there.
const TWO_OPEN: &[Client] = &[
    client(&[compare_and_set("packet", None, "0", 0)]),
    client(&[compare_and_set("packet", None, "1", 1)]),
];

/// Two replicas over a log that appends duplicates too.
const fn forgetful() -> Certification {
    let usual = write_sets(2);
    let safeguards = usual.log.safeguards.without(single_leader::Safeguard::DuplicatesRecognised);
    Certification { log: SingleLeader { safeguards, ..usual.log }, ..usual }
}

/// The settings that the specification describes, apart from the sizes of batches and snapshots.
const fn defaults(replicas: u8) -> Certification {
    Certification::over(SingleLeader {
        election: Election::PreVote,
        persistence: Persistence::InParallel,
        rejoin: Rejoin::InDoubt,
        joining: Joining::AsLearner,
        ..SingleLeader::majority(replicas)
    })
}

pub(super) const SECTION: Section<Certification> = scenarios! { "Conflicts";
    "first-in-the-order-wins" [B05]
        "Is an update lost if two transactions change the same key and the first in the log commits?"
        write_sets(2), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, FIRST_COMMITTER_WINS, DECISIONS_AGREE, SNAPSHOT_ISOLATION,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED,
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, PARTS_FIT_TOGETHER, REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED, QUIET_MEANS_COUNTED;

    "second-in-the-order-counts-too" [B05]
        "Is an update lost if transactions commit without a conflict check?"
        without(Safeguard::FirstCommitterWins, write_sets(2)), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 5, FIRST_COMMITTER_WINS 5, SNAPSHOT_ISOLATION 9,
            QUIET_MEANS_COUNTED 11;
        holds DECISIONS_AGREE;

    "default-settings-certify"
        "Is a transaction at a follower committed under the default settings of nodes?"
        defaults(3), QUIET, ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds DECISIONS_AGREE, QUIET_MEANS_COUNTED;

    "default-settings-certify-anything"
        "Is an update lost under the default settings if transactions commit without a conflict check?"
        without(Safeguard::FirstCommitterWins, defaults(3)), QUIET.with_down(&[2]), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds DECISIONS_AGREE;
        violated QUIET_MEANS_COUNTED 15;

    "certified-on-datagrams" [B05]
        "Does certification work if messages are lost and duplicated?"
        write_sets(2), Environment::CALM, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, FIRST_COMMITTER_WINS, DECISIONS_AGREE, SNAPSHOT_ISOLATION,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, PARTS_FIT_TOGETHER;

    "certified-by-three" [B05]
        "Is an update lost if three replicas change the same key?"
        write_sets(3), QUIET, THREE_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds STEPS_ARE_PROVED, FIRST_COMMITTER_WINS, DECISIONS_AGREE, SNAPSHOT_ISOLATION,
            QUIET_MEANS_COUNTED, QUIET_MEANS_AGREED, PARTS_FIT_TOGETHER;

    "both-on-call-go" [B09]
        "Does write skew occur if only write sets are compared (two doctors on call both leave)?"
        write_sets(2), QUIET, ON_CALL;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_SEES_ANOTHER;
        holds STEPS_ARE_PROVED, SNAPSHOT_ISOLATION, FIRST_COMMITTER_WINS;
        violated SERIALIZABLE 9, NO_WRITE_SKEW 9;

    "one-on-call-stays" [B11]
        "Does write skew occur if read sets are compared as well?"
        serializable(), QUIET, ON_CALL;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds STEPS_ARE_PROVED, SERIALIZABLE, NO_WRITE_SKEW;

    "one-on-call-watches-the-other" [B09]
        "Does write skew occur if each of two transactions requires the key that the other writes to be unchanged?"
        write_sets(2), QUIET, ON_CALL_AND_WATCHING;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds STEPS_ARE_PROVED, WATCHED_REGISTERS_ARE_UNCHANGED, SERIALIZABLE, DECISIONS_AGREE;

    "both-on-call-watch-in-vain" [B09]
        "Without a conflict check, does a transaction commit although a key that it requires to be unchanged has changed?"
        without(Safeguard::FirstCommitterWins, write_sets(2)), QUIET, ON_CALL_AND_WATCHING;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated WATCHED_REGISTERS_ARE_UNCHANGED 5;

    "whoever-looks-sees-no-order" [B10]
        "Can a read-only transaction see a state that no serial order explains, if only write sets are compared?"
        write_sets(2), QUIET, TWO_ACCOUNTS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds SNAPSHOT_ISOLATION, NO_WRITE_SKEW;
        violated SERIALIZABLE 11, NO_READ_ONLY_ANOMALY 11;

    "whoever-looks-sees-an-order" [B11]
        "Can a read-only transaction see a state that no serial order explains, if read sets are compared as well?"
        serializable(), QUIET, TWO_ACCOUNTS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds SERIALIZABLE, NO_READ_ONLY_ANOMALY;

    "additions-where-reads-are-compared" [B11]
        "Does a counter include both of two concurrent additions if read sets are compared?"
        serializable(), QUIET, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds SERIALIZABLE, QUIET_MEANS_COUNTED;

    "certified-addition-asked-again"
        "Is an addition counted once if its client retries at any replica?"
        write_sets(2), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "certified-addition-repeated"
        "Is an addition counted once if its client retries and the log does not deduplicate requests?"
        forgetful(), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 4;

    "watched-register-asked-again"
        "Does a retried transaction report success although it has itself changed the key that it requires unchanged?"
        write_sets(2), ASKED_AGAIN, CREATE_ANYWHERE;
        reached EVERY_CLIENT_IS_DONE;
        holds SERIALIZABLE;

    "two-open-one-certified-packet" [D04]
        "If two clients try to take (read and delete) the same value at different replicas, does only one get it?"
        write_sets(2), QUIET, TWO_OPEN;
        reached EVERY_CLIENT_IS_DONE, A_TRANSACTION_IS_ABORTED;
        holds SERIALIZABLE, LINEARIZABLE;

    "two-registers-at-once" [B05]
        "Are two transactions atomic if each writes two keys and they have one key in common?"
        write_sets(2), QUIET,
        &[
            client(&[transact(&[], &[("x", "1"), ("z", "1")], 0)]),
            client(&[Step::Ask(Ask::TransactDeleting(&["z"], &[("y", "2")]), At::Replica(1))]),
            client(&[transact(&["x", "y", "z"], &[], 0)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED, A_TRANSACTION_SEES_ANOTHER;
        holds STEPS_ARE_PROVED, FIRST_COMMITTER_WINS, SNAPSHOT_ISOLATION;

    "two-registers-watched"
        "Does a transaction commit only if both keys that it requires unchanged are unchanged?"
        write_sets(2), QUIET,
        &[
            client(&[Step::Ask(
                Ask::TransactUnlessWritten(&["x", "y"], &[("z", "1")]),
                At::Replica(1),
            )]),
            client(&[write("y", "2", 0)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_TRANSACTION_IS_ABORTED;
        holds WATCHED_REGISTERS_ARE_UNCHANGED;

    "certified-comparison-asked-again"
        "Can a retried compare-and-set change a value after its client was told that it failed?"
        write_sets(2), ASKED_AGAIN,
        &[
            client(&[compare_and_set("packet", Some("1"), "2", 1), read("packet", 1)]),
            client(&[write("packet", "1", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE;
        holds LINEARIZABLE;

    "second-of-two-writes-conflicts"
        "Is one of two transactions aborted if they conflict only on the second key that they write?"
        write_sets(2), QUIET,
        &[
            client(&[transact(&["z"], &[("x", "1"), ("z", "1")], 0)]),
            client(&[transact(&["z"], &[("y", "2"), ("z", "2")], 1)]),
        ];
        reached A_TRANSACTION_IS_ABORTED, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds SNAPSHOT_ISOLATION;
};
