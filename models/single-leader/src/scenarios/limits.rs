//! The counterexamples that `config/limits.rs` names, unless another section has them.

use super::availability::down;
use super::in_sync::{controlled, in_sync, lazy};
use super::membership::{add_replica, remove};
use super::*;
use crate::config::designs::SYNCHRONOUS;
use crate::{AckMeans, AckTimeout, Persistence, Rejoin, Truncation, Visibility};
use holdfast_cluster::script::call;
use holdfast_cluster::{Crash, Directive, Stage, prepare};

const IN_ORDER: Environment = CALM.in_order();

/// A write and a read at the first leader, and then a read at replica 1.
const READ_TWICE: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[read("x", 0), read("x", 1)])];

/// Replica 0 has a backup that lacks both other members and an acknowledged write.
const GROWN_AFTER_THE_BACKUP: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Succeed(Ask::AddReplica(1), 0),
        Stage::Succeed(Ask::AddReplica(2), 0),
    ],
    write("x", "1", 0),
])];

/// The controller's backup lists replica 1 as in sync, but the leader evicts it.
const EVICTED_AFTER_THE_BACKUP: &[Client] = &[client(&[
    prepare![
        Stage::Copy(2),
        Stage::Isolate(&[1]),
        Stage::TimeOut(0, "Evict"),
        Stage::Crash(2, Crash::Forgetful),
    ],
    write("x", "1", 0),
])];

/// Replica 2 votes for replica 1, loses that vote with its disk, and votes for replica 0.
const TWO_LEADERS_OF_ONE_EPOCH: &[Client] = &[client(&[
    prepare![
        Stage::Copy(2),
        Stage::Isolate(&[0]),
        Stage::Crash(0, Crash::Clean),
        Stage::TimeOut(1, "Suspect"),
        Stage::Succeed(Ask::Write("x", "1"), 1),
        Stage::Isolate(&[1]),
        Stage::Crash(2, Crash::Forgetful),
        Stage::TimeOut(0, "Suspect"),
    ],
    write("x", "2", 0),
])];

/// The controller appoints replica 2, and loses that with its disk.
const APPOINTMENT_IS_LOST: &[Client] = &[client(&[prepare![
    Stage::Copy(3),
    Stage::Isolate(&[0, 1]),
    Stage::TimeOut(3, "2"),
    Stage::Send(Ask::Write("x", "2"), 2),
    Stage::Crash(3, Crash::Forgetful),
]])];

/// Replica 2 loses its vote for replica 1, and tries to recover from replica 0 alone.
const RECOVERED_BY_THE_DEPOSED: &[Client] = &[client(&[prepare![
    Stage::Copy(2),
    Stage::Isolate(&[0]),
    Stage::TimeOut(1, "Suspect"),
    Stage::Succeed(Ask::Write("x", "1"), 1),
    Stage::Isolate(&[1]),
    Stage::Crash(2, Crash::Forgetful),
    Stage::Send(Ask::Write("x", "2"), 0),
    Stage::TimeOut(0, "AckTimeout"),
    Stage::Succeed(Ask::Write("x", "3"), 0),
    Stage::TimeOut(0, "Heartbeat"),
    Stage::Crash(0, Crash::Clean),
    Stage::TimeOut(0, "Suspect"),
    Stage::Reconnect,
]])];

/// Replica 0 has two entries at the positions at which replica 1 commits its own.
const TWO_UNCOMMITTED_ENTRIES: &[Client] = &[client(&[prepare![
    Stage::Isolate(&[0]),
    Stage::Send(Ask::Write("x", "1"), 0),
    Stage::Send(Ask::Write("x", "2"), 0),
    Stage::Succeed(Ask::Write("y", "3"), 1),
    Stage::Reconnect,
    Stage::Succeed(Ask::Write("z", "4"), 1),
]])];

/// Replica 0 adds replica 2, but then follows replica 1, whose log lacks that change.
const OVERWRITTEN_ADDITION: &[Client] = &[client(&[
    prepare![
        Stage::Isolate(&[1]),
        Stage::Succeed(Ask::AddReplica(2), 0),
        Stage::Succeed(Ask::Write("x", "1"), 1),
        Stage::Reconnect,
    ],
    read("x", 2),
])];

