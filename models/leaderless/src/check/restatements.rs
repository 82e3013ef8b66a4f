//! Lists the properties that only describe how this protocol works internally, and are not
//! guarantees to clients. A correct change to the protocol may violate them. See
//! `Narrate::RESTATEMENTS`.

use super::{properties, witnesses};
use crate::Leaderless;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<Leaderless>] = &[
    properties::HOMES_THAT_LACK_UPDATES_ARE_REMEMBERED,
    properties::TOMBSTONES_COUNT_WHERE_THEY_ARE,
    properties::REGISTERS_ARE_WELL_FORMED,
    properties::DISKS_HOLD_WHAT_WAS_ANSWERED,
    properties::WHOEVER_WAITS_IS_WOKEN_AGAIN,
    properties::HINTS_ARE_KEPT_UNTIL_HANDED_OVER,
    properties::SETTLED_CHANGES_ARE_KNOWN,
    properties::PROMISES_NEVER_DECREASE,
    properties::CLOCKS_NEVER_GO_BACK,
    witnesses::HOMES_CHANGE,
];
