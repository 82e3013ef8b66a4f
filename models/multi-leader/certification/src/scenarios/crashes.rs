//! Scenarios about crashes: which transactions are still in the log after a crash.

use super::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use holdfast_cluster::CrashPoints;
use holdfast_cluster::script::write_anywhere;
use holdfast_cluster::workloads::READ_AFTER_A_RESTORE;
use holdfast_cluster::{Stage, prepare};
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_single_leader::{Persistence, Rejoin, Visibility};

/// Two replicas that acknowledge entries that both have on disk.
const fn flushed() -> Certification {
    Certification::over(SingleLeader { ack: AckRule::All, ..write_sets(2).log })
}

/// Two replicas that acknowledge entries that both have, on disk or not.
const fn unflushed() -> Certification {
    let (ack_means, persistence) = (AckMeans::Received, Persistence::Lazy);
    Certification::over(SingleLeader { ack_means, persistence, ..flushed().log })
}

/// Two replicas whose leader confirms that it still leads, and then executes all requests that
/// waited for that.
const fn beginning_together() -> Certification {
    let usual = barrier();
    Certification { log: SingleLeader { read: ReadRule::ReadIndex, ..usual.log }, ..usual }
}

/// Crashes of machines, and repeated messages.
const fn unclean(unclean_crashes: u8, repeats: u8) -> Environment {
    QUIET.with_unclean_crashes(unclean_crashes).with_repeats(repeats)
}

/// Three replicas, and how far a restarted one trusts its disk.
const fn rejoining(rejoin: Rejoin) -> Certification {
    Certification::over(SingleLeader { rejoin, ..SingleLeader::majority(3) })
}

/// The disk of replica 2 returns to an older copy, and replica 1 does not hear the leader.
const A_VOTER_FORGETS: Environment = Environment::CALM
    .with_older_copies(1)
    .with_suspicions(1)
    .sparing(&[0, 1])
    .cutting(&[(0, 1)])
    .at_most_once()
    .suspected_by(&[1]);

/// Two replicas that replace two entries at a time by a snapshot.
const fn saving(safeguards: single_leader::Safeguards) -> Certification {
    Certification::over(SingleLeader { compact_after: Some(2), safeguards, ..write_sets(2).log })
}

const A_CRASH_INTERRUPTS_SAVING: Environment = Environment {
    crash_points: CrashPoints::BetweenEffects,
    ..QUIET.with_crashes(1).with_repeats(1)
};

const TWO_AT_THE_LEADER: &[Client] = &[client(&[add("n", 1, 0), add("n", 2, 0)])];

