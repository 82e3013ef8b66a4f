//! Checks the result of a simulated run.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use holdfast_models::vocabulary::{Operation, Outcome, Refusal, ReplicaSet, Value};
use holdfast_node::config::Timers;
use holdfast_node::trace::join;
use holdfast_reference::consistency::{Guarantee, History};

use crate::simulation::cluster::Simulation;
use crate::simulation::plan::{Plan, TROUBLE};
use crate::simulation::site::{CONFIGURATION, Site, differing};
use crate::simulation::subject::Subject;
use crate::simulation::{phases, shapes};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Kept,
    Broken(String),
}

/// The time limit for all clients to finish, after the last fault.
const RECOVERY: Duration = Duration::from_secs(40);

/// The time limit for convergence. A candidate with an old log is refused, but it begins an epoch
/// and delays the others: several elections may fail.
const CONVERGENCE: Duration = Duration::from_secs(15);

/// The history of the clients.
pub(crate) fn history<P: Subject>(plan: &Plan<P>) -> History {
    let mut simulation = Simulation::new(plan);
    simulation.run(TROUBLE + RECOVERY);
    simulation.history.clone()
}

/// Checks only whether the history satisfies the guarantees in `guaranteed`.
pub(crate) fn judged<P: Subject>(plan: &Plan<P>, guaranteed: &[Guarantee]) -> Verdict {
    match broken(plan, &history(plan), guaranteed) {
        None => Verdict::Kept,
        Some(reason) => Verdict::Broken(reason),
    }
}

fn broken<P: Subject>(
    plan: &Plan<P>,
    history: &History,
    guaranteed: &[Guarantee],
) -> Option<String> {
    P::judged(plan, history, guaranteed).into_iter().find_map(|(history, guaranteed)| {
        let guarantee = guaranteed.iter().find(|guarantee| !guarantee.holds(&history))?;
        Some(told(*guarantee, &history))
    })
}

/// Checks a whole run: replicas with intact disks start, clients finish after the last fault,
/// replicas converge, the history satisfies the guarantees in `guaranteed`, and the traces are one
/// run of the cluster.
pub(crate) fn run<P: Subject>(plan: &Plan<P>, guaranteed: &[Guarantee]) -> Verdict {
    shapes::forget();
    let verdict = catch_unwind(AssertUnwindSafe(|| run_unguarded(plan, guaranteed)));
    match (verdict, shapes::unlisted(&plan.policy)) {
        (Ok(Verdict::Kept), Some(reason)) => Verdict::Broken(reason),
        (verdict, _) => verdict.unwrap_or_else(|_| Verdict::Broken("panic: see above".to_owned())),
    }
}

fn run_unguarded<P: Subject>(plan: &Plan<P>, guaranteed: &[Guarantee]) -> Verdict {
    let fails = |reason: String| Verdict::Broken(reason);
    let mut simulation = Simulation::new(plan);
    if plan.clients.is_empty() {
        phases::run(&mut simulation);
        return simulation.violation.take().map_or(Verdict::Kept, fails);
    }
    let all_answered = simulation.run(TROUBLE + RECOVERY);
    if let Some(reason) = simulation.violation.take() {
        return fails(reason);
    }
    if let Some(reason) = broken(plan, &simulation.history, guaranteed) {
        return fails(reason);
    }
    if let Some(value) = refused_and_read(&simulation.history) {
        return fails(format!("the write of {:.20} was refused, and is read", value.to_string()));
    }
    let down = simulation.sites.iter().filter(|site| site.has_refused).count();
    if plan.policy.outlives(down) {
        if !all_answered {
            return fails("a client has had no answer, long after the last fault".to_owned());
        }
        simulation.settle(TROUBLE + CONVERGENCE);
        if let Some(reason) =
            differing(&simulation.sites, ReplicaSet::first(plan.policy.replicas()))
        {
            simulation.violate(reason);
        }
        if let Some(reason) = simulation.violation.take() {
            return fails(reason);
        }
        let replicas: Vec<_> = simulation.sites.iter().filter_map(Site::replica).collect();
        if let Some(reason) = P::forgotten(plan, &simulation.history, &replicas, down) {
            return fails(reason);
        }
    }
    let traces = simulation.sites.iter().flat_map(|site| &site.traces);
    let traces: Vec<_> =
        traces.map(|trace| trace.0.lock().expect("there is one thread").clone()).collect();
    let protocol = plan.policy.paced(&Timers::default());
    if let Err(disagreement) = join(&protocol, CONFIGURATION, &traces) {
        return fails(format!("the traces of the replicas: {disagreement}"));
    }
    Verdict::Kept
}

/// A value that a client has read although its write was refused for good. Values are unique.
fn refused_and_read(history: &History) -> Option<&Value> {
    let outcomes =
        || history.operations().filter_map(|(_, it)| Some((&it.operation, it.outcome()?)));
    let is_read = |value: &Value| {
        outcomes().any(|(_, outcome)| matches!(outcome, Outcome::Found(Some(it)) if it == value))
    };
    outcomes().find_map(|done| match done {
        (Operation::Write { value, .. }, Outcome::Refused(refusal))
            if refusal.is_final() || *refusal == Refusal::Full =>
        {
            is_read(value).then_some(value)
        }
        _ => None,
    })
}

fn told(guarantee: Guarantee, history: &History) -> String {
    let mut text = format!("not {}:", guarantee.name());
    for (id, record) in history.operations() {
        let outcome = record.outcome().map_or("no answer".to_owned(), ToString::to_string);
        let short = |text: String| text.chars().take(40).collect::<String>();
        let (from, operation) = (record.invoked.0, short(record.operation.to_string()));
        let to = record.returned.as_ref().map_or("…".to_owned(), |end| end.at.0.to_string());
        text +=
            &format!("\n  client {} [{from}, {to}] {operation}: {}", id.session, short(outcome));
    }
    text
}
