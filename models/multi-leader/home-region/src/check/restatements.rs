//! The properties that only restate how this protocol works or stores its state, and are not
//! guarantees to clients. A correct change of the protocol may violate them. See
//! `Narrate::RESTATEMENTS`.

use super::properties;
use crate::HomeRegion;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<HomeRegion>] = &[
    properties::PARTS_FIT_TOGETHER,
    properties::WHAT_SOMEBODY_LACKS_IS_KEPT,
    properties::WHOEVER_IS_HEARD_IS_NOT_SUSPECTED,
    properties::ONLY_SILENT_HOMES_ARE_REPLACED,
    Property::DISKS_HOLD_WHAT_IS_APPLIED,
];
