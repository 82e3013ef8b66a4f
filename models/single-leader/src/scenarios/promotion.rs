//! These scenarios check that a cluster comes together again where no majority elects its leader,
//! where an election is cut short, and after a restore that no recovery follows.

use super::in_sync::{controlled, in_sync};
use super::membership::{add_replica, remove};
use super::*;
use crate::config::designs::SYNCHRONOUS;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{AckTimeout, Eviction, Persistence, Rejoin};
use holdfast_cluster::workloads::READ_AFTER_A_RESTORE;
use holdfast_cluster::{Crash, Stage, prepare};

const IN_ORDER: Environment = CALM.in_order();

/// The cluster serves again, and its copies become equal.
const HEALS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED;
    holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS, REPLICAS_RECOVER, REPLICAS_CONVERGE_WHEN_CALM;
};

/// Replica 2 is removed while it is cut off, so it still counts itself as a member.
const REMOVED_UNAWARE: &[Client] = &[client(&[
    prepare![Stage::Isolate(&[2]), Stage::Succeed(Ask::RemoveReplica(2), 0)],
    write("x", "1", 0),
])];

/// Replica 2 becomes the only member. Replica 0 knows that, but replica 1 does not.
const BOTH_ARE_REPLACED: &[Client] = &[client(&[
    prepare![
        Stage::Isolate(&[1]),
        Stage::Succeed(Ask::RemoveReplica(1), 0),
        Stage::Succeed(Ask::AddReplica(2), 0),
        Stage::Succeed(Ask::RemoveReplica(0), 0),
    ],
    write("x", "1", 1),
])];

/// Replica 1 recovers from a backup, and may then get its later disk back.
const RESTORED_ONCE: &[Client] = &[client(&[prepare![
    Stage::Copy(1),
    Stage::Succeed(Ask::Write("x", "1"), 0),
    Stage::Crash(1, Crash::Forgetful),
    Stage::Reconnect,
]])];

const ONLY_THE_REMOVED_TIMES_OUT: Environment = suspicions(1).suspected_by(&[2]).in_order();

/// The claims of a cluster that a removed replica cannot take over.
const STAYS_REMOVED: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
    holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST, MAKES_PROGRESS, REPLICAS_RECOVER;
};

