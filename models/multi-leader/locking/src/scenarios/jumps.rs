//! Scenarios in which a lock expires too early, because a replica's clock jumps forward.

use super::*;

pub(super) const SECTION: Section<Locking> = scenarios! { "Clocks that are set ahead";
    "lock-expires-at-once"
        "Is a write lost if a lock expires at once, because the clock of its replica is set ahead?"
        expiring(Conflict::Die), Environment { jump_ticks: 1, ..QUIET.with_clock_jumps(2) },
        TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            QUIET_MEANS_AGREED, ONE_PROMISE_A_KEY;
};