/// The claims of a scenario in which the replicas that run cannot serve.
const NO_SERVICE: &[(Property<SingleLeader>, Verdict)] = claims! {
    violated SURVIVORS_SERVE 0;
};

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Limits of settings";
    "backup-from-before-the-second-member"
        "Do two replicas converge if one is restored from a backup in which it was the only member?"
        SingleLeader { members: ReplicaSet::first(1), election: Election::PreVote, ..SingleLeader::majority(2) },
        failures(2, 1).suspected_by(&[1]).with_older_copies(1).in_order(),
        &[client(&[write("x", "1", 0), add_replica(1, 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 18;

    "degraded-leader-ends-a-recovery"
        "Does a restored replica vote only once in an epoch, if a deposed leader degrades and commits its recovery entry?"
        SingleLeader { ack_timeout: AckTimeout::Degrade, rejoin: Rejoin::InDoubt, ..MAJORITY }, IN_ORDER, RECOVERED_BY_THE_DEPOSED;
        reached ANOTHER_REPLICA_LEADS;
        holds ONE_LEADER_PER_EPOCH, REPLICAS_CONVERGE_WHEN_CALM;

    "backup-lacks-the-newest-member"
        "Do replicas converge if the leader replaces its follower, and then returns to an earlier backup?"
        SingleLeader { replicas: 3, election: Election::Fenced, eviction: crate::Eviction::Deposed, ..ALL },
        suspicions(1).suspected_by(&[1]).with_older_copies(1).sparing(&[0, 2]).in_order(),
        &[client(&[remove(0, 1), write("x", "1", 1), add_replica(2, 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 15;

    "conflicting-removal-stays"
        "Does a pair serve again if a deposed leader keeps its own removal in its log, and the new leader leaves?"
        SingleLeader { election: Election::Fenced, truncation: Truncation::Never, ..SingleLeader::majority(2) },
        suspicions(1).suspected_by(&[1]).in_order(), &[client(&[remove(0, 0)]), client(&[remove(1, 1)])];
        reached ANOTHER_REPLICA_LEADS;
        violated MAKES_PROGRESS 13;

    "one-of-two-takes-over-alone"
        "Does a write survive if two replicas fence each other, and a new leader does not wait for the old one?"
        SingleLeader { election: Election::Fenced, eviction: crate::Eviction::Deposed, ..ALL },
        suspicions(2).in_order(), &[client(&[write("x", "1", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6;

    "read-after-a-lost-write"
        "Does a read at the new leader return a write that the old leader acknowledged asynchronously?"
        ASYNCHRONOUS, suspicions(1).in_order(), &[client(&[write("x", "1", 0), read("x", 1)])];
        violated REGULAR 7, LINEARIZABLE 7;

    "read-before-a-lost-write"
        "Does a value that was read at an asynchronous leader survive a failover?"
        ASYNCHRONOUS, suspicions(1).in_order(), OWN_WRITE;
        violated NO_READ_IS_UNDONE 7;

    "appended-entry-disappears"
        "Can a later read miss an uncommitted entry that an earlier read has returned?"
        SingleLeader { visibility: Visibility::Appended, ..ALL }, suspicions(1).in_order(), READ_TWICE;
        violated LINEARIZABLE 12;

    "applied-entry-disappears"
        "Can a later read miss an entry that a synchronous follower has applied and returned?"
        SYNCHRONOUS.settings, suspicions(1).in_order(),
        &[client(&[write("x", "1", 0)]), client(&[read("x", 2), read("x", 1)])];
        violated LINEARIZABLE 9, NO_READ_IS_UNDONE 7;

    "exposed-entry-disappears"
        "Can a later read miss an entry that the leader showed after its acknowledgements timed out?"
        SingleLeader { ack_timeout: AckTimeout::Expose, ..ALL }, suspicions(2).in_order(), READ_TWICE;
        violated LINEARIZABLE 13;

    "acknowledged-write-stays-invisible"
        "Does a read show an asynchronous write, if reads need a majority and the only follower is lost?"
        SingleLeader { visibility: Visibility::Committed, ..LED },
        IN_ORDER.with_permanent_crashes(1).sparing(&[0]), OWN_WRITE;
        violated REGULAR 6, LINEARIZABLE 6, QUORUMS_INTERSECT 3, NO_ACKNOWLEDGED_WRITE_IS_LOST 4;

    "controller-ignores-the-lease"
        "Are reads under a lease fresh, if a controller appoints the next leader without waiting for that lease?"
        SingleLeader { read: ReadRule::Lease { duration: 1, promise: 3 }, ..in_sync(2, 1) },
        controlled(2).with_suspicions(1).suspected_by(&[2]).with_repeats(1).in_order(),
        &[client(&[write("x", "1", 1), read("x", 0)])];
        violated REGULAR 13, LINEARIZABLE 13;

    "conflicting-entries-stay"
        "Do all replicas get an acknowledged write if followers keep entries that conflict with the leader's log?"
        SingleLeader { truncation: Truncation::Never, ..MAJORITY },
        suspicions(1).suspected_by(&[0]).in_order(), TWO_UNCOMMITTED_ENTRIES;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7, REPLICAS_CONVERGE_WHEN_CALM 6, REPLICAS_RECOVER 6;

    "backup-from-before-the-third-member"
        "Does an acknowledged write survive if a replica is restored from a backup in which it was the only member?"
        SingleLeader { members: ReplicaSet::first(1), rejoin: Rejoin::InDoubt, ..MAJORITY },
        IN_ORDER.sparing(&[1, 2]), GROWN_AFTER_THE_BACKUP;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT;

    "synchronous-leader-is-restored"
        "Does a synchronous write survive if the leader returns to a backup from before that write?"
        SingleLeader { rejoin: Rejoin::InDoubt, ..SYNCHRONOUS.settings },
        IN_ORDER.with_older_copies(1).sparing(&[1, 2]), &[client(&[write("x", "1", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "recovering-replica-has-lost-an-epoch"
        "Does a synchronous write survive if a replica promotes itself, and is restored before the others hear of that?"
        SingleLeader { replicas: 2, members: ReplicaSet::first(2), rejoin: Rejoin::InDoubt, ..SYNCHRONOUS.settings },
        CALM.arriving_once().with_suspicions(1).suspected_by(&[1]).with_older_copies(1), &[client(&[write("x", "1", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "controller-returns-to-a-backup"
        "Does an acknowledged write survive if the controller is restored from a backup that lists an evicted replica as in sync?"
        in_sync(2, 1), controlled(2).with_suspicions(1).suspected_by(&[2]).in_order(),
        EVICTED_AFTER_THE_BACKUP;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 9;

    "leader-resumes-without-its-entries"
        "Do replicas converge if a leader loses an unsynced entry that its follower has, and then resumes its epoch?"
        SingleLeader { persistence: Persistence::Lazy, ..LED },
        IN_ORDER.with_unclean_crashes(1).sparing(&[1]), WRITE_TWICE;
        violated REPLICAS_CONVERGE_WHEN_CALM 4;

    "leader-resumes-after-truncating"
        "Do replicas converge if a restarted leader truncates an entry that its follower has, and then resumes its epoch?"
        SingleLeader { truncation: Truncation::HighWatermark, ..LED },
        IN_ORDER.with_crashes(1).sparing(&[1]), WRITE_TWICE;
        violated REPLICAS_CONVERGE_WHEN_CALM 4;

    "restored-replica-votes-twice"
        "Do replicas converge if a replica that was restored from a backup votes for a second leader of one epoch?"
        MAJORITY, IN_ORDER, TWO_LEADERS_OF_ONE_EPOCH;
        violated REPLICAS_CONVERGE_WHEN_CALM 8;

    "unnoticed-copy-votes-twice"
        "Do replicas converge if a replica does not detect that it was restored, and votes for a second leader of one epoch?"
        SingleLeader { rejoin: Rejoin::InDoubt, ..MAJORITY }, IN_ORDER.unnoticed(), TWO_LEADERS_OF_ONE_EPOCH;
        violated REPLICAS_CONVERGE_WHEN_CALM 8;

    "controller-repeats-an-epoch"
        "Do replicas converge if the controller is restored from a backup, and appoints a second leader of one epoch?"
        in_sync(3, 1), controlled(3).with_suspicions(1).suspected_by(&[3]).in_order(), APPOINTMENT_IS_LOST;
        violated REPLICAS_CONVERGE_WHEN_CALM 5;

    "two-leaders-share-a-follower"
        "Do writes go on if all followers must acknowledge, and a restored replica has elected two leaders of one epoch?"
        SingleLeader { election: Election::Majority, ..of_three(ALL) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Copy(2),
            Stage::Isolate(&[0]),
            Stage::Send(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Clean),
            Stage::TimeOut(1, "Suspect"),
            Stage::Isolate(&[1]),
            Stage::Crash(2, Crash::Forgetful),
            Stage::TimeOut(0, "Suspect"),
        ]])];
        violated MAKES_PROGRESS 8;

    "forgotten-vote-elects-a-rival"
        "Do writes go on if all followers must acknowledge, and a vote that a restart has erased leads to two leaders of one epoch?"
        SingleLeader { election: Election::Majority, persistence: Persistence::LogOnly, ..of_three(ALL) },
        failures(1, 2).in_order().suspected_by(&[0, 1]).sparing(&[1, 2]), &[];
        violated MAKES_PROGRESS 15;

    "rivals-lose-their-only-follower"
        "Does a majority serve if it consists of two leaders of one epoch, because a restart has erased a vote?"
        SingleLeader { persistence: Persistence::LogOnly, ..MAJORITY },
        failures(1, 2).in_order().suspected_by(&[0, 1]).with_permanent_crashes(1).sparing(&[1]), &[];
        violated MAKES_PROGRESS 11;

    "rivals-lose-their-witness"
        "Do writes go on if a restart has erased a vote, and two leaders of one epoch lose their witness?"
        SingleLeader {
            persistence: Persistence::LogOnly,
            witnesses: ReplicaSet::of(&[2]),
            read: ReadRule::LeaderLocal,
            ..MAJORITY
        },
        failures(1, 2).in_order().suspected_by(&[0, 1]).with_permanent_crashes(1).sparing(&[1]), &[];
        violated MAKES_PROGRESS 11;

    "rivals-share-an-arbiter"
        "Do writes go on if a restart has erased a vote, and the only follower of two leaders of one epoch is an arbiter?"
        SingleLeader { persistence: Persistence::LogOnly, arbiters: ReplicaSet::of(&[2]), ..MAJORITY },
        failures(1, 2).in_order().suspected_by(&[0, 1]).sparing(&[1, 2]), &[];
        violated MAKES_PROGRESS 15;

    "rivals-follower-has-to-recover"
        "Does the cluster serve if a restart has erased a vote, and the only follower of two leaders of one epoch is restored from a backup?"
        SingleLeader { persistence: Persistence::LogOnly, rejoin: Rejoin::InDoubt, ..MAJORITY },
        failures(1, 2).in_order().suspected_by(&[0, 1]).with_older_copies(1).sparing(&[1]), &[];
        violated MAKES_PROGRESS 13;

    "survivors-cannot-commit"
        "Do the remaining synchronous replicas converge if a machine is lost during a write?"
        SingleLeader { ack_means: AckMeans::Applied, ..of_three(ALL) },
        IN_ORDER.with_permanent_crashes(1).sparing(&[0, 1]), ONE_WRITE;
        violated REPLICAS_CONVERGE_WHEN_CALM 3;

    "synchronous-follower-stays-down"
        "Does the cluster serve while a follower is down, if all followers must acknowledge?"
        ALL, down(&[1], 0), &[];
        claims NO_SERVICE;

    "fixed-leader-stays-down"
        "Does the cluster serve while its leader is down, if no other replica may take over?"
        LED, down(&[0], 0), &[];
        claims NO_SERVICE;

    "lone-leader-cannot-confirm-reads"
        "Does an asynchronous leader answer reads while its only follower is down, if a majority has to confirm them?"
        SingleLeader { read: ReadRule::ReadIndex, ..ASYNCHRONOUS }, down(&[1], 0), &[];
        claims NO_SERVICE;

    "lagging-follower-stays-down"
        "Does the leader go on accepting writes while a follower is down, if it limits the lag of followers?"
        SingleLeader { lag_limit: Some(1), ..MAJORITY }, down(&[2], 0), &[];
        claims NO_SERVICE;

    "witness-outlives-the-only-copy"
        "Does the cluster serve again if the leader is lost after only the witness has acknowledged a write?"
        SingleLeader { witnesses: ReplicaSet::of(&[2]), ..MAJORITY }, IN_ORDER,
        &[client(&[prepare![
            Stage::Isolate(&[1]),
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Permanent),
        ]])];
        violated SURVIVORS_SERVE 3;

    "witness-outlives-an-erased-entry"
        "Does the cluster serve again if its only replica with data restarts without an entry that the witness knows of?"
        SingleLeader { witnesses: ReplicaSet::of(&[1]), persistence: Persistence::EpochOnly, ..SingleLeader::majority(2) },
        IN_ORDER.with_crashes(1).sparing(&[1]), ONE_WRITE;
        violated MAKES_PROGRESS 5;

    "witness-outlives-a-truncated-entry"
        "Does the cluster serve again if its only replica with data truncates an entry that the witness knows of?"
        SingleLeader { witnesses: ReplicaSet::of(&[1]), truncation: Truncation::HighWatermark, ..SingleLeader::majority(2) },
        IN_ORDER.with_crashes(1).sparing(&[1]), ONE_WRITE;
        violated MAKES_PROGRESS 5;

    "deaf-leader-stays-in-office"
        "Does the cluster serve if its leader can send but not receive, and there is no check-quorum?"
        MAJORITY, IN_ORDER.cutting(&[(1, 0), (2, 0)]), &[];
        claims NO_SERVICE;

    "deaf-leader-renews-its-lease"
        "Can the followers elect a new leader while the old one, which receives nothing, keeps asking them for a lease?"
        SingleLeader { read: ReadRule::Lease { duration: 1, promise: 3 }, ..MAJORITY },
        IN_ORDER.cutting(&[(1, 0), (2, 0)]), &[];
        violated MAKES_PROGRESS 0;

    "deaf-leader-steps-down-when-calm"
        "Do the followers serve once faults end, if their leader can send but not receive, and there is check-quorum?"
        SingleLeader { election: Election::PreVote, ..MAJORITY }, IN_ORDER.cutting(&[(1, 0), (2, 0)]), &[];
        reached EVERY_CLIENT_IS_DONE;
        holds MAKES_PROGRESS;

    "newcomer-misses-that-it-was-never-added"
        "Does a new replica receive later writes if a failover has overwritten the entry that added it?"
        SingleLeader { replicas: 3, members: ReplicaSet::first(2), read: ReadRule::FollowerLocal, ..ASYNCHRONOUS },
        IN_ORDER, OVERWRITTEN_ADDITION;
        reached ANOTHER_REPLICA_LEADS, EVERY_CLIENT_IS_DONE;
        holds REPLICAS_CONVERGE_WHEN_CALM;
        violated REGULAR 7;

    "restarts-erase-the-members"
        "Does the cluster serve again if its only member restarts without the entry that removed the other one?"
        SingleLeader { persistence: Persistence::EpochOnly, ..SingleLeader::majority(2) },
        IN_ORDER.with_crashes(1), &[client(&[remove(0, 0)])];
        violated MAKES_PROGRESS 7;

    "power-failure-erases-a-removal"
        "Does the cluster serve again if its only member has acknowledged the other one's removal from memory, and loses power?"
        SingleLeader { ack_means: AckMeans::Received, ..SingleLeader::majority(2) },
        IN_ORDER.with_unclean_crashes(1), &[client(&[remove(0, 0)])];
        violated MAKES_PROGRESS 7;

    "restart-truncates-the-members"
        "Does the cluster serve again if its only member restarts, and truncates the entry that removed the other one?"
        SingleLeader { truncation: Truncation::HighWatermark, ..SingleLeader::majority(2) },
        IN_ORDER.with_crashes(1), &[client(&[remove(0, 0)])];
        violated MAKES_PROGRESS 7;

    "in-sync-set-runs-empty"
        "Does the cluster serve again if every in-sync replica restarts, and none syncs its log?"
        lazy(2, 1), controlled(2).with_crashes(2).in_order(), ONE_WRITE;
        violated SURVIVORS_SERVE 10, REPLICAS_CONVERGE_WHEN_CALM 8;

    "change-leaves-too-few-members"
        "Does the cluster serve if an operator removes a running member while another one is lost?"
        MAJORITY, IN_ORDER,
        &[client(&[
            prepare![Stage::Crash(2, Crash::Permanent)],
            call(&Directive::Insist(Ask::RemoveReplica(1), 1), 0),
        ])];
        violated MAKES_PROGRESS 3;
};
