//! The settings of the home-region protocol, with the names and help texts that command lines,
//! cluster files and reports use.

use crate::HomeRegion;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Table};

impl Configured for HomeRegion {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of regions.
            replicas: "replicas <N>" in 1..=16,
            /// Whether a key's home moves to the region from which the key is updated.
            homing: "homing <RULE>",
            /// What happens to updates of a key whose home does not respond.
            disaster: "disaster <RULE>",
            /// Which version a read returns: the local copy, that of a consistent snapshot, or that
            /// at the key's home.
            read: "read <WHAT>",
            /// The maximum number of log entries in one message.
            batch: "batch <N>" in 1..=65_535,
        ];
        Table::new(Self::fixed, 2, settings)
    }
}
