//! This protocol's part of the table of designs.

use crate::{Clock, Convergent, RegisterRule, Ties};
use holdfast_contract::settings::Design;

pub(crate) const LAST_WRITER_WINS: Design<Convergent> = Design::new(
    "last-writer-wins",
    "last writer wins",
    "Each of three replicas answers reads and writes without asking the others. Of two writes, \
     the one with the higher wall-clock timestamp wins.",
    Convergent {
        register: RegisterRule::LastWriter { clock: Clock::Wall, ties: Ties::HigherReplica },
        ..Convergent::keeping_all(3)
    },
);

pub(crate) const MERGING: Design<Convergent> = Design::new(
    "merging",
    "merging (CRDTs)",
    "Each of three replicas answers reads and writes without asking the others. Concurrent writes \
     are kept as siblings. A read with a causal context shows them all, and a plain GET only one.",
    Convergent::keeping_all(3),
);
