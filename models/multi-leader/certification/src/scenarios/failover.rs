//! Scenarios about failover, in which a new leader takes over the log.

use super::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use holdfast_cluster::{Stage, prepare};
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_single_leader::{AckTimeout, Eviction, Persistence, Visibility};

/// The second of three replicas may suspect the first, and lost messages are repeated.
const fn suspected(suspicions: u8, repeats: u8) -> Environment {
    Environment {
        forgets: true,
        ..QUIET.with_suspicions(suspicions).with_repeats(repeats).suspected_by(&[1])
    }
}

/// Three replicas with barriers, whose leader answers where the log ends by the read rule `read`.
const fn behind_a_barrier(read: ReadRule) -> Certification {
    let usual = Certification::write_sets(3);
    let log = SingleLeader { read, ..usual.log };
    Certification { log, snapshot: SnapshotRule::Barrier, ..usual }
}

/// Three replicas whose leader sends entries while it syncs them.
const fn sending_first() -> Certification {
    let persistence = Persistence::WhileSending;
    Certification::over(SingleLeader { persistence, ..SingleLeader::majority(3) })
}

/// Two replicas, and a controller that appoints the leader.
const fn appointed() -> Certification {
    Certification::over(SingleLeader {
        ack: AckRule::InSync { at_least: 1 },
        election: Election::Appointed { unclean: false },
        eviction: Eviction::Registered,
        ..SingleLeader::majority(2)
    })
}

/// The leader evicts replica 2 from the in-sync set, and then gets a write.
const EVICTION_AND_WRITE: &[Client] =
    &[client(&[prepare![Stage::TimeOut(0, "Evict(ReplicaId(2))")], write("x", "1", 0)])];

/// Replica 2 misses the writes of `x` and `y`. A read of both keys logs the expiry of `x`.
const READ_OF_AN_EXPIRED_KEY: &[Client] = &[client(&[
    prepare![
        Stage::StartClocks(&[9, 9, 9]),
        Stage::Isolate(&[2]),
        Stage::Succeed(Ask::Transact(&[], &[("x", "1"), ("\0expires:x", "+1"), ("y", "1")]), 0),
    ],
    Step::Ask(Ask::Transact(&["x", "y"], &[]), At::Any),
])];

pub(super) const SECTION: Section<Certification> = scenarios! { "Fail-over";
    "another-makes-the-order"
        "Do transactions commit after another replica replaces a failed leader?"
        Certification::write_sets(3), suspected(1, 2).with_down(&[0]),
        &[client(&[add("n", 1, 1)]), client(&[add("n", 2, 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS, A_TRANSACTION_IS_ABORTED;
        holds FIRST_COMMITTER_WINS, DECISIONS_AGREE, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            PARTS_FIT_TOGETHER, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;

    "leader-is-suspected-while-two-certify"
        "Is a transaction lost if a slow leader is replaced?"
        Certification::write_sets(3), suspected(1, 1), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS, A_TRANSACTION_IS_ABORTED;
        holds FIRST_COMMITTER_WINS, DECISIONS_AGREE, SNAPSHOT_ISOLATION,
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            PARTS_FIT_TOGETHER, QUIET_MEANS_REMEMBERED;

    "leader-crashes-and-another-one-goes-on"
        "Is a transaction lost if the leader crashes and another replica takes over?"
        Certification::write_sets(3), suspected(1, 1).with_crashes(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        holds DECISIONS_AGREE, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "leader-orders-while-it-syncs"
        "Is a transaction lost if the leader sends entries before they are on its own disk, and its machine crashes?"
        sending_first(), suspected(1, 1).with_unclean_crashes(1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        holds DECISIONS_AGREE, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "another-is-appointed-to-make-the-order"
        "Do transactions commit after a controller has replaced a failed leader?"
        appointed(), suspected(1, 1).suspected_by(&[2]).with_down(&[0]), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;

    "barrier-asks-whoever-led-before" [B08]
        "Does a read barrier cover every acknowledged write if the replica asks a former leader where the log ends?"
        behind_a_barrier(ReadRule::ReadIndex), suspected(1, 0),
        &[client(&[write("x", "1", 1), read("x", 2)])];
        reached ANOTHER_LEADS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "barrier-asks-whether-the-leader-leads" [B08]
        "Does a read barrier cover every acknowledged write at a deposed leader that first checks whether it still leads?"
        behind_a_barrier(ReadRule::ReadIndex), suspected(1, 1), RETURNING_WRITER;
        reached ANOTHER_LEADS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE, PARTS_FIT_TOGETHER;

    "barrier-believes-the-leader" [B08]
        "Does a read barrier cover every acknowledged write at a deposed leader that does not check whether it still leads?"
        behind_a_barrier(ReadRule::LeaderLocal), suspected(1, 1), RETURNING_WRITER;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 14;

    "barrier-meets-its-own-transaction"
        "Does a new leader answer the read barrier of a retry, if it commits the first attempt in the same step?"
        Certification { snapshot: SnapshotRule::Barrier, ..Certification::write_sets(2) },
        suspected(1, 1).with_retries(1).arriving_once(), &[client(&[Step::Ask(Ask::Add("n", 1), At::Any)])];
        reached ANOTHER_LEADS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_RIGHT;

    "barrier-times-out-with-its-read"
        "Does the retry of a read see an acknowledged write, if the entry of the first attempt gets no acknowledgements in time?"
        Certification {
            log: SingleLeader { ack_timeout: AckTimeout::Indeterminate, ..SingleLeader::majority(3) },
            ..behind_a_barrier(ReadRule::ReadIndex)
        },
        suspected(1, 0).suspected_by(&[0]).with_retries(1).with_ticks(1), READ_OF_AN_EXPIRED_KEY;
        reached EVERY_CLIENT_IS_DONE;
        holds ANSWERS_ARE_ALLOWED;

    "failed-write-commits-at-the-old-leader"
        "With asynchronous replication, does a compare-and-set that fails after a fail-over stay without effect?"
        Certification::over(SingleLeader { ack: AckRule::Asynchronous, election: Election::Anyone, ..SingleLeader::majority(2) }),
        suspected(1, 1),
        &[client(&[write("x", "2", 1)]), client(&[compare_and_set("x", None, "1", 1), read("x", 0)])];
        reached ANOTHER_LEADS;
        violated FAILED_WRITES_STAY_UNSEEN 11;

    "bystander-knows-of-a-later-epoch"
        "Do quorums intersect if a replica outside the in-sync set ignores the leader, because it has heard of the next one?"
        Certification::over(SingleLeader { replicas: 3, members: ReplicaSet::first(3), ..appointed().log }),
        suspected(1, 0).suspected_by(&[3]), EVICTION_AND_WRITE;
        reached ANOTHER_LEADS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUORUMS_INTERSECT;

    "lone-replica-cannot-certify"
        "Does one of two replicas serve if its log is asynchronous, but applies only entries that a majority has?"
        Certification::over(SingleLeader { visibility: Visibility::Committed, ..write_sets(2).log }),
        QUIET.with_down(&[1]), &[];
        violated SURVIVORS_SERVE 0;

    "leader-has-waited-for-nobody"
        "Do replicas reach the same decisions after a failover if the log is replicated asynchronously?"
        Certification::over(SingleLeader { election: Election::Anyone, ..write_sets(2).log }),
        suspected(1, 1), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        violated QUORUMS_INTERSECT 3, ELECTIONS_MEET_WRITE_QUORUMS 3,
            ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED 5, SNAPSHOT_ISOLATION 7,
            DECISIONS_AGREE 5;
};
