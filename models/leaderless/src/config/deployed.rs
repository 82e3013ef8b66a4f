//! Defines how real leaderless nodes are configured: their defaults, the settings that they refuse,
//! and the settings that give up a guarantee.

use super::{checked, designs, limits};
use crate::{AntiEntropy, Leaderless, Patience, Versions};
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{Faults, Limit, newly_given_up};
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
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = limits::LIMITS;
    const HAZARDS: &'static [Limit<Self>] = limits::HAZARDS;

    fn of_nodes(nodes: u8) -> Self {
        Self { anti_entropy: AntiEntropy::Ranges, ..Self::majority(nodes) }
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
        newly_given_up(self, &Self::of_nodes(self.replicas), &Faults::usual())
    }
}
