//! These scenarios have a removed replica that keeps running, where no pre-vote restrains it.

use super::membership::{add_replica, remove};
use super::*;
use crate::AckMeans;
use holdfast_cluster::script::{Amended, call};
use holdfast_cluster::{Crash, Stage, prepare};

const fn electing(election: Election, replicas: u8) -> SingleLeader {
    SingleLeader { election, ..SingleLeader::majority(replicas) }
}

/// The last replica is no member at the start.
const fn growing(policy: SingleLeader) -> SingleLeader {
    SingleLeader { members: ReplicaSet::first(policy.replicas - 1), ..policy }
}

const FORCED_REMOVAL: Amended = Amended::new(Ask::RemoveReplica(0)).forced();

const FENCED_ASYNCHRONOUS: SingleLeader =
    SingleLeader { ack: AckRule::Asynchronous, ..electing(Election::Fenced, 2) };

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Removed replicas that keep running";
    "restored-leaver-times-out"
        "Does a leader stay if its predecessor, which has removed itself, is restored from a backup and keeps timing out?"
        electing(Election::BestReachable, 3), suspicions(1).suspected_by(&[0]).in_order(),
        &[client(&[prepare![
            Stage::Succeed(Ask::RemoveReplica(0), 0),
            Stage::Copy(0),
            Stage::Succeed(Ask::Write("x", "1"), 1),
            Stage::Crash(0, Crash::Forgetful),
        ]])];
        reached A_REMOVED_REPLICA_STANDS;
        holds MAKES_PROGRESS;

    "restored-leaver-wins-a-far-epoch"
        "Does a deposed leader catch up with the epoch of a restored replica that has won an election while it was being removed?"
        electing(Election::Fenced, 3), suspicions(2).suspected_by(&[1, 2]).in_order(),
        &[client(&[
            prepare![Stage::Copy(2), Stage::Crash(2, Crash::Forgetful)],
            remove(2, 0),
        ])];
        reached ANOTHER_REPLICA_LEADS;
        holds MAKES_PROGRESS, REPLICAS_CONVERGE_WHEN_CALM;

    "removed-replicas-form-a-cluster"
        "Do replicas converge if two of them are removed, and one then takes over and is asked to remove the last member?"
        electing(Election::BestReachable, 3), suspicions(2).suspected_by(&[1, 2]).in_order(),
        &[client(&[remove(2, 0), remove(0, 0), write("x", "1", 1), remove(1, 2), write("x", "2", 2)])];
        reached ANOTHER_REPLICA_LEADS, MEMBERS_CHANGE;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "removed-replica-commits-alone"
        "With fenced elections and asynchronous writes, do replicas converge if a removed one takes over and is asked to remove its predecessor?"
        SingleLeader { ack: AckRule::Asynchronous, ..electing(Election::Fenced, 3) },
        suspicions(1).in_order(), &[client(&[remove(2, 0), write("x", "1", 0), remove(0, 2)])];
        reached ANOTHER_REPLICA_LEADS, MEMBERS_CHANGE;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "removed-pair-commits-together"
        "If one follower must acknowledge, do replicas converge after two removed ones have taken over and are asked to remove a member?"
        SingleLeader { ack: AckRule::Followers(1), ..electing(Election::Anyone, 4) },
        suspicions(1).suspected_by(&[2]).in_order(),
        &[client(&[
            prepare![
                Stage::Isolate(&[2, 3]),
                Stage::Succeed(Ask::RemoveReplica(3), 0),
                Stage::Succeed(Ask::RemoveReplica(2), 0),
                Stage::Succeed(Ask::Write("x", "1"), 0),
            ],
            remove(0, 2),
            write("x", "2", 2),
        ])];
        reached ANOTHER_REPLICA_LEADS, MEMBERS_CHANGE;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "forced-removal-forms-a-cluster"
        "Do replicas converge if a removed one takes over, and an operator forces it to remove its predecessor?"
        SingleLeader { ack: AckRule::Asynchronous, ..electing(Election::Fenced, 3) },
        suspicions(1).in_order(),
        &[client(&[remove(2, 0), write("x", "1", 0), call(&FORCED_REMOVAL, 2)])];
        violated REPLICAS_CONVERGE_WHEN_CALM 15;

    "leaver-vetoes-after-a-power-failure"
        "With fenced elections, does the cluster serve again if both members have acknowledged the leader's removal from memory, and lose power?"
        SingleLeader { ack_means: AckMeans::Received, ..electing(Election::Fenced, 3) },
        CALM.in_order().with_unclean_crashes(2), &[client(&[remove(0, 0)])];
        violated MAKES_PROGRESS 11;

    "power-failure-erases-an-addition"
        "Does the cluster serve again if a new member has acknowledged its addition from memory, and loses power after the old member has left?"
        growing(SingleLeader { ack_means: AckMeans::Received, ..electing(Election::Anyone, 2) }),
        CALM.in_order().with_unclean_crashes(1), &[client(&[add_replica(1, 0), remove(0, 0)])];
        violated MAKES_PROGRESS 14;

    "leader-leaves-to-an-unaware-newcomer"
        "Does the cluster serve again if its only member adds another one asynchronously, is asked to leave, and crashes?"
        growing(FENCED_ASYNCHRONOUS), CALM.in_order().with_crashes(1),
        &[client(&[add_replica(1, 0), remove(0, 0)])];
        reached MEMBERS_CHANGE;
        holds MAKES_PROGRESS;

    "only-member-is-deposed-once"
        "Does the only member serve again after the replica that it has removed asynchronously has deposed it?"
        FENCED_ASYNCHRONOUS, suspicions(1).in_order().with_crashes(1), &[client(&[remove(1, 0)])];
        reached ANOTHER_REPLICA_LEADS;
        holds MAKES_PROGRESS;

    "leaver-outruns-the-newcomer"
        "Without pre-vote, is a newcomer elected although a leaving replica keeps raising the epoch of the member whose vote it needs?"
        growing(SingleLeader::majority(3)), suspicions(1).suspected_by(&[2]).in_order().with_crashes(1).sparing(&[0, 1]),
        &[client(&[add_replica(2, 0), remove(0, 0)])];
        reached ANOTHER_REPLICA_LEADS;
        holds MAKES_PROGRESS;

    "restored-leavers-delay-the-election"
        "Do the two members converge if two removed replicas were restored from backups, and disturb each election but the last?"
        SingleLeader { ack: AckRule::All, ..electing(Election::Fenced, 4) },
        CALM.in_order().with_older_copies(2).sparing(&[1, 3]),
        &[client(&[prepare![
            Stage::Copy(0),
            Stage::Copy(1),
            Stage::Copy(3),
            Stage::Succeed(Ask::RemoveReplica(1), 2),
            Stage::Succeed(Ask::Write("x", "1"), 2),
            Stage::Succeed(Ask::RemoveReplica(3), 2),
            Stage::Copy(2),
            Stage::Crash(1, Crash::Forgetful),
            Stage::Crash(3, Crash::Forgetful),
        ]])];
        reached MEMBERS_CHANGE;
        holds REPLICAS_CONVERGE_WHEN_CALM, REPLICAS_RECOVER;
};
