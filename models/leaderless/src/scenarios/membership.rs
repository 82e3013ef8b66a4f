//! Scenarios in which an operator adds or removes replicas.

use super::*;
use crate::Membership;
use holdfast_cluster::Verdict;

/// One writer, reads that repair nothing, and majorities; `homes` is the number of homes at first.
pub(super) const fn changing(homes: u8, replicas: u8) -> Leaderless {
    let quorum = homes / 2 + 1;
    let membership = Membership::OneByOne;
    Leaderless { replicas, membership, ..quorums(quorum, quorum, homes) }
}

pub(super) const fn add_home(added: u8) -> Step {
    Step::Ask(Ask::AddReplica(added), At::Replica(0))
}

const fn remove_home(removed: u8) -> Step {
    Step::Ask(Ask::RemoveReplica(removed), At::Replica(0))
}

/// Homes join one after the other, while one client writes and another reads.
const TWO_JOIN: &[Client] =
    &[client(&[add_home(1), add_home(2)]), client(&[write("x", "1", 0)]), client(&[read("x", 2)])];

/// The same, where the writer reads afterwards, at a replica that is never a home.
const TWO_JOIN_AND_MISS: &[Client] =
    &[client(&[add_home(1), add_home(2)]), client(&[write("x", "1", 1), read("x", 3)])];

/// Homes join one after the other once the write is done; the reader knows of the write.
const WRITE_THEN_TWO_JOIN: &[Client] = &[
    client(&[write("x", "1", 0), Step::Tell(1), add_home(1), add_home(2)]),
    client(&[Step::HearFrom(0), read("x", 2)]),
];

/// The same with two registers, of which the second is read.
const WRITE_BOTH_THEN_TWO_JOIN: &[Client] = &[
    client(&[write("x", "1", 0), write("y", "1", 0), Step::Tell(1), add_home(1), add_home(2)]),
    client(&[Step::HearFrom(0), read("y", 2)]),
];

/// Once the write is done, two operators do not wait for each other.
const WRITE_THEN_TWO_JOIN_AT_ONCE: &[Client] = &[
    client(&[write("x", "1", 0), Step::Tell(1), Step::Tell(2), add_home(1)]),
    client(&[Step::HearFrom(0), add_home(2)]),
    client(&[Step::HearFrom(0), read("x", 2)]),
];

/// The same with homes 3 and 4, and a reader at the last.
const WRITE_THEN_TWO_JOIN_THREE: &[Client] = &[
    client(&[write("x", "1", 0), Step::Tell(1), Step::Tell(2), add_home(3)]),
    client(&[Step::HearFrom(0), add_home(4)]),
    client(&[Step::HearFrom(0), read("x", 4)]),
];

/// Of five replicas, only the second and the last hear from the first.
const TWO_SIDES: &[(u8, u8)] = &[(0, 2), (2, 0), (0, 3), (3, 0), (1, 2), (1, 3), (1, 4), (4, 1)];

