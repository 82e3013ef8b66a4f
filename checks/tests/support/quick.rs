//! One search of the quick scenarios, or of a sample, which many tests share.

use std::sync::LazyLock;

use holdfast_check::catalog::{AnyProtocol, AnyScenario, entries, protocols};
use holdfast_check::command::Limits;
use holdfast_check::explore::Exploration;
use holdfast_check::report::Outcome;
use holdfast_check::scenarios::explore;
use holdfast_models::cluster::Tier;

use super::sample::is_taken;

/// The part of the scenarios that a usual run explores.
pub(crate) const ONE_IN: usize = 7;

pub(crate) static PROTOCOLS: LazyLock<Vec<AnyProtocol>> = LazyLock::new(protocols);

pub(crate) static OUTCOMES: LazyLock<Vec<Outcome<'static>>> = LazyLock::new(|| {
    let quick = entries(&PROTOCOLS).filter(|entry| entry.tier == Tier::Quick);
    let taken = quick.enumerate().filter(|(index, _)| is_taken(*index, ONE_IN));
    explore(taken.map(|(_, entry)| entry).collect(), &Limits::default(), false)
});

/// The scenarios in a range of sizes, each with the result of one thread.
pub(crate) fn of_size(
    states: std::ops::Range<usize>,
) -> impl Iterator<Item = (&'static AnyScenario, Exploration)> {
    let fits = move |outcome: &&Outcome<'_>| states.contains(&outcome.judgement.exploration.states);
    OUTCOMES.iter().filter(fits).map(|Outcome { entry, judgement }| {
        let traces = judgement.judged.iter().map(|judged| judged.trace.clone()).collect();
        (*entry, Exploration { traces, ..judgement.exploration.clone() })
    })
}
