//! The scenarios that the model checker `check` runs and `spec-docs/specification/sharded.md`
//! cites. Each has a configuration, the faults that may occur, and the expected verdict for each
//! property.
//!
//! A scenario starts from a named configuration, and changes only what its question is about. It
//! uses the fewest shards, clients and faults that show the answer.

mod clocks;
mod crashes;
mod snapshots;

use super::{CommitRule, ReadRule, Safeguard, Sharded};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{client, read, transact, write};
use holdfast_cluster::workloads::ON_CALL;
use holdfast_cluster::{Ask, At, Client, Environment, Property, Section, Step, scenarios};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<Sharded>] = &[snapshots::SECTION, clocks::SECTION, crashes::SECTION];

/// Known facts about sharded transactions that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[];

const LINEARIZABLE: Property<Sharded> = Property::guarantee(Guarantee::Linearizable);
const SERIALIZABLE: Property<Sharded> = Property::guarantee(Guarantee::Serializable);
const SNAPSHOT_ISOLATION: Property<Sharded> = Property::guarantee(Guarantee::SnapshotIsolation);

/// Two shards whose clocks always agree.
const EXACT: Sharded = Sharded { uncertainty: 0, ..Sharded::one_time(2) };

/// The same without a safeguard.
const fn without(safeguard: Safeguard) -> Sharded {
    Sharded { safeguards: EXACT.safeguards.without(safeguard), ..EXACT }
}

/// No faults, and a message arrives at most once.
const QUIET: Environment = Environment::CALM.arriving_once();

/// One tick of all clocks.
const TICKING: Environment = QUIET.with_ticks(1);

/// A transaction that writes on both shards, and one that reads both.
const WRITER_AND_READER: &[Client] = &[
    client(&[transact(&[], &[("x", "1"), ("y", "1")], 0)]),
    client(&[transact(&["x", "y"], &[], 1)]),
];
