//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::HOME_REGIONS;
use holdfast_cluster::designs::{
    A_LOSS, A_LOST_MACHINE, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK, TWO_TIMEOUTS,
    TWO_TIMEOUTS_AND_A_CRASH, TWO_WRITERS, TWO_WRITERS_AND_A_READ, TWO_WRITERS_REVERSED,
};

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Well-known designs";
    "design-home-regions-write"
        "Does a write survive a crash and two timeouts if each key has a fixed home?"
        HOME_REGIONS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED;

    "design-home-regions-skew"
        "Does the later of two writes survive clock skew if each key has a fixed home?"
        HOME_REGIONS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-home-regions-lost-machine"
        "Do writes survive the loss of a machine, and go on, if each key has a fixed home?"
        HOME_REGIONS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, EVERY_KEY_STAYS_WRITABLE 1;

    "design-home-regions-two-writers"
        "Does the later of two writes survive ties and a timeout if each key has a fixed home?"
        HOME_REGIONS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-home-regions-convergence"
        "Do replicas converge after a lost message if each key has a fixed home?"
        HOME_REGIONS.settings, A_LOSS, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-home-regions-read"
        "Does every read return the last acknowledged write if each key has a fixed home?"
        HOME_REGIONS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 8;

    "design-home-regions-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if each key has a fixed home?"
        HOME_REGIONS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        violated REGULAR 12;
};
