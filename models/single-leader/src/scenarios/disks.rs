//! In these scenarios, a disk loses synced data: the end of its log is missing, or it was restored
//! from an older copy.

use super::*;
use crate::{Notice, Persistence, Rejoin};
use holdfast_cluster::{Crash, Stage, prepare};

/// The disk of replica 2 returns to an older copy, and replica 1 suspects the leader.
const ONE_FORGETS: Environment =
    CALM.with_older_copies(1).with_suspicions(1).sparing(&[0, 1]).at_most_once().suspected_by(&[1]);

/// The same where replica 1 is not heard by the leader, and hears it or not.
const fn apart(cut: &'static [(u8, u8)]) -> Environment {
    ONE_FORGETS.cutting(cut)
}

/// The disk of replica 2 returns to an older copy that looks whole, and the leader stays.
const LEADER_REMEMBERS: Environment =
    CALM.with_older_copies(1).sparing(&[0, 1]).unnoticed().in_order().with_repeats(1);

const fn rejoining(rejoin: Rejoin) -> SingleLeader {
    SingleLeader { rejoin, notice: Notice::AtOnce, ..MAJORITY }
}

const RECOVERING: SingleLeader = rejoining(Rejoin::InDoubt);

/// The same where followers hear later what is committed.
const RECOVERING_LATER: SingleLeader = SingleLeader { rejoin: Rejoin::InDoubt, ..MAJORITY };

const FIVE_RECOVERING: SingleLeader =
    SingleLeader { rejoin: Rejoin::InDoubt, notice: Notice::AtOnce, ..SingleLeader::majority(5) };

/// Replica 2 votes for replica 1, and the vote is delayed. Both forget that, and return.
const A_VOTE_IS_FORGOTTEN: &[Client] = &[client(&[prepare![
    Stage::Copy(1),
    Stage::Copy(2),
    Stage::Isolate(&[1, 2]),
    Stage::Delay(2, 1),
    Stage::TimeOut(1, "Suspect"),
    Stage::Crash(1, Crash::Forgetful),
    Stage::Crash(2, Crash::Forgetful),
    Stage::Reconnect,
]])];

/// Replicas 1 and 4 stand for election. The first reaches only replica 3, and the second only 0
/// and 2.
const TWO_STAND: Environment = CALM.with_suspicions(2).suspected_by(&[1, 4]).cutting(&[
    (1, 0),
    (1, 2),
    (1, 4),
    (4, 1),
    (4, 3),
]);

/// Two replicas are too few for a recovery.
const PAIR: SingleLeader = SingleLeader::majority(2);

/// Replica 1 stands for election, returns to its backup, and stands again.
const STANDS_TWICE: Environment =
    CALM.with_older_copies(1).sparing(&[0]).with_suspicions(2).suspected_by(&[1]);

