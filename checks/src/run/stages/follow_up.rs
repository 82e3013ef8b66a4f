//! The stage that examines the results of the others, and searches again where one is in question.

use holdfast_cluster::Tier;

use crate::catalog::AnyProtocol;
use crate::explore::interrupt;
use crate::outcome::Outcome;
use crate::run::findings::Findings;
use crate::run::gaps::Deliverer;
use crate::run::plan::Plan;
use crate::run::stages::scenarios::Scenarios;
use crate::run::stages::{too_large, vanished};
use crate::verdict::Status;

pub(in crate::run) fn run<'a>(
    plan: &Plan<'a>,
    scenarios: &mut Scenarios<'_, 'a>,
    results: &mut Findings<'a>,
) {
    let (options, limits) = (&plan.options, &plan.options.limits);
    scenarios.catch_up(&mut results.scenarios);
    // A search with a checkpoint will be resumed, and `--accept` must record only shortest traces.
    if plan.storage.checkpointing.is_none() && options.accept.is_none() {
        let generated = results.generated.iter_mut().flat_map(|it| &mut it.failed);
        results.fallbacks = too_large::cover(results.scenarios.iter_mut(), limits);
        results.fallbacks.extend(too_large::cover(generated, limits));
    }
    results.relaxed = plan.exploring().explore_relaxed(results.outcomes());
    if options.accept.is_some_and(|named| !named.is_empty()) || !results.has_harm() {
        results.vanished = vanished::seek(&results.scenarios, limits);
    }
    // With `--since`, the coverage is compared with that commit instead of the record.
    if options.since.is_none() && !interrupt::is_raised() {
        results.generated.iter_mut().for_each(|it| it.losses = scenarios.counts.losses(it));
    }
    for protocol in plan.delivering() {
        results.gaps.extend(plan.deliveries.gaps(protocol, &complete_stages(protocol, results)));
        results.excused.extend(
            protocol
                .omissions
                .never_delivered
                .iter()
                .map(|(it, _)| format!("{}: {it}", protocol.name)),
        );
    }
}

/// The stages of `protocol` that have explored every state of every scenario. Only these can show
/// that something is never delivered.
fn complete_stages(protocol: &AnyProtocol, results: &Findings<'_>) -> Vec<Deliverer> {
    let is_own = |it: &&Outcome<'_>| it.entry.protocol == protocol.name;
    let has_ended = |it: &Outcome<'_>| {
        it.judgement.truncated().is_none() && it.judgement.status() != Status::Panicked
    };
    let mut complete = Vec::new();
    // A single-replica search ends at its first violation.
    if results
        .single_replica
        .iter()
        .any(|it| it.protocol == protocol.name && it.status() == Status::Fine)
    {
        complete.push(Deliverer::SingleReplica);
    }
    let generated = results.generated.iter().flat_map(|it| &it.failed);
    let quick = protocol.entries().filter(|it| it.tier == Tier::Quick).count();
    if results.scenarios.iter().filter(is_own).count() >= quick.max(1)
        && results.scenarios.iter().chain(generated).filter(is_own).all(has_ended)
    {
        complete.push(Deliverer::Scenarios);
    }
    complete
}
