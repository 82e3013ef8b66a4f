//! Scenarios about keys with TTLs, in which a replica finds an expired key and submits its deletion
//! to the log.

use super::*;
use holdfast_cluster::script::{Expiring, Limited, Transaction, call};
use holdfast_cluster::{Custom, Stage, prepare};
use holdfast_contract::vocabulary::{Only, Timestamp, Until};

/// A value for one tick.
const SET: Step = call(&Limited { key: "x", value: Some("1"), ticks: 1 }, 0);

/// More ticks than any model has.
const EXTEND: Step = call(&Limited { key: "x", value: None, ticks: 1_000 }, 0);

/// The deadline is extended at one replica, and another one finds the key expired.
const EXTEND_AND_READ: &[Client] = &[client(&[SET, EXTEND, read("x", 0)]), client(&[read("x", 1)])];

/// One client reads only the TTL of x, flushes the database, and has the time of day logged.
/// Another one sets x with a TTL.
const TTL_IS_READ_ALONE: &[Client] = &[
    client(&[
        prepare![Stage::StartClocks(&[1_800_000_000_000; 2])],
        call(
            &Transaction::new(
                &["\0expires:x", "\0expires;", "\0expires\0time", "\0expires\0time?"],
                &[("y", Some("1")), ("\0expires\0flush\0", None), ("\0expires\0time?", None)],
                &["w"],
            ),
            0,
        ),
    ]),
    client(&[call(
        &Expiring::new(
            "x",
            Some("1"),
            Until::At(Timestamp(1_800_000_000_025)),
            Only::Always,
            false,
        ),
        0,
    )]),
];

/// One client overwrites a key that has a TTL. Another one reads only that TTL, and writes y.
const TTL_IS_READ_AND_REMOVED: &[Client] = &[
    client(&[
        prepare![Stage::StartClocks(&[1_800_000_000_000; 2])],
        call(&Limited { key: "x", value: Some("1"), ticks: 2 }, 0),
        write("x", "2", 0),
    ]),
    client(&[call(&Transaction::new(&["\0expires:x", "\0expires;"], &[("y", Some("1"))], &[]), 0)]),
];

/// A client watches x from a position that replica 1 may not have applied, and then once more.
const WATCH_IS_AHEAD: &[Client] = &[client(&[
    prepare![Stage::StartClocks(&[1_800_000_000_000; 2])],
    SET,
    write("y", "1", 0),
    read("x", 0),
    call(&Transaction::new(&[], &[("z", Some("1"))], &["x"]), 1),
    call(&Transaction::new(&["x"], &[("z", Some("2"))], &["x"]), 0),
])];

/// A client writes y twice while it holds the lock x. Another one reads both keys.
const LAST_WRITE_UNDER_A_LOCK: &[Client] = &[
    client_with_token(&[
        prepare![Stage::StartClocks(&[9, 9])],
        call(
            &Transaction::new(
                &[],
                &[("x", Some("1")), ("\0expires:x", Some("+1")), ("y", Some("1"))],
                &[],
            ),
            0,
        ),
        call(&Transaction::new(&[], &[("y", Some("2"))], &["x"]), 0),
    ]),
    client(&[call(&Transaction::new(&["x", "y"], &[("z", Some("1"))], &[]), 0)]),
];

/// One of the clocks runs ahead.
const ONE_IS_AHEAD: Environment = QUIET.with_ticks(1).with_skew(1);

/// A lock for two ticks.
const LOCK: Limited = Limited { key: "x", value: Some("1"), ticks: 2 };

/// The clock of replica 1 is ahead, but its cluster time lags, because it has restarted long after
/// the last timestamp. A client takes the lock there, and reads it at both replicas.
const CLOCKS_DIFFER: &[Client] = &[client(&[
    prepare![
        Stage::SetClock(1, 5),
        Stage::Succeed(Ask::Custom(Custom(&Limited { key: "y", ..LOCK })), 0),
        Stage::Wait(3),
        Stage::Crash(1, holdfast_cluster::Crash::Clean),
        Stage::Reconnect,
    ],
    call(&LOCK, 1),
    read("x", 0),
    read("x", 1),
])];

/// A key has a deadline that only the clock of replica 1 has passed. A client reads it there, and
/// at the leader.
const ONE_CLOCK_IS_PAST_THE_DEADLINE: &[Client] = &[client(&[
    prepare![Stage::SetClock(1, 5)],
    call(&Expiring::new("x", Some("1"), Until::At(Timestamp(3)), Only::Always, false), 0),
    read("x", 1),
    read("x", 0),
])];

