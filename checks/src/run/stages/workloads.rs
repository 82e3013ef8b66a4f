//! Lets each design of the table face every small workload, and longer ones after a change.

use holdfast_cluster::Tier;
use holdfast_scenarios::workloads::{Depth, count};

use super::bounded;
use crate::catalog::variant::Variant;
use crate::catalog::{AnyProtocol, AnyScenario};
use crate::error::Failure;
use crate::explore::Storage;
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::run::deliveries::Deliveries;
use crate::run::exploring::Exploring;
use crate::run::plan::Plan;
use crate::verdict::Status;

/// Longer workloads with more updates are not tried, and neither are those with more states.
const MOST_UPDATES: usize = 2;
const MOST_STATES: usize = 1_000_000;

/// The same for any workload of a user's protocol, whose package does not optimise the model.
const MOST_OWN_STATES: usize = 200_000;

/// The number of longer scenarios that are explored together. No batch follows one that has failed.
const BATCH: usize = 12;

/// The results for the designs of one protocol.
#[derive(Clone, Debug, Default)]
pub(crate) struct WorkloadResult {
    pub(crate) protocol: &'static str,
    /// The number of workloads that were explored completely, and passed.
    pub(crate) passed: usize,
    /// The number of those that were left out, or were too large.
    pub(crate) not_tried: usize,
    /// Whether the protocol's refinement mapping has been edited.
    pub(crate) is_remapped: bool,
    /// The scenarios that did not pass.
    pub(crate) failed: Vec<Outcome<'static>>,
}

impl WorkloadResult {
    pub(crate) fn status(&self) -> Status {
        crate::outcome::status(&self.failed)
    }
}

/// Explores the workloads of `protocols`.
pub(crate) fn run(
    plan: &Plan<'_>,
    protocols: &[&AnyProtocol],
    depth: Depth,
) -> Result<Vec<WorkloadResult>, Failure> {
    // What counts as never delivered must not depend on whether the longer workloads have run.
    let deliveries = if depth == Depth::Usual { &plan.deliveries } else { &Deliveries::default() };
    let exploring = Exploring { storage: Storage::PLAIN, deliveries, ..plan.exploring() };
    let mut all: Vec<WorkloadResult> = Vec::new();
    for protocol in plan.edited_first(protocols) {
        if !exploring.is_over(all.iter().flat_map(|it| &it.failed)) {
            let mut scenarios = scenarios(protocol, depth)?;
            scenarios.retain(|it| plan.options.partition.is_none_or(|own| own.has(it.name)));
            let most_states = (depth == Depth::Deeper).then_some(MOST_STATES);
            let result = explore(protocol, scenarios, (depth, most_states), &exploring);
            _ = plan.announce(&result.failed);
            all.push(WorkloadResult { is_remapped: plan.is_remapped(protocol.name), ..result });
        }
    }
    all.sort_by_key(|it| plan.position(it.protocol));
    Ok(all)
}

/// The scenarios of all designs of `protocol`, the cheapest first.
fn scenarios(protocol: &AnyProtocol, depth: Depth) -> Result<Vec<AnyScenario>, Failure> {
    let mut all = Vec::new();
    for design in &protocol.designs {
        let variant = Variant::new(protocol, design, std::iter::empty())?;
        all.extend(variant.workloads(depth).into_iter().enumerate());
    }
    all.sort_by_key(|(rank, _)| *rank);
    let tier = if depth == Depth::Thorough { Tier::Thorough } else { Tier::Quick };
    all.iter_mut().for_each(|(_, scenario)| scenario.tier = tier);
    Ok(all.into_iter().map(|(_, scenario)| scenario).collect())
}

/// Explores the workloads of one design of a user's protocol. The design claims nothing, so a
/// scenario among the `failed` ones may only show a guarantee that the design lacks.
pub(crate) fn of_own_design(
    variant: &Variant<'_>,
    depth: Depth,
    limits: &Limits,
) -> WorkloadResult {
    let exploring = Exploring::plain(limits);
    explore(variant.protocol, variant.workloads(depth), (depth, Some(MOST_OWN_STATES)), &exploring)
}

/// Whether the search of a user's workloads has ended because it had too many states.
pub(crate) const fn is_too_large(outcome: &Outcome<'_>) -> bool {
    outcome.judgement.exploration.states > MOST_OWN_STATES
}

fn explore(
    protocol: &AnyProtocol,
    scenarios: Vec<AnyScenario>,
    (depth, most_states): (Depth, Option<usize>),
    exploring: &Exploring<'_>,
) -> WorkloadResult {
    let mut result = WorkloadResult { protocol: protocol.name, ..WorkloadResult::default() };
    let (most_updates, batch) = match depth {
        Depth::Usual | Depth::Thorough => (usize::MAX, usize::MAX),
        Depth::Deeper => (MOST_UPDATES, BATCH),
    };
    let all: usize = scenarios.iter().map(|it| count(it.clients)).sum();
    // The leak is bounded, because the process ends after its report.
    let tried = Vec::from_iter(scenarios.leak().iter().filter(|it| updates(it) <= most_updates));
    for batch in tried.chunks(batch) {
        if result.status() > Status::Truncated || exploring.is_over([]) {
            break;
        }
        for (outcome, is_too_large) in bounded::explore(batch, most_states, None, exploring) {
            match outcome.judgement.status() {
                _ if is_too_large => {}
                Status::Fine => result.passed += count(outcome.entry.clients),
                _ => result.failed.push(outcome),
            }
        }
    }
    let failed: usize = result.failed.iter().map(|it| count(it.entry.clients)).sum();
    WorkloadResult { not_tried: all - result.passed - failed, ..result }
}

/// The number of requests that may be updates.
fn updates(entry: &AnyScenario) -> usize {
    let steps = entry.clients.iter().flat_map(|it| it.script);
    steps.filter(|step| step.asks().iter().any(|it| it.operation().is_update())).count()
}
