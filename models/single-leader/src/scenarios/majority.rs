//! These scenarios cover majority replication, as in Raft: a majority commits entries and elects
//! the leader.

use super::*;
use crate::Persistence;

const fn persisting(persistence: Persistence) -> SingleLeader {
    SingleLeader { persistence, ..MAJORITY }
}

/// A machine crashes, and a replica suspects the leader.
const A_MACHINE_CRASHES: Environment =
    CALM.with_unclean_crashes(1).with_suspicions(1).at_most_once().alike(&[1, 2]);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Majority";
    "majority-elects" [A34 A60]
        "Does an acknowledged write survive a crash, a restart and an election under majority replication?"
        MAJORITY, failures(1, 1).alike(&[1, 2]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "majority-elects-between-two-updates" [A34 A60]
        "Do two acknowledged writes survive an election between them?"
        MAJORITY, suspicions(1).at_most_once().alike(&[1, 2]), TWO_WRITES;
        claims MAJORITY_HOLDS;

    "majority-elects-twice" [A34 A60]
        "Does an acknowledged write survive two overlapping elections?"
        MAJORITY, suspicions(2).at_most_once().alike(&[1, 2]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "candidate-stands-again" [A34]
        "Can one epoch have two leaders among five replicas if a candidate starts another election while old votes are in flight?"
        SingleLeader::majority(5),
        // Each candidate reaches only the voters that it needs.
        suspicions(3).suspected_by(&[1, 3]).at_most_once().cutting(&[
            (0, 1), (1, 0), (0, 2), (2, 0), (0, 4), (4, 0), (1, 4), (4, 1), (2, 3), (3, 2),
            (2, 4), (4, 2),
        ]), &[];
        reached ANOTHER_REPLICA_LEADS, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, STEPS_ARE_PROVED;

    "majority-elects-anybody" [A35]
        "Does an acknowledged write survive if voters ignore the candidate's log?"
        without(Safeguard::BehindLogsRefused, MAJORITY), suspicions(1).alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated STEPS_ARE_PROVED 4, LEADERS_ARE_COMPLETE 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;

    "longest-log-wins" [A36]
        "Is it safe for voters to compare only the lengths of logs, and ignore epochs?"
        without(Safeguard::EpochsComparedFirst, MAJORITY),
        suspicions(2).suspected_by(&[0, 2]).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 8, VOTERS_COMPARE_LOGS 5;
        holds ONE_LEADER_PER_EPOCH;
        violated LEADERS_ARE_COMPLETE 11;

    "old-entries-count" [A37]
        "Can a leader commit an entry of an earlier epoch by counting replicas (Raft, Figure 8)?"
        SingleLeader { batch: 1, ..without(Safeguard::OwnEpochCommits, MAJORITY) },
        suspicions(3).suspected_by(&[0, 1]).at_most_once(), ONE_WRITE;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated STEPS_ARE_PROVED 10, LEADERS_ARE_COMPLETE 17;

    "old-entry-is-acknowledged-and-lost"
        "Can a client lose its write if a leader commits it in a later epoch by counting replicas?"
        SingleLeader { batch: 1, ..without(Safeguard::OwnEpochCommits, MAJORITY) },
        suspicions(3).suspected_by(&[0, 1]).at_most_once().with_retries(1), ONE_WRITE;
        reached ANOTHER_REPLICA_LEADS;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 20, NO_ACKNOWLEDGED_WRITE_IS_LOST 19;

    "old-entries-wait-for-a-new-one" [A38]
        "Is the log safe if a leader commits entries of earlier epochs only together with an entry of its own epoch?"
        SingleLeader { batch: 1, ..MAJORITY }, suspicions(3).suspected_by(&[0, 1]).at_most_once(),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, STEPS_ARE_PROVED, LOGS_MATCH,
            LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        holds REFINES_THE_PROOF;

    "votes-are-forgotten" [A39]
        "Can one epoch have two leaders if a replica loses its vote in a crash?"
        persisting(Persistence::LogOnly), failures(1, 2).alike(&[1, 2]), &[];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 1, DISKS_HOLD_WHAT_WAS_SAID 1, EPOCHS_NEVER_DECREASE 2,
            ONE_LEADER_PER_EPOCH 8;

    "two-votes-in-an-epoch" [A39]
        "Can one epoch have two leaders if a replica votes for every candidate?"
        without(Safeguard::OneVoteAnEpoch, MAJORITY), suspicions(2).alike(&[1, 2]), &[];
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 4, ONE_LEADER_PER_EPOCH 6;

    "old-leader-is-obeyed" [A40]
        "Does an acknowledged write survive if followers accept entries from a deposed leader?"
        without(Safeguard::StaleEpochsRejected, MAJORITY), suspicions(1).alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 5, LEADERS_ARE_COMPLETE 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 8;

    "majority-on-lazy-disks" [A41]
        "Is it safe to acknowledge writes without syncing the disk if a majority has them?"
        persisting(Persistence::Lazy), A_MACHINE_CRASHES, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated DISKS_HOLD_WHAT_WAS_SAID 1, NO_ACKNOWLEDGED_UPDATE_IS_LOST 10,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 6;

    "leader-syncs-while-sending" [A41]
        "Does an acknowledged write survive if the leader sends entries before they are on its own disk?"
        persisting(Persistence::WhileSending), A_MACHINE_CRASHES, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LEADER_FORGETS_WHAT_IT_SENT;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH, LOGS_MATCH,
            LEADERS_ARE_COMPLETE, ACKNOWLEDGED_UPDATES_ARE_ON_DISK, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "leader-leads-again-after-sending" [A41]
        "Is it safe for a leader to send entries before it has synced them, if it resumes leading the same epoch after a power failure?"
        SingleLeader { election: Election::Never, ..persisting(Persistence::WhileSending) },
        CALM.with_unclean_crashes(1).at_most_once().alike(&[1, 2]), TWO_WRITES;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LEADER_FORGETS_WHAT_IT_SENT;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LOGS_MATCH 7;

    "leader-awaits-its-own-disk" [A41]
        "Does an acknowledged write survive if the leader counts itself, like a follower, only once its own disk has the entry?"
        persisting(Persistence::InParallel), A_MACHINE_CRASHES, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LEADER_FORGETS_WHAT_IT_SENT,
            FOLLOWERS_ACKNOWLEDGE_BEFORE_THE_LEADER;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH, LOGS_MATCH,
            LEADERS_ARE_COMPLETE, ACKNOWLEDGED_UPDATES_ARE_ON_DISK, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "own-disk-completes-the-majority"
        "Is a write acknowledged while one follower is down, if the leader waits for its own disk?"
        persisting(Persistence::InParallel), CALM.with_down(&[2]).at_most_once(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK;

    "only-replica-leads-again"
        "Does a cluster of one answer reads after a restart, if its leader waits for its own disk?"
        SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(1) },
        failures(1, 0).stabilizing(0, 1).retrying(), &[client(&[read("x", 0)])];
        reached A_READ_IS_ANSWERED;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "leader-answers-before-its-disk" [A41]
        "Does an acknowledged write survive if the leader counts itself before the entry is on its disk?"
        without(Safeguard::OwnDiskAwaited, persisting(Persistence::InParallel)), A_MACHINE_CRASHES,
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;
        violated REFINES_THE_PROOF 4,
            ACKNOWLEDGED_UPDATES_ARE_ON_DISK 5, NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "leader-writes-during-a-sync" [A41]
        "Does an acknowledged write survive a power failure if it reached the leader while its disk was syncing an earlier write?"
        persisting(Persistence::InParallel),
        CALM.with_unclean_crashes(1).with_suspicions(1).sparing(&[1, 2]).suspected_by(&[2]).at_most_once(),
        &[client(&[write("x", "1", 0)]), client(&[write("y", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LEADER_FORGETS_WHAT_IT_SENT;
        holds NO_ACKNOWLEDGED_UPDATE_IS_LOST, ACKNOWLEDGED_UPDATES_ARE_ON_DISK;

    "leader-restarts-before-its-disk" [A41]
        "Does an acknowledged write survive a restart and a power failure of a leader whose disk had not synced it?"
        persisting(Persistence::InParallel), A_MACHINE_CRASHES.with_crashes(1), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_LEADER_FORGETS_WHAT_IT_SENT;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LOGS_MATCH, LEADERS_ARE_COMPLETE,
            ACKNOWLEDGED_UPDATES_ARE_ON_DISK, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "disk-is-replaced" [A42]
        "Does an acknowledged write survive if a replica returns with an empty disk under its old id?"
        MAJORITY,
        CALM.with_amnesias(1).with_suspicions(1).sparing(&[0]).at_most_once().alike(&[1, 2]),
        ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EPOCHS_NEVER_DECREASE 1, ACKNOWLEDGED_UPDATES_ARE_ON_DISK 6,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "nothing-is-kept" [A42]
        "Does an acknowledged write survive if replicas restart without any state?"
        persisting(Persistence::Nothing), failures(1, 1).suspected_by(&[1]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EPOCHS_NEVER_DECREASE 1, NO_ACKNOWLEDGED_UPDATE_IS_LOST 7;

    "log-is-forgotten" [A42]
        "Does an acknowledged write survive if replicas persist their epoch and vote but not their log?"
        persisting(Persistence::EpochOnly), failures(1, 1).at_most_once().alike(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, EPOCHS_NEVER_DECREASE, ONE_LEADER_PER_EPOCH;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "epochs-votes-and-leases-fence"
        "Does each replica ignore earlier epochs, vote once in an epoch, and honour the lease that it has granted?"
        reads::lease(1), suspicions(1).with_ticks(1).at_most_once(), &[];
        reached A_REPLICA_STANDS, A_LATER_LEADER_ACKNOWLEDGES;
        holds EARLIER_EPOCHS_ARE_IGNORED, REPLICAS_VOTE_ONCE, PROMISED_LEASES_ARE_HONOURED;
};

pub(super) const MAJORITY_HOLDS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, TWO_REPLICAS_LEAD_AT_ONCE,
        A_DEPOSED_LEADER_FOLLOWS, A_LATER_LEADER_ACKNOWLEDGES;
    holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH,
        EPOCHS_NEVER_DECREASE, STEPS_ARE_PROVED, LOGS_MATCH, FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
        ACKNOWLEDGED_LOGS_AGREE, ACKNOWLEDGED_POSITIONS_NEVER_DECREASE, LEADERS_ARE_COMPLETE,
        READERS_SEE_A_PREFIX, REQUESTS_ARE_APPENDED_ONCE, ACKNOWLEDGED_UPDATES_ARE_ON_DISK,
        NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};
