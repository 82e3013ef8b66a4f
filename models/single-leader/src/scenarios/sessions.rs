//! These scenarios cover session guarantees, and causality between two clients. In the *red packet*
//! scenarios, one client writes and then notifies another client, which expects to read that write.

use super::*;
use crate::{AckMeans, AckTimeout, Visibility};

const CAUSAL_ACROSS_NOTIFICATION: Property<SingleLeader> =
    Property::guarantee(Guarantee::CausalAcrossNotification);
const WRITES_FOLLOW_READS: Property<SingleLeader> =
    Property::guarantee(Guarantee::WritesFollowReads);
const AT_MOST_ONE_BEHIND: Property<SingleLeader> =
    Property::guarantee(Guarantee::BoundedStaleness { versions: 1 });
const CAUSAL: Property<SingleLeader> = Property::guarantee(Guarantee::Causal);

/// One client puts a packet into the store and tells a friend, who looks for it at another replica.
const RED_PACKET: &[Client] = &[
    client(&[write("packet", "100", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), read("packet", 1)]),
];

/// The same, and the message to the friend carries the session token.
const RED_PACKET_WITH_TOKEN: &[Client] = &[
    client_with_token(&[write("packet", "100", 0), Step::Tell(1)]),
    client_with_token(&[Step::HearFrom(0), read("packet", 1)]),
];

/// The same, and both ask the leader.
const RED_PACKET_AT_THE_LEADER: &[Client] = &[
    client(&[write("packet", "100", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), read("packet", 0)]),
];

/// The same, and the message to the friend carries the session token.
const RED_PACKET_AT_THE_LEADER_WITH_TOKEN: &[Client] = &[
    client_with_token(&[write("packet", "100", 0), Step::Tell(1)]),
    client_with_token(&[Step::HearFrom(0), read("packet", 0)]),
];

/// Three updates of one register, and a reader at the follower.
const THREE_WRITES: &[Client] = &[
    client(&[write("x", "1", 0), write("x", "2", 0), write("x", "3", 0)]),
    client(&[read("x", 1)]),
];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Sessions";
    "red-packet" [D01 D02]
        "Does a reader at a follower see a write that the writer told it about?"
        FOLLOWER_READS, CALM, RED_PACKET;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, READ_YOUR_WRITES, MONOTONIC_READS, CAUSAL;
        violated LINEARIZABLE 7, CAUSAL_ACROSS_NOTIFICATION 7;

    "red-packet-with-token" [D03]
        "Does a reader at a follower see a write if the writer passes its session token on?"
        TOKEN_READS, CALM, RED_PACKET_WITH_TOKEN;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, CAUSAL_ACROSS_NOTIFICATION;

    "red-packet-applied-everywhere" [D03]
        "Does a reader at a follower see a write if it is acknowledged only once every replica shows it?"
        SingleLeader { ack: AckRule::All, ack_means: AckMeans::Applied, ..FOLLOWER_READS }, CALM,
        RED_PACKET;
        claims RED_PACKET_HOLDS;

    "applied-write-is-shown-after-a-restart"
        "Does a restarted replica still show a write that was acknowledged once every replica showed it?"
        SingleLeader { ack: AckRule::All, ack_means: AckMeans::Applied, ..FOLLOWER_READS },
        failures(1, 0), &[client(&[write("x", "1", 0), read_anywhere("x")])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, READ_YOUR_WRITES;

    "restarted-leader-shows-less"
        "Does a client find its write at a restarted leader that answers reads before it knows the commit index?"
        SingleLeader { ack: AckRule::All, ..FOLLOWER_READS }, failures(1, 0), OWN_WRITE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated READ_YOUR_WRITES 10;

    "restarted-leader-shows-its-log"
        "Does a client find its write at a restarted leader that shows its whole log, as PostgreSQL does?"
        SingleLeader { ack: AckRule::All, ack_timeout: AckTimeout::Expose, ..FOLLOWER_READS },
        failures(1, 0), OWN_WRITE;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, READ_YOUR_WRITES;

    "red-packet-at-the-leader" [D03]
        "Does a reader at the leader see a write that the writer told it about?"
        MAJORITY, CALM.alike(&[1, 2]), RED_PACKET_AT_THE_LEADER;
        claims RED_PACKET_HOLDS;

    "red-packet-before-a-majority-has-it" [D03]
        "Does a reader with the writer's token see a write at a leader that shows only committed entries?"
        SingleLeader { visibility: Visibility::Committed, ..TOKEN_READS }, CALM,
        RED_PACKET_AT_THE_LEADER_WITH_TOKEN;
        reached A_READ_FINDS_A_VALUE, A_READ_IS_REFUSED;
        holds REPLICAS_ARE_WELL_FORMED, CAUSAL_ACROSS_NOTIFICATION;

    "updates-across-a-failover" [D06]
        "Can a session's later write survive a failover that loses an earlier one?"
        SingleLeader { read: ReadRule::FollowerLocal, ..ASYNCHRONOUS },
        suspicions(1).at_most_once(),
        &[client(&[write("x", "1", 0), write("y", "1", 1)]), client(&[read("y", 1), read("x", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated MONOTONIC_WRITES 12;

    "replies-across-a-failover" [D07]
        "Can a write survive a failover that loses a value which its client had read before?"
        SingleLeader { read: ReadRule::FollowerLocal, ..ASYNCHRONOUS },
        suspicions(1).at_most_once(),
        &[
            client(&[write("x", "1", 0)]),
            client(&[read("x", 0), write("y", "1", 1)]),
            client(&[read("y", 1), read("x", 1)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated WRITES_FOLLOW_READS 14;

    "follower-lags" [D08]
        "How many writes can a read at a follower miss?"
        FOLLOWER_READS, CALM, THREE_WRITES;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated AT_MOST_ONE_BEHIND 9;

    "lag-is-limited" [D08]
        "Can a read at a follower miss two writes if the leader refuses new writes while the follower is one write behind?"
        SingleLeader { lag_limit: Some(1), ..FOLLOWER_READS }, CALM, THREE_WRITES;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, AT_MOST_ONE_BEHIND;

    "one-of-two-followers-lags" [D08]
        "Can a read at a follower miss two writes if the leader limits the lag of both followers?"
        SingleLeader { lag_limit: Some(1), ..of_three(FOLLOWER_READS) }, CALM.at_most_once(),
        &[
            client(&[write("x", "1", 0), write("x", "2", 0), write("x", "3", 0)]),
            client(&[read("x", 2)]),
        ];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, AT_MOST_ONE_BEHIND;

    "lag-is-limited-and-the-follower-down" [D08]
        "Do writes complete while the follower is down, if the leader limits how far the follower may lag?"
        SingleLeader { lag_limit: Some(1), ..FOLLOWER_READS }, CALM.with_down(&[1]), WRITE_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE;
        unreachable EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
};

const RED_PACKET_HOLDS: &[(Property<SingleLeader>, Verdict)] = claims! {
    reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
    holds REPLICAS_ARE_WELL_FORMED, CAUSAL_ACROSS_NOTIFICATION, LINEARIZABLE;
};
