//! Searches of scenarios outside a run of `check`: for one trace, or in a user's test.

use std::sync::Arc;

use crate::guided;

use crate::catalog::{AnyProtocol, AnyScenario, is_own};
use crate::explore::{SearchHandle, SearchOptions, Sought, Supervisor};
use crate::outcome::{Outcome, status};
use crate::resources::Limits;
use crate::run::exploring::Exploring;
pub use crate::run::exploring::explore;
use crate::run::stages::{random, too_large};
use crate::verdict::{Judgement, Status};

/// Takes the random runs of a user's `protocol`, and explores its `entries` as `run` does. Returns
/// the outcomes and their worst status.
pub fn check_own<'a>(
    protocol: &AnyProtocol,
    entries: &[&'a AnyScenario],
) -> (Vec<Outcome<'a>>, Status) {
    let limits = Limits::default();
    let resources = limits.resources(entries.iter().map(|entry| entry.tier), false);
    let tried = random::of_protocol(protocol, 0, None, resources.threads).unwrap_or_default();
    let exploring = Exploring { is_guided: true, ends_early: true, ..Exploring::plain(&limits) };
    let explored = exploring.explore(entries, &mut ());
    let status = status(&explored).max(tried.status());
    ([explored, tried.failed].concat(), status)
}

/// Searches for the trace to a violation or witness of `property` that `run` reports.
pub(crate) fn nearest(entry: &AnyScenario, property: usize, limits: &Limits) -> Judgement {
    let supervisor = Supervisor::new(limits.resources(std::iter::once(entry.tier), false).memory);
    nearest_under(&supervisor.watch(limits.time(entry.tier)), entry, property, limits)
}

/// Like [`nearest`], for a caller that may stop the search through `handle`.
pub(crate) fn nearest_under(
    handle: &Arc<SearchHandle>,
    entry: &AnyScenario,
    property: usize,
    limits: &Limits,
) -> Judgement {
    let resources = limits.resources(std::iter::once(entry.tier), false);
    let mut guaranteed = entry.guaranteed();
    guaranteed.retain(|it| *it == property && is_own() && !limits.full);
    let judgement = entry.judgement(guided::beside(&entry.cluster, guaranteed, handle, || {
        entry.cluster.explore(
            &Sought::Nearest(vec![property]),
            SearchOptions::with(limits.reductions()).threads(resources.threads),
            handle,
        )
    }));
    let mut outcome = Outcome { entry, judgement };
    if entry.guaranteed().contains(&property) && outcome.judgement.judged[property].trace.is_none()
    {
        too_large::cover(std::iter::once(&mut outcome), limits);
    }
    outcome.judgement
}
