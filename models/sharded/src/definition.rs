//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, NOTHING_IS_PREPARED_AT_REST};
use crate::{Sharded, scenarios};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, Omissions, Witnesses,
    model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{FaultBudget, Property};

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &["shards", "spanner", "distributed-transactions"],
        settings: Some(model_settings(|of: &Sharded| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| configuration(of, "Sharded::one_time", Sharded::one_time, of.replicas),
        properties: vec![
            ONE_TIME_A_TRANSACTION,
            NO_PART_IS_LOST,
            NOTHING_STAYS_PREPARED,
            EVERY_REQUEST_IS_ANSWERED,
        ],
        omissions: OMISSIONS,
        ..Definition::new("sharded", scenarios::SECTIONS, checklist)
    }
    .erased()
});

fn checklist(policy: &Sharded, _: Data) -> Checklist<Sharded> {
    let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, NOTHING_IS_PREPARED_AT_REST);
    let guarantees = Guarantee::OF_TRANSACTIONS.iter().copied().map(Property::guarantee);
    Checklist {
        invariants: vec![ONE_TIME_A_TRANSACTION],
        about_acknowledged: vec![NO_PART_IS_LOST],
        about_transactions: guarantees.collect(),
        about_the_end: vec![NOTHING_STAYS_PREPARED, EVERY_REQUEST_IS_ANSWERED],
        triggers: FaultBudget { ticks: 1, ..FaultBudget::NONE },
        ..Checklist::new(policy.replicas, witnesses)
    }
}

const ONE_REPLICA: &str =
    "A shard has only one replica, so data that its disk loses cannot be recovered.";
const PARTITION: &str =
    "Any message may be delayed, so a partition cannot be distinguished from delayed messages.";

const OMISSIONS: Omissions = Omissions {
    never_violated: &[],
    never_exercised: &[
        ("sync", "A shard syncs everything that it writes."),
        ("crash of a disk", ONE_REPLICA),
        ("crash of a disk, to an older copy", ONE_REPLICA),
        ("disk is copied", ONE_REPLICA),
        ("partition appears", PARTITION),
        ("partition heals", PARTITION),
        ("crash of a process, during a step", CRASH_DURING_A_STEP),
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[],
    facts: scenarios::LEFT_OUT,
};
