//! Handles a scenario that is too large to finish. `check run` reduces the scenario's bounds,
//! explores the largest version that it can finish, and takes random walks and the guided search
//! through the original scenario. Each can find a violation, but none verifies the scenario.

use std::iter::successors;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_cluster::Verdict;
use holdfast_cluster::fault_free::{MAKES_PROGRESS, REPLICAS_RECOVER};
use holdfast_search::silence::message;

use crate::catalog::AnyScenario;
use crate::explore::on_threads;
use crate::explore::{
    AnyCluster, Cause, End, Guided, Reductions, SearchHandle, SearchOptions, Sought, Strategy,
    Supervisor, Trace, Walked, interrupt, silently,
};
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::verdict::{Finding, Judged, Judgement, Status};

/// What was done instead of finishing a scenario.
#[derive(Clone, Debug)]
pub(crate) struct Fallback<'a> {
    pub(crate) entry: &'a AnyScenario,
    /// The number of states that its search had visited.
    pub(crate) states: usize,
    /// The largest reduced version of the scenario that was explored completely.
    pub(crate) smaller: Option<Arc<Smaller>>,
    /// The number of random walks at the full bounds.
    pub(crate) walks: u64,
    /// Whether any of these searches has found a violation or a panic.
    pub(crate) has_failed: bool,
}

/// A scenario with fewer faults or requests, and its results.
#[derive(Debug)]
pub(crate) struct Smaller {
    pub(crate) bounds: AnyCluster,
    pub(crate) judgement: Judgement,
}

/// The time limit of each smaller version, and of the walks.
const TIME: Duration = Duration::from_secs(1);
/// After this time, no further scenario is begun.
const TOTAL: Duration = Duration::from_mins(1);
/// The steps of the guided search, which take about ten seconds.
const GUIDED_STEPS: u64 = 5_000_000;
const LONGEST_WALK: usize = 200;

/// Partly checks the `outcomes` that ran out of time or memory. A violation becomes a finding of
/// its scenario.
pub(crate) fn cover<'o, 'a: 'o>(
    outcomes: impl Iterator<Item = &'o mut Outcome<'a>>,
    limits: &Limits,
) -> Vec<Fallback<'a>> {
    let is_too_large = |it: &&mut Outcome<'_>| {
        it.judgement.status() == Status::Truncated
            && matches!(
                it.judgement.truncated(),
                Some(Cause::Time | Cause::Memory | Cause::Parts | Cause::OnDisk)
            )
    };
    let mut too_large: Vec<_> = outcomes.filter(is_too_large).collect();
    let resources = limits.resources(too_large.iter().map(|it| it.entry.tier), false);
    let (supervisor, time) =
        (Supervisor::new(resources.memory), limits.time.map_or(TIME, |it| it.min(TIME)));
    let (begun, reductions) = (Instant::now(), limits.reductions());
    let covered = on_threads(&too_large, resources.threads, |it| {
        (begun.elapsed() < TOTAL).then(|| {
            let (smaller, mut harm) = largest_finished(it.entry, reductions, &supervisor, time);
            let walked = walk(it, &supervisor, time);
            let walks = walked.walks;
            harm.extend(harm_of(walked));
            let handle = supervisor.watch(limits.time(it.entry.tier).min(TOTAL / 3));
            (smaller, if harm.is_empty() { guide(it.entry, &handle) } else { Ok(harm) }, walks)
        })
    });
    let each = too_large.iter_mut().zip(covered).filter_map(|(outcome, covered)| {
        let (smaller, harm, walks) = covered?;
        let (entry, states) = (outcome.entry, outcome.judgement.exploration.states);
        match harm {
            Ok(harm) => harm.into_iter().for_each(|it| take(&mut outcome.judgement, it)),
            Err(message) => {
                outcome.judgement.exploration.end = End::Panicked { message, trace: None }
            }
        }
        let has_failed = outcome.judgement.status() > Status::Truncated;
        Some(Fallback { entry, states, smaller: smaller.map(Arc::new), walks, has_failed })
    });
    each.collect()
}

