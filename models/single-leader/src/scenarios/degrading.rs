//! In these scenarios, a leader stops waiting for its followers (`ack-timeout degrade`) around a
//! restart or a change of members.

use super::membership::remove;
use super::*;
use crate::{AckTimeout, Changing, Notice};
use holdfast_cluster::{Crash, Stage, prepare};

const IN_ORDER: Environment = CALM.in_order();

/// All replicas have committed a write when replica 2 is lost for good.
const WRITTEN_BEFORE_A_LOSS: &[Client] = &[client(&[prepare![
    Stage::Succeed(Ask::Write("x", "1"), 0),
    Stage::Crash(2, Crash::Permanent),
]])];

/// The leader is cut off, and commits the removal of replica 1 alone.
const DEGRADED_AND_ALONE: &[Client] = &[client(&[
    prepare![
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Isolate(&[0]),
        Stage::Send(Ask::RemoveReplica(1), 0),
        Stage::TimeOut(0, "AckTimeout"),
    ],
    remove(2, 0),
])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Degraded leaders";
    "restarted-leader-degrades-without-a-write"
        "Do the replicas that are left converge if a leader that can degrade restarts, and no client writes again?"
        SingleLeader { replicas: 3, members: ReplicaSet::first(3), ack: AckRule::All, ack_timeout: AckTimeout::Degrade, notice: Notice::AtOnce, ..LED },
        IN_ORDER.with_crashes(1), WRITTEN_BEFORE_A_LOSS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "degraded-leader-removes-the-others"
        "Does each epoch have one leader if a leader that is cut off degrades, and is asked to remove both followers?"
        SingleLeader { ack_timeout: AckTimeout::Degrade, ..MAJORITY },
        IN_ORDER.with_crashes(1).sparing(&[1, 2]).with_suspicions(2), DEGRADED_AND_ALONE;
        reached ANOTHER_REPLICA_LEADS;
        holds ONE_LEADER_PER_EPOCH;

    "degraded-leader-removes-the-others-jointly"
        "Does each epoch have one leader if a degraded leader that is cut off is asked to remove both followers by joint consensus?"
        SingleLeader { ack_timeout: AckTimeout::Degrade, changing: Changing::Jointly, ..MAJORITY },
        IN_ORDER.with_crashes(1).sparing(&[1, 2]).with_suspicions(2), DEGRADED_AND_ALONE;
        reached ANOTHER_REPLICA_LEADS;
        holds ONE_LEADER_PER_EPOCH;
};
