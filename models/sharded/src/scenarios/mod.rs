//! The table that `check` runs and that `spec-docs/sharded.md` prints: configuration × faults × property × verdict.
//!
//! Each scenario differs from a named configuration in what its question is about, and runs in the smallest world
//! that shows the answer.

mod clocks;
mod crashes;
mod snapshots;

use super::{CommitRule, ReadRule, Safeguard, Sharded};
use crate::properties::*;
use crate::witnesses::*;
use holdfast_cluster::script::{client, read, write};
use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, NetworkKind, Property, Section, Step, scenarios,
};
use holdfast_contract::consistency::Guarantee;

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

/// No faults but these, where a message arrives at most once.
const fn faults(faults: FaultBudget) -> Environment {
    Environment { faults, network: NetworkKind::AtMostOnce, ..Environment::CALM }
}

/// One tick of all clocks.
const TICKING: Environment = faults(FaultBudget { ticks: 1, ..FaultBudget::NONE });

/// A transaction that reads and writes, at `replica`.
const fn transact(
    reads: &'static [&'static str],
    writes: &'static [(&'static str, &'static str)],
    replica: u8,
) -> Step {
    Step::Ask(Ask::Transact(reads, writes), At::Replica(replica))
}

/// A transaction that writes on both shards, and one that reads both.
const WRITER_AND_READER: &[Client] = &[
    client(&[transact(&[], &[("x", "1"), ("y", "1")], 0)]),
    client(&[transact(&["x", "y"], &[], 1)]),
];
