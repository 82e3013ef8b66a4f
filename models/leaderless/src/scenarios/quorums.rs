//! Scenarios with strict quorums, one writer and no repair: what does w + r > n guarantee by
//! itself?

use super::*;
use holdfast_cluster::Verdict;

const CAUSAL_ACROSS_NOTIFICATION: Property<Leaderless> =
    Property::guarantee(Guarantee::CausalAcrossNotification);

/// One client puts a packet into the store and tells a friend, who looks for it at another replica.
const RED_PACKET: &[Client] = &[
    client(&[write("packet", "100", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), read("packet", 1)]),
];

/// A client that writes at one replica and reads at another.
const OWN_WRITE: &[Client] = &[client(&[write("x", "1", 0), read("x", 1), read("x", 2)])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Quorums";
    "one-of-two" [C01]
        "Does a read from one of two replicas see a write that the other has acknowledged?"
        quorums(1, 1, 2), ONCE, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED,
            ACKNOWLEDGED_UPDATES_ARE_STORED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 3, SAFE 6;

    "one-of-three" [C01]
        "Does a read from one of three replicas see a write that one has acknowledged?"
        quorums(1, 1, 3), ONCE, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 3, SAFE 6;

    "two-answers-of-three" [C01]
        "Does a read from two of three replicas see a write that one has acknowledged?"
        quorums(1, 2, 3), ONCE, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 3, SAFE 8;

    "two-have-stored-of-three" [C01]
        "Does a read from one of three replicas see a write that two have acknowledged?"
        quorums(2, 1, 3), ONCE, &[client(&[write("x", "1", 0)]), client(&[read("x", 2)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated READ_QUORUMS_MEET_WRITE_QUORUMS 5, SAFE 8;

    "red-packet-at-one-of-two" [D01]
        "Does a reader see a write that one of two replicas has acknowledged, after hearing of it from the writer?"
        quorums(1, 1, 2), ONCE, RED_PACKET;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_YOUR_WRITES, MONOTONIC_READS;
        violated CAUSAL_ACROSS_NOTIFICATION 7;

    "quorums-meet" [C02]
        "Does a read from two of three replicas see a write that two have acknowledged?"
        quorums(2, 2, 3), crashes(1), WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, VERSIONS_NEVER_DECREASE,
            EQUAL_VERSIONS_ARE_EQUAL, ACKNOWLEDGED_UPDATES_ARE_STORED,
            READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;

    "client-reads-its-own-write" [C02 C41]
        "Does a client see its own acknowledged write with overlapping quorums?"
        quorums(2, 2, 3), crashes(1), OWN_WRITE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_YOUR_WRITES, MONOTONIC_READS, REGULAR;

    "red-packet-with-quorums" [D03]
        "With overlapping quorums, does a reader see a write after hearing of it from the writer?"
        quorums(2, 2, 3), ONCE, RED_PACKET;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, CAUSAL_ACROSS_NOTIFICATION;

    "new-then-old-of-two" [C03 C41]
        "Can a reader see a write in progress and then miss it, with two replicas?"
        quorums(2, 1, 2), ONCE, WRITE_AND_READ_TWICE;
        claims NEW_THEN_OLD_OF_TWO;

    "new-then-old-of-three" [C03 C41]
        "Are reads linearizable if w + r > n, without write-back?"
        quorums(2, 2, 3), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_UNDER_WAY;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;
        violated MONOTONIC_READS 12, LINEARIZABLE 12;

    "write-to-all-read-from-one" [C03]
        "Are reads linearizable if writes go to all three replicas and reads to one?"
        quorums(3, 1, 3), ONCE, WRITE_AND_READ_TWICE;
        claims NEW_THEN_OLD_OF_TWO;

    "write-to-one-read-from-all"
        "Are reads linearizable if writes go to one replica and reads to all three?"
        quorums(1, 3, 3), ONCE, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, MONOTONIC_READS,
            LINEARIZABLE;

    "quorums-on-datagrams" [C02]
        "Do overlapping quorums work if messages are duplicated?"
        quorums(2, 2, 3), Environment::CALM, WRITE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL, READ_QUORUMS_MEET_WRITE_QUORUMS,
            REGULAR;
};

const NEW_THEN_OLD_OF_TWO: &[(Property<Leaderless>, Verdict)] = claims! {
    reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_UNDER_WAY;
    holds REGISTERS_ARE_WELL_FORMED, READ_QUORUMS_MEET_WRITE_QUORUMS, REGULAR;
    violated MONOTONIC_READS 8, LINEARIZABLE 8;
};
