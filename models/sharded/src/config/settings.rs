//! The settings of sharded transactions by name: on command lines and in reports.

use crate::Sharded;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Table};

impl Configured for Sharded {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of shards, each with one replica.
            replicas: "replicas <N>" in 1..=16,
            /// The time at which a shard applies its part of a transaction: the latest that a shard has proposed, or
            /// its own.
            commit: "commit <RULE>",
            /// Whether reads wait for prepared transactions.
            read: "read <RULE>",
            /// By how many ticks two clocks may differ, as readers assume.
            uncertainty: "uncertainty <TICKS>",
        ];
        Table::new(Self::one_time, 2, settings)
    }
}
