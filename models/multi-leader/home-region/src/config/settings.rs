//! The settings of home regions by name: on command lines, in cluster files and in reports.

use crate::HomeRegion;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Table};

impl Configured for HomeRegion {
    fn table() -> Table<Self> {
        let settings = settings![
            /// How many regions there are.
            replicas: "replicas <N>" in 1..=16,
            /// Whether a home moves to where its writers are.
            homing: "homing <RULE>",
            /// What happens to a key whose home does not answer.
            disaster: "disaster <RULE>",
            /// What readers see.
            read: "read <WHAT>",
            /// How many entries one message carries at most.
            batch: "batch <N>" in 1..=65_535,
        ];
        Table::new(Self::fixed, 2, settings)
    }
}
