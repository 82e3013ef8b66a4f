//! The counterexamples that `config/limits.rs` names, unless another section has them, and
//! variants of them.

use super::*;
use crate::config::designs::{SLOPPY_QUORUMS, STRICT_QUORUMS};
use crate::{AntiEntropy, Deletion, PartialWrite, TieBreak};
use holdfast_cluster::designs::{A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED};
use holdfast_cluster::{Crash, Stage, prepare};

const STRICT: Leaderless = STRICT_QUORUMS.settings;

/// Two replicas, of which both store a write and one answers a read.
const PAIR: Leaderless =
    Leaderless { anti_entropy: AntiEntropy::Ranges, read_quorum: 1, ..Leaderless::majority(2) };

/// Messages arrive in order, or never.
const IN_ORDER: Environment = ONCE.in_order();

/// Replica 0 may be lost for good, with two of its messages.
const LOSING: Environment = ONCE.with_losses(2).with_permanent_crashes(1).sparing(&[1, 2]);

/// Two clients delete a value that all replicas have.
const DELETED_TWICE: &[Client] = &[
    client(&[prepare![Stage::Succeed(Ask::Write("x", "1"), 0)], take("x", 0)]),
    client(&[take("x", 1)]),
];

/// Replica 0 returns to a backup while its write is in flight to the other two.
const FORGOTTEN_IN_FLIGHT: &[Client] = &[
    client(&[
        prepare![
            Stage::Copy(0),
            Stage::Delay(0, 1),
            Stage::Delay(0, 2),
            Stage::Send(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
        ],
        Step::HearFrom(1),
        write("x", "2", 0),
    ]),
    client(&[read("x", 1), write("x", "3", 1), Step::Tell(0)]),
];

/// The same after an earlier recovery, whose range of dots is above the later one's.
const FORGOTTEN_IN_A_HIGHER_RANGE: &[Client] = &[
    client(&[
        prepare![
            Stage::Copy(0),
            Stage::Crash(0, Crash::Forgetful),
            Stage::Succeed(Ask::Write("x", "0"), 0),
            Stage::Copy(0),
            Stage::Delay(0, 1),
            Stage::Delay(0, 2),
            Stage::Send(Ask::Write("x", "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
        ],
        Step::HearFrom(1),
        write("x", "2", 0),
    ]),
    client(&[read("x", 1), write("x", "3", 1), Step::Tell(0)]),
];

/// Replicas 1 and 2 store two writes, and replica 2 loses them.
const FORGOTTEN_BY_ONE_OF_TWO: &[Client] = &[client(&[
    prepare![
        Stage::Copy(2),
        Stage::Isolate(&[0]),
        Stage::Succeed(Ask::Write("x", "1"), 1),
        Stage::Succeed(Ask::Write("x", "2"), 1),
        Stage::Crash(2, Crash::Forgetful),
    ],
    write("x", "3", 0),
    read("x", 1),
])];

/// Replica 2 is lost for good, and replica 0 returns to a backup.
const RECOVERY_WITHOUT_A_PEER: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Crash(2, Crash::Permanent),
        Stage::Crash(0, Crash::Forgetful),
    ],
    write("x", "2", 1),
])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Limits";
    "query-misses-a-hint"
        "Does the later of two writes survive if it asks a read quorum for its version, and a hint counts toward w?"
        Leaderless { versions: Versions::Query, ..SLOPPY_QUORUMS.settings }, A_TIMEOUT_AT_0,
        TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 16;

    "read-replaces-a-plain-write"
        "Does a plain write survive a concurrent read that uses Paxos?"
        Leaderless { agreement: Agreement::Conditional, ..PAIR }, IN_ORDER,
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 16;

    "failed-write-replaces-a-later-one"
        "Does a write survive an earlier one whose client was told that it failed?"
        Leaderless { partial: PartialWrite::Failed, ..STRICT }, A_TIMEOUT_AT_0,
        TWO_WRITERS_REVERSED;
        reached AN_UPDATE_IS_REFUSED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 14;

    "reaped-tombstone-eats-a-write"
        "Does a write survive if its coordinator has dropped a tombstone that another replica still has?"
        Leaderless { deletion: Deletion::ReapedEverywhere, ..PAIR }, ONCE,
        &[client(&[write("x", "1", 0), delete("x", 0), write_anywhere("x", "2")])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 15;

    "deletion-misses-a-sibling"
        "Does a value stay deleted if siblings are kept, and the deletion reads only a replica that lacks it?"
        Leaderless { versions: Versions::Siblings, anti_entropy: AntiEntropy::Ranges, ..quorums(1, 1, 2) },
        Environment::CALM.in_order(), &[client(&[write("x", "1", 0), take("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6;

    "deletion-is-not-written-back"
        "Does a value stay deleted if a deletion finds a tombstone at one replica, and does not write it back?"
        Leaderless { write_back: WriteBack::Nobody, ..STRICT },
        LOSING, DELETED_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 11;

    "found-tombstone-is-written-back"
        "Does a value stay deleted if a deletion finds a tombstone at one replica, and writes it back?"
        STRICT, LOSING, DELETED_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "dot-of-a-forgotten-write"
        "Does a sibling survive if its coordinator was restored from a backup while an earlier write was in flight?"
        Leaderless { versions: Versions::Siblings, ..STRICT }, ONCE, FORGOTTEN_IN_FLIGHT;
        reached A_DOUBT_ENDS, EVERY_CLIENT_IS_DONE;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "dot-after-a-clock-was-set-back"
        "Does a sibling survive if its coordinator is restored twice, with a write in flight and an earlier time on its clock?"
        Leaderless { versions: Versions::Siblings, ..STRICT }, ONCE, FORGOTTEN_IN_A_HIGHER_RANGE;
        reached A_DOUBT_ENDS, EVERY_CLIENT_IS_DONE;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "dot-of-a-forgotten-write-is-reused"
        "Does a sibling survive if its coordinator continues with the dots of a backup while an earlier write is in flight?"
        without(Safeguard::LostDotsSkipped, Leaderless { versions: Versions::Siblings, ..STRICT }),
        ONCE, FORGOTTEN_IN_FLIGHT;
        reached A_DOUBT_ENDS, EVERY_CLIENT_IS_DONE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 32;

    "older-copy-goes-unnoticed"
        "Does a write survive if a replica of its read quorum has lost data without noticing?"
        STRICT, IN_ORDER.unnoticed(), FORGOTTEN_BY_ONE_OF_TWO;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 12, QUORUMS_INTERSECT 5, REGULAR 19, LINEARIZABLE 19;

    "write-is-repeated-elsewhere"
        "Does a write survive if a client repeats an earlier write at another coordinator?"
        PAIR, RETRYING.in_order(),
        &[client(&[write_anywhere("x", "1")]), client(&[read("x", 0), write("x", "2", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 18;

    "earlier-value-stays-as-a-sibling"
        "Is a value gone after a deletion by a client that has not read it, if siblings are kept?"
        Leaderless { versions: Versions::Siblings, ..PAIR }, IN_ORDER,
        &[
            client(&[write("x", "1", 0), Step::Tell(1)]),
            client(&[Step::HearFrom(0), delete("x", 1), read("x", 1)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REGULAR 17;

    "two-halves-write-siblings"
        "Does every replica that accepts a write hold the earlier ones if siblings are kept, and w = 1?"
        Leaderless { versions: Versions::Siblings, write_quorum: 1, read_quorum: 2, ..PAIR },
        IN_ORDER, ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUORUMS_INTERSECT 3;

    "ties-are-broken-by-arrival"
        "Do two replicas return the same value if each orders two concurrent writes by their arrival?"
        Leaderless { ties: TieBreak::Arrival, anti_entropy: AntiEntropy::Off, ..PAIR },
        IN_ORDER,
        &[client(&[write("x", "1", 0), read("x", 0)]), client(&[write("x", "2", 1), read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated LINEARIZABLE 24, REPLICAS_CONVERGE_WHEN_CALM 4;

    "replica-stays-behind"
        "Do replicas converge without anti-entropy if one of them misses a write that nobody reads?"
        Leaderless::majority(3), Environment::CALM.with_losses(1), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated REPLICAS_CONVERGE_WHEN_CALM 6;

    "recovery-waits-for-a-lost-replica"
        "Do the copies of a key converge if one is restored from a backup, and another one is lost for good?"
        STRICT, IN_ORDER, RECOVERY_WITHOUT_A_PEER;
        reached A_REPLICA_IS_IN_DOUBT;
        violated REPLICAS_CONVERGE_WHEN_CALM 4;
};
