//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{
    PARTIAL_QUORUMS, SLOPPY_QUORUMS, STRICT_QUORUMS, TIMESTAMPED_QUORUMS,
};
use holdfast_cluster::designs::{
    A_LOSS_UNTIL_CALM, A_LOST_MACHINE, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK,
    TWO_TIMEOUTS, TWO_TIMEOUTS_AND_A_CRASH, TWO_WRITERS, TWO_WRITERS_AND_A_READ,
    TWO_WRITERS_REVERSED,
};

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Well-known designs";
    "design-strict-quorums-write"
        "Does a write survive a crash and two timeouts with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            READ_QUORUMS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-strict-quorums-skew"
        "Does the later of two writes survive clock skew with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-strict-quorums-lost-machine"
        "Do writes survive the loss of a machine, and go on, with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;

    "design-strict-quorums-two-writers"
        "Does the later of two writes survive ties and a timeout with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-strict-quorums-convergence"
        "Do replicas converge after a lost message with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, A_LOSS_UNTIL_CALM, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;

    "design-strict-quorums-read"
        "Does every read return the last acknowledged write with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-strict-quorums-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew with w + r > n and versions from a quorum?"
        STRICT_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-timestamped-quorums-write"
        "Does a write survive a crash and two timeouts with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            READ_QUORUMS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-timestamped-quorums-skew"
        "Does the later of two writes survive clock skew with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 12;

    "design-timestamped-quorums-lost-machine"
        "Do writes survive the loss of a machine, and go on, with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;

    "design-timestamped-quorums-two-writers"
        "Does the later of two writes survive ties and a timeout with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 11;

    "design-timestamped-quorums-convergence"
        "Do replicas converge after a lost message with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, A_LOSS_UNTIL_CALM, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;

    "design-timestamped-quorums-read"
        "Does every read return the last acknowledged write with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-timestamped-quorums-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew with w + r > n and timestamps?"
        TIMESTAMPED_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        violated REGULAR 19;

    "design-partial-quorums-write"
        "Does a write survive a crash and two timeouts with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated QUORUMS_INTERSECT 3, READ_QUORUMS_MEET_WRITE_QUORUMS 3;

    "design-partial-quorums-skew"
        "Does the later of two writes survive clock skew with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-partial-quorums-lost-machine"
        "Do writes survive the loss of a machine, and go on, with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;

    "design-partial-quorums-two-writers"
        "Does the later of two writes survive ties and a timeout with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;

    "design-partial-quorums-convergence"
        "Do replicas converge after a lost message with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, A_LOSS_UNTIL_CALM, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;

    "design-partial-quorums-read"
        "Does every read return the last acknowledged write with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-partial-quorums-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew with w + r ≤ n?"
        PARTIAL_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        violated REGULAR 10;

    "design-sloppy-quorums-write"
        "Does a write survive a crash and two timeouts if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_HINT_IS_KEPT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated QUORUMS_INTERSECT 5, READ_QUORUMS_MEET_WRITE_QUORUMS 6;

    "design-sloppy-quorums-skew"
        "Does the later of two writes survive clock skew if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-sloppy-quorums-lost-machine"
        "Do writes survive the loss of a machine, and go on, if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;

    "design-sloppy-quorums-two-writers"
        "Does the later of two writes survive ties and a timeout if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-sloppy-quorums-convergence"
        "Do replicas converge after a lost message if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, A_LOSS_UNTIL_CALM, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM, REGISTERS_ARE_WELL_FORMED;

    "design-sloppy-quorums-read"
        "Does every read return the last acknowledged write if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 11;

    "design-sloppy-quorums-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if a hint counts toward w?"
        SLOPPY_QUORUMS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_SIBLINGS;
        holds REGULAR;
};
