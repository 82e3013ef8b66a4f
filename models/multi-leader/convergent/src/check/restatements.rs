//! The properties that only restate how this protocol works or stores its state, and are not
//! guarantees to clients. A correct change of the protocol may violate them. See
//! `Narrate::RESTATEMENTS`.

use super::properties;
use crate::Convergent;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<Convergent>] = &[
    properties::PARTS_FIT_TOGETHER,
    properties::DISKS_HOLD_WHAT_IS_APPLIED,
    properties::REQUESTS_ARE_KNOWN_WITH_THEIR_UPDATES,
];
