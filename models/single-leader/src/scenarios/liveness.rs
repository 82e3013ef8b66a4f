//! These scenarios cover liveness: what eventually holds once faults have stopped, if every enabled
//! step is eventually taken.

use super::in_sync::{controlled, in_sync};
use super::*;
use crate::{Eviction, Truncation};

/// An asynchronous leader that compacts its log after every applied entry.
const COMPACTING: SingleLeader = SingleLeader { compact_after: Some(1), ..LED };

/// A network that loses messages for good. Every message that may be lost is repeated without end.
const fn losing(losses: u8) -> Environment {
    CALM.with_losses(losses).repeating()
}

/// The first leader has died. Faults end, and the others miss it.
const LEADER_IS_DEAD: Environment = CALM.with_down(&[0]).repeating().retrying().stabilizing(0, 2);

/// One suspicion. Replicas repeat their messages and clients retry, without end.
const FAILOVER: Environment = suspicions(1).repeating().retrying();

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Liveness";
    "purged-entries-arrive-as-a-snapshot" [A64]
        "Do replicas converge if a message is lost and its entries are compacted?"
        COMPACTING, losing(1).retrying(), ADD_TWICE;
        reached A_FOLLOWER_HAS_A_SNAPSHOT;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES, CAN_ALWAYS_RECOVER;

    "purged-entries-never-arrive" [A64]
        "Do replicas converge if entries are compacted and the leader sends no snapshots?"
        without(Safeguard::SnapshotForPurged, COMPACTING), losing(1).retrying(), ADD_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated CONVERGES 7;

    "client-asks-until-it-is-answered"
        "Is a client that retries answered eventually if a message is lost?"
        MAJORITY, losing(1).retrying(), ADD_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED, CONVERGES;

    "client-asks-once"
        "Is a client that never retries answered eventually if a message is lost?"
        MAJORITY, losing(1), ADD_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 3;
        holds CONVERGES;

    "confirmation-is-lost" [A51]
        "Is a read answered eventually if the leader's request for confirmation is lost?"
        SingleLeader::majority(2), losing(1).retrying(), &[client(&[read("x", 0), read("x", 0)])];
        reached A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "read-waits-for-a-new-leader" [A51]
        "Is a read answered eventually if it arrives before a new leader knows its commit index?"
        ONE_FOLLOWER, FAILOVER, &[client(&[read_anywhere("x")])];
        reached ANOTHER_REPLICA_LEADS, A_READ_WAITS;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "read-comes-during-a-confirmation" [A51]
        "Is a read answered eventually if it arrives while another read is being confirmed?"
        SingleLeader::majority(2), losing(0).retrying().with_clients_alike(),
        &[client(&[read("x", 0)]), client(&[read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "leader-restarts-alone" [A02]
        "Is a client answered eventually by a restarted leader that no follower can reach?"
        LED, failures(1, 0).with_down(&[1]).repeating().retrying(), OWN_WRITE;
        reached A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED, LINEARIZABLE;

    "leader-refuses-what-is-new" [D08]
        "Is a retried write answered eventually by a leader that refuses new writes?"
        SingleLeader { lag_limit: Some(1), ..LED }, losing(1).with_down(&[1]).retrying(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, DUPLICATES_HEAR_THE_SAME, EVERY_REQUEST_IS_ANSWERED;

    "deaf-leader-is-asked-again" [A68]
        "Is a client answered eventually by a leader whose messages arrive but which receives none?"
        MAJORITY, losing(0).retrying().cutting(&[(1, 0), (2, 0)]), ONE_WRITE;
        reached AN_UPDATE_IS_APPENDED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 4;

    "removed-replica-is-not-waited-for" [A60]
        "Are writes acknowledged eventually if a removed replica still answers?"
        SingleLeader { eviction: Eviction::Deposed, ..of_three(ALL) }, losing(0).retrying(),
        &[
            client(&[write("x", "1", 0)]),
            client(&[Step::Ask(Ask::RemoveReplica(2), At::Replica(0))]),
        ];
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "old-leader-comes-round" [A47]
        "Can a cluster always recover from a failover that leaves two diverging logs?"
        ONE_FOLLOWER, FAILOVER, WRITE_ANYWHERE;
        reached A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES, CAN_ALWAYS_RECOVER;

    "old-leader-never-comes-round" [A20]
        "Can a cluster always recover if a deposed leader keeps its conflicting entries?"
        SingleLeader { truncation: Truncation::Never, ..ONE_FOLLOWER }, FAILOVER, WRITE_ANYWHERE;
        reached A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated CONVERGES 10, CAN_ALWAYS_RECOVER 6;

    "replaced-leader-is-waited-for-again" [A24]
        "Does a leader wait for the deposed leader's acknowledgements again once that replica has caught up?"
        SingleLeader { eviction: Eviction::Deposed, ..ALL }, FAILOVER, WRITE_ANYWHERE;
        claims IS_WAITED_FOR_AGAIN;

    "silent-follower-is-waited-for-again" [A27]
        "Does a leader wait for a dropped follower's acknowledgements again once that follower has caught up?"
        SingleLeader { eviction: Eviction::Local, ..ALL }, FAILOVER, WRITE_ANYWHERE;
        claims IS_WAITED_FOR_AGAIN;

    "replaced-leader-is-ignored" [A45]
        "Do logs converge if a deposed leader's messages arrive again and again?"
        MAJORITY, suspicions(1).suspected_by(&[1]).repeating(), ONE_WRITE;
        reached A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "replaced-leader-is-believed" [A45]
        "Do logs converge if followers ignore the epoch of messages?"
        without(Safeguard::StaleEpochsRejected, MAJORITY),
        suspicions(1).suspected_by(&[1]).repeating(), ONE_WRITE;
        reached A_DEPOSED_LEADER_FOLLOWS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated CONVERGES 15;

    "appointed-leader-leads" [A28]
        "Can a cluster always recover if a message that announces an appointed leader is lost?"
        in_sync(2, 1), controlled(2).with_losses(1).with_suspicions(1).repeating().retrying(),
        WRITE_ANYWHERE;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED, CONVERGES, CAN_ALWAYS_RECOVER;

    "candidate-cannot-win" [A67]
        "Can a cluster always recover after a candidate that cannot win has deposed the leader, without another \
                       timeout?"
        SingleLeader::majority(2), suspicions(1).suspected_by(&[1]).repeating().retrying(),
        WRITE_ANYWHERE;
        reached A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 8;
        holds CONVERGES;
        violated CAN_ALWAYS_RECOVER 3;

    "timeouts-exceed-an-election"
        "Is a client answered eventually after the leader has died, if timeouts are longer than an election takes?"
        MAJORITY, LEADER_IS_DEAD, WRITE_ANYWHERE;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "timeouts-interrupt-elections"
        "Is a client answered eventually after the leader has died, if timeouts are shorter than an election takes?"
        MAJORITY, LEADER_IS_DEAD.hasty(), WRITE_ANYWHERE;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 8;
};

const IS_WAITED_FOR_AGAIN: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached A_FOLLOWER_IS_EVICTED, ALL_IS_QUIET;
    holds REPLICAS_ARE_WELL_FORMED, QUIET_MEANS_WAITED_FOR, EVERY_REQUEST_IS_ANSWERED, CONVERGES;
};
