//! Shrinking of failing plans.

use std::time::Duration;

use holdfast_node::config::Limits;
use holdfast_reference::consistency::Guarantee;

use crate::simulation::judge::{Verdict, judged, run};
use crate::simulation::plan::Plan;
use crate::simulation::subject::Subject;

/// A smaller plan that still fails, with its violation.
pub(crate) fn shrunk<P: Subject>(
    plan: Plan<P>,
    guaranteed: &[Guarantee],
    reason: String,
) -> (Plan<P>, String) {
    // If the history alone shows the violation, the faster judge is enough.
    let judge: fn(&Plan<P>, &[Guarantee]) -> Verdict =
        if !plan.clients.is_empty() && matches!(judged(&plan, guaranteed), Verdict::Broken(_)) {
            judged
        } else {
            run
        };
    let (mut plan, mut reason) = (plan, reason);
    let kind = |reason: &str| reason.split_once(':').map(|(kind, _)| kind.to_owned());
    // A round goes on where the last one has found something: earlier candidates seldom begin to
    // fail.
    let (mut from, mut has_shrunk) = (0, false);
    loop {
        let smaller =
            candidates(&plan).into_iter().enumerate().skip(from).find_map(|(at, candidate)| {
                match judge(&candidate, guaranteed) {
                    Verdict::Broken(found) if kind(&found) == kind(&reason) => {
                        Some((at, candidate, found))
                    }
                    Verdict::Broken(_) | Verdict::Kept => None,
                }
            });
        match smaller {
            Some(found) => ((from, plan, reason), has_shrunk) = (found, true),
            None if has_shrunk => (from, has_shrunk) = (0, false),
            None => return (plan, reason),
        }
    }
}

/// Smaller plans, those with the greatest reduction first.
fn candidates<P: Subject>(plan: &Plan<P>) -> Vec<Plan<P>> {
    let mut candidates = Vec::new();
    let mut with = |change: &dyn Fn(&mut Plan<P>)| {
        let mut candidate = plan.clone();
        change(&mut candidate);
        candidates.push(candidate);
    };
    if plan.lost > 0 || plan.duplicated > 0 {
        with(&|plan| (plan.lost, plan.duplicated) = (0, 0));
    }
    if plan.slow > Duration::from_millis(1) {
        with(&|plan| plan.slow = Duration::from_millis(1));
    }
    for client in 0..plan.clients.len() {
        let length = plan.clients[client].len();
        if length > 1 {
            with(&|plan| plan.clients[client].truncate(length / 2));
            with(&|plan| drop(plan.clients[client].drain(..length / 2)));
        }
    }
    for fault in 0..plan.faults.len() {
        with(&|plan| {
            plan.faults.remove(fault);
        });
    }
    if plan.slow_syncs > 0 {
        with(&|plan| plan.slow_syncs = 0);
    }
    if !plan.procedures.is_empty() {
        with(&|plan| plan.procedures.truncate(plan.procedures.len() - 1));
    }
    if plan.lockers > 0 {
        with(&|plan| plan.lockers = 0);
    }
    if plan.sharers > 0 {
        with(&|plan| plan.sharers = 0);
    }
    if plan.narrow.is_some() {
        with(&|plan| plan.narrow = None);
    }
    if plan.joins_meanwhile.is_some() {
        with(&|plan| plan.joins_meanwhile = None);
    }
    if plan.limits != Limits::default() {
        with(&|plan| plan.limits = Limits::default());
    }
    for replica in (0..plan.distances.len()).filter(|at| plan.distances[*at] != Default::default())
    {
        with(&|plan| plan.distances[replica] = Default::default());
    }
    for (at, habits) in plan.sessions.iter().enumerate() {
        with(&|plan| drop(plan.sessions.remove(at)));
        if (habits.pipelined, habits.padding) != (1, 0) {
            with(&|plan| (plan.sessions[at].pipelined, plan.sessions[at].padding) = (1, 0));
        }
        let mut names: Vec<_> = habits.commands.iter().map(|command| command.name).collect();
        names.sort_unstable();
        names.dedup();
        for dropped in names.chunks(names.len().div_ceil(6)).filter(|_| names.len() > 1) {
            with(&|plan| {
                plan.sessions[at].commands.retain(|command| !dropped.contains(&command.name))
            });
        }
    }
    for client in 0..plan.clients.len() {
        for operation in 0..plan.clients[client].len() {
            with(&|plan| drop(plan.clients[client].remove(operation)));
        }
    }
    candidates
}
