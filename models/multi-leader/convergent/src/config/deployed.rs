//! The default settings of convergent nodes, the combinations of settings that nodes refuse, and
//! the guarantees that other settings give up.

use super::designs;
use crate::{
    Collection, Convergent, CounterRule, Delivery, Limit, Propagation, RegisterRule, SetRule, Ties,
    Topology,
};
use holdfast_contract::settings::{Deployed, Design, GivenUp, Unfit};

/// The default for the maximum number of updates in one message. It is large, so that a lagging
/// replica catches up quickly.
const BATCH: u16 = 1_024;

impl Deployed for Convergent {
    const PROTOCOL: &'static str = "multi-leader/convergent";
    const ABSENT: &'static [&'static str] = &["replicas"];
    const DESIGNS: &'static [Design<Self>] = &[designs::LAST_WRITER_WINS, designs::MERGING];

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
        let by_arrival =
            matches!(self.register, RegisterRule::LastWriter { ties: Ties::LaterArrival, .. });
        let adds_twice =
            self.counter == CounterRule::Additions && self.propagation == Propagation::States;
        let divergence = [
            (self.register == RegisterRule::LastArrived, "register", "last-arrival-wins"),
            (by_arrival, "register", "equal-timestamps-by-arrival"),
            (self.counter == CounterRule::LargerTotal, "counter", "larger-total-wins"),
            (self.counter == CounterRule::SumOfTotals || adds_twice, "counter", "totals-are-added"),
            (self.set == SetRule::Elements, "set", "elements-removed"),
            (self.set == SetRule::Additions, "set", "additions-removed-in-any-order"),
            (
                self.collection == Collection::AfterAWhile,
                "collection",
                "tombstones-dropped-after-a-while",
            ),
            (
                self.collection == Collection::WhenAllHaveThem,
                "collection",
                "tombstones-dropped-before-late-messages",
            ),
            (self.delivery != Delivery::Causal, "delivery", "typed-on-as-it-arrives"),
            (self.register == RegisterRule::KeepWinner, "register", "only-the-winner-is-kept"),
        ];
        let overwriting = [(self.register != RegisterRule::KeepAll, "register", "lamport-clock")];
        let relaying = [
            (self.topology == Topology::Ring, "topology", "broken-ring"),
            (self.topology == Topology::Star, "topology", "star-without-its-hub"),
        ];
        let all = [
            GivenUp::first("equal-updates-mean-equal-stores", &divergence),
            GivenUp::first("no-write-gives-way-unseen", &overwriting),
            GivenUp::first("replicas-recover", &relaying),
        ];
        all.into_iter().flatten().collect()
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
            totals && policy.limit == Limit::Escrow,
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
