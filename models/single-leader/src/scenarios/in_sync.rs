//! These scenarios have an in-sync set, as in Kafka. The leader waits for every replica in the set,
//! and a controller records the set and appoints leaders from it.

use super::*;
use crate::{Eviction, Persistence};

/// Every replica in sync acknowledges; the registry records which ones are, and which one leads.
pub(super) const fn in_sync(replicas: u8, at_least: u8) -> SingleLeader {
    SingleLeader {
        ack: AckRule::InSync { at_least },
        election: Election::Appointed { unclean: false },
        eviction: Eviction::Registered,
        read: ReadRule::LeaderLocal,
        ..SingleLeader::majority(replicas)
    }
}

/// As above, on disks that are synced later.
pub(super) const fn lazy(replicas: u8, at_least: u8) -> SingleLeader {
    SingleLeader { persistence: Persistence::Lazy, ..in_sync(replicas, at_least) }
}

/// A controller that never fails, beside replicas that do.
pub(super) const fn controlled(replicas: u8) -> Environment {
    CALM.sparing(&[replicas])
}

/// The leader evicts a follower, and restarts. Links keep their order, which leaves less to
/// explore.
const REJOINING: Environment = failures(1, 1).suspected_by(&[0]).in_order().sparing(&[1, 2, 3]);

