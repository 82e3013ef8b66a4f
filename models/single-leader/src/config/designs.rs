//! This protocol's part of the table of designs.

use crate::{AckMeans, AckRule, Election, ReadRule, SingleLeader};
use holdfast_contract::settings::Design;

/// A primary with two standbys.
const fn standbys(ack: AckRule) -> SingleLeader {
    SingleLeader {
        ack,
        election: Election::Anyone,
        read: ReadRule::FollowerLocal,
        ..SingleLeader::majority(3)
    }
}

pub(crate) const ASYNCHRONOUS: Design<SingleLeader> = Design::new(
    "asynchronous",
    "asynchronous",
    "The leader acknowledges a write without waiting for its two followers. Any follower may be \
     promoted, and every replica answers reads from its own copy.",
    standbys(AckRule::Asynchronous),
);

pub(crate) const SEMI_SYNCHRONOUS: Design<SingleLeader> = Design::new(
    "semi-synchronous",
    "semi-synchronous",
    "The leader waits until one of its two followers has stored a write. Any follower may be \
     promoted, and every replica answers reads from its own copy.",
    standbys(AckRule::Followers(1)),
);

pub(crate) const SYNCHRONOUS: Design<SingleLeader> = Design::new(
    "synchronous",
    "synchronous",
    "The leader waits until both followers have applied a write, and never gives up on one. Any \
     follower may be promoted, and every replica answers reads from its own copy.",
    SingleLeader { ack_means: AckMeans::Applied, ..standbys(AckRule::All) },
);

pub(crate) const MAJORITY: Design<SingleLeader> = Design::new(
    "majority",
    "majority (Raft)",
    "Two of three replicas commit a write, elect a leader with an up-to-date log, and confirm \
     that leader before it answers a read.",
    SingleLeader::majority(3),
);
