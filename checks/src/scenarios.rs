//! Exploring the scenarios of the tables.

use crate::catalog::{Entry, is_own};
use crate::explore::{Sought, Storage, Supervisor};
use crate::report::Outcome;
use crate::resources::Limits;
use crate::schedule::{self, Allowance, Job, Observer, Resources};
use crate::verdict::Judgement;

/// Explores scenarios within `limits`.
pub fn explore<'a>(entries: Vec<&'a Entry>, limits: &Limits, fail_fast: bool) -> Vec<Outcome<'a>> {
    explore_storing(entries, limits, fail_fast, Storage::PLAIN, &mut ())
}

/// The same with another storage of states, and an observer.
pub(crate) fn explore_storing<'a>(
    entries: Vec<&'a Entry>,
    limits: &Limits,
    fail_fast: bool,
    storage: Storage,
    observer: &mut dyn Observer,
) -> Vec<Outcome<'a>> {
    let jobs: Vec<_> = entries
        .iter()
        .map(|entry| Job {
            name: entry.name,
            cluster: &*entry.cluster,
            claims: entry.claims.iter().map(|(what, claimed)| (*what, Some(*claimed))).collect(),
            time: Allowance::Own(limits.time(entry.tier)),
            ends_early: is_own(),
        })
        .collect();
    let tiers = entries.iter().map(|entry| entry.tier);
    let resources = Resources { storage, ..limits.resources(tiers, fail_fast) };
    let judgements = schedule::run_observed(&jobs, resources, observer);
    entries
        .into_iter()
        .zip(judgements)
        .map(|(entry, judgement)| Outcome { entry, judgement })
        .collect()
}

/// Searches for the shortest trace to a violation or witness of `property`.
pub(crate) fn nearest(entry: &Entry, property: usize, limits: &Limits) -> Judgement {
    let resources = limits.resources(std::iter::once(entry.tier), false);
    let supervisor = Supervisor::new(resources.memory);
    let ticket = supervisor.watch(limits.time(entry.tier));
    let (sought, threads) = (Sought::Nearest(vec![property]), resources.threads);
    entry.judgement(if resources.whole {
        entry.cluster.explore_whole(&sought, threads, &ticket)
    } else {
        entry.cluster.explore(&sought, threads, &ticket)
    })
}
