//! Makes the sharded protocol available to the model checker's command-line program, `check`.

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, NOTHING_IS_PREPARED_AT_REST};
use crate::{Safeguard, Safeguards, Sharded, scenarios};
use holdfast_cluster::Property;
use holdfast_contract::consistency::Guarantee;

use holdfast_family::ask::{Question, Witnesses, World};
use holdfast_family::catalog::Family;
use holdfast_family::family::{CRASH_DURING_A_STEP, Protocols, Triggers};

const ONE_REPLICA: &str =
    "A shard has only one replica, so data that its disk loses cannot be recovered.";
const PARTITION: &str =
    "Any message may be delayed, so a partition cannot be distinguished from delayed messages.";

/// The family, for a catalogue.
#[must_use]
pub fn family() -> Family {
    Family::of::<Sharded>()
}

impl Protocols for Sharded {
    holdfast_family::layout!(Sharded::one_time(replicas));

    const NAME: &'static str = "sharded";
    const ALIASES: &'static [&'static str] = &["shards", "spanner", "distributed-transactions"];
    const HEADING: &'static str = "Rules";
    const NEVER_VIOLATED: &'static [(&'static str, &'static str)] = &[];
    const NEVER_EXERCISED: &'static [(&'static str, &'static str)] = &[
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
    ];

    fn properties() -> Vec<Property<Self>> {
        vec![
            ONE_TIME_A_TRANSACTION,
            NO_PART_IS_LOST,
            NOTHING_STAYS_PREPARED,
            EVERY_REQUEST_IS_ANSWERED,
        ]
    }

    fn triggers(&self) -> Triggers {
        Triggers { ticks: 1, ..Triggers::default() }
    }

    fn asked(self, _: &World) -> Question<Self> {
        let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, NOTHING_IS_PREPARED_AT_REST);
        let guarantees = Guarantee::OF_TRANSACTIONS.iter().copied().map(Property::guarantee);
        Question {
            invariants: vec![ONE_TIME_A_TRANSACTION],
            about_acknowledged: vec![NO_PART_IS_LOST],
            about_transactions: guarantees.collect(),
            about_the_end: vec![NOTHING_STAYS_PREPARED, EVERY_REQUEST_IS_ANSWERED],
            ..Question::new(self, self.replicas, witnesses)
        }
    }
}