/// The backup of replica 1 is from before any election.
const BEFORE_THE_ELECTION: &[Client] =
    &[client(&[prepare![Stage::Copy(1)], write("x", "1", 1)]), client(&[write("x", "2", 1)])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Disks that lose synced data";
    "disk-returns-to-an-older-copy"
        "Does an acknowledged write survive if one disk loses the end of its log, or returns to an older copy?"
        rejoining(Rejoin::Trusted), ONE_FORGETS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated ACKNOWLEDGED_UPDATES_ARE_ON_DISK 7, NO_ACKNOWLEDGED_UPDATE_IS_LOST 11,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 9;

    "disk-returns-in-doubt"
        "Does an acknowledged write survive if a replica that finds its log too short neither votes nor acknowledges until a new entry is committed without it?"
        RECOVERING, ONE_FORGETS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_REPLICA_IS_IN_DOUBT,
            A_DOUBT_ENDS;
        holds REPLICAS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_SAID, ONE_LEADER_PER_EPOCH,
            LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST, STEPS_ARE_PROVED;

    "replica-votes-in-doubt"
        "Is it safe for a replica to vote after its disk has lost part of its log?"
        without(Safeguard::NoVoteInDoubt, RECOVERING), ONE_FORGETS, ONE_WRITE;
        reached A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 11, STEPS_ARE_PROVED 5;

    "replica-in-doubt-misses-the-leader"
        "Does an acknowledged write survive if the replica whose disk has lost it suspects that the leader has failed?"
        RECOVERING, ONE_FORGETS.suspected_by(&[2]), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "replica-acknowledges-in-doubt"
        "Is it safe for a replica to acknowledge new entries after its disk has lost part of its log?"
        without(Safeguard::NoAckInDoubt, RECOVERING), ONE_FORGETS, ONE_WRITE;
        reached A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 11, STEPS_ARE_PROVED 6;

    "doubt-ends-with-any-entry"
        "Is it safe for a replica that has lost part of its log to end its recovery as soon as any entry is committed?"
        without(Safeguard::FreshEntryAwaited, RECOVERING_LATER), apart(&[(1, 0)]), WRITE_TWICE;
        reached A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 17, STEPS_ARE_PROVED 11;

    "doubt-ends-with-a-fresh-entry"
        "Do two acknowledged writes survive if a replica's recovery ends only with an entry that was appended after its return?"
        RECOVERING_LATER, apart(&[(1, 0)]), WRITE_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "reads-confirmed-without-doubt"
        "Are reads linearizable if a replica that has lost part of its log does not confirm the leader for reads?"
        RECOVERING_LATER, apart(&[(0, 1), (1, 0)]), WRITE_AND_READ;
        reached A_READ_IS_ANSWERED, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE, STEPS_ARE_PROVED;

    "reads-confirmed-in-doubt"
        "Are reads linearizable if a replica that has lost part of its log still confirms the leader for reads?"
        without(Safeguard::NoConfirmationInDoubt, RECOVERING_LATER), apart(&[(0, 1), (1, 0)]),
        WRITE_AND_READ;
        reached A_READ_IS_ANSWERED, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 17, STEPS_ARE_PROVED 6;

    "older-copy-looks-whole"
        "Does an acknowledged write survive if a disk is restored from an older copy and the replica cannot detect that?"
        RECOVERING, ONE_FORGETS.unnoticed(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 11,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 9;

    "leader-notices-an-older-copy"
        "Does a follower that was restored from an older copy without detecting it get its entries back, if the leader reports what it had acknowledged?"
        RECOVERING_LATER, LEADER_REMEMBERS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST, REPLICAS_RECOVER;

    "older-copy-is-trusted-and-stays-behind"
        "Does a follower that was restored from an older copy without detecting it get its acknowledged entries back, if disks are trusted?"
        MAJORITY, LEADER_REMEMBERS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable A_REPLICA_IS_IN_DOUBT;
        holds REPLICAS_ARE_WELL_FORMED, REPLICAS_RECOVER;

    "every-restart-is-in-doubt"
        "Does an acknowledged write survive an undetected restore from an older copy, if every restarted replica goes through recovery?"
        rejoining(Rejoin::AlwaysInDoubt), ONE_FORGETS.unnoticed(), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS, A_DOUBT_ENDS;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_ARE_COMPLETE, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
            STEPS_ARE_PROVED;

    "recovering-replica-has-a-later-epoch"
        "Does a replica recover if it has started an election that no other replica has heard of?"
        rejoining(Rejoin::AlwaysInDoubt),
        failures(1, 1).suspected_by(&[2]).sparing(&[0, 1]).in_order(), ONE_WRITE;
        reached A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST, REPLICAS_RECOVER;

    "without-bound-answers"
        "Does an epoch have one leader if a delayed vote reaches its candidate after the disks of voter and candidate have both lost that election?"
        FIVE_RECOVERING, TWO_STAND.arriving_once(), A_VOTE_IS_FORGOTTEN;
        reached ANOTHER_REPLICA_LEADS;
        holds ONE_LEADER_PER_EPOCH, STEPS_ARE_PROVED;

    "vote-names-no-election"
        "Does an epoch have one leader after the same faults, if the candidate does not compare the incarnation in that vote?"
        without(Safeguard::LostVotesUncounted, FIVE_RECOVERING), TWO_STAND.arriving_once(), A_VOTE_IS_FORGOTTEN;
        reached ANOTHER_REPLICA_LEADS;
        violated ONE_LEADER_PER_EPOCH 17;

    "vote-ends-with-its-connection"
        "Does an epoch have one leader if a candidate's restart closes the connection that carries a vote which the voter's disk has lost?"
        FIVE_RECOVERING, TWO_STAND.in_order(), A_VOTE_IS_FORGOTTEN;
        reached ANOTHER_REPLICA_LEADS;
        holds ONE_LEADER_PER_EPOCH, LEADERS_ARE_COMPLETE, STEPS_ARE_PROVED;

    "pair-leads-an-epoch-twice"
        "Does a pair converge if its leader is restored from a backup, and messages of its earlier start still arrive?"
        PAIR, STANDS_TWICE.arriving_once(), BEFORE_THE_ELECTION;
        violated REPLICAS_CONVERGE_WHEN_CALM 15;

    "pair-drops-what-a-restore-overtakes"
        "Does a pair converge if its leader is restored from a backup, and the restart closes its connections?"
        PAIR, STANDS_TWICE.in_order(), BEFORE_THE_ELECTION;
        reached ANOTHER_REPLICA_LEADS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;

    "pair-elects-two-leaders"
        "Does a pair serve if restarts erase its votes, and a vote can reach a later start of its candidate?"
        SingleLeader { persistence: Persistence::LogOnly, ..PAIR }, failures(3, 3).arriving_once(), &[];
        violated MAKES_PROGRESS 16;

    "one-in-doubt-and-one-down"
        "Are writes acknowledged while one of three replicas is recovering from a loss of data, and another is down?"
        RECOVERING_LATER, CALM.with_older_copies(1).sparing(&[0]).with_down(&[1]).repeating(), ONE_WRITE;
        reached A_REPLICA_IS_IN_DOUBT;
        unreachable A_DOUBT_ENDS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 10;
};