/// A key has a deadline that only the leader's clock has passed. A client removes the deadline at
/// replica 1, and reads the key at the leader.
const PERSIST_AT_A_SLOW_CLOCK: &[Client] = &[client(&[
    prepare![
        Stage::Succeed(
            Ask::Custom(Custom(&Expiring::new(
                "x",
                Some("1"),
                Until::At(Timestamp(3)),
                Only::Always,
                false,
            ))),
            0,
        ),
        Stage::SetClock(0, 5),
    ],
    call(&Expiring::new("x", None, Until::Never, Only::IfLimited, false), 1),
    read("x", 0),
])];

pub(super) const SECTION: Section<Certification> = scenarios! { "Keys with deadlines";
    "late-deletion-is-certified"
        "Is an extended TTL lost if a replica with a fast clock deletes the expired key only on condition that it has not changed?"
        barrier(), ONE_IS_AHEAD, EXTEND_AND_READ;
        reached A_KEY_EXPIRES, A_TRANSACTION_IS_ABORTED;
        holds DECISIONS_AGREE, PARTS_FIT_TOGETHER, EXTENDED_KEYS_STAY;

    "ttl-counts-from-the-leaders-time"
        "Does a lock last for its TTL at every replica, if the clocks of the replica that takes it differ from the leader's?"
        barrier(), QUIET.with_ticks(2), CLOCKS_DIFFER;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE;
        holds DECISIONS_AGREE, PARTS_FIT_TOGETHER, KEYS_LAST_THEIR_TTL;

    "leader-judges-absolute-deadlines"
        "Does a key with an absolute deadline stay until the leader's clock shows that time, although another clock is ahead?"
        barrier(), QUIET, ONE_CLOCK_IS_PAST_THE_DEADLINE;
        reached A_READ_FINDS_A_VALUE;
        unreachable A_KEY_EXPIRES;
        holds DECISIONS_AGREE;

    "slow-clock-removes-a-deadline"
        "Does a key stay expired if a replica whose clock is behind is asked to remove its absolute deadline?"
        barrier(), QUIET, PERSIST_AT_A_SLOW_CLOCK;
        reached EVERY_CLIENT_IS_DONE;
        unreachable A_READ_FINDS_A_VALUE;
        holds DECISIONS_AGREE;

    "late-deletion-is-unconditional"
        "Is an extended TTL lost if a replica with a fast clock deletes the expired key unconditionally?"
        without(Safeguard::FirstCommitterWins, barrier()), ONE_IS_AHEAD, EXTEND_AND_READ;
        reached A_KEY_EXPIRES;
        holds DECISIONS_AGREE;
        violated EXTENDED_KEYS_STAY 17;

    "ttl-is-read-without-its-key"
        "Is a transaction serializable if it reads only the TTL of a key, which another client sets at the same time?"
        Certification { certificate: Certificate::ReadsAndWrites, ..Certification::write_sets(2) },
        QUIET, TTL_IS_READ_ALONE;
        reached EVERY_CLIENT_IS_DONE;
        holds ANSWERS_ARE_ALLOWED;

    "ttl-is-read-while-its-key-is-overwritten"
        "Is a transaction serializable if it reads only the TTL of a key, which a concurrent write removes?"
        Certification { certificate: Certificate::ReadsAndWrites, ..Certification::write_sets(2) },
        QUIET, TTL_IS_READ_AND_REMOVED;
        reached EVERY_CLIENT_IS_DONE;
        holds ANSWERS_ARE_ALLOWED;

    "watched-key-expires-at-a-lagging-replica"
        "Does a transaction fail if its watched key has expired, although its replica is behind the watch?"
        Certification::write_sets(2), QUIET.with_ticks(2), WATCH_IS_AHEAD;
        reached EVERY_CLIENT_IS_DONE, A_KEY_EXPIRES;
        holds ANSWERS_ARE_ALLOWED;

    "expired-lock-hides-its-last-write"
        "Does a transaction that finds a lock expired see what was written while the lock was held?"
        Certification::write_sets(2), QUIET.with_ticks(1), LAST_WRITE_UNDER_A_LOCK;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ANSWERS_ARE_ALLOWED;
};
