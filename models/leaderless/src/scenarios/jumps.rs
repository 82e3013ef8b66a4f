//! Scenarios in which versions come from clocks, and a clock is set back.

use super::clocks::ONE_COPY;
use super::*;

/// Clocks that agree and tick once, until one of them is set back.
const SET_BACK: Environment = ONCE.with_ticks(1).with_clock_jumps(1);

/// One client that writes twice and reads, all at the only replica.
const TWICE: &[Client] = &[client(&[write("x", "1", 0), write("x", "2", 0), read("x", 0)])];

/// One client that writes at the replica with the copy, then at the other, and reads.
const ELSEWHERE: &[Step] = &[write("x", "1", 1), write("x", "2", 0), read("x", 0)];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Clocks that are set back";
    "clock-is-set-back"
        "Does the next write survive if the clock of the only replica is set back?"
        clocked(1, 1, 1, Versions::WallClock), SET_BACK, TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, VERSIONS_NEVER_DECREASE;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 8, SAFE 11;

    "hybrid-clock-is-set-back"
        "Does the next write survive with hybrid clocks if the replica's clock is set back and it restarts?"
        clocked(1, 1, 1, Versions::HybridClock), SET_BACK.with_crashes(1), TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, VERSIONS_NEVER_DECREASE, SAFE;

    "hybrid-clock-is-not-on-disk"
        "Does the next write survive with hybrid clocks if a replica loses its latest timestamp in a restart?"
        without(Safeguard::LatestTimeKept, clocked(1, 1, 1, Versions::HybridClock)),
        SET_BACK.with_crashes(1), TWICE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10, SAFE 13;

    "hybrid-clock-of-another-is-set-back"
        "Does a client's next write survive with hybrid clocks at a replica that has not seen the first one?"
        Leaderless { versions: Versions::HybridClock, ..ONE_COPY }, SET_BACK, &[client(ELSEWHERE)];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 10, SAFE 15;

    "client-hands-the-time-on"
        "Does a client's next write survive with hybrid clocks at another replica if the client sends its latest timestamp?"
        Leaderless { versions: Versions::HybridClockWithToken, ..ONE_COPY }, SET_BACK,
        &[client_with_token(ELSEWHERE)];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "client-hands-the-counter-on"
        "Does a client's third write within one clock tick survive at another replica if the client sends its latest timestamp?"
        Leaderless { versions: Versions::HybridClockWithToken, ..ONE_COPY }, ONCE,
        &[client_with_token(&[
            write("x", "1", 1), write("x", "2", 1), write("x", "3", 0), read("x", 0),
        ])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;

    "hybrid-clock-learns-from-a-read"
        "Does a client's next write survive with hybrid clocks at another replica if the client reads there first?"
        Leaderless { versions: Versions::HybridClock, ..ONE_COPY }, SET_BACK,
        &[client(&[write("x", "1", 1), read("x", 0), write("x", "2", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, SAFE;
};