/// The leader of three suspects its followers, twice.
const TWO_EVICTIONS: Environment =
    controlled(3).with_suspicions(2).suspected_by(&[0]).at_most_once().alike(&[1, 2]);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "In-sync set";
    "leader-is-appointed-from-the-in-sync-set" [A28]
        "Does an acknowledged write survive if followers leave the in-sync set only through the registry?"
        in_sync(2, 1), controlled(2).with_crashes(1).with_suspicions(2), ONE_WRITE;
        claims IN_SYNC_HOLDS;

    "follower-is-dropped-without-the-registry" [A27 A28]
        "Does an acknowledged write survive if the leader removes followers from the in-sync set on its own?"
        SingleLeader { eviction: Eviction::Local, ..in_sync(2, 1) },
        controlled(2).with_suspicions(2), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 1, LEADERS_WAIT_FOR_THE_REGISTERED 1,
            WHOEVER_MAY_LEAD_IS_COMPLETE 4, NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;

    "proposals-are-fenced" [A28]
        "Can a deposed leader still change the in-sync set?"
        in_sync(2, 1), controlled(2).with_suspicions(2).at_most_once(),
        &[client(&[write("x", "1", 1)])];
        claims IN_SYNC_HOLDS;

    "proposals-are-not-fenced" [A28]
        "Does every possible next leader have all acknowledged writes if the registry accepts in-sync sets from a deposed leader?"
        without(Safeguard::ProposalsFenced, in_sync(2, 1)),
        controlled(2).with_suspicions(2).at_most_once(), &[client(&[write("x", "1", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 3, LEADERS_WAIT_FOR_THE_REGISTERED 4,
            WHOEVER_MAY_LEAD_IS_COMPLETE 7;

    "anybody-may-be-appointed" [A29]
        "Does an acknowledged write survive an unclean leader election?"
        SingleLeader { election: Election::Appointed { unclean: true }, ..in_sync(2, 1) },
        controlled(2).with_suspicions(2), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_EVICTED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 2, NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;

    "registration-arrives-twice" [A31]
        "Does the registry count a restart once if its registration arrives twice?"
        in_sync(2, 1), controlled(2).with_crashes(1).with_repeats(1).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, VERSIONS_DIFFER;

    "last-replica-loses-its-log" [A30]
        "Does an acknowledged write survive if the last in-sync replica loses unsynced data and keeps leading?"
        without(Safeguard::UncleanLeavesInSync, lazy(2, 2)),
        controlled(2).with_unclean_crashes(1).with_suspicions(1).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_EVICTED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 9;

    "unclean-restart-leaves-the-in-sync-set" [A31]
        "Is it safe to acknowledge writes without syncing the disk if two in-sync replicas have them?"
        lazy(2, 2), controlled(2).with_unclean_crashes(1).with_suspicions(1).at_most_once(),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_WAIT_FOR_THE_REGISTERED,
            SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "acknowledgement-from-before-a-restart" [A31]
        "Does an acknowledged write survive if an acknowledgement from before a follower's restart still counts?"
        without(Safeguard::StaleAcksRejected, lazy(2, 2)),
        controlled(2).with_unclean_crashes(1).with_suspicions(1).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 13;

    "two-unclean-restarts" [A32]
        "Does an acknowledged write survive if both in-sync replicas lose unsynced data?"
        lazy(2, 2), controlled(2).with_unclean_crashes(2).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 7;

    "eligible-while-nothing-is-acknowledged" [A33]
        "Can a replica become leader if it left the in-sync set when that set was too small to acknowledge writes?"
        in_sync(3, 2), TWO_EVICTIONS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED, A_FOLLOWER_IS_EVICTED,
            A_FOLLOWER_IS_ELIGIBLE;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, LEADERS_WAIT_FOR_THE_REGISTERED,
            WHOEVER_MAY_LEAD_IS_COMPLETE;

    "eligible-for-too-long" [A33]
        "Does every possible next leader have all acknowledged writes if a replica stays eligible after writes can be acknowledged without it?"
        without(Safeguard::EligibleCleared, in_sync(3, 2)), TWO_EVICTIONS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 12, WHOEVER_MAY_LEAD_IS_COMPLETE 13;

    "everybody-is-eligible" [A33]
        "Can any replica become leader if several left the in-sync set while no write could be acknowledged?"
        in_sync(3, 3), TWO_EVICTIONS, &[];
        reached EVERY_FOLLOWER_IS_ELIGIBLE;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, WHOEVER_MAY_LEAD_IS_COMPLETE;

    "follower-joins-when-it-has-caught-up" [A63]
        "Does a follower have all acknowledged writes when the leader returns it to the in-sync set?"
        SingleLeader { batch: 1, ..in_sync(3, 1) }, REJOINING.alike(&[1, 2]), WRITE_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_EVICTED;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, LEADERS_WAIT_FOR_THE_REGISTERED,
            WHOEVER_MAY_LEAD_IS_COMPLETE;

    "follower-joins-before-it-has-caught-up" [A63]
        "Does every possible next leader have all acknowledged writes if followers rejoin the in-sync set on reaching the current leader's commit index?"
        SingleLeader { batch: 1, ..without(Safeguard::CaughtUpBeforeInSync, in_sync(3, 1)) },
        REJOINING.alike(&[1, 2]), WRITE_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 13, WHOEVER_MAY_LEAD_IS_COMPLETE 24;

    "in-sync-set-at-length" [A28] thorough
        "Does a write survive a crash and three appointments or evictions with two replicas?"
        in_sync(2, 1), controlled(2).with_crashes(1).with_suspicions(3).at_most_once(), ONE_WRITE;
        claims IN_SYNC_HOLDS;

    "unclean-restart-at-length" [A31] thorough
        "Is it safe to acknowledge writes without syncing the disk if two of three in-sync replicas have them?"
        lazy(3, 2),
        controlled(3).with_unclean_crashes(1).with_suspicions(1).at_most_once().alike(&[1, 2]),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_WAIT_FOR_THE_REGISTERED,
            SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};

const IN_SYNC_HOLDS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, A_FOLLOWER_IS_EVICTED, ANOTHER_REPLICA_LEADS,
        A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH,
        LEADERS_ARE_COMPLETE, LEADERS_WAIT_FOR_THE_REGISTERED, WHOEVER_MAY_LEAD_IS_COMPLETE,
        NO_ACKNOWLEDGED_UPDATE_IS_LOST, STEPS_ARE_PROVED;
};