pub(super) const SECTION: Section<Certification> = scenarios! { "Crashes";
    "leader-crashes-and-comes-back"
        "Is a transaction lost if the leader's process crashes and restarts?"
        write_sets(2), QUIET.with_crashes(1).with_repeats(2), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, DECISIONS_AGREE;

    "refusal-meets-a-barrier"
        "Does a restarted leader answer the barrier of a retried request, although it refuses the first attempt?"
        Certification { log: SingleLeader { lag_limit: Some(1), replicas: 3, members: ReplicaSet::first(3), ..beginning_together().log }, ..beginning_together() },
        QUIET.in_order().with_retries(1).with_repeats(1).with_crashes(1).cutting(&[(0, 2)]),
        &[client(&[
            prepare![Stage::Isolate(&[2]), Stage::Send(Ask::Write("x", "1"), 0)],
            write_anywhere("y", "1"),
        ])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_RIGHT;

    "leader-crashes-after-two-began-together"
        "Is a transaction lost if the leader crashes after it has appended two transactions together?"
        beginning_together(), QUIET.with_crashes(1),
        &[client(&[read("x", 0)]), client(&[add("n", 1, 0)]), client(&[add("m", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds DISKS_HOLD_THE_LOG, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;

    "all-machines-crash-after-the-flush" [B13]
        "Is an acknowledged transaction lost if both machines crash and acknowledgements wait for disk syncs?"
        flushed(), unclean(2, 1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, DECISIONS_AGREE;

    "all-machines-crash-before-the-flush" [B13]
        "Is an acknowledged transaction lost if both machines crash and acknowledgements do not wait for disk syncs?"
        unflushed(), unclean(2, 1), ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated DISKS_HOLD_THE_LOG 3, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED 9;

    "anybody-crashes-and-comes-back"
        "Are all clients answered and do replicas converge if any process restarts and a message is lost?"
        write_sets(2), Environment::CALM.with_crashes(1).with_losses(1).retrying().repeating(),
        ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED;

    "disk-of-the-leader-is-replaced"
        "Do replicas reach the same decisions if the leader's disk is replaced and it remains leader?"
        write_sets(2), QUIET.with_amnesias(1).with_repeats(1),
        &[client(&[add("n", 1, 1), add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUIET_MEANS_AGREED 6;

    "disk-of-the-leader-returns-to-an-older-copy"
        "Do replicas reach the same decisions if the leader's disk is restored from a backup and it remains leader?"
        write_sets(2), QUIET.with_older_copies(1).with_repeats(1),
        &[client(&[add("n", 1, 1), add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUIET_MEANS_AGREED 7;

    "disk-of-a-voter-returns-to-an-older-copy"
        "Is an acknowledged transaction lost if the disk of one of three replicas is restored from a backup?"
        rejoining(Rejoin::Trusted), A_VOTER_FORGETS, &[client(&[add("n", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        violated ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED 12;

    "voter-returns-in-doubt"
        "Is an acknowledged transaction lost if a replica restored from a backup neither votes nor acknowledges until a new \
         entry is committed without it?"
        rejoining(Rejoin::InDoubt), A_VOTER_FORGETS, &[client(&[add("n", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS, A_REPLICA_IS_IN_DOUBT;
        holds ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, DECISIONS_AGREE;

    "snapshot-of-transactions-is-saved-first"
        "Is an acknowledged transaction lost if the leader crashes after it saved a snapshot and before it dropped the log?"
        saving(single_leader::Safeguards::ALL), A_CRASH_INTERRUPTS_SAVING, TWO_AT_THE_LEADER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, THE_LOG_IS_COMPACTED;
        holds ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED, DECISIONS_AGREE;

    "log-of-transactions-is-dropped-first"
        "Is an acknowledged transaction lost if the leader drops its log before it saves the snapshot?"
        saving(single_leader::Safeguards::ALL.without(single_leader::Safeguard::SnapshotBeforeLog)),
        A_CRASH_INTERRUPTS_SAVING, TWO_AT_THE_LEADER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED 5;

    "leader-never-returns"
        "Is every transaction answered eventually if the leader of the log crashes for good?"
        write_sets(2), Environment::CALM.with_permanent_crashes(1).retrying().repeating(),
        ONE_WRITER;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 2;

    "rivals-cannot-certify"
        "Does an asynchronous log decide transactions if only a majority makes them visible, and its survivors are two leaders of one epoch?"
        Certification::over(SingleLeader {
            election: Election::Majority,
            persistence: Persistence::LogOnly,
            visibility: Visibility::Committed,
            ..write_sets(3).log
        }),
        Environment::CALM.in_order().with_crashes(1).with_suspicions(2).suspected_by(&[0, 1])
            .with_permanent_crashes(1).sparing(&[1]), &[];
        violated MAKES_PROGRESS 11;

    "recovering-replica-is-asked-to-read"
        "Does a replica answer a read from its backup before it has recovered?"
        rejoining(Rejoin::InDoubt), QUIET, READ_AFTER_A_RESTORE;
        reached A_REPLICA_IS_IN_DOUBT, EVERY_CLIENT_IS_DONE;
        holds LINEARIZABLE;
};
