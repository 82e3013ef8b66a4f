//! In these scenarios, a replica crashes and never returns. They show which configurations can
//! continue without it.

use super::*;

/// One of the followers crashes for good.
const FOLLOWER_NEVER_RETURNS: Environment =
    CALM.with_permanent_crashes(1).sparing(&[0]).repeating().retrying();

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Permanent crashes";
    "follower-never-returns"
        "Is every request answered eventually if one of two followers crashes permanently?"
        MAJORITY, FOLLOWER_NEVER_RETURNS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED, CONVERGES;

    "all-wait-for-a-follower"
        "Is every request answered eventually if a follower that has to acknowledge crashes permanently?"
        SingleLeader { ack: AckRule::All, ..MAJORITY }, FOLLOWER_NEVER_RETURNS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED;
        violated EVERY_REQUEST_IS_ANSWERED 6;
};
