//! In these scenarios, a request is sent more than once, and must take effect only once.

use super::*;
use crate::{Persistence, Visibility};

const EXACTLY_ONCE: Property<SingleLeader> = Property::guarantee(Guarantee::ExactlyOnce);

/// Adds one and reads the result.
const COUNT: &[Client] = &[client(&[add("n", 1, 0), read("n", 0)])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Exactly once";
    "request-arrives-twice" [A61]
        "Is a write applied twice if its request arrives twice and the leader keeps no client table?"
        without(Safeguard::DuplicatesRecognised, ALONE), CALM.arriving_once().with_retries(1),
        COUNT;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated REQUESTS_ARE_APPENDED_ONCE 4, EXACTLY_ONCE 5, LINEARIZABLE 5;

    "duplicate-is-recognised" [A62]
        "Is a retried write applied once if the leader keeps a client table?"
        ALONE, CALM.with_crashes(1).with_retries(1), COUNT;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, DUPLICATES_HEAR_THE_SAME, REQUESTS_ARE_APPENDED_ONCE,
            EXACTLY_ONCE, LINEARIZABLE;

    "diverged-log-holds-a-request-twice"
        "Does a repeated addition count once if a leader loses its log, and then resumes its epoch?"
        SingleLeader { persistence: Persistence::Nothing, ..SingleLeader::majority(2) },
        failures(1, 1).suspected_by(&[1]).sparing(&[1]).with_retries(1).in_order(),
        &[client(&[add("n", 1, 0), read("n", 1)]), client(&[write("x", "1", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated EXACTLY_ONCE 24;

    "client-stops-waiting" [A62]
        "Can a write that its client has abandoned take effect after a later write?"
        ALONE, CALM.with_give_ups(1),
        &[client(&[write("x", "1", 0), write("x", "2", 0), read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, MONOTONIC_WRITES, EXACTLY_ONCE, LINEARIZABLE;

    "duplicate-reaches-the-next-leader" [A62]
        "Does the next leader recognise a retried write?"
        MAJORITY, suspicions(1).with_retries(1).at_most_once().alike(&[1, 2]), ADD_ANYWHERE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_INHERITED_UPDATE_IS_AWAITED,
            A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE, EXACTLY_ONCE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "duplicate-of-what-the-next-leader-has-shown" [A62]
        "Does a new leader recognise a retry of a write that it showed to readers as a follower?"
        ASYNCHRONOUS, suspicions(1).with_retries(1).at_most_once(), ADD_ANYWHERE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE;

    "duplicate-waits-for-every-follower"
        "Does a new synchronous leader wait for all followers before it confirms a retried write that a majority has stored?"
        SingleLeader { ack: AckRule::All, visibility: Visibility::Committed, ..MAJORITY },
        suspicions(1).suspected_by(&[1]).with_retries(1).with_repeats(1).in_order(), ADD_ANYWHERE;
        reached AN_INHERITED_UPDATE_IS_AWAITED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, ACKNOWLEDGED_UPDATES_ARE_ON_DISK;

    "duplicate-after-a-later-update" [A62]
        "Does a restarted leader answer a retry with the result of the right write?"
        SingleLeader { ack: AckRule::Followers(1), ..LED },
        failures(1, 0).sparing(&[1]).with_clients_alike(), TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE,
            ACKNOWLEDGED_UPDATES_ARE_ON_DISK;

    "next-leader-starts-an-empty-table" [A62]
        "Is a retried write applied twice if the next leader does not inherit the client table?"
        without(Safeguard::ClientTableInherited, MAJORITY),
        suspicions(1).with_retries(1).at_most_once().alike(&[1, 2]), ADD_ANYWHERE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        violated REQUESTS_ARE_APPENDED_ONCE 8;

    "duplicate-reaches-later-leaders" [A62] thorough
        "Do two later leaders recognise a retried write?"
        MAJORITY, suspicions(2).with_retries(1).at_most_once().alike(&[1, 2]), ADD_ANYWHERE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_LATER_LEADER_ACKNOWLEDGES;
        holds REPLICAS_ARE_WELL_FORMED, REQUESTS_ARE_APPENDED_ONCE, EXACTLY_ONCE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "duplicate-arrives-after-the-next-request"
        "Does a write stay in place if a duplicate of its client's earlier write arrives afterwards?"
        SingleLeader::majority(1), CALM,
        &[client(&[write("x", "1", 0), write("x", "2", 0), read("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REQUESTS_ARE_APPENDED_ONCE, LINEARIZABLE;
};
