//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::AckMeans;
use holdfast_cluster::designs::{A_CRASH, A_LOSS, A_TIMEOUT};

/// A primary with two standbys. Each answers reads, and may be promoted.
const fn standbys(ack: AckRule) -> SingleLeader {
    SingleLeader { ack, read: ReadRule::FollowerLocal, ..of_three(ASYNCHRONOUS) }
}

const SYNCHRONOUS: SingleLeader =
    SingleLeader { ack_means: AckMeans::Applied, ..standbys(AckRule::All) };

const REGULAR: Property<SingleLeader> = Property::guarantee(Guarantee::Regular);

const READ_BACK: &[Client] = &[client(&[write("x", "1", 0), read_anywhere("x")])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Well-known designs";
    "design-asynchronous-write"
        "Does an acknowledged write survive a crash and a timeout if the leader waits for no follower?"
        standbys(AckRule::Asynchronous), A_CRASH, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        violated LEADERS_ARE_COMPLETE 3, QUORUMS_INTERSECT 3, NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;

    "design-asynchronous-convergence"
        "Do replicas converge after a lost message if the leader waits for no follower?"
        standbys(AckRule::Asynchronous), A_LOSS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-asynchronous-read"
        "Does a read at any replica return the last acknowledged write if the leader waits for no follower?"
        standbys(AckRule::Asynchronous), A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-semi-synchronous-write"
        "Does an acknowledged write survive a crash and a timeout if the leader waits for one of two followers?"
        standbys(AckRule::Followers(1)), A_CRASH, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        violated LEADERS_ARE_COMPLETE 5, QUORUMS_INTERSECT 5, NO_ACKNOWLEDGED_UPDATE_IS_LOST 6;

    "design-semi-synchronous-convergence"
        "Do replicas converge after a lost message if the leader waits for one of two followers?"
        standbys(AckRule::Followers(1)), A_LOSS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-semi-synchronous-read"
        "Does a read at any replica return the last acknowledged write if the leader waits for one of two followers?"
        standbys(AckRule::Followers(1)), A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 8;

    "design-synchronous-write"
        "Does an acknowledged write survive a crash and a timeout if the leader waits until all followers have applied a write?"
        SYNCHRONOUS, A_CRASH, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds LEADERS_ARE_COMPLETE, QUORUMS_INTERSECT, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-synchronous-convergence"
        "Do replicas converge after a lost message if the leader waits until all followers have applied a write?"
        SYNCHRONOUS, A_LOSS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-synchronous-read"
        "Does a read at any replica return the last acknowledged write if the leader waits until all followers have applied a write?"
        SYNCHRONOUS, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;

    "design-majority-write"
        "Does an acknowledged write survive a crash and a timeout if majorities commit, elect and confirm reads?"
        MAJORITY, A_CRASH, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds LEADERS_ARE_COMPLETE, QUORUMS_INTERSECT, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "design-majority-convergence"
        "Do replicas converge after a lost message if majorities commit, elect and confirm reads?"
        MAJORITY, A_LOSS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, CONVERGES;

    "design-majority-read"
        "Does a read at any replica return the last acknowledged write if majorities commit, elect and confirm reads?"
        MAJORITY, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        holds REGULAR;
};
