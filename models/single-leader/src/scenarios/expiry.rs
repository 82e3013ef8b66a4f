//! Keys with deadlines.

use super::*;
use holdfast_cluster::script::{Limited, call};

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

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Keys with deadlines";
    "expiry-is-logged"
        "Does an expired key stay gone if the clock of the next leader is behind?"
        SingleLeader::majority(2), CLOCKS_DIFFER, READ_AT_BOTH;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
            EXPIRED_KEYS_STAY_GONE;

    "expiry-is-judged-by-each-clock"
        "Does an expired key stay gone if each leader judges the deadline by its own clock, and logs no deletion?"
        without(Safeguard::ExpiryLogged, SingleLeader::majority(2)), CLOCKS_DIFFER, READ_AT_BOTH;
        reached A_KEY_EXPIRES;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EXPIRED_KEYS_STAY_GONE 19;

    "deadline-is-extended"
        "Does a key stay if its deadline is extended while another client finds it expired?"
        SingleLeader::majority(2), ONE_TICK, EXTEND_AND_READ;
        reached A_KEY_EXPIRES, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, EXTENDED_KEYS_STAY;

    "expiry-ignores-an-extension"
        "Does a key with an extended deadline stay if it is deleted for the deadline that was committed last?"
        without(Safeguard::LatestDeadlineCounts, SingleLeader::majority(2)), ONE_TICK,
        EXTEND_AND_READ;
        reached A_KEY_EXPIRES;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EXTENDED_KEYS_STAY 19;
};
