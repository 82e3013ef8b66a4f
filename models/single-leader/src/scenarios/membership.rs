//! In these scenarios, members are added or removed.

use super::*;
use crate::{Eviction, Visibility};

pub(super) const fn remove(removed: u8, replica: u8) -> Step {
    Step::Ask(Ask::RemoveReplica(removed), At::Replica(replica))
}

pub(super) const fn add_replica(added: u8, replica: u8) -> Step {
    Step::Ask(Ask::AddReplica(added), At::Replica(replica))
}

/// All members acknowledge, and any follower may take over.
const ALL_OF_THREE: SingleLeader = of_three(ALL);

/// Two operators, each with a change of their own.
const TWO_REMOVALS: &[Client] = &[client(&[remove(1, 0)]), client(&[remove(2, 0)])];

/// Replica 0 reaches only replica 1.
pub(super) const ZERO_REACHES_ONE: &[(u8, u8)] = &[(0, 2), (0, 3), (3, 0)];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Membership";
    "one-change-at-a-time" [A60]
        "Do members change without losing an acknowledged write?"
        MAJORITY, suspicions(1).at_most_once().alike(&[1, 2]).with_clients_alike(), TWO_REMOVALS;
        claims MEMBERSHIP_HOLDS;

    "replica-joins" [A60]
        "Can a new replica vote and acknowledge as soon as it is added?"
        SingleLeader { members: ReplicaSet::first(2), ..MAJORITY }, suspicions(1).at_most_once(),
        &[client(&[write("x", "1", 0), add_replica(2, 0)])];
        claims MEMBERSHIP_HOLDS;

    "leader-removes-itself" [A60]
        "Does a leader that removes itself count its own acknowledgement?"
        SingleLeader::majority(4),
        suspicions(1).suspected_by(&[2]).at_most_once().cutting(&[(1, 2), (2, 1), (1, 3), (3, 1)]),
        &[client(&[remove(0, 0)]), client(&[write("x", "1", 0)])];
        claims MEMBERSHIP_HOLDS;

    "whoever-joins-acknowledges" [A60]
        "If all members must acknowledge, does the leader wait for a new member's acknowledgements before that member can take over?"
        SingleLeader { members: ReplicaSet::first(2), ..ALL_OF_THREE },
        failures(1, 1).suspected_by(&[2]).sparing(&[1, 2]),
        &[client(&[add_replica(2, 0), write("x", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "whoever-is-down-is-removed" [A60]
        "Do writes complete after a failed replica is removed, if all members must acknowledge?"
        ALL_OF_THREE, CALM.with_down(&[2]), &[client(&[remove(2, 0), write("x", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;

    "whoever-is-waited-for-stays" [A60]
        "Can the only follower be removed if a write needs its acknowledgement?"
        SingleLeader { ack: AckRule::Followers(1), ..SingleLeader::majority(2) }, CALM,
        &[client(&[remove(1, 0), write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "whoever-must-be-in-sync-stays" [A60]
        "Can one of two replicas be removed if writes need two in-sync replicas?"
        SingleLeader { ack: AckRule::InSync { at_least: 2 }, ..SingleLeader::majority(2) }, CALM,
        &[client(&[remove(1, 0), write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;

    "whoever-joins-is-down" [A60]
        "Do writes complete after a failed replica is added, if the leader drops silent followers?"
        SingleLeader { members: ReplicaSet::first(2), eviction: Eviction::Local, ..ALL_OF_THREE },
        suspicions(1).with_down(&[2]).suspected_by(&[0]),
        &[client(&[add_replica(2, 0), write("x", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, MEMBERS_CHANGE, A_FOLLOWER_IS_EVICTED;
        holds REPLICAS_ARE_WELL_FORMED;

    "removed-replica-stands" [A60]
        "Can a removed replica become leader if it has not heard of its removal?"
        MAJORITY,
        suspicions(1).suspected_by(&[2]).at_most_once().cutting(&[(0, 2), (2, 0)]),
        // The removal that comes second has to wait for the first, even if a write came into
        // the log after that.
        &[
            client(&[remove(2, 0), write("x", "1", 0)]),
            client(&[write("y", "1", 0)]),
            client(&[remove(1, 0)]),
        ];
        claims MEMBERSHIP_HOLDS;

    "leader-that-waits-for-nobody-leaves" [A60]
        "Do followers learn that an asynchronous leader has removed itself?"
        SingleLeader { ack: AckRule::Asynchronous, ..MAJORITY }, CALM.alike(&[1, 2]),
        &[client(&[remove(0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERYBODY_KNOWS_THE_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;

    "asynchronous-leader-leaves-a-lagging-follower" [A60]
        "Can the only follower take over after an asynchronous leader has removed itself, although messages were lost?"
        SingleLeader { ack: AckRule::Asynchronous, ..SingleLeader::majority(2) }, suspicions(1).in_order(),
        &[client(&[remove(0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_LEADER_STEPS_DOWN, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "leader-that-shows-what-is-appended-leaves" [A60]
        "Does a leader finish its own removal if readers see appended entries at once?"
        SingleLeader { visibility: Visibility::Appended, ..MAJORITY }, CALM.alike(&[1, 2]),
        &[client(&[remove(0, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERYBODY_KNOWS_THE_CHANGE, A_LEADER_STEPS_DOWN;
        holds REPLICAS_ARE_WELL_FORMED;

    "one-change-after-another" [A60]
        "Can all members but one leave, one after another?"
        MAJORITY, CALM, &[client(&[remove(1, 0), remove(2, 0), remove(0, 0), write("x", "1", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_LEADER_IS_ALONE;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK, QUIET_MEANS_CONVERGED;

    "whoever-joins-gets-everything" [A60]
        "Does a new member receive the whole log if a message carries one entry?"
        SingleLeader { members: ReplicaSet::first(2), batch: 1, ..MAJORITY }, CALM.at_most_once(),
        &[client(&[write("x", "1", 0), add_replica(2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERYBODY_KNOWS_THE_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED, MESSAGES_COPY_THE_LOG;

    "leader-restarts-while-it-leaves" [A60]
        "Does a leader that restarts during its own removal start an election to finish the removal?"
        MAJORITY, failures(1, 1).suspected_by(&[0]).at_most_once().alike(&[1, 2]),
        &[client(&[remove(0, 0)])];
        reached MEMBERS_CHANGE, A_REMOVED_REPLICA_STANDS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LEADERS_ARE_COMPLETE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "removed-leader-is-asked-to-read" [A60]
        "Does a leader count itself for read confirmation during its own removal?"
        SingleLeader::majority(4),
        suspicions(1).suspected_by(&[2]).at_most_once()
            .cutting(&[(0, 3), (3, 0), (1, 2), (2, 1), (1, 3), (3, 1)]),
        &[client(&[remove(0, 0)]), client(&[write("x", "1", 2), read("x", 0)])];
        reached MEMBERS_CHANGE, A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "two-changes-at-once" [A60]
        "Does an acknowledged write survive if two members leave at the same time?"
        without(Safeguard::OneChangeAtATime, MAJORITY), ONE_SUSPECTS,
        &[client(&[remove(1, 0)]), client(&[remove(2, 0)]), client(&[write("x", "1", 0)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_ARE_COMPLETE 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "new-leader-changes-members-at-once" [A60]
        "Does the next leader have every committed entry if a new leader changes members before it has committed anything?"
        without(Safeguard::ChangesAfterOwnCommit, SingleLeader::majority(4)),
        suspicions(2).suspected_by(&[0, 2]).cutting(ZERO_REACHES_ONE).at_most_once(),
        &[client(&[remove(3, 0)]), client(&[remove(0, 2)])];
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_ARE_COMPLETE 15;

    "one-change-at-a-time-at-length" [A60] thorough
        "Do members change without losing an acknowledged write if there are two elections?"
        SingleLeader::majority(4), suspicions(2).suspected_by(&[0, 2]).at_most_once(),
        &[client(&[remove(3, 0)]), client(&[remove(0, 2)])];
        claims MEMBERSHIP_HOLDS;
};

pub(super) const MEMBERSHIP_HOLDS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LOGS_MATCH, LEADERS_ARE_COMPLETE,
        ACKNOWLEDGED_LOGS_AGREE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
