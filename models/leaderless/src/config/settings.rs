//! The settings of leaderless replication by name: on command lines, in cluster files and in reports.

use super::spelling::{versions, versions_spelt};
use crate::{Leaderless, Senseless, Versions};
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Spelt, Table};

impl Configured for Leaderless {
    fn table() -> Table<Self> {
        let settings = settings![
            /// How many replicas are homes of each key.
            copies: "n <N>" in 1..=16,
            /// How many homes have to store an update: a majority if not said.
            write_quorum: "w <N>" in 1..=16,
            /// How many homes have to answer a read: a majority if not said.
            read_quorum: "r <N>" in 1..=16,
            /// How many replicas there are: n if not said.
            replicas: "replicas <N>" in 1..=16,
            /// Which version an update gets: single-writer, query, wall-clock, commit-wait=TICKS, hybrid-clock,
            /// hybrid-clock-with-token or siblings.
            versions: "versions <RULE>",
            /// Which of two values wins if their versions differ in their authors alone.
            ties: "ties <RULE>",
            /// Read repair: what a read does about stale homes.
            write_back: "write-back <WHAT>",
            /// Which replicas stand in for homes that do not answer.
            fallback: "fallback <WHO>",
            /// Whether hints are kept until their owner has them.
            hints: "hints <WHEN>",
            /// Whether replicas compare what they hold.
            anti_entropy: "anti-entropy <HOW>",
            /// Outcome of an update that too few homes have stored in time.
            partial: "partial <WHAT>",
            /// How a deletion is kept.
            deletion: "deletion <HOW>",
            /// Which operations replicas agree on.
            agreement: "agreement <WHICH>",
            /// Whether operators may change the homes.
            membership: "membership <HOW>",
            /// How many keys one message of anti-entropy, or of a change of homes, covers at most.
            batch: "batch <N>" in 1..=65_535,
        ];
        Table::new(Self::majority, 3, settings).sizes(&["w", "r"]).fitting(|of| {
            of.validate().map_err(|Senseless { setting, problem, .. }| (setting, problem))
        })
    }
}

impl Spelt for Versions {
    fn spelt(&self) -> Option<String> {
        Some(versions_spelt(*self))
    }

    fn read(text: &str) -> Result<Self, String> {
        versions(text)
    }
}
