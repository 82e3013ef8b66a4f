//! These scenarios cover asynchronous replication, in which the leader waits for no follower.

use super::membership::remove;
use super::*;
use crate::Persistence;

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Asynchronous";
    "asynchronous-failover" [A01]
        "Does an acknowledged write survive a failover under asynchronous replication?"
        ASYNCHRONOUS, suspicions(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;

    "asynchronous-split-brain" [A59]
        "Can two leaders acknowledge different updates at the same position?"
        ASYNCHRONOUS, suspicions(1),
        &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated LEADERS_ARE_COMPLETE 3, ACKNOWLEDGED_POSITIONS_NEVER_DECREASE 4,
            ACKNOWLEDGED_LOGS_AGREE 3;

    "asynchronous-leader-restarts" [A02]
        "Does an acknowledged write survive a restart of the asynchronous leader, without a failover?"
        LED, failures(2, 0), OWN_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds NO_ACKNOWLEDGED_UPDATE_IS_LOST, DISKS_HOLD_WHAT_WAS_SAID,
            ACKNOWLEDGED_UPDATES_ARE_ON_DISK, REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "asynchronous-lazy-disk" [A03]
        "Does an acknowledged write survive a power failure of the leader if its disk is synced later?"
        SingleLeader { persistence: Persistence::Lazy, ..LED }, CALM.with_unclean_crashes(1),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_ON_DISK 3, NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;

    "follower-reads" [A04 A06]
        "What does a client see that writes at the leader and always reads at one follower?"
        FOLLOWER_READS, CALM,
        &[client(&[write("x", "1", 0), read("x", 1), read("x", 1)]), client(&[write("x", "2", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX, MONOTONIC_READS;
        violated READ_YOUR_WRITES 6;

    "reads-hop-between-replicas" [A05]
        "What does a client see that sends each read to a different replica?"
        FOLLOWER_READS, CALM,
        &[client(&[write("x", "1", 0)]), client(&[read_anywhere("x"), read_anywhere("x")])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated MONOTONIC_READS 8;

    "reads-carry-a-token" [A07]
        "Are a session's reads monotonic if they carry a token, and replicas that are behind the token refuse them?"
        TOKEN_READS, CALM,
        &[
            client_with_token(&[write("x", "1", 0), read_anywhere("x"), read_anywhere("x")]),
            client(&[write("x", "2", 0)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, READ_YOUR_WRITES, MONOTONIC_READS;

    "reading-session-carries-a-token" [A07]
        "Does a session token keep reads monotonic for a session that never writes?"
        TOKEN_READS, CALM,
        &[
            client(&[write("x", "1", 0)]),
            client_with_token(&[read_anywhere("x"), read_anywhere("x")]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, MONOTONIC_READS;

    "token-across-a-failover" [A07]
        "Does a session token help when a failover loses the writes that the token refers to?"
        SingleLeader { read: ReadRule::FollowerWithToken, ..ASYNCHRONOUS }, suspicions(1),
        &[client_with_token(&[write("x", "1", 0), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated READ_YOUR_WRITES 7;

    "updates-arrive-out-of-order" [A08]
        "Can a follower show a later update without an earlier one?"
        FOLLOWER_READS, CALM,
        &[client(&[add("n", 1, 0), add("n", 10, 0)]), client(&[read("n", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, LOGS_MATCH, READERS_SEE_A_PREFIX, CONSISTENT_PREFIX;

    "updates-are-applied-as-they-arrive" [A08]
        "Can a follower show a later write without an earlier one if it does not check the previous entry?"
        without(Safeguard::PrefixChecked, FOLLOWER_READS), CALM,
        &[client(&[add("n", 1, 0), add("n", 10, 0)]), client(&[read("n", 1)])];
        reached EVERY_CLIENT_IS_DONE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LOGS_MATCH 6, CONSISTENT_PREFIX 9;

    "fenced-leader-overwrites-two-removals"
        "Does a deposed leader follow a replica that it had removed, if a restored disk has let that one win an election without the removal?"
        SingleLeader { election: Election::Fenced, compact_after: Some(1), ..of_three(ASYNCHRONOUS) },
        suspicions(1).suspected_by(&[1]).in_order().with_older_copies(1).sparing(&[0, 1]),
        &[client(&[write("x", "1", 0), remove(1, 0), remove(0, 0)])];
        reached ANOTHER_REPLICA_LEADS, MEMBERS_CHANGE;
        holds REPLICAS_CONVERGE_WHEN_CALM;
};
