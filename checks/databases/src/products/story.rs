//! Rewords a counterexample from the model, so that it describes what happens in the real database
//! product, such as PostgreSQL.

use super::{Chosen, Product};

/// The model's words for a power failure.
const POWER_FAILURE: &str = " goes down and loses what was not synced";

/// Cassandra's periodic sync is modelled as a disk that returns to an older copy.
const OF_A_COMMIT_LOG: &[(&str, &str)] = &[
    (
        "goes down, and its disk returns to what was synced when it was copied",
        "loses power before its next sync",
    ),
    ("is copied", "is synced, as every commitlog_sync_period"),
    ("has lost its disk", "loses power before its next sync"),
];

/// A trace with equal timestamps stands for one with clocks that differ.
const CLOCKS: (&str, &str) = (
    "an older write replaced it",
    "an older write replaced it, stamped by another clock that was ahead",
);

impl Chosen<'_> {
    /// Phrases of the model, each with the one that is true of the product.
    #[must_use]
    pub fn phrases(&self) -> &'static [(&'static str, &'static str)] {
        match self.product.name {
            _ if self.syncs_periodically() => OF_A_COMMIT_LOG,
            "cassandra" if !self.is_on("synchronised-clocks") => &[CLOCKS],
            "riak" => &[CLOCKS],
            "kafka" => &[("{0}", "replica 0 alone")],
            _ => &[],
        }
    }
}

impl Product {
    /// The steps of a story, with those that the product needs and its model does not.
    ///
    /// Without eligible leader replicas, the model lets any broker lead again after a power
    /// failure. Kafka lets only the last one in sync do so (KIP-966), so the set has to shrink
    /// first. The model can take that step, too.
    #[must_use]
    pub fn completed(&self, mut steps: Vec<String>) -> Vec<String> {
        let failure = steps.iter().position(|step| step.ends_with(POWER_FAILURE));
        let Some(at) = failure.filter(|_| self.name == "kafka") else { return steps };
        let broker = steps[at].trim_end_matches(POWER_FAILURE).to_owned();
        let leads = |step: &String| step.starts_with(&broker) && step.ends_with("becomes leader");
        if !steps[at..].iter().any(leads) {
            return steps;
        }
        let broker = broker.to_lowercase();
        for step in &mut steps[at..] {
            if let Some((before, rest)) = step.split_once(", {")
                && let Some((_, after)) = rest.split_once("} in sync")
            {
                *step = format!("{before}, alone in sync{after}");
            }
        }
        steps.insert(
            at,
            format!("The other brokers lose contact, and the in-sync set shrinks to {broker}"),
        );
        steps
    }
}
