//! These scenarios cover joint consensus, in which two members change at the same time.

use super::growth::{NEW_ONES_ANSWER, TWO_JOIN};
use super::membership::{MEMBERSHIP_HOLDS, ZERO_REACHES_ONE, add_replica, remove};
use super::*;
use crate::Changing;

const fn jointly(protocol: SingleLeader) -> SingleLeader {
    SingleLeader { changing: Changing::Jointly, ..protocol }
}

const THREE: SingleLeader = jointly(MAJORITY);

/// Three members, and two replicas that join them.
const FIVE: SingleLeader =
    jointly(SingleLeader { members: MEMBERS_3, ..SingleLeader::majority(5) });

const fn once_committed(protocol: SingleLeader) -> SingleLeader {
    SingleLeader { changing: Changing::JointlyOnceCommitted, ..protocol }
}

/// Three of four replicas are members.
const GROWS: SingleLeader =
    jointly(SingleLeader { members: MEMBERS_3, batch: 1, ..SingleLeader::majority(4) });

/// Replicas 0 and 2 reach each other through 1 alone, which restarts.
const ONE_BETWEEN_RESTARTS: Environment = ONE_BETWEEN.with_crashes(1).sparing(&[0, 2]);

/// The leader does not reach replica 2, and replica 1 may restart: then it misses what is on its
/// way. The client does not wait for answers.
const ONE_MISSES_ENTRIES: Environment =
    CALM.in_order().with_crashes(1).with_give_ups(2).sparing(&[0, 2, 3]).cutting(&[(0, 2), (2, 0)]);

/// The leader does not reach replica 2.
const TWO_HEARS_NOTHING: Environment = CALM.cutting(&[(0, 2), (2, 0)]);

/// Two operators who do not wait for each other, and a writer.
const TWO_LEAVE: &[Client] =
    &[client(&[remove(1, 0)]), client(&[remove(2, 0)]), client(&[write("x", "1", 0)])];

const ONE_JOINS: &[Client] =
    &[client(&[add_replica(3, 0), write("x", "1", 0), write("x", "2", 0)])];

const ONE_LEAVES: &[Client] = &[client(&[remove(3, 0)])];

const ELECTS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached AN_UPDATE_IS_APPENDED;
    holds REPLICAS_ARE_WELL_FORMED, LEADERS_CAN_BE_REPLACED;
};

/// The second operator writes once both have left.
const TWO_LEAVE_BEFORE_A_WRITE: &[Client] =
    &[client(&[remove(1, 0)]), client(&[remove(2, 0), write("x", "1", 0)])];

/// A member leaves by the first leader, and returns by the next one.
const ONE_LEAVES_AND_RETURNS: &[Client] = &[client(&[remove(2, 0)]), client(&[add_replica(2, 1)])];

