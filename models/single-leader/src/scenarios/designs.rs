//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{ASYNCHRONOUS, MAJORITY, SEMI_SYNCHRONOUS, SYNCHRONOUS};
use holdfast_cluster::designs::{
    A_LOSS, A_LOST_MACHINE, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK, TWO_TIMEOUTS,
    TWO_TIMEOUTS_AND_A_CRASH, TWO_WRITERS, TWO_WRITERS_AND_A_READ, TWO_WRITERS_REVERSED,
};

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Well-known designs";
    "design-asynchronous-write"
        "Does a write survive a crash and two timeouts if the leader waits for no follower?"
        ASYNCHRONOUS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_CONVERGE_WHEN_CALM;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4, QUORUMS_INTERSECT 3, LEADERS_ARE_COMPLETE 2,
            ELECTIONS_MEET_WRITE_QUORUMS 3, NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;

    "design-asynchronous-skew"
        "Does the later of two writes survive clock skew if the leader waits for no follower?"
        ASYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-asynchronous-lost-machine"
        "Do writes survive the loss of a machine, and go on, if the leader waits for no follower?"
        ASYNCHRONOUS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;

    "design-asynchronous-two-writers"
        "Does the later of two writes survive ties and a timeout if the leader waits for no follower?"
        ASYNCHRONOUS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-asynchronous-convergence"
        "Do replicas converge after a lost message if the leader waits for no follower?"
        ASYNCHRONOUS.settings, A_LOSS, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-asynchronous-read"
        "Does every read return the last acknowledged write if the leader waits for no follower?"
        ASYNCHRONOUS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-asynchronous-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if the leader waits for no follower?"
        ASYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-semi-synchronous-write"
        "Does a write survive a crash and two timeouts if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_CONVERGE_WHEN_CALM;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, QUORUMS_INTERSECT 5, LEADERS_ARE_COMPLETE 4,
            ELECTIONS_MEET_WRITE_QUORUMS 5, NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;

    "design-semi-synchronous-skew"
        "Does the later of two writes survive clock skew if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-semi-synchronous-lost-machine"
        "Do writes survive the loss of a machine, and go on, if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6;

    "design-semi-synchronous-two-writers"
        "Does the later of two writes survive ties and a timeout if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-semi-synchronous-convergence"
        "Do replicas converge after a lost message if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, A_LOSS, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-semi-synchronous-read"
        "Does every read return the last acknowledged write if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 8;

    "design-semi-synchronous-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if the leader waits for one of two followers?"
        SEMI_SYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-synchronous-write"
        "Does a write survive a crash and two timeouts if the leader waits for all followers?"
        SYNCHRONOUS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            LEADERS_ARE_COMPLETE, ELECTIONS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-synchronous-skew"
        "Does the later of two writes survive clock skew if the leader waits for all followers?"
        SYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-synchronous-lost-machine"
        "Do writes survive the loss of a machine, and go on, if the leader waits for all followers?"
        SYNCHRONOUS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;
        violated EVERY_KEY_STAYS_WRITABLE 1, SOME_KEY_STAYS_WRITABLE 1;

    "design-synchronous-two-writers"
        "Does the later of two writes survive ties and a timeout if the leader waits for all followers?"
        SYNCHRONOUS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-synchronous-convergence"
        "Do replicas converge after a lost message if the leader waits for all followers?"
        SYNCHRONOUS.settings, A_LOSS, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-synchronous-read"
        "Does every read return the last acknowledged write if the leader waits for all followers?"
        SYNCHRONOUS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-synchronous-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if the leader waits for all followers?"
        SYNCHRONOUS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-majority-write"
        "Does a write survive a crash and two timeouts with Raft?"
        MAJORITY.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE_WHEN_CALM,
            LEADERS_ARE_COMPLETE, ELECTIONS_MEET_WRITE_QUORUMS, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-majority-skew"
        "Does the later of two writes survive clock skew with Raft?"
        MAJORITY.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-majority-lost-machine"
        "Do writes survive the loss of a machine, and go on, with Raft?"
        MAJORITY.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;

    "design-majority-two-writers"
        "Does the later of two writes survive ties and a timeout with Raft?"
        MAJORITY.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-majority-convergence"
        "Do replicas converge after a lost message with Raft?"
        MAJORITY.settings, A_LOSS, A_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-majority-read"
        "Does every read return the last acknowledged write with Raft?"
        MAJORITY.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-majority-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew with Raft?"
        MAJORITY.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGULAR;
};