/// Properties that a change of homes must not violate.
const CHANGES_HOLD: &[(Property<Leaderless>, Verdict)] = claims! {
    reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, HOMES_CHANGE,
        A_COORDINATOR_IS_OUTDATED;
    holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, CHANGES_LEAD_TO_THE_SAME_HOMES,
        SETTLED_CHANGES_ARE_KNOWN, SETTLED_CHANGES_ARE_HANDED_OVER, READ_QUORUMS_MEET_WRITE_QUORUMS,
        SAFE, REGULAR;
};

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Membership";
    "homes-join-one-by-one" [C40]
        "Does a read see an acknowledged write while two replicas join one after the other?"
        changing(1, 3), ONCE, TWO_JOIN;
        claims CHANGES_HOLD;

    "homes-leave-one-by-one" [C40]
        "Does a read see an acknowledged write while two of three replicas leave one after the other?"
        changing(3, 3), ONCE,
        &[
            client(&[remove_home(0), remove_home(1)]),
            client(&[write("x", "1", 1)]),
            client(&[read("x", 0)]),
        ];
        claims CHANGES_HOLD;

    "keeper-crashes" [C40]
        "Does a read see an acknowledged write if the replica that manages membership crashes during a change?"
        changing(1, 3), ONCE.with_crashes(1).with_retries(1), WRITE_THEN_TWO_JOIN;
        claims CHANGES_HOLD;

    "homes-join-range-by-range" [C40]
        "Does a read see an acknowledged write if a new replica receives its data key by key?"
        Leaderless { batch: 1, ..changing(1, 3) }, ONCE.with_repeats(1), WRITE_BOTH_THEN_TWO_JOIN;
        claims CHANGES_HOLD;

    "home-leaves-range-by-range" [C40]
        "Is acknowledged data handed over if a replica leaves and the others hold different keys?"
        Leaderless { batch: 1, ..changing(3, 3) }, ONCE.cutting(&[(1, 2), (2, 1)]),
        &[client(&[
            write("b", "1", 0), write("c", "1", 0), write("a", "1", 1), write("b", "2", 1),
            remove_home(1),
        ])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED, SETTLED_CHANGES_ARE_HANDED_OVER;

    "coordinator-misses-two-changes" [C40]
        "Does a read see the latest write if its coordinator missed two membership changes?"
        changing(1, 4), ONCE, TWO_JOIN_AND_MISS;
        claims CHANGES_HOLD;

    "outdated-homes-answer"
        "Does a read see the latest write if replicas answer coordinators whose member list is outdated?"
        without(Safeguard::OutdatedHomesRefused, changing(1, 4)), ONCE, TWO_JOIN_AND_MISS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE, A_COORDINATOR_IS_OUTDATED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated SAFE 18;

    "second-change-waits" [C40]
        "Can a second membership change begin before the first is complete?"
        changing(1, 3), ONCE, WRITE_THEN_TWO_JOIN_AT_ONCE;
        reached A_READ_FINDS_A_VALUE, HOMES_CHANGE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, CHANGES_LEAD_TO_THE_SAME_HOMES,
            READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;

    "two-homes-join-at-once" [C39]
        "Does a read see an acknowledged write if two replicas join at the same time?"
        without(Safeguard::OneChangeAtATime, changing(1, 3)), ONCE, WRITE_THEN_TWO_JOIN_AT_ONCE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 9, SAFE 15;

    "changes-hand-nothing-over"
        "Does a read see an acknowledged write if new members join without the old members' data?"
        without(Safeguard::ChangesHandOver, changing(1, 3)), ONCE, TWO_JOIN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated SETTLED_CHANGES_ARE_KNOWN 2, SETTLED_CHANGES_ARE_HANDED_OVER 5,
            READ_QUORUMS_MEET_WRITE_QUORUMS 8, SAFE 14;

    "keeper-loses-its-disk"
        "Do replicas agree on the member list if the replica that manages it loses its disk?"
        changing(1, 3), ONCE.with_amnesias(1), &[client(&[add_home(1), add_home(2)])];
        reached HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated CHANGES_LEAD_TO_THE_SAME_HOMES 9;

    "three-homes-become-five-at-once" [C39]
        "After a change from three members to five, does every new majority overlap every old majority?"
        without(Safeguard::OneChangeAtATime, changing(3, 5)), ONCE.cutting(TWO_SIDES),
        WRITE_THEN_TWO_JOIN_THREE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 11, SAFE 19;

    "home-joins" [C40] thorough
        "Does a read see an acknowledged write while a fourth replica joins?"
        changing(3, 4), ONCE,
        &[client(&[add_home(3)]), client(&[write("x", "1", 1)]), client(&[read("x", 3)])];
        claims CHANGES_HOLD;

    "coordinator-is-told-of-a-change" [C40]
        "Is a read answered if its coordinator uses an outdated member list?"
        changing(1, 3), Environment::CALM.repeating(),
        &[client(&[add_home(1)]), client(&[read("x", 2)])];
        reached A_COORDINATOR_IS_OUTDATED;
        holds REGISTERS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "impossible-change"
        "Can an operator add a replica that does not exist, or remove the last member?"
        changing(1, 2), ONCE, &[client(&[add_home(2), remove_home(0)])];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_REFUSED;
        unreachable HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED;

    "another-replica-is-asked-for-a-change"
        "Can two operators create different member lists if one asks the wrong replica?"
        changing(1, 3), ONCE,
        &[client(&[add_home(1)]), client(&[Step::Ask(Ask::AddReplica(2), At::Replica(1))])];
        reached HOMES_CHANGE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, CHANGES_LEAD_TO_THE_SAME_HOMES;

    "home-leaves-that-had-the-latest-write" [C40]
        "Do enough members hold the latest write after a member that stored it has left?"
        changing(3, 3), ONCE, &[client(&[write("x", "1", 0), write("x", "2", 1), remove_home(1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, HOMES_CHANGE;
        holds REGISTERS_ARE_WELL_FORMED, SETTLED_CHANGES_ARE_HANDED_OVER;
};