const CHANGES_HOLD: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS, A_LATER_LEADER_ACKNOWLEDGES;
    holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH, LOGS_MATCH,
        LEADERS_ARE_COMPLETE, ACKNOWLEDGED_LOGS_AGREE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
};

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Joint consensus";
    "two-leave-jointly"
        "Does an acknowledged write survive if two members leave at the same time by joint consensus?"
        THREE, ONE_BETWEEN, TWO_LEAVE;
        claims CHANGES_HOLD;

    "outgoing-members-go-at-once"
        "Does an acknowledged write survive if a joint change ends before it is committed?"
        without(Safeguard::JointUntilCommitted, THREE), ONE_BETWEEN, TWO_LEAVE;
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 2, NO_ACKNOWLEDGED_UPDATE_IS_LOST 10;

    "outgoing-members-decide-alone"
        "Does an acknowledged write survive if only a majority of the outgoing members counts during a joint change?"
        without(Safeguard::IncomingMembersCount, THREE), ONE_BETWEEN, TWO_LEAVE;
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 4, NO_ACKNOWLEDGED_UPDATE_IS_LOST 13;

    "old-and-new-members-are-counted-together"
        "Does the next leader have every committed entry if a joint change needs only one majority of the old and new members combined?"
        without(Safeguard::MajoritiesCountedApart, FIVE), NEW_ONES_ANSWER, TWO_JOIN;
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 12, LEADERS_ARE_COMPLETE 15;

    "two-join-jointly"
        "Can two replicas that join by joint consensus outvote the old members?"
        FIVE, NEW_ONES_ANSWER, TWO_JOIN;
        reached AN_UPDATE_IS_APPENDED, ANOTHER_REPLICA_LEADS;
        unreachable MEMBERS_CHANGE;
        holds STEPS_ARE_PROVED, REPLICAS_ARE_WELL_FORMED, LEADERS_ARE_COMPLETE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "new-leader-changes-members-jointly"
        "Does the next leader have every committed entry if a new leader begins a joint change before it has committed anything?"
        jointly(SingleLeader::majority(4)),
        suspicions(2).suspected_by(&[0, 2]).cutting(ZERO_REACHES_ONE).at_most_once(),
        &[client(&[remove(3, 0)]), client(&[remove(0, 2)])];
        claims CHANGES_HOLD;

    "new-leader-adds-to-a-joint-change"
        "Does the theorem about joint consensus allow a new leader to extend a membership change that an earlier leader began?"
        without(Safeguard::ChangesAfterOwnCommit, THREE), ONE_SUSPECTS, ONE_LEAVES_AND_RETURNS;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated STEPS_ARE_PROVED 8;

    "new-leader-waits-for-a-joint-change"
        "Does a new leader refuse to change members until a change of an earlier leader has ended?"
        THREE, ONE_SUSPECTS, ONE_LEAVES_AND_RETURNS;
        claims CHANGES_HOLD;

    "change-counts-once-committed"
        "Does an acknowledged write survive if a replica applies a joint change only once it knows that the change is committed?"
        once_committed(THREE), ONE_BETWEEN_RESTARTS, TWO_LEAVE_BEFORE_A_WRITE;
        claims MEMBERSHIP_HOLDS;

    "restart-forgets-that-a-change-counts"
        "Does an acknowledged write survive if a restarted replica uses the old members until it learns that the change is committed?"
        without(Safeguard::EndProvesCommit, once_committed(THREE)), ONE_BETWEEN_RESTARTS,
        TWO_LEAVE_BEFORE_A_WRITE;
        reached MEMBERS_CHANGE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 18;

    "leader-dies-before-a-change-counts"
        "Can a new leader be elected if the old one dies during a joint change that takes effect only once it is committed?"
        once_committed(GROWS), ONE_MISSES_ENTRIES, ONE_JOINS;
        reached AN_UPDATE_IS_APPENDED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_CAN_BE_REPLACED 20;

    "leader-dies-during-a-joint-change"
        "Can a new leader be elected if the old one dies during a joint change that takes effect as soon as it is in the log?"
        GROWS, ONE_MISSES_ENTRIES, ONE_JOINS;
        claims ELECTS;

    "leaving-member-does-not-stand"
        "Can a new leader be elected if the old one dies, and the longest log is at a leaving member that may not start an election?"
        without(Safeguard::LeavingMembersStand, jointly(SingleLeader::majority(4))),
        TWO_HEARS_NOTHING, ONE_LEAVES;
        reached AN_UPDATE_IS_APPENDED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_CAN_BE_REPLACED 3;

    "leaving-member-stands"
        "Can a new leader be elected if the old one dies, and the longest log is at a leaving member?"
        jointly(SingleLeader::majority(4)), TWO_HEARS_NOTHING, ONE_LEAVES;
        claims ELECTS;

    "leaving-member-learns-first-that-it-has-left"
        "Can a new leader be elected if the old one dies after only a leaving member has learned that a joint change has ended?"
        jointly(SingleLeader::majority(4)), CALM.at_most_once(), ONE_LEAVES;
        reached MEMBERS_CHANGE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LEADERS_CAN_BE_REPLACED 9;
};
