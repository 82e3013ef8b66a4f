//! The scenarios that the model checker `check` explores for this protocol, and that
//! `spec-docs/specification/locking.md` cites. Each scenario has a configuration, the faults that
//! may happen, and the expected verdict for each of its properties.
//!
//! A scenario asks one question. It changes only the settings that the question is about, and uses
//! the smallest cluster and workload that show the answer.

mod designs;
mod limits;
mod recoveries;
mod crashes;
mod disks;
mod jumps;
mod locks;
mod queues;
mod reads;

use super::{Conflict, LockLife, Locking, ReadRule, Safeguard};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{add, add_anywhere, client, compare_and_set, delete, read, write};
use holdfast_cluster::workloads::{
    ADD_ANYWHERE, ALL_SORTS, PACKET, THREE_COUNT, TWO_COUNT, WRITE_AND_READ_TWICE,
};
use holdfast_cluster::{Client, Environment, Property, Section, scenarios};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<Locking>] = &[
    locks::SECTION,
    jumps::SECTION,
    queues::SECTION,
    crashes::SECTION,
    disks::SECTION,
    reads::SECTION,
    recoveries::SECTION,
    limits::SECTION,
    designs::SECTION,
];

/// Known facts about locks that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[];

const LINEARIZABLE: Property<Locking> = Property::guarantee(Guarantee::Linearizable);
const REGULAR: Property<Locking> = Property::guarantee(Guarantee::Regular);

/// Two replicas that decide a conflict by `conflict`.
const fn deciding(conflict: Conflict) -> Locking {
    Locking { conflict, ..Locking::wait_die(2) }
}

/// The same, where locks expire after one tick.
const fn expiring(conflict: Conflict) -> Locking {
    Locking { life: LockLife::Ticks(1), ..deciding(conflict) }
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: Locking) -> Locking {
    Locking { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Messages arrive at most once, and nothing else goes wrong.
const QUIET: Environment = Environment::CALM.arriving_once();
