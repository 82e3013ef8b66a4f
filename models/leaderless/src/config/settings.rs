//! Defines the names and help texts of the leaderless settings, for the command line, cluster files
//! and reports.

use super::spelling::{versions, versions_spelt};
use crate::{Leaderless, Senseless, Versions};
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Spelt, Table};

impl Configured for Leaderless {
    fn table() -> Table<Self> {
        let settings = settings![
            /// How many replicas store each key.
            copies: "n <N>" in 1..=16,
            /// How many replicas of a key must store an update. The default is a majority.
            write_quorum: "w <N>" in 1..=16,
            /// How many replicas of a key must answer a read. The default is a majority.
            read_quorum: "r <N>" in 1..=16,
            /// How many replicas the cluster has. The default is n.
            replicas: "replicas <N>" in 1..=16,
            /// How an update gets its version: single-writer, query, wall-clock, commit-wait=TICKS,
            /// hybrid-clock, hybrid-clock-with-token or siblings.
            versions: "versions <RULE>",
            /// Which of two values wins if their versions have the same timestamp.
            ties: "ties <RULE>",
            /// Read repair: to which replicas a read writes back the newest value that it has
            /// found.
            write_back: "write-back <WHAT>",
            /// Hinted handoff: whether other replicas keep updates for unreachable replicas, and
            /// whether they count toward quorums.
            fallback: "fallback <WHO>",
            /// Whether hints expire, or are kept until they are delivered.
            hints: "hints <WHEN>",
            /// Whether replicas compare their data in the background, and repair the differences.
            anti_entropy: "anti-entropy <HOW>",
            /// What the client gets if fewer than w replicas have stored its update in time.
            partial: "partial <WHAT>",
            /// Whether a deletion leaves a tombstone, and when the tombstone is dropped.
            deletion: "deletion <HOW>",
            /// Which operations go through Paxos.
            agreement: "agreement <WHICH>",
            /// Whether operators can add and remove replicas.
            membership: "membership <HOW>",
            /// The maximum number of keys in one message of anti-entropy, of a recovery, or of a
            /// membership change.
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
