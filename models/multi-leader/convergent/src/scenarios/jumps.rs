//! Scenarios about last-writer-wins registers whose timestamps come from a clock that jumps
//! backwards.

use super::*;

/// Clocks that agree and tick once, until one of them is set back.
const SET_BACK: Environment = CALM.with_ticks(1).with_clock_jumps(1);

/// One client writes twice at the same replica.
const TWICE: &[Client] = &[client(&[write("x", "1", 0), write("x", "2", 0)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Clocks that are set back";
    "clock-set-back-loses"
        "Does a write win over the write that it replaces if the replica's clock was set back between the two?"
        last_writer(Clock::Wall, Ties::HigherReplica), SET_BACK, TWICE;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated LATER_WRITES_WIN 7;

    "hybrid-clock-set-back"
        "With hybrid clocks, does a write win over the write that it replaces if the clock was set back and the replica restarted?"
        last_writer(Clock::Hybrid, Ties::HigherReplica), SET_BACK.with_crashes(1), TWICE;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NOTHING_APPLIED_IS_FORGOTTEN, LATER_WRITES_WIN;
};
