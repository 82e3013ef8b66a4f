//! Takes the random runs of a protocol, and shrinks those that fail. They look for the bugs that no
//! scenario has foreseen.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use crate::progress::{announce, counting};
use holdfast_cluster::Kind;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::random::{Options, RunFailure};
use holdfast_scenarios::generated::{SEED, SEPARATOR};

use crate::catalog::AnyProtocol;
use crate::explore::on_threads;
use crate::explore::{End, Exploration, interrupt};
use crate::outcome::Outcome;
use crate::outcome::differences::Difference;
use crate::partition::Partition;
use crate::run::plan::Plan;
use crate::run::stages::too_large::take;
use crate::verdict::Status;

/// The random runs of one protocol.
#[derive(Clone, Debug, Default)]
pub(crate) struct RandomResult {
    pub(crate) protocol: &'static str,
    /// Whether the runs extend the scenarios of a user's protocol, and are not generated.
    pub(crate) is_extended: bool,
    pub(crate) runs: usize,
    pub(crate) steps: usize,
    pub(crate) kinds: BTreeSet<Kind>,
    /// The number of requests that succeeded.
    pub(crate) answers: usize,
    /// The seeds of the runs that neither failed nor passed, because the reference could not decide
    /// a history.
    pub(crate) undecided: Vec<u64>,
    pub(crate) time: Duration,
    /// The seeds of all failed runs, by their most serious violation.
    pub(crate) failed_seeds: BTreeMap<&'static str, Vec<u64>>,
    /// Shrunk counterexamples for some of the failed runs.
    pub(crate) failed: Vec<Outcome<'static>>,
}

impl RandomResult {
    pub(crate) fn status(&self) -> Status {
        // A run that is not deterministic may fail without leaving a counterexample.
        crate::outcome::status(&self.failed).max(if self.failures() > 0 {
            Status::Differs
        } else if !self.undecided.is_empty() {
            Status::Truncated
        } else {
            Status::Fine
        })
    }

    pub(crate) fn failures(&self) -> usize {
        self.failed_seeds.values().map(Vec::len).sum()
    }
}

/// The number of further runs that the edited protocols share. `.ci/run` gives them to each.
const FOR_EDITS: u64 = 960;

/// The number of runs in a batch. A user's protocol gets no further batch after a failure.
const BATCH: usize = 2;

/// At most this many violated properties get a counterexample.
const REPORTED: usize = 2;

/// For each of these properties, this many failed runs are shrunk, and the shortest is reported.
const SHRUNK: usize = 2;

/// The random runs of one protocol so far.
pub(crate) struct Runs<'a> {
    source: &'a RandomRuns,
    options: Options<'a>,
    threads: usize,
    result: RandomResult,
    /// The failures, each with the seed of its run.
    failures: Vec<(RunFailure, u64)>,
}

/// Takes the runs of the protocols that are checked as a whole, or `only` those of one.
pub(crate) fn run(plan: &Plan<'_>, only: Option<&str>) -> Vec<RandomResult> {
    if let Some((protocol, source, seed)) = plan.seed() {
        let mut runs = Runs::of((protocol, &source), Options::USUAL, plan.threads());
        runs.take(&[seed]);
        return vec![runs.finish()];
    }
    let mut all: Vec<RandomResult> = Vec::new();
    let edited = plan.whole().iter().filter(|it| plan.is_edited(it.name)).count() as u64;
    for protocol in plan.edited_first(&plan.whole()) {
        if only.is_none_or(|it| it == protocol.name)
            && !plan.exploring().is_over(all.iter().flat_map(|it| &it.failed))
        {
            let more = if plan.is_edited(protocol.name) { FOR_EDITS / edited } else { 0 };
            let result = of_protocol(protocol, more, plan.options.partition, plan.threads());
            all.extend(result.inspect(|it| _ = plan.announce(&it.failed)));
        }
    }
    all.sort_by_key(|it| plan.position(it.protocol));
    all
}

/// Takes the random runs of `check`, and `more` if they are drawn and pass. The seeds are fixed, so
/// every machine gets the same result. `None` if there is nothing to check.
pub(crate) fn of_protocol(
    protocol: &AnyProtocol,
    more: u64,
    partition: Option<Partition>,
    threads: usize,
) -> Option<RandomResult> {
    let source = RandomRuns::of(protocol)?;
    let mut runs = Runs::of((protocol, &source), Options::USUAL, threads);
    let is_own = |seed: &u64| {
        partition.is_none_or(|it| it.has(&format!("{}{SEPARATOR}{SEED}{seed}", protocol.name)))
    };
    let seeds = Vec::from_iter((0..source.usual_count()).filter(is_own));
    for batch in seeds.chunks(if runs.result.is_extended { BATCH } else { usize::MAX }) {
        if !runs.is_over() {
            runs.take(batch);
        }
    }
    if runs.failures.is_empty() && !runs.result.is_extended {
        let usual = source.usual_count();
        runs.take(&Vec::from_iter((usual..usual + more).filter(is_own)));
    }
    Some(runs.finish())
}

