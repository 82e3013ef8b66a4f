//! Takes the random run of a seed, and turns its failure into a scenario with a counterexample.

pub use holdfast_space::random::{Failure as RunFailure, Run};

use super::generator::Judging;
use super::{Generated, SEED};
use crate::entry::Entry;
use crate::error::Failure;
use crate::explore::Trace;

/// How long runs are, and what they check.
#[derive(Clone, Copy, Debug)]
pub struct Options<'a> {
    /// The most steps of a run.
    pub steps: usize,
    /// The properties to check, where they are guaranteed. If it is empty, all are checked.
    pub properties: &'a [&'a str],
}

impl<'a> Options<'a> {
    /// The options of `check`.
    pub const USUAL: Self = Self { steps: 1_000, properties: &[] };

    const fn judging(self) -> Judging<'a> {
        if self.properties.is_empty() { Judging::Promised } else { Judging::Only(self.properties) }
    }
}

/// The seed in a text such as `seed=17`, if the text begins so.
#[must_use]
pub fn seed(text: &str) -> Option<Result<u64, Failure>> {
    let number = text.strip_prefix(SEED)?;
    Some(
        number.parse().map_err(|_| {
            Failure::Usage(format!("a seed is a whole number, and \"{number}\" is none"))
        }),
    )
}

impl Generated {
    /// Whether the run of `seed` checks `property` if it is asked to.
    #[doc(hidden)]
    #[must_use]
    pub fn checks(&self, seed: u64, property: &str) -> bool {
        self.drawn(seed, Judging::Only(&[property])).property(property).is_ok()
    }

    /// Takes the random run of `seed`.
    #[doc(hidden)]
    #[must_use]
    pub fn run(&self, seed: u64, options: Options<'_>) -> Run {
        self.0.drawn(seed, options.judging()).run(seed, options.steps)
    }

    /// If that run fails, the scenario with only the requests and faults that its failure needs. It comes with the index of the violated
    /// property, or `None` for a panic, and with the trace.
    #[doc(hidden)]
    #[must_use]
    pub fn counterexample(
        &self,
        seed: u64,
        options: Options<'_>,
    ) -> Option<(Entry, (Option<usize>, Trace))> {
        let found = self.0.drawn(seed, options.judging()).counterexample(seed, options.steps)?;
        let entry = self.0.drawn_entry(seed, options.judging(), (found.environment, found.clients));
        Some((entry, (found.property, found.trace)))
    }
}
