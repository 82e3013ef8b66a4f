//! Lists the properties that only restate how this protocol works, and are not guarantees to
//! clients. A correct change to the protocol may violate them. See `Narrate::RESTATEMENTS`.

use super::properties;
use crate::Certification;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<Certification>] =
    &[properties::PARTS_FIT_TOGETHER, properties::DISKS_HOLD_THE_LOG];
