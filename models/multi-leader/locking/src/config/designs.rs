//! This protocol's part of the table of designs.

use crate::Locking;
use holdfast_contract::settings::Design;

pub(crate) const LOCKING: Design<Locking> = Design::new(
    "locking",
    "locking",
    "A write locks its key at all three replicas, and then runs a two-phase commit. A replica \
     answers reads from its own copy, except while a write of the key is prepared.",
    Locking::wait_die(3),
);
