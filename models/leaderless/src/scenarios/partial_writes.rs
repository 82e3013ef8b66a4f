//! Scenarios with partial writes, which some replicas have stored, but fewer than w.

use super::membership::{add_home, changing};
use super::*;
use crate::{Fallback, PartialWrite, Patience};

/// A coordinator times out; the client goes on.
const GIVING_UP: Environment = suspicions(1, &[0]);

const fn partial(partial: PartialWrite, write_back: WriteBack) -> Leaderless {
    Leaderless { partial, write_back, ..quorums(2, 2, 3) }
}

/// A writer, and a reader that moves to another replica.
const READS_AFTERWARDS: &[Client] = &[
    client(&[write("x", "1", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), read("x", 0), read("x", 1)]),
];

/// Each request has a timeout of one tick.
const PATIENT: Leaderless = Leaderless {
    patience: Some(Patience { fallback: 1, deadline: 1 }),
    ..partial(PartialWrite::Indeterminate, WriteBack::Nobody)
};

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Partial writes";
    "partial-write-is-called-failed" [C17]
        "Can a reader see a write after its client was told that it failed?"
        Leaderless { write_quorum: 2, ..partial(PartialWrite::Failed, WriteBack::Nobody) },
        GIVING_UP, READS_AFTERWARDS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated SAFE 10;

    "partial-write-is-called-indeterminate" [C18]
        "Can a reader see an indeterminate write and then miss it?"
        partial(PartialWrite::Indeterminate, WriteBack::Nobody), GIVING_UP, READS_AFTERWARDS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED, REGULAR;
        violated MONOTONIC_READS 15, LINEARIZABLE 15;

    "partial-write-is-written-back" [C19]
        "Can a reader see an indeterminate write and then miss it, with write-back?"
        partial(PartialWrite::Indeterminate, WriteBack::WriteQuorum), GIVING_UP, READS_AFTERWARDS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED, MONOTONIC_READS, LINEARIZABLE;

    "write-back-is-given-up" [C19]
        "Can a reader see an indeterminate write and then miss it, if a write-back times out?"
        repairing(2, 1, 2, WriteBack::WriteQuorum), GIVING_UP, WRITE_AND_READ_TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "client-gives-up" [C18]
        "Can a reader see a write and then miss it after the writing client gave up?"
        partial(PartialWrite::Indeterminate, WriteBack::WriteQuorum),
        ONCE.with_give_ups(1).with_crashes(1), READS_AFTERWARDS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "timer-of-another-request"
        "Does a coordinator's shared timer end a request that has just begun?"
        PATIENT, GIVING_UP.with_down(&[1, 2]), ONE_WRITE;
        reached AN_UPDATE_IS_UNDER_WAY;
        unreachable AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN;

    "timer-after-time-has-passed"
        "Does a coordinator end a request after its own deadline?"
        PATIENT, ONCE.with_suspicions(1).with_ticks(1).suspected_by(&[0]).with_down(&[1, 2]),
        ONE_WRITE;
        reached AN_UPDATE_IS_UNDER_WAY, AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED;

    "time-for-those-that-stand-in" [C20]
        "Does a coordinator try fallback replicas before a request's deadline?"
        Leaderless {
            replicas: 4,
            fallback: Fallback::CountsForWrites,
            patience: Some(Patience { fallback: 1, deadline: 2 }),
            ..quorums(2, 2, 3)
        }, ONCE.with_suspicions(2).with_ticks(1).suspected_by(&[0]).with_down(&[1, 2]), WRITE_Z;
        reached A_HINT_IS_KEPT, EVERY_UPDATE_IS_ACKNOWLEDGED;
        unreachable AN_UPDATE_IS_INDETERMINATE;
        holds REGISTERS_ARE_WELL_FORMED, WHOEVER_WAITS_IS_WOKEN_AGAIN;

    "change-is-given-up"
        "Is a membership change reported as failed although it may still complete?"
        changing(1, 2), suspicions(1, &[0]), &[client(&[add_home(1)])];
        reached HOMES_CHANGE, AN_UPDATE_IS_INDETERMINATE;
        unreachable AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED;

    "one-more-home-stores" [C22]
        "Does a coordinator remember which replicas may lack an acknowledged write?"
        Leaderless { replicas: 4, fallback: Fallback::KeepsHints, ..quorums(1, 1, 3) }, ONCE,
        WRITE_Z;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, HOMES_THAT_LACK_UPDATES_ARE_REMEMBERED;
};
