//! These scenarios have a removed replica that keeps running, where no majority elects the leader.

use super::membership::remove;
use super::*;
use crate::AckMeans;
use holdfast_cluster::script::call;
use holdfast_cluster::{Crash, Directive, Stage};

const fn electing(election: Election, replicas: u8) -> SingleLeader {
    SingleLeader { election, ..SingleLeader::majority(replicas) }
}

const EACH_SIDE_REMOVES_THE_OTHER: &[Client] =
    &[client(&[remove(2, 0), remove(0, 0), write("x", "1", 1), remove(1, 2), write("x", "2", 2)])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Removed replicas that keep running";
    "leaver-votes-for-the-restored-member"
        "With fenced elections, does the only member serve again if it is restored from a backup from before it removed the other one?"
        electing(Election::Fenced, 2), suspicions(1).in_order(),
        &[client(&[call(
            &Directive::Prepare(&[
                Stage::Copy(0),
                Stage::Succeed(Ask::RemoveReplica(1), 0),
                Stage::Crash(0, Crash::Forgetful),
            ]),
            0,
        )])];
        reached A_REPLICA_STANDS;
        holds MAKES_PROGRESS;

    "restored-leaver-times-out"
        "Does a leader stay if its predecessor, which has removed itself, is restored from a backup and keeps timing out?"
        electing(Election::BestReachable, 3), suspicions(1).suspected_by(&[0]).in_order(),
        &[client(&[call(
            &Directive::Prepare(&[
                Stage::Succeed(Ask::RemoveReplica(0), 0),
                Stage::Copy(0),
                Stage::Succeed(Ask::Write("x", "1"), 1),
                Stage::Crash(0, Crash::Forgetful),
            ]),
            0,
        )])];
        reached A_REMOVED_REPLICA_STANDS;
        holds MAKES_PROGRESS;

    "restored-leaver-wins-a-far-epoch"
        "Does a deposed leader catch up with the epoch of a restored replica that has won an election while it was being removed?"
        electing(Election::Fenced, 3), suspicions(2).suspected_by(&[1, 2]).in_order(),
        &[client(&[
            call(&Directive::Prepare(&[Stage::Copy(2), Stage::Crash(2, Crash::Forgetful)]), 0),
            remove(2, 0),
        ])];
        reached ANOTHER_REPLICA_LEADS;
        holds MAKES_PROGRESS, REPLICAS_CONVERGE_WHEN_CALM;

    "removed-replicas-form-a-cluster"
        "Do replicas converge if two of them are removed, and one then takes over and is asked to remove the last member?"
        electing(Election::BestReachable, 3), suspicions(2).suspected_by(&[1, 2]).in_order(),
        EACH_SIDE_REMOVES_THE_OTHER;
        violated REPLICAS_CONVERGE_WHEN_CALM 28;

    "removed-replica-commits-alone"
        "With fenced elections and asynchronous writes, do replicas converge if a removed one takes over and is asked to remove the last member?"
        SingleLeader { ack: AckRule::Asynchronous, ..electing(Election::Fenced, 3) },
        suspicions(2).suspected_by(&[1, 2]).in_order(),
        EACH_SIDE_REMOVES_THE_OTHER;
        violated REPLICAS_CONVERGE_WHEN_CALM 22;

    "leaver-vetoes-after-a-power-failure"
        "With fenced elections, does the cluster serve again if both members have acknowledged the leader's removal from memory, and lose power?"
        SingleLeader { ack_means: AckMeans::Received, ..electing(Election::Fenced, 3) },
        CALM.in_order().with_unclean_crashes(2), &[client(&[remove(0, 0)])];
        violated MAKES_PROGRESS 11;
};
