//! This protocol's part of the table of designs.

use crate::{AntiEntropy, Fallback, Leaderless, Versions};
use holdfast_contract::settings::Design;

pub(crate) const STRICT_QUORUMS: Design<Leaderless> = Design::new(
    "strict-quorums",
    "w + r > n, ABD",
    "With n = 3, w = 2 and r = 2, a write first asks a read quorum for the latest version, as in \
     the ABD algorithm. A read writes back what it finds, and anti-entropy repairs the rest.",
    Leaderless { anti_entropy: AntiEntropy::Ranges, ..Leaderless::majority(3) },
);

pub(crate) const TIMESTAMPED_QUORUMS: Design<Leaderless> = Design::new(
    "timestamped-quorums",
    "w + r > n, clocks",
    "With n = 3, w = 2 and r = 2, the coordinator's wall clock gives a write its version, as in \
     Cassandra. A read writes back what it finds, and anti-entropy repairs the rest.",
    Leaderless { versions: Versions::WallClock, ..STRICT_QUORUMS.settings },
);

pub(crate) const PARTIAL_QUORUMS: Design<Leaderless> = Design::new(
    "partial-quorums",
    "w + r ≤ n",
    "With n = 3, w = 1 and r = 1, a coordinator's own copy is a quorum. A write gets the version \
     after the one in that copy, and anti-entropy repairs the other copies.",
    Leaderless { write_quorum: 1, read_quorum: 1, ..STRICT_QUORUMS.settings },
);

pub(crate) const SLOPPY_QUORUMS: Design<Leaderless> = Design::new(
    "sloppy-quorums",
    "sloppy quorums",
    "With n = 3, w = 2 and r = 2, concurrent writes become siblings, as in Dynamo. After a timeout, \
     a fourth replica keeps a hint that counts toward w. Handoff and anti-entropy repair the \
     copies.",
    Leaderless {
        replicas: 4,
        fallback: Fallback::CountsForWrites,
        versions: Versions::Siblings,
        ..STRICT_QUORUMS.settings
    },
);