/// The remark on a scenario whose exhaustive search was ended by the guided one.
pub(crate) fn of_guided<'a>(Outcome { entry, judgement }: &Outcome<'a>) -> Option<Fallback<'a>> {
    let states = judgement.exploration.states;
    (judgement.truncated() == Some(Cause::Violation)).then_some(Fallback {
        entry,
        states,
        smaller: None,
        walks: 0,
        has_failed: true,
    })
}

/// A trace to the violation of the property with this index, or else to a panic.
type Harm = (Option<usize>, Trace);

/// The violations and the panic that random walks have found.
pub(crate) fn harm_of(walked: Walked) -> impl Iterator<Item = Harm> {
    let violated = walked.violated.into_iter().map(|(property, _, trace)| (Some(property), trace));
    violated.chain(walked.panicked.map(|(_, trace)| (None, trace)))
}

/// Explores the smaller versions of `entry` from the smallest up, until one is too large or fails.
/// Returns the last one that finished or failed, with its failures.
fn largest_finished(
    entry: &AnyScenario,
    reductions: Reductions,
    supervisor: &Supervisor,
    time: Duration,
) -> (Option<Smaller>, Vec<Harm>) {
    let versions: Vec<AnyCluster> =
        successors(entry.cluster.smaller(), AnyCluster::smaller).collect();
    let mut largest = None;
    for bounds in versions.into_iter().rev().take_while(|_| !interrupt::is_raised()) {
        let handle = supervisor.watch(time);
        let explored =
            bounds.explore(&Sought::Everything, SearchOptions::with(reductions), &handle);
        let smaller = Smaller { bounds, judgement: entry.judgement(explored) };
        let harm: Vec<_> = confirmed(entry, &smaller).collect();
        if !harm.is_empty() {
            return (Some(smaller), harm);
        }
        match smaller.judgement.exploration.end {
            End::Exhausted => largest = Some(smaller),
            End::Truncated(_) => break,
            // For example, the preparation of the first state needs a fault that this version
            // lacks.
            End::Satisfied | End::Panicked { .. } => {}
        }
    }
    (largest, Vec::new())
}

/// The failures of `smaller` that also occur at the full bounds. A violation that needs an
/// exhausted fault budget does not.
fn confirmed<'a>(
    entry: &'a AnyScenario,
    Smaller { bounds, judgement }: &'a Smaller,
) -> impl Iterator<Item = Harm> {
    let guaranteed = judgement.judged.iter().enumerate().filter(|(_, it)| is_guaranteed(it));
    let violations =
        guaranteed.filter_map(|(property, it)| Some((Some(property), it.trace.as_ref()?)));
    let panic = match &judgement.exploration.end {
        End::Panicked { trace, .. } => trace.as_ref().map(|trace| (None, trace)),
        End::Exhausted | End::Satisfied | End::Truncated(_) => None,
    };
    violations.chain(panic).filter_map(|(property, trace)| {
        Some((property, entry.cluster.replayed(bounds, &trace.path, property)?))
    })
}

fn walk(outcome: &Outcome<'_>, supervisor: &Supervisor, time: Duration) -> Walked {
    // A walk checks these two wherever it ends, but the scenario claims them only for a quiescent
    // cluster.
    let is_sought = |it: &Judged| {
        is_guaranteed(it) && ![MAKES_PROGRESS, REPLICAS_RECOVER].contains(&it.statement.name)
    };
    let judged = outcome.judgement.judged.iter().enumerate();
    let sought: Vec<_> =
        judged.filter(|(_, it)| is_sought(it)).map(|(property, _)| property).collect();
    let walk =
        || outcome.entry.cluster.walk(0..u64::MAX, LONGEST_WALK, &sought, &supervisor.watch(time));
    // Walks drop no obsolete message. If `is_obsolete` is wrong, the scenario cannot repeat a walk,
    // and no walk is reported.
    silently(|| catch_unwind(AssertUnwindSafe(walk))).unwrap_or_default()
}

