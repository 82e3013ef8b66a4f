//! In these scenarios, the leader waits for a slow follower: what reply the writer gets, and what
//! readers see in the meantime.

use super::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{AckTimeout, Notice, Visibility};

/// One update at the leader, one read at the follower.
const WRITE_AND_READ_AT_THE_FOLLOWER: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[read("x", 1)])];

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Waiting for a follower";
    "leader-stops-waiting" [A16]
        "Does an acknowledged write survive if the leader stops waiting for a slow follower?"
        SingleLeader { ack_timeout: AckTimeout::Degrade, ..ONE_FOLLOWER }, suspicions(2), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LEADERS_GO_ON_ALONE_IN_NEED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 5,
            NO_ACKNOWLEDGED_WRITE_IS_LOST 5;

    "leader-answers-indeterminate" [A16]
        "Is a write lost after a timeout if the leader answers \"indeterminate\" instead of success?"
        SingleLeader { ack_timeout: AckTimeout::Indeterminate, ..ONE_FOLLOWER }, suspicions(2),
        &[client(&[write("x", "1", 0), read("x", 0)]), client(&[read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_INDETERMINATE, ANOTHER_REPLICA_LEADS,
            A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, NO_READ_IS_UNDONE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "client-asks-again-for-an-indeterminate-update" [A16]
        "Does a client that retries an indeterminate write get an answer after others have written?"
        SingleLeader { ack_timeout: AckTimeout::Indeterminate, ..ONE_FOLLOWER },
        suspicions(1).with_down(&[1]).with_clients_alike(), TWO_WRITERS;
        reached AN_UPDATE_IS_INDETERMINATE;
        holds REPLICAS_ARE_WELL_FORMED;

    "indeterminate-update-is-shown" [A57]
        "Can a read be undone if the leader shows a write whose acknowledgement timed out?"
        SingleLeader { ack_timeout: AckTimeout::Expose, ..ONE_FOLLOWER }, suspicions(2),
        &[client(&[write("x", "1", 0)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_INDETERMINATE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_ACKNOWLEDGED_UPDATE_IS_LOST;
        violated NO_READ_IS_UNDONE 7;

    "readers-see-before-the-follower" [A18]
        "What do readers see if a write is visible before a follower has it?"
        SingleLeader { visibility: Visibility::Appended, ..ONE_FOLLOWER }, suspicions(1),
        &[client(&[write("x", "1", 0)]), client(&[read("x", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated READERS_SEE_A_PREFIX 3, NO_READ_IS_UNDONE 6;

    "readers-see-after-the-follower" [A19]
        "Can a read be undone if a write is visible only once the follower has it?"
        ONE_FOLLOWER, failures(1, 1),
        &[client(&[write("x", "1", 0)]), client(&[read_anywhere("x")])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, NO_READ_IS_UNDONE, NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "followers-hear-with-the-next-update" [A19]
        "Does an acknowledged write become visible at the follower before the next write arrives?"
        SingleLeader { read: ReadRule::FollowerLocal, ..ONE_FOLLOWER }, CALM,
        WRITE_AND_READ_AT_THE_FOLLOWER;
        reached EVERY_CLIENT_IS_DONE;
        unreachable A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED;

    "followers-hear-at-once" [A19]
        "Does an acknowledged write become visible at the follower if the leader sends the commit index at once?"
        SingleLeader { read: ReadRule::FollowerLocal, notice: Notice::AtOnce, ..ONE_FOLLOWER },
        CALM, WRITE_AND_READ_AT_THE_FOLLOWER;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REPLICAS_ARE_WELL_FORMED, NO_READ_IS_UNDONE;

    "asynchronous-standby-runs-ahead" [A56]
        "What do readers see at a follower whose acknowledgement the leader does not need?"
        SingleLeader {
            visibility: Visibility::Appended,
            read: ReadRule::FollowerLocal,
            ..of_three(ONE_FOLLOWER)
        }, suspicions(1).at_most_once(), &[client(&[write("x", "1", 0)]), client(&[read("x", 2)])];
        reached A_READ_FINDS_A_VALUE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_READ_IS_UNDONE 7;

    "busy-leader-restarts-its-timer"
        "Does the time limit for acknowledgements begin anew if one update is committed while another still waits?"
        SingleLeader { ack_timeout: AckTimeout::Indeterminate, ..ONE_FOLLOWER }, CALM.in_order(),
        &[client(&[write("x", "1", 0)]), client(&[write("y", "1", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds STEPS_ARE_RIGHT;
};