impl<'a> Runs<'a> {
    pub(crate) fn of(
        (protocol, source): (&AnyProtocol, &'a RandomRuns),
        options: Options<'a>,
        threads: usize,
    ) -> Self {
        let is_extended = matches!(source, RandomRuns::Extended(_));
        let result =
            RandomResult { protocol: protocol.name, is_extended, ..RandomResult::default() };
        Self { source, options, threads, result, failures: Vec::new() }
    }

    /// Whether a run of a user's protocol has failed. Such runs are slow, so the user should not
    /// wait for more.
    pub(crate) const fn is_over(&self) -> bool {
        self.result.is_extended && !self.failures.is_empty()
    }

    /// Takes the runs of these seeds, unless Ctrl-C is pressed.
    pub(crate) fn take(&mut self, seeds: &[u64]) {
        let begun = Instant::now();
        let advance = counting(self.result.protocol, seeds.len());
        let run = |seed: &u64| {
            advance();
            (!interrupt::is_raised()).then(|| (*seed, self.source.run(*seed, self.options)))
        };
        for (seed, run) in on_threads(seeds, self.threads, run).into_iter().flatten() {
            self.result.runs += 1;
            self.result.steps += run.steps;
            self.result
                .undecided
                .extend((run.is_undecided && run.failure.is_none()).then_some(seed));
            self.result.answers += run.answers;
            self.result.kinds.extend(run.kinds);
            self.failures.extend(run.failure.map(|it| (it, seed)));
        }
        self.result.time += begun.elapsed();
    }

    /// Shrinks the most serious failures.
    pub(crate) fn finish(mut self) -> RandomResult {
        self.failures.sort();
        let mut seeds: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (failure, seed) in &self.failures {
            seeds.entry(failure.property.unwrap_or("no-handler-panics")).or_default().push(*seed);
        }
        if self.is_over() {
            self.failures.truncate(1);
            announce(&self.failures[0].0.news());
        }
        let shortest = |alike: &[(RunFailure, u64)]| {
            let shrink = |(_, seed): &(_, u64)| counterexample(self.source, *seed, self.options);
            let shrunk = on_threads(&alike[..alike.len().min(SHRUNK)], self.threads, shrink);
            shrunk.into_iter().flatten().min_by_key(|it| {
                Some(Difference::gravest(it.entry, &it.judgement)?.trace?.length())
            })
        };
        let by_property = self.failures.chunk_by(|one, next| one.0.property == next.0.property);
        let failed = by_property.take(REPORTED).filter_map(shortest).collect();
        RandomResult { failed, failed_seeds: seeds, ..self.result }
    }
}

fn counterexample(
    source: &RandomRuns,
    seed: u64,
    options: Options<'_>,
) -> Option<Outcome<'static>> {
    let (entry, harm) = source.counterexample(seed, options)?;
    let nothing = Exploration::partial(vec![None; entry.claims.len()]);
    let mut judgement = entry.judgement(Exploration { end: End::Satisfied, ..nothing });
    take(&mut judgement, harm);
    // The leak is bounded, because the process ends after its report.
    Some(Outcome { entry: Box::leak(Box::new(entry)), judgement })
}

/// Takes the run of `seed` again. Returns its violation of `property`, or else its most serious
/// failure, if it has one.
pub(crate) fn repeat(
    source: &RandomRuns,
    seed: u64,
    property: Option<&str>,
) -> Option<Outcome<'static>> {
    counterexample(source, seed, Options { properties: property.as_slice(), ..Options::USUAL })
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;

    #[test]
    fn continuous_integration_takes_all_seeds_of_an_edit() {
        let script = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../.ci/run"));
        let usual = RandomRuns::of(&crate::catalog::protocols()[0]).map(|it| it.usual_count());
        let command = format!(
            "simulate generated --seed {} --walks {FOR_EDITS}",
            usual.expect("it has runs")
        );
        assert!(script.expect("it is text").contains(&command), "{command}");
    }
}