/// The findings of the guided search, or the message of a property's panic.
fn guide(entry: &AnyScenario, handle: &SearchHandle) -> Result<Vec<Harm>, String> {
    let search = || {
        Guided::new(&entry.cluster, Strategy::ALL, 1).advance(
            GUIDED_STEPS,
            &entry.guaranteed(),
            handle,
        )
    };
    let walked = silently(|| catch_unwind(AssertUnwindSafe(search))).map_err(|it| message(&*it))?;
    Ok(harm_of(walked).collect())
}

/// Whether it is a safety property that is claimed to hold.
fn is_guaranteed(judged: &Judged) -> bool {
    judged.statement.kind.is_safety() && judged.claimed == Some(Verdict::Holds)
}

/// Adds `harm` to the findings, unless a shorter trace to the same violation is known.
pub(crate) fn take(judgement: &mut Judgement, (property, trace): Harm) {
    let Some(property) = property else {
        let message = "a handler panics at the end of this trace".to_owned();
        judgement.exploration.end = End::Panicked { message, trace: Some(trace) };
        return;
    };
    let judged = &mut judgement.judged[property];
    if judged.trace.as_ref().is_none_or(|known| trace.steps() < known.steps()) {
        judged.finding =
            Finding::new(judged.statement.kind, Some(&trace), &judgement.exploration.end);
        judged.trace = Some(trace);
    }
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::overclaimed;
    use crate::explore::Exploration;

    #[test]
    fn each_smaller_version_has_one_fault_or_one_step_less() {
        let size = |faults: holdfast_cluster::FaultBudget, clients: &[holdfast_cluster::Client]| {
            let limited = faults.each().into_iter().filter(|it| *it != u8::MAX).map(usize::from);
            limited.chain(clients.iter().map(|it| it.script.len())).sum::<usize>()
        };
        let entry = overclaimed();
        let versions = successors(entry.cluster.smaller(), AnyCluster::smaller);
        let sizes: Vec<_> = versions.map(|it| size(it.environment.faults, it.clients)).collect();
        let whole = size(entry.environment.faults, entry.clients);
        assert_eq!(sizes, Vec::from_iter((1..whole).rev()));
    }

    #[test]
    fn a_violation_fails_the_scenario_with_a_trace_of_its_full_bounds() {
        let entry = overclaimed();
        let nothing = Exploration::partial(vec![None; entry.claims.len()]);
        let mut outcome = Outcome { entry: &entry, judgement: entry.judgement(nothing) };
        let covered = cover(std::iter::once(&mut outcome), &Limits::default());
        assert!(covered[0].has_failed && outcome.judgement.status() == Status::Differs);
        let mut judged = outcome.judgement.judged.iter().enumerate();
        assert!(judged.all(|(at, it)| {
            it.trace.iter().all(|it| entry.cluster.retrace(&it.path, at).is_some())
        }));
    }

    #[test]
    fn a_path_of_smaller_bounds_counts_only_if_it_violates_the_property_at_the_full_ones() {
        let entry = overclaimed();
        let handle = Supervisor::new(u64::MAX).watch(Duration::MAX);
        let judgement = entry.judgement(entry.cluster.explore(
            &Sought::Everything,
            SearchOptions::default(),
            &handle,
        ));
        let at = judgement
            .judged
            .iter()
            .position(|it| it.finding.is_violation())
            .expect("it loses a write");
        let path = &judgement.judged[at].trace.as_ref().expect("a violation has a trace").path;
        let bounds = entry.cluster.shrunk(path).expect("it has that path");
        let shrunk = bounds
            .explore(&Sought::Everything, SearchOptions::default(), &handle)
            .traces
            .swap_remove(at);
        let path = shrunk.expect("it keeps what the violation needs").path;
        assert!(entry.cluster.replayed(&bounds, &path, Some(at)).is_some());
        assert!(entry.cluster.replayed(&bounds, &path[..path.len() - 1], Some(at)).is_none());
    }
}
