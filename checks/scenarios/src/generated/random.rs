//! Takes the random run of a seed, and turns its failure into a scenario with a counterexample.

use holdfast_cluster::Workload;
pub use holdfast_space::backlog::{Backlog, BacklogFailure};
pub use holdfast_space::random::{Failure as RunFailure, Run};

use super::drawn::Mix;
use super::generator::Judging;
use super::{Generated, SEED};
use crate::error::Failure;
use crate::explore::Trace;
use crate::scenario::AnyScenario;

/// How long runs are, and what they check.
#[derive(Clone, Copy, Debug)]
pub struct Options<'a> {
    /// The maximum number of steps in a long run. A short run takes a fifth as many.
    pub steps: usize,
    /// The properties to check, where they are guaranteed. If it is empty, all are checked.
    pub properties: &'a [&'a str],
}

impl<'a> Options<'a> {
    /// The options of `check`.
    pub const USUAL: Self = Self { steps: 1_000, properties: &[] };

    const fn judging(self) -> Judging<'a> {
        if self.properties.is_empty() {
            Judging::Guaranteed
        } else {
            Judging::Only(self.properties)
        }
    }
}

/// Parses a text such as `seed=17`. Returns `None` if it does not begin with `seed=`.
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
    /// Whether `property` can be checked in the run of `seed`.
    #[must_use]
    pub fn checks(&self, seed: u64, property: &str) -> bool {
        self.drawn(seed, Judging::Only(&[property])).property(property).is_ok()
    }

    /// Runs `backlog`, if the protocol has the shared invariants. See [`Backlog::run`].
    #[must_use]
    pub fn backlog(&self, backlog: Backlog) -> Option<Result<usize, BacklogFailure>> {
        self.0.backlog(backlog)
    }

    /// Takes the random run of `seed`.
    #[must_use]
    pub fn run(&self, seed: u64, options: Options<'_>) -> Run {
        self.0.drawn(seed, options.judging()).run(seed, Mix::of(seed).steps(options.steps))
    }

    /// Shrinks the run of `seed`, if it fails. Returns a scenario with only the necessary requests
    /// and faults, the index of the violated property (`None` for a panic), and the trace.
    #[must_use]
    pub fn counterexample(
        &self,
        seed: u64,
        options: Options<'_>,
    ) -> Option<(AnyScenario, (Option<usize>, Trace))> {
        let steps = Mix::of(seed).steps(options.steps);
        let found = self.0.drawn(seed, options.judging()).counterexample(seed, steps)?;
        let workload = Workload { environment: found.environment, clients: found.clients };
        let entry = self.0.drawn_entry(seed, options.judging(), Some(workload));
        Some((entry, (found.property, found.trace)))
    }
}
