//! The default settings of convergent nodes, the combinations of settings that nodes refuse, and
//! the guarantees that other settings give up.

use super::{checked, designs, limits};
use crate::{
    Collection, Convergent, CounterRule, Delivery, Limit as Floor, Propagation, RegisterRule,
    SetRule, Topology,
};
use holdfast_contract::settings::checked::Checked;
use holdfast_contract::settings::limits::{Faults, Limit, newly_given_up};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};

/// The default for the maximum number of updates in one message. It is large, so that a lagging
/// replica catches up quickly.
const BATCH: u16 = 1_024;

impl Deployed for Convergent {
    const PROTOCOL: &'static str = "multi-leader/convergent";
    const ABSENT: &'static [&'static str] = &["replicas"];
    const DESIGNS: &'static [Design<Self>] = &[designs::LAST_WRITER_WINS, designs::MERGING];
    const CHECKED: Checked = checked::CHECKED;
    const LIMITS: &'static [&'static [Limit<Self>]] = limits::LIMITS;
    const HAZARDS: &'static [Limit<Self>] = limits::HAZARDS;

    fn of_nodes(nodes: u8) -> Self {
        Self { batch: BATCH, ..Self::keeping_all(nodes) }
    }

    fn completed(self, _: u8, chosen: &[&str]) -> Result<Self, Unfit> {
        misfit(&self, chosen).map_or(Ok(self), |(name, problem)| Err((name, problem.to_owned())))
    }

    fn scaled_down(self) -> Self {
        Self { batch: self.batch.min(2), ..self }
    }

    fn gives_up(&self) -> Vec<GivenUp> {
        let usual = Self::of_nodes(self.replicas);
        newly_given_up(self, &usual, &Faults::usual())
    }
}

/// Finds a setting that the user chose explicitly (it is in `chosen`) and that cannot work together
/// with the other settings. Returns its name and the reason.
fn misfit(policy: &Convergent, chosen: &[&str]) -> Option<(&'static str, &'static str)> {
    let totals = [CounterRule::LargerTotal, CounterRule::SumOfTotals].contains(&policy.counter);
    let collects = policy.collection != Collection::Never;
    let by_states = policy.propagation == Propagation::States;
    [
        (
            totals && !by_states,
            "counter",
            "it merges totals, which replicas only exchange with \
             propagation=states",
        ),
        (
            totals && policy.limit == Floor::Escrow,
            "limit",
            "escrow needs the amounts of each replica, and this counter has totals only",
        ),
        (
            collects && policy.set != SetRule::Tombstones,
            "collection",
            "only set=tombstones has tombstones to drop",
        ),
        (
            policy.collection == Collection::WhenAllHaveThem
                && policy.topology != Topology::AllToAll
                && policy.replicas > 2,
            "collection",
            "it needs messages from every replica: topology=all-to-all",
        ),
        (
            policy.register == RegisterRule::KeepAll
                && !by_states
                && policy.delivery != Delivery::Causal,
            "delivery",
            "with register=keep-all a write replaces earlier siblings, so they must arrive first: \
             delivery=causal",
        ),
        (
            by_states && policy.delivery != Delivery::Causal,
            "delivery",
            "it orders single updates, and propagation=states sends whole states; \
             use propagation=events",
        ),
    ]
    .into_iter()
    .find(|(does_not_fit, name, _)| *does_not_fit && chosen.contains(name))
    .map(|(_, name, problem)| (name, problem))
}
