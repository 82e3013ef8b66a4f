//! What leaderless nodes run: their defaults, and the settings that they refuse.

use crate::{Leaderless, Patience, Versions};
use holdfast_contract::settings::{Deployed, Unfit};

impl Deployed for Leaderless {
    const PROTOCOL: &'static str = "leaderless";
    // The file lists the replicas, and the homes of nodes do not change.
    const ABSENT: &'static [&'static str] = &["replicas", "membership"];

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
        // Nodes take these from their timers. In a model, a request may be overdue at any moment.
        let patience = Some(Patience { fallback: 0, deadline: 0 });
        Self { versions, patience, batch: self.batch.min(2), ..self }
    }
}
