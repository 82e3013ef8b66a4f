//! Lists the properties that only restate how this protocol works, and are not guarantees to
//! clients. A correct change to the protocol may violate them. See `Narrate::RESTATEMENTS`.

use super::properties;
use crate::Locking;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<Locking>] = &[
    properties::PARTS_FIT_TOGETHER,
    properties::DISKS_HOLD_WHAT_IS_APPLIED,
    properties::ONLY_THE_OLDER_WAIT,
    properties::DECISIONS_ARE_FORGOTTEN_IN_THE_END,
];
