//! The properties that restate this protocol's rules or representation. See `Narrate::RESTATEMENTS`.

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
