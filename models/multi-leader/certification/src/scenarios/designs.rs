//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::CERTIFICATION;
use holdfast_cluster::designs::{
    A_CRASH, A_LOSS, A_LOST_MACHINE, A_TIMEOUT, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK,
    TWO_WRITERS, TWO_WRITERS_AND_A_READ, TWO_WRITERS_REVERSED,
};

const REGULAR: Property<Certification> = Property::guarantee(Guarantee::Regular);

pub(super) const SECTION: Section<Certification> = scenarios! { "Well-known designs";
    "design-certification-write"
        "Does a write survive a crash and a timeout if writes are certified in a Raft log?"
        CERTIFICATION.settings, A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ANOTHER_LEADS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            DECISIONS_AGREE, ELECTIONS_MEET_WRITE_QUORUMS, ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;

    "design-certification-skew"
        "Does the later of two writes survive clock skew if writes are certified in a Raft log?"
        CERTIFICATION.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-certification-lost-machine"
        "Do writes survive the loss of a machine, and go on, if writes are certified in a Raft log?"
        CERTIFICATION.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;

    "design-certification-two-writers"
        "Does the later of two writes survive ties and a timeout if writes are certified in a Raft log?"
        CERTIFICATION.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-certification-convergence"
        "Do replicas converge after a lost message if writes are certified in a Raft log?"
        CERTIFICATION.settings, A_LOSS, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-certification-read"
        "Does every read return the last acknowledged write if writes are certified in a Raft log?"
        CERTIFICATION.settings, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 8;

    "design-certification-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if writes are certified in a Raft log?"
        CERTIFICATION.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;
};
