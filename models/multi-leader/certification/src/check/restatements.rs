//! The properties that restate this protocol's rules or representation. See `Narrate::RESTATEMENTS`.

use super::properties;
use crate::Certification;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<Certification>] =
    &[properties::PARTS_FIT_TOGETHER, properties::DISKS_HOLD_THE_LOG];
