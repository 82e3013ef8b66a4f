//! Defines the names and help texts of the sharded protocol's settings, for the command line and
//! for reports.

use crate::Sharded;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Table};

impl Configured for Sharded {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of shards, each with one replica.
            replicas: "replicas <N>" in 1..=16,
            /// The timestamp at which a shard commits its part of a transaction: the latest that
            /// any shard has proposed, or its own proposal.
            commit: "commit <RULE>",
            /// Whether reads wait for prepared transactions.
            read: "read <RULE>",
            /// The bound on clock skew that reads assume, in ticks.
            uncertainty: "uncertainty <TICKS>",
        ];
        Table::new(Self::one_time, 2, settings)
    }
}
