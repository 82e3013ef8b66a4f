//! These scenarios have keys that expire after a TTL.

use super::*;
use holdfast_cluster::script::{Limited, call};
use holdfast_cluster::{Crash, Custom, Stage, prepare};

/// A value for one tick.
const SET: Step = call(&Limited { key: "x", value: Some("1"), ticks: 1 }, 0);

/// More ticks than any model has.
const EXTEND: Step = call(&Limited { key: "x", value: None, ticks: 1_000 }, 0);

/// Two replicas whose clocks may differ. The second may take over.
const CLOCKS_DIFFER: Environment =
    suspicions(1).with_ticks(1).with_skew(1).at_most_once().suspected_by(&[1]);

/// The key is read at the first leader, and then at the next one.
const READ_AT_BOTH: &[Client] = &[client(&[SET, read("x", 0), read("x", 1)])];

const ONE_TICK: Environment = CALM.with_ticks(1).at_most_once();

/// One client extends the deadline, and another one reads the key meanwhile.
const EXTEND_AND_READ: &[Client] = &[client(&[SET, EXTEND, read("x", 0)]), client(&[read("x", 0)])];

/// A lock for two ticks.
const LOCK: Limited = Limited { key: "x", value: Some("1"), ticks: 2 };

/// The clock of replica 1 is ahead from the beginning. A client takes the lock, and reads it at
/// both replicas.
const NEXT_CLOCK_IS_AHEAD: &[Client] =
    &[client(&[prepare![Stage::SetClock(1, 5)], call(&LOCK, 0), read("x", 1), read("x", 0)])];

/// The leader restarts with a clock that was set ahead while the lock was held. Long before, it has
/// logged another timestamp.
const CLOCK_IS_SET_IN_A_RESTART: &[Client] = &[client(&[
    prepare![
        Stage::Succeed(Ask::Custom(Custom(&Limited { key: "y", ..LOCK })), 0),
        Stage::Wait(9),
        Stage::Succeed(Ask::Custom(Custom(&LOCK)), 0),
        Stage::SetClock(0, 5),
        Stage::Crash(0, Crash::Clean),
    ],
    read("x", 0),
    read("x", 1),
])];

/// Time passes for as long as the lock lasts. Either replica may restart or take over.
const TIME_PASSES: Environment = failures(1, 1).with_ticks(2).in_order();

/// A key expires while the leader's only follower is cut off.
const EXPIRED_AT_A_LONE_LEADER: &[Client] = &[client(&[
    prepare![Stage::Isolate(&[1]), Stage::Succeed(Ask::Custom(Custom(&LOCK)), 0), Stage::Wait(3),],
    read("x", 0),
])];

/// Both clocks start at 9, and the history records when each request began.
const AT_NINE: Step = prepare![Stage::StartClocks(&[9, 9])];

const fn transaction(writes: &'static [(&'static str, &'static str)]) -> Step {
    Step::Ask(Ask::Transact(&[], writes), At::Replica(0))
}

/// Two versions of a key expire at the times of day 10 and 11, while a third client reads the key.
const TWO_DEADLINES: &[Client] = &[
    client(&[AT_NINE, transaction(&[("x", "1"), ("\0expires:x", "5000000000000000010")])]),
    client(&[transaction(&[("x", "2"), ("\0expires:x", "5000000000000000011")])]),
    client(&[read("x", 0)]),
];

/// A transaction writes a key with a TTL of 0, while another client reads the key.
const NO_TIME_TO_LIVE: &[Client] = &[
    client(&[AT_NINE, transaction(&[("x", "1"), ("\0expires:x", "+0")])]),
    client(&[read("x", 0)]),
];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Keys with deadlines";
    "expired-key-cannot-be-deleted"
        "Does a read return an expired key if the leader refuses updates, because its follower lags?"
        SingleLeader { lag_limit: Some(1), ..LED }, CALM.in_order(), EXPIRED_AT_A_LONE_LEADER;
        reached EVERY_CLIENT_IS_DONE;
        unreachable A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;

    "read-waits-while-a-key-comes-and-goes"
        "Can a read that waits for the followers return a key that is written meanwhile with a TTL of 0?"
        SingleLeader::majority(2), CALM.at_most_once(), NO_TIME_TO_LIVE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED;
        holds ANSWERS_ARE_ALLOWED;

    "read-waits-while-two-versions-expire"
        "Can a waiting read return a version that expired before the read began, if the next version expires meanwhile?"
        SingleLeader::majority(2), CALM.with_ticks(2).at_most_once(), TWO_DEADLINES;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds ANSWERS_ARE_ALLOWED;

    "expiry-is-logged"
        "Does an expired key stay gone if the clock of the next leader is behind?"
        SingleLeader::majority(2), CLOCKS_DIFFER, READ_AT_BOTH;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
            EXPIRED_KEYS_STAY_GONE;

    "expiry-is-judged-by-each-clock"
        "Does an expired key stay gone if each leader checks the deadline against its own clock, and logs no deletion?"
        without(Safeguard::ExpiryLogged, SingleLeader::majority(2)), CLOCKS_DIFFER, READ_AT_BOTH;
        reached A_KEY_EXPIRES;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EXPIRED_KEYS_STAY_GONE 19;

    "next-leaders-clock-is-ahead"
        "Does a lock last for its TTL through a failover and a restart, if the next leader's clock is ahead?"
        SingleLeader::majority(2), TIME_PASSES, NEXT_CLOCK_IS_AHEAD;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, KEYS_LAST_THEIR_TTL;

    "lock-expires-early"
        "Does a lock last for its TTL if the next leader compares its deadline with a clock that is ahead?"
        without(Safeguard::ExpiryLogged, SingleLeader::majority(2)), TIME_PASSES, NEXT_CLOCK_IS_AHEAD;
        reached ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated KEYS_LAST_THEIR_TTL 12;

    "clock-is-set-ahead-in-a-restart"
        "Does a lock last for its TTL if the leader restarts with a clock that was set ahead?"
        SingleLeader::majority(2), TIME_PASSES, CLOCK_IS_SET_IN_A_RESTART;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, KEYS_LAST_THEIR_TTL;

    "deadline-is-extended"
        "Does a key stay if its deadline is extended while another client finds it expired?"
        SingleLeader::majority(2), ONE_TICK, EXTEND_AND_READ;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, EXTENDED_KEYS_STAY;

    "expiry-ignores-an-extension"
        "Does a key whose deadline is being extended stay, if the leader deletes keys by their last committed deadline?"
        without(Safeguard::LatestDeadlineCounts, SingleLeader::majority(2)), ONE_TICK,
        EXTEND_AND_READ;
        reached A_KEY_EXPIRES;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EXTENDED_KEYS_STAY 19;

    "clearing-overtakes-the-first-ttl"
        "Does a key expire in time if the wall clock steps back, while a `Clear` that followed its write is not yet committed?"
        SingleLeader::majority(2), CALM.at_most_once().with_ticks(2),
        &[
            client(&[
                prepare![Stage::StartClocks(&[200, 200]), Stage::StepWallClock { replica: 0, tick: 1, by: -100 }],
                transact(&[], &[("x", "1"), ("\0expires:x", "+1")], 0),
                read("x", 0),
            ]),
            client(&[Step::Ask(Ask::Clear, At::Replica(0))]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds ANSWERS_ARE_ALLOWED;
};