/// Replica 2 loses the first entry of epoch 2, and gets an entry of epoch 1 in its place.
const REFILLED_BY_THE_DEPOSED: &[Client] = &[client(&[prepare![
    Stage::Copy(2),
    Stage::Isolate(&[0]),
    Stage::TimeOut(1, "Suspect"),
    Stage::Isolate(&[0, 2]),
    Stage::Crash(2, Crash::Forgetful),
    Stage::Send(Ask::Write("x", "1"), 0),
    Stage::Reconnect,
]])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Coming together again";
    "removed-synchronous-follower-times-out"
        "Does an acknowledged write survive if a removed synchronous follower promotes itself?"
        SYNCHRONOUS.settings, ONLY_THE_REMOVED_TIMES_OUT, REMOVED_UNAWARE;
        claims STAYS_REMOVED;

    "removed-asynchronous-follower-times-out"
        "Does an acknowledged write survive if a removed asynchronous follower promotes itself?"
        ASYNCHRONOUS, suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[
            prepare![Stage::Isolate(&[1]), Stage::Succeed(Ask::RemoveReplica(1), 0)],
            write("x", "1", 0),
            write("y", "1", 0),
        ])];
        claims STAYS_REMOVED;

    "removed-follower-learns-of-its-removal"
        "Does a synchronous follower promote itself if it is removed while it is connected?"
        SYNCHRONOUS.settings, ONLY_THE_REMOVED_TIMES_OUT,
        &[client(&[prepare![Stage::Succeed(Ask::RemoveReplica(2), 0)]])];
        reached MEMBERS_CHANGE;
        unreachable ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;

    "lone-leader-removes-itself"
        "Does the cluster serve again if a new leader that waits for no follower removes itself while it is cut off?"
        SingleLeader { election: Election::Fenced, eviction: Eviction::Deposed, ..ALL }, IN_ORDER,
        &[client(&[prepare![Stage::Isolate(&[0]), Stage::TimeOut(1, "Suspect"), Stage::Send(Ask::RemoveReplica(1), 1)]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "unclean-election-passes-over-a-spare"
        "Does a controller appoint a replica that is no member, if it may appoint replicas that are not in sync?"
        SingleLeader { election: Election::Appointed { unclean: true }, members: ReplicaSet::first(1), ..in_sync(2, 1) },
        controlled(2).with_suspicions(1).suspected_by(&[2]).in_order(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable ANOTHER_REPLICA_LEADS, A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST, MAKES_PROGRESS;

    "recovering-follower-is-asked-to-read"
        "Does a follower answer a read from its backup before it has recovered, if followers serve reads?"
        SingleLeader { rejoin: Rejoin::InDoubt, read: ReadRule::FollowerLocal, ..MAJORITY }, IN_ORDER,
        READ_AFTER_A_RESTORE;
        reached A_REPLICA_IS_IN_DOUBT, EVERY_CLIENT_IS_DONE;
        holds REGULAR;

    "two-removed-replicas-meet"
        "Does an acknowledged write reach the only member if two removed synchronous replicas find each other?"
        SingleLeader { members: ReplicaSet::first(2), ..SYNCHRONOUS.settings },
        suspicions(1).suspected_by(&[1]).in_order(), BOTH_ARE_REPLACED;
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "removed-replicas-meet-after-compaction"
        "Does an acknowledged write reach the only member if two removed replicas meet, and one has compacted the removal of the other?"
        SingleLeader { members: ReplicaSet::first(1), compact_after: Some(1), compact_keeping: 0, ..SYNCHRONOUS.settings },
        suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[
            prepare![
                Stage::Succeed(Ask::AddReplica(1), 0),
                Stage::Isolate(&[1]),
                Stage::Succeed(Ask::RemoveReplica(1), 0),
                Stage::Succeed(Ask::AddReplica(2), 0),
                Stage::Succeed(Ask::RemoveReplica(0), 0),
            ],
            write("x", "1", 1),
        ])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "replica-is-added-again-unaware"
        "Does a write survive if a replica misses its removal, and promotes itself while it is added again?"
        SYNCHRONOUS.settings,
        ONLY_THE_REMOVED_TIMES_OUT,
        &[client(&[prepare![
            Stage::Isolate(&[2]),
            Stage::Succeed(Ask::RemoveReplica(2), 0),
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Send(Ask::AddReplica(2), 0),
        ]])];
        claims STAYS_REMOVED;

    "second-member-is-added-again-unaware"
        "With majority commits, does a write survive if one of two replicas misses its removal, and promotes itself while it is added again?"
        SingleLeader { election: Election::Anyone, ..SingleLeader::majority(2) },
        suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[prepare![
            Stage::Isolate(&[1]),
            Stage::Succeed(Ask::RemoveReplica(1), 0),
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Send(Ask::AddReplica(1), 0),
        ]])];
        claims STAYS_REMOVED;

    "undone-joiner-meets-removed-replicas"
        "Does a write reach the only member if removed replicas meet one whose addition was undone?"
        SingleLeader { replicas: 4, members: ReplicaSet::first(2), ..SYNCHRONOUS.settings },
        suspicions(1).suspected_by(&[2]).in_order(),
        &[client(&[prepare![
            Stage::Isolate(&[1]),
            Stage::Send(Ask::AddReplica(2), 0),
            Stage::Isolate(&[2]),
            Stage::TimeOut(1, "Suspect"),
            Stage::Succeed(Ask::AddReplica(3), 1),
            Stage::Succeed(Ask::RemoveReplica(0), 1),
            Stage::Succeed(Ask::RemoveReplica(1), 1),
        ], write("x", "1", 2)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "undone-joiner-promotes-itself"
        "Are reads fresh at a replica whose addition was undone, and that then promotes itself?"
        SingleLeader { members: ReplicaSet::first(2), ..SYNCHRONOUS.settings },
        suspicions(1).suspected_by(&[2]).in_order(),
        &[client(&[prepare![
            Stage::Isolate(&[1]),
            Stage::Send(Ask::AddReplica(2), 0),
            Stage::Isolate(&[2]),
            Stage::TimeOut(1, "Suspect"),
            Stage::Succeed(Ask::Write("x", "1"), 1),
        ], read("x", 2)])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED, REGULAR;

    "unaware-joiner-meets-a-returned-leader"
        "Can a replica that has missed its removal join again, if the leader was removed and added again too?"
        SYNCHRONOUS.settings,
        IN_ORDER,
        &[client(&[prepare![
            Stage::Succeed(Ask::RemoveReplica(1), 0),
            Stage::Isolate(&[2]),
            Stage::Succeed(Ask::RemoveReplica(2), 0),
            Stage::Succeed(Ask::AddReplica(1), 0),
            Stage::TimeOut(1, "Suspect"),
            Stage::Reconnect,
            Stage::Succeed(Ask::AddReplica(2), 1),
        ]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS, REPLICAS_RECOVER;

    "leaver-meets-a-later-member"
        "Does a former leader follow a new member, if its own removal was overwritten while it was cut off?"
        SingleLeader { election: Election::Anyone, members: ReplicaSet::first(3), ..SingleLeader::majority(4) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Isolate(&[0]),
            Stage::Send(Ask::RemoveReplica(0), 0),
            Stage::Send(Ask::Write("x", "2"), 0),
            Stage::Send(Ask::Write("x", "3"), 0),
            Stage::TimeOut(1, "Suspect"),
            Stage::Succeed(Ask::AddReplica(3), 1),
            Stage::TimeOut(3, "Suspect"),
            Stage::Crash(1, Crash::Permanent),
        ]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "removal-is-overtaken"
        "Does the cluster serve again if a follower takes over while only the old leader has the entry that removes it?"
        SingleLeader { election: Election::BestReachable, ..of_three(ALL) },
        suspicions(1).suspected_by(&[2]).in_order(),
        &[client(&[prepare![Stage::Isolate(&[0]), Stage::Send(Ask::RemoveReplica(2), 0)]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS, REPLICAS_RECOVER;

    "candidate-has-missed-a-write"
        "Does a follower stand back if it times out first, and the other follower has a longer log?"
        SingleLeader { election: Election::BestReachable, ..of_three(ONE_FOLLOWER) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Isolate(&[2]),
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Permanent),
            Stage::Reconnect,
            Stage::TimeOut(2, "Suspect"),
            Stage::TimeOut(2, "Decide"),
        ]])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "candidate-has-missed-an-epoch"
        "Does the follower with the longest log take over if the other one has missed a whole epoch?"
        SingleLeader { election: Election::BestReachable, ..of_three(ONE_FOLLOWER) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Isolate(&[2]),
            Stage::TimeOut(1, "Suspect"),
            Stage::TimeOut(1, "Decide"),
            Stage::Succeed(Ask::Write("x", "1"), 1),
            Stage::Crash(2, Crash::Clean),
            Stage::Crash(1, Crash::Permanent),
            Stage::Reconnect,
            Stage::TimeOut(2, "Suspect"),
            Stage::TimeOut(2, "Decide"),
        ]])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "restored-replica-rejoins-the-set"
        "Do writes go on after a restore, if all replicas must be in sync and leaders evict none?"
        SingleLeader { eviction: Eviction::Never, ..in_sync(2, 2) }, controlled(2).with_older_copies(1).in_order(), ONE_WRITE;
        claims HEALS;

    "first-leader-returns-with-an-empty-disk"
        "Do writes go on if the first leader loses its disk after a controller has replaced it, and then accepts a write?"
        in_sync(2, 2), controlled(2).in_order(),
        &[client(&[prepare![
            Stage::TimeOut(2, "Appoint(ReplicaId(1))"),
            Stage::Reconnect,
            Stage::Isolate(&[0]),
            Stage::Crash(0, Crash::Amnesia),
            Stage::Send(Ask::Write("x", "1"), 0),
        ]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "deposed-first-leader-returns-empty"
        "Do two of three replicas serve if the first leader loses its disk after an election, and then accepts a write?"
        SingleLeader { rejoin: Rejoin::InDoubt, ..MAJORITY }, IN_ORDER.with_down(&[2]),
        &[client(&[prepare![
            Stage::TimeOut(1, "Suspect"),
            Stage::Isolate(&[0]),
            Stage::Crash(0, Crash::Amnesia),
            Stage::Send(Ask::Write("x", "1"), 0),
        ]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "only-the-old-leader-can-win"
        "Is a leader elected if candidates do not ask the old one for its vote, but only that one has the longest log?"
        SingleLeader { election: Election::Fenced, replicas: 4, members: ReplicaSet::first(4), ..ALL }, IN_ORDER,
        &[client(&[prepare![
            Stage::Isolate(&[0, 2]),
            Stage::Send(Ask::Write("x", "1"), 0),
            Stage::Isolate(&[0]),
            Stage::Send(Ask::Write("x", "2"), 0),
            Stage::TimeOut(1, "Suspect"),
            Stage::Copy(2),
            Stage::Crash(2, Crash::Forgetful),
        ]])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED, REPLICAS_RECOVER;

    "leader-recovers-while-a-member-is-replaced"
        "Does the cluster serve if one of two remaining members has to recover, and only it knows of the third?"
        SingleLeader { rejoin: Rejoin::AlwaysInDoubt, members: ReplicaSet::first(3), ..SingleLeader::majority(4) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Succeed(Ask::RemoveReplica(2), 0),
            Stage::Isolate(&[0]),
            Stage::Send(Ask::AddReplica(3), 0),
            Stage::Crash(0, Crash::Clean),
        ]])];
        reached A_REPLICA_IS_IN_DOUBT;
        violated SURVIVORS_SERVE 4;
        holds MAKES_PROGRESS;

    "asynchronous-leader-removes-both-followers"
        "Does an epoch have one leader if an asynchronous leader that is cut off is asked to remove both followers?"
        SingleLeader { ack: AckRule::Asynchronous, ..MAJORITY },
        failures(1, 2).suspected_by(&[0, 1]).sparing(&[1, 2]).cutting(&[(0, 1), (1, 0), (0, 2), (2, 0)]).in_order(),
        &[client(&[remove(1, 0), remove(2, 0)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;

    "asynchronous-leader-compacts-a-removal"
        "Does an epoch have one leader if a leader that is cut off may compact one removal before it gets the next?"
        SingleLeader { ack: AckRule::Asynchronous, compact_after: Some(1), compact_keeping: 0, ..MAJORITY },
        failures(1, 2).suspected_by(&[0, 1]).sparing(&[1, 2]).cutting(&[(0, 1), (1, 0), (0, 2), (2, 0)]).in_order(),
        &[client(&[remove(1, 0), remove(2, 0)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;

    "dead-follower-is-removed-after-a-compaction"
        "Can the dead one of two members be removed, after the leader has compacted entries that it lacks?"
        SingleLeader { ack: AckRule::Asynchronous, compact_after: Some(1), compact_keeping: 0, ..SingleLeader::majority(2) },
        IN_ORDER.cutting(&[(0, 1), (1, 0)]), &[client(&[write("x", "1", 0), remove(1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;

    "new-member-alone-acknowledges"
        "Does a write survive an election by the old members, if one follower must acknowledge it and that is a new member?"
        SingleLeader { ack: AckRule::Followers(1), members: ReplicaSet::first(3), ..SingleLeader::majority(4) },
        suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[prepare![Stage::Isolate(&[0, 3]), Stage::Send(Ask::AddReplica(3), 0), Stage::Send(Ask::Write("x", "1"), 0)]])];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "candidate-is-lost-after-the-witness-votes"
        "Do a replica and a witness serve with pre-vote, if a lost candidate has raised only the epoch of the witness?"
        SingleLeader { witnesses: ReplicaSet::of(&[2]), election: Election::PreVote, ..MAJORITY },
        suspicions(2).suspected_by(&[1, 2]).with_permanent_crashes(1).sparing(&[0, 2]).cutting(&[(1, 0)]).in_order(), &[];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "one-of-two-is-restored"
        "Do two Raft replicas serve again and converge after one of them is restored from a backup?"
        SingleLeader::majority(2), IN_ORDER.with_older_copies(1), WRITE_TWICE;
        claims HEALS;

    "backup-names-a-removed-member"
        "Does the only member serve again if it is restored from a backup that was taken before the other one was removed?"
        SingleLeader::majority(2), IN_ORDER,
        &[client(&[prepare![
            Stage::Copy(1),
            Stage::Succeed(Ask::RemoveReplica(0), 0),
            Stage::Crash(1, Crash::Forgetful),
        ]])];
        violated MAKES_PROGRESS 3;

    "witness-outlives-a-restored-copy"
        "Does the cluster serve again if its only replica with data is restored from a backup that lacks a write?"
        SingleLeader { witnesses: ReplicaSet::of(&[1]), ..SingleLeader::majority(2) }, IN_ORDER,
        &[client(&[prepare![
            Stage::Copy(0),
            Stage::Succeed(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
        ]])];
        violated MAKES_PROGRESS 3;

    "majority-restarts-without-disks"
        "Does the cluster serve again if two of three replicas restart, store nothing, and then have to recover?"
        SingleLeader { persistence: Persistence::Nothing, rejoin: Rejoin::InDoubt, ..MAJORITY },
        IN_ORDER.with_crashes(2), ONE_WRITE;
        violated MAKES_PROGRESS 11;

    "follower-without-a-disk-is-refilled"
        "Does a leader send its log again to a follower that has restarted, and has forgotten its epoch?"
        SingleLeader { persistence: Persistence::Nothing, ..SingleLeader::majority(2) },
        IN_ORDER.with_crashes(1).sparing(&[0]), WRITE_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_RIGHT;

    "degraded-leader-waits-again-under-load"
        "Does a degraded leader wait for its follower again, although a later write is still on its way?"
        SingleLeader { ack: AckRule::Followers(1), ack_timeout: AckTimeout::Degrade, ..LED },
        IN_ORDER.with_suspicions(1), WRITE_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_RIGHT;

    "deposed-leader-refills-a-restored-follower"
        "Does a follower catch up if it was restored unnoticed, and a deposed leader has sent it as many entries as it had?"
        SingleLeader { rejoin: Rejoin::Trusted, ..SingleLeader::majority(4) },
        IN_ORDER.unnoticed(), REFILLED_BY_THE_DEPOSED;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_RECOVER;

    "degraded-leader-removes-itself"
        "Does a leader keep timing a change of members that still waits when it stops degrading?"
        SingleLeader { ack: AckRule::Asynchronous, ack_timeout: AckTimeout::Degrade, ..SingleLeader::majority(2) },
        IN_ORDER.with_suspicions(1), &[client(&[write("x", "1", 0), remove(0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "restored-leader-writes-again"
        "Do replicas converge if a leader that is never replaced is restored from a backup, and accepts another write?"
        LED, IN_ORDER.with_older_copies(1).with_suspicions(1), WRITE_TWICE;
        claims HEALS;

    "restored-replica-promotes-itself-again"
        "Do replicas converge if a replica that has led is restored from an earlier backup, and promotes itself again?"
        ASYNCHRONOUS, suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[
            prepare![
                Stage::Copy(1),
                Stage::TimeOut(1, "Suspect"),
                Stage::Succeed(Ask::Write("x", "1"), 1),
                Stage::Isolate(&[1]),
                Stage::Crash(1, Crash::Forgetful),
            ],
            write("x", "2", 1),
        ])];
        claims HEALS;

    "replica-leads-after-two-restores"
        "Do replicas converge if one takes over from a restored leader, is then restored itself, and promotes itself again?"
        of_three(ASYNCHRONOUS), suspicions(1).suspected_by(&[2]).in_order(),
        &[client(&[
            prepare![
                Stage::Copy(1),
                Stage::Copy(2),
                Stage::Crash(1, Crash::Forgetful),
                Stage::TimeOut(1, "Suspect"),
                Stage::TimeOut(2, "Suspect"),
                Stage::Succeed(Ask::Write("x", "1"), 2),
                Stage::Isolate(&[2]),
                Stage::Crash(2, Crash::Forgetful),
                Stage::TimeOut(2, "Suspect"),
                Stage::Send(Ask::Write("x", "2"), 2),
            ],
        ])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, REPLICAS_CONVERGE_WHEN_CALM;

    "in-sync-replica-is-restored"
        "Does an acknowledged write survive if an in-sync replica is restored from a backup, and the controller suspects the leader?"
        in_sync(2, 2), controlled(2).with_older_copies(1).with_suspicions(1).suspected_by(&[2]).in_order(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST, MAKES_PROGRESS, REPLICAS_RECOVER;

    "removal-commits-an-earlier-write"
        "Does a write survive if it waits for a follower that is then removed, and that takes over?"
        SYNCHRONOUS.settings, suspicions(2).suspected_by(&[1, 2]).in_order().cutting(&[(0, 2)]),
        &[client(&[write("x", "1", 0)]), client(&[remove(2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "addition-is-undone"
        "Are a new replica's reads fresh if a follower takes over without the entry that adds it?"
        SingleLeader { members: ReplicaSet::first(2), ..SYNCHRONOUS.settings },
        suspicions(1).suspected_by(&[1]).in_order(),
        &[client(&[add_replica(2, 0)]), client(&[write("x", "1", 1), read("x", 2)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, REGULAR;

    "removed-follower-has-the-longest-log"
        "Is a leader elected if the old one is lost after only the removed follower has heard of its removal?"
        SingleLeader { election: Election::BestReachable, ..of_three(ASYNCHRONOUS) },
        IN_ORDER.with_permanent_crashes(1).sparing(&[1, 2]), &[client(&[remove(2, 0)])];
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "leaving-leader-has-the-longest-log"
        "Is a leader elected if the old one restarts with its own removal, which nobody else has?"
        SingleLeader { election: Election::Fenced, ..of_three(ALL) },
        IN_ORDER.with_crashes(1).sparing(&[1, 2]), &[client(&[remove(0, 0)])];
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "leaving-leader-has-a-veto"
        "Is a leader elected if one follower acknowledges writes, and all restart while only the leader has its own removal?"
        SingleLeader { election: Election::Fenced, ..of_three(ONE_FOLLOWER) }, IN_ORDER,
        &[client(&[prepare![Stage::Isolate(&[0]), Stage::Send(Ask::RemoveReplica(0), 0), Stage::RestartAll]])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "restore-of-a-lazy-disk-goes-unnoticed"
        "Does a pair that syncs lazily serve again if its follower restarts twice, and then gets its earlier disk back unnoticed?"
        SingleLeader { rejoin: Rejoin::Trusted, persistence: Persistence::Lazy, ..SingleLeader::majority(2) },
        IN_ORDER.unnoticed(),
        &[client(&[prepare![
            Stage::Copy(1),
            Stage::Crash(1, Crash::Clean),
            Stage::Crash(1, Crash::Clean),
            Stage::Reconnect,
            Stage::Crash(1, Crash::Forgetful),
        ]])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "second-restore-goes-unnoticed"
        "Does a pair serve again if its follower recovers from a backup, and then gets its earlier disk back unnoticed?"
        SingleLeader { rejoin: Rejoin::Trusted, ..SingleLeader::majority(2) },
        IN_ORDER.with_older_copies(1).unnoticed().sparing(&[0]).keeping_disks(), RESTORED_ONCE;
        claims HEALS;
};
