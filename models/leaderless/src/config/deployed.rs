//! Defines how real leaderless nodes are configured: their defaults, the settings that they refuse,
//! and the settings that give up a guarantee.

use super::designs;
use crate::{
    Agreement, AntiEntropy, Deletion, Fallback, Leaderless, PartialWrite, Patience, TieBreak,
    Versions, WriteBack,
};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};

impl Deployed for Leaderless {
    const PROTOCOL: &'static str = "leaderless";
    // A cluster file cannot have these settings: it lists the replicas itself, and nodes do not
    // support membership changes.
    const ABSENT: &'static [&'static str] = &["replicas", "membership"];
    const DESIGNS: &'static [Design<Self>] = &[
        designs::STRICT_QUORUMS,
        designs::TIMESTAMPED_QUORUMS,
        designs::PARTIAL_QUORUMS,
        designs::SLOPPY_QUORUMS,
    ];

    fn of_nodes(nodes: u8) -> Self {
        Self::majority(nodes)
    }

    fn completed(self, nodes: u8, _: &[&str]) -> Result<Self, Unfit> {
        let problem = match self.versions {
            Versions::SingleWriter => {
                "a node cannot guarantee a single writer; versions=query allows several"
            }
            Versions::HybridClockWithToken => {
                "a node does not trust the times of clients; versions=hybrid-clock takes only those of other nodes"
            }
            Versions::Query
            | Versions::WallClock
            | Versions::CommitWait { .. }
            | Versions::HybridClock
            | Versions::Siblings => return Ok(Self { replicas: nodes, ..self }),
        };
        Err(("versions", problem.to_owned()))
    }

    fn scaled_down(self) -> Self {
        let versions = match self.versions {
            Versions::CommitWait { uncertainty } => {
                Versions::CommitWait { uncertainty: uncertainty.min(1) }
            }
            other => other,
        };
        // Nodes take these timeouts from their timer settings. In a model they are 0, so a request
        // may time out at any moment.
        let patience = Some(Patience { fallback: 0, deadline: 0 });
        Self { versions, patience, batch: self.batch.min(2), ..self }
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let is_clocked = !matches!(self.versions, Versions::Query | Versions::Siblings);
        let losses = [
            (self.write_quorum == 1 && self.replicas > 1, "w", "only-copy-never-returns"),
            (is_clocked, "versions", "skewed-clocks"),
            (self.ties != TieBreak::Author, "ties", "latest-arrival-wins"),
            (
                self.agreement == Agreement::Conditional,
                "agreement",
                "plain-writes-beside-agreement",
            ),
            (self.partial == PartialWrite::Failed, "partial", "partial-write-is-called-failed"),
        ];
        let stale_reads = [
            (self.write_quorum + self.read_quorum <= self.copies, "r", "one-of-three"),
            (self.fallback == Fallback::CountsForWrites, "fallback", "hints-count-for-writes"),
            (self.fallback == Fallback::CountsForReads, "fallback", "stand-ins-count-for-reads"),
            (self.deletion == Deletion::Erased, "deletion", "deletion-leaves-no-tombstone"),
            (self.deletion != Deletion::Tombstone, "deletion", "late-write-after-the-tombstone"),
            (self.write_back != WriteBack::WriteQuorum, "write-back", "query-without-write-back"),
            (self.versions == Versions::Siblings, "versions", "session-moves-on"),
        ];
        let lost = GivenUp::first("no-acknowledged-update-is-lost", &losses);
        let is_unrepaired = self.anti_entropy == AntiEntropy::Off && self.copies > 1;
        let divergence = [(is_unrepaired, "anti-entropy", "lost-write-is-not-repaired")];
        [
            lost,
            GivenUp::first("linearizable", &stale_reads),
            GivenUp::first("replicas-converge", &divergence),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}
