//! The default settings of home-region nodes, and the guarantees that other settings give up.

use super::{checked, designs, limits};
use crate::HomeRegion;
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{Faults, Limit, newly_given_up};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};

/// The default for the maximum number of log entries in one message. It is large, so that a lagging
/// region catches up quickly.
const BATCH: u16 = 1_024;

impl Deployed for HomeRegion {
    const PROTOCOL: &'static str = "multi-leader/home-region";
    const ABSENT: &'static [&'static str] = &["replicas"];
    const DESIGNS: &'static [Design<Self>] = &[designs::HOME_REGIONS];
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = limits::LIMITS;

    fn of_nodes(nodes: u8) -> Self {
        Self { batch: BATCH, ..Self::fixed(nodes) }
    }

    fn completed(self, _: u8, _: &[&str]) -> Result<Self, Unfit> {
        Ok(self)
    }

    fn scaled_down(self) -> Self {
        Self { batch: self.batch.min(2), ..self }
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let usual = Self::of_nodes(self.replicas);
        newly_given_up(self, &usual, &Faults::usual())
    }
}
