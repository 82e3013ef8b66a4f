//! These scenarios cover reads at the leader, under majority replication.

use super::*;
use crate::Visibility;

pub(super) const fn reading(read: ReadRule) -> SingleLeader {
    SingleLeader { read, ..MAJORITY }
}

/// The leader relies on a promise for one tick.
pub(super) const fn lease(promise: u64) -> SingleLeader {
    reading(ReadRule::Lease { duration: 1, promise })
}

/// Clocks that differ by one tick at most, and move this often. Replicas 0 and 1 hear only
/// replica 2.
pub(super) const fn skewed(ticks: u8) -> Environment {
    suspicions(1)
        .with_repeats(1)
        .with_ticks(ticks)
        .with_skew(1)
        .cutting(&[(0, 1), (1, 0)])
        .suspected_by(&[1])
        .at_most_once()
}

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Reads";
    "leader-reads-without-asking" [A50]
        "Is a read linearizable if the leader answers without confirming that it still leads?"
        reading(ReadRule::LeaderLocal), suspicions(1).at_most_once(), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, NO_READ_IS_UNDONE, SEQUENTIAL;
        violated REFINES_THE_PROOF 2, REGULAR 12, LINEARIZABLE 12;

    "majority-confirms-reads-at-the-old-leader" [A51]
        "Is a read at a possibly deposed leader linearizable if a majority confirms it first (read index)?"
        reading(ReadRule::ReadIndex), suspicions(1).at_most_once(), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "majority-confirms-reads" [A51]
        "Is a read confirmed by a majority linearizable at any leader?"
        reading(ReadRule::ReadIndex), suspicions(1).at_most_once().alike(&[1, 2]),
        &[client(&[write("x", "1", 0)]), client(&[read_anywhere("x")])];
        claims READS_HOLD;

    "leader-leads-again" [A51]
        "Does a read confirmation from an earlier epoch count for a leader that was re-elected?"
        reading(ReadRule::ReadIndex), suspicions(2).suspected_by(&[0, 1]).at_most_once(),
        &[client(&[read("x", 0)])];
        reached A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "new-leader-reads-too-early" [A51]
        "Is a read linearizable if a new leader answers before it has committed an entry of its own epoch?"
        without(Safeguard::ReadsAfterOwnCommit, reading(ReadRule::ReadIndex)),
        suspicions(1).at_most_once(), &[client(&[write("x", "1", 0)]), client(&[read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 13;

    "confirmation-is-older-than-the-read" [A51]
        "Is a read linearizable if the leader counts a confirmation that was sent before the read arrived?"
        without(Safeguard::ReadsAwaitNextRound, reading(ReadRule::ReadIndex)),
        suspicions(1).at_most_once(),
        &[client(&[write("x", "1", 1)]), client(&[read("x", 0)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated REFINES_THE_PROOF 4, LINEARIZABLE 16;

    "later-read-awaits-the-next-confirmation" [A51]
        "Is a read linearizable if it arrives during a round of confirmations, and waits for the next one?"
        reading(ReadRule::ReadIndex), suspicions(1).at_most_once(),
        &[client(&[write("x", "1", 1)]), client(&[read("x", 0)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;
        holds REFINES_THE_PROOF;

    "lease-outlives-its-promise" [A53]
        "Is a lease read linearizable if followers honour the lease for its duration plus one clock skew?"
        lease(2), skewed(5), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 20,
            REGULAR 20;

    "promise-outlives-its-lease" [A52]
        "Is a lease read linearizable if followers honour the lease for its duration plus twice the clock skew?"
        lease(3), skewed(8), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "lease-is-not-honoured" [A53]
        "Is a lease read linearizable if followers vote despite a running lease?"
        without(Safeguard::LeaseHonoured, lease(3)), skewed(0).with_skew(0), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 15;

    "promise-outlives-a-restart" [A52]
        "Does a follower still honour a lease that it granted before its restart?"
        lease(1), skewed(2).with_crashes(1).with_skew(0).sparing(&[0, 1]), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "readers-see-what-is-appended" [A54]
        "Can a read be undone if it shows entries that no majority holds?"
        SingleLeader { visibility: Visibility::Appended, ..reading(ReadRule::LeaderLocal) },
        suspicions(1).alike(&[1, 2]), &[client(&[write("x", "1", 0)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_READ_IS_UNDONE 8;

    "readers-see-what-is-committed" [A55]
        "Is an asynchronous write durable if readers see only what a majority holds?"
        SingleLeader {
            ack: AckRule::Asynchronous,
            visibility: Visibility::Committed,
            read: ReadRule::FollowerLocal,
            ..SingleLeader::majority(5)
        },
        // Two followers make a majority with the leader, and one of them with those that elect.
        suspicions(1).with_repeats(1).cutting(&[
            (0, 2), (2, 0), (0, 4), (4, 0), (1, 2), (2, 1), (1, 3), (3, 1), (1, 4), (4, 1),
            (3, 4), (4, 3),
        ]).suspected_by(&[2]).at_most_once(),
        &[client(&[write("x", "1", 0)]), client(&[read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX, NO_READ_IS_UNDONE;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;

    "readers-see-old-entries-with-a-new-one" [A55]
        "Can a read show an entry of an earlier epoch before the new leader's own entry is committed?"
        SingleLeader { batch: 1, visibility: Visibility::Committed, ..MAJORITY },
        suspicions(3).suspected_by(&[0, 1]).at_most_once(), ONE_WRITE;
        reached ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX;

    "asynchronous-readers-see-old-entries-with-a-new-one" [A55]
        "If writes are asynchronous and reads show only committed entries, can a read show an entry of an earlier epoch too soon?"
        SingleLeader { batch: 1, ack: AckRule::Asynchronous, visibility: Visibility::Committed, ..MAJORITY },
        suspicions(3).suspected_by(&[0, 1]).at_most_once(), ONE_WRITE;
        reached ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX;

    "majority-confirms-reads-at-length" [A51] thorough
        "Is a read confirmed by a majority linearizable through two elections?"
        reading(ReadRule::ReadIndex), suspicions(2).at_most_once().alike(&[1, 2]),
        &[client(&[write("x", "1", 0)]), client(&[read_anywhere("x")])];
        claims READS_HOLD;

    "promise-outlives-its-lease-at-length" [A52] thorough
        "Is a lease read linearizable if all replicas can reach each other?"
        lease(3), skewed(8).cutting(&[]), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "follower-refuses-a-read"
        "Does a follower refuse a read that only the leader may serve?"
        MAJORITY, CALM, &[client(&[read("x", 1)])];
        reached A_READ_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, CLIENTS_ARE_SENT_ON;
};

const SEQUENTIAL: Property<SingleLeader> = Property::guarantee(Guarantee::Sequential);
const READS_HOLD: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS,
        A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, READERS_SEE_A_PREFIX, NO_READ_IS_UNDONE,
        NO_ACKNOWLEDGED_UPDATE_IS_LOST, LINEARIZABLE;
};
