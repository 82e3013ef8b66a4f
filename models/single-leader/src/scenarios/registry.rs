//! In these scenarios, messages to and from the controller are delayed or lost.

use super::in_sync::{controlled, in_sync, lazy};
use super::*;

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Registry";
    "announcement-is-lost" [A28]
        "Does an appointed leader lead if the first announcement is lost?"
        in_sync(2, 1), controlled(2).with_losses(1).with_suspicions(1).repeating(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, ALL_IS_QUIET;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, QUIET_MEANS_APPOINTED,
            QUIET_MEANS_DECIDED, QUIET_MEANS_WAITED_FOR, QUIET_MEANS_CONVERGED,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "registration-is-lost" [A31]
        "Does the registry learn of a restart if the first registration is lost?"
        in_sync(2, 1), controlled(2).with_losses(1).with_crashes(1).repeating(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ALL_IS_QUIET;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, VERSIONS_DIFFER, QUIET_MEANS_REGISTERED,
            QUIET_MEANS_APPOINTED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "controller-restarts" [A28]
        "Does a restarted controller remember which leader it has appointed?"
        in_sync(2, 1), failures(1, 1).at_most_once().sparing(&[0, 1]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID,
            ONE_LEADER_PER_EPOCH, EPOCHS_NEVER_DECREASE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "leader-has-nothing-to-say" [A28]
        "Does an idle leader's heartbeat prevent the controller from replacing it?"
        in_sync(2, 1), controlled(2).with_suspicions(1).at_most_once(), ONE_WRITE;
        claims IS_HEARD;

    "elected-leader-has-nothing-to-say" [A34]
        "Does an idle leader's heartbeat prevent its followers from starting an election?"
        MAJORITY, suspicions(1).at_most_once().alike(&[1, 2]), ONE_WRITE;
        claims IS_HEARD;

    "client-removes-a-registered-replica" [A28]
        "Can a client remove a replica if a registry keeps the membership?"
        in_sync(2, 1), CALM, &[client(&[Step::Ask(Ask::RemoveReplica(1), At::Replica(0))])];
        reached EVERY_CLIENT_IS_DONE;
        unreachable MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;

    "eligible-replica-leads" [A33]
        "Does a replica that is eligible to lead, but outside the in-sync set, count as in sync once it leads?"
        in_sync(2, 2), controlled(2).with_suspicions(2).suspected_by(&[0, 2]).repeating(), &[];
        reached A_FOLLOWER_IS_ELIGIBLE, ANOTHER_REPLICA_LEADS, ALL_IS_QUIET;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, QUIET_MEANS_WAITED_FOR;

    "eligible-replica-forgets" [A31 A33]
        "Can an eligible replica become leader after it lost unsynced data?"
        lazy(2, 2),
        controlled(2).with_unclean_crashes(1).with_suspicions(1).suspected_by(&[0]).at_most_once(),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_ELIGIBLE;
        holds REPLICAS_ARE_WELL_FORMED, WHOEVER_MAY_LEAD_IS_COMPLETE;

    "restarted-follower-acknowledges"
        "Is every write answered if an in-sync follower restarts, and registers with a new incarnation?"
        in_sync(2, 2), failures(1, 0).sparing(&[0, 2]).repeating().retrying(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;
};

const IS_HEARD: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
    holds REPLICAS_ARE_WELL_FORMED, SILENCE_IS_COUNTED_ANEW, CLIENTS_ARE_SENT_ON;
};
