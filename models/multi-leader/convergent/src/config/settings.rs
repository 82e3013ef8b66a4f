//! The settings of convergent replication, with the names and help texts that command lines,
//! cluster files and reports use.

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
            /// How conflicts between concurrent writes to a register are resolved.
            register: "register <RULE>",
            /// How updates of a counter are replicated and merged.
            counter: "counter <RULE>",
            /// Whether and how a counter is kept from falling below zero.
            limit: "limit <RULE>",
            /// How a set distinguishes an element that was removed from one whose addition has not
            /// arrived yet.
            set: "set <RULE>",
            /// How concurrent insertions at the same position of a text are ordered.
            text: "text <RULE>",
            /// When the tombstones of removed set elements are garbage-collected.
            collection: "collection <WHEN>",
            /// Whether replicas send each other single updates or their complete states.
            propagation: "propagation <WHAT>",
            /// The order in which a replica applies the updates of other replicas.
            delivery: "delivery <ORDER>",
            /// To which other replicas each replica sends updates.
            topology: "topology <FORM>",
            /// The maximum number of updates in one message.
            batch: "batch <N>" in 1..=65_535,
        ];
        Table::new(Self::keeping_all, 3, settings)
    }
}

impl Choices for RegisterRule {
    const CHOICES: &'static [(&'static str, Self)] = REGISTER_RULES;
}
