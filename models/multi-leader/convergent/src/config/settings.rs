//! The settings of convergent replication by name: on command lines, in cluster files and in reports.

use super::spelling::REGISTER_RULES;
use crate::{Convergent, RegisterRule};
use holdfast_contract::protocol::Choices;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Table};

impl Configured for Convergent {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of replicas.
            replicas: "replicas <N>" in 1..=16,
            /// Which of several writes to a register stays.
            register: "register <RULE>",
            /// How counters are told and put together.
            counter: "counter <RULE>",
            /// Whether a counter may fall below zero.
            limit: "limit <RULE>",
            /// How sets distinguish removed elements from unknown ones.
            set: "set <RULE>",
            /// The order of concurrent insertions at one place of a text.
            text: "text <RULE>",
            /// When the tombstones of sets are dropped.
            collection: "collection <WHEN>",
            /// What replicas send to each other: updates, or their complete state.
            propagation: "propagation <WHAT>",
            /// In which order a replica applies the updates of others.
            delivery: "delivery <ORDER>",
            /// Which replicas send to which.
            topology: "topology <FORM>",
            /// How many updates one message carries at most.
            batch: "batch <N>" in 1..=65_535,
        ];
        Table::new(Self::keeping_all, 3, settings)
    }
}

impl Choices for RegisterRule {
    const CHOICES: &'static [(&'static str, Self)] = REGISTER_RULES;
}
