//! Looks for a known counterexample that has disappeared, with slightly larger bounds.
//!
//! A change often only moves a counterexample beyond the bounds of its scenario. For example, a
//! stale read needs one more retransmission once a coordinator asks fewer replicas at first.
//! Recording "holds" would then claim a guarantee that the protocol does not have.
//!
//! A property of quiescent states also loses its counterexample if the replicas now exchange
//! messages forever. No bound brings that back.

use std::fmt;

use holdfast_cluster::{FaultBudget, Subject, Verdict};

use crate::explore::on_threads;
use crate::explore::{End, SearchHandle, SearchOptions, Sought, Supervisor};
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::verdict::{Finding, Judged};

/// A property that is claimed to be violated, but holds within the bounds of its scenario.
#[derive(Clone, Debug)]
pub(crate) struct Vanished {
    pub(crate) scenario: &'static str,
    pub(crate) property: &'static str,
    pub(crate) beyond: Beyond,
}

/// The result of the searches with larger bounds.
#[derive(Clone, Debug)]
pub(crate) enum Beyond {
    /// The property is violated once these calls are added to the scenario's environment.
    Violated(String),
    /// The property is about quiescent states, and some runs can no longer reach one.
    NeverQuiescent,
    /// A search ran out of time or memory, so another machine might have found a violation.
    CutShort,
    /// None of the searches has found a violation.
    NotFound { tried: usize, finished: usize },
}

impl Vanished {
    /// Whether recording "holds" could mislead.
    pub(crate) const fn is_only_hidden(&self) -> bool {
        matches!(self.beyond, Beyond::Violated(_) | Beyond::NeverQuiescent | Beyond::CutShort)
    }
}

impl fmt::Display for Vanished {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { scenario, property, beyond } = self;
        match beyond {
            Beyond::Violated(calls) => write!(
                f,
                "{property} is still violated with larger bounds. Add `{calls}` to the environment of {scenario}."
            ),
            Beyond::NeverQuiescent => write!(
                f,
                "{property} is checked only at rest, and some runs of {scenario} never come to rest. Look for an endless \
                 exchange of messages, or claim a liveness property instead."
            ),
            Beyond::CutShort => write!(
                f,
                "A search for a violation of {property} with larger bounds ended early. Run {scenario} with more `--time` or `--memory`."
            ),
            Beyond::NotFound { tried: 0, .. } => write!(
                f,
                "{scenario} has no fault budget that could be raised to look for a violation of {property}."
            ),
            Beyond::NotFound { tried, finished } => write!(
                f,
                "Larger bounds for {scenario} show no violation of {property} either ({finished} of {tried} searches finished)."
            ),
        }
    }
}

/// The size of each search. It is counted in states, so that every machine gets the same result.
const MOST_STATES: usize = 500_000;

/// The known counterexamples that `outcomes` no longer have, each with what larger bounds show.
pub(crate) fn seek(outcomes: &[Outcome<'_>], limits: &Limits) -> Vec<Vanished> {
    let changed: Vec<_> =
        outcomes.iter().filter(|it| it.judgement.judged.iter().any(has_vanished)).collect();
    let resources = limits.resources(changed.iter().map(|it| it.entry.tier), false);
    let supervisor = Supervisor::new(resources.memory);
    on_threads(&changed, resources.threads, |it| seek_in(it, limits, &supervisor)).concat()
}

fn has_vanished(judged: &Judged) -> bool {
    matches!(judged.claimed, Some(Verdict::Violated { .. }))
        && judged.finding == Finding::Decided(Verdict::Holds)
}

fn seek_in(
    Outcome { entry, judgement }: &Outcome<'_>,
    limits: &Limits,
    supervisor: &Supervisor,
) -> Vec<Vanished> {
    let (own, judged) = (entry.environment.faults, &judgement.judged);
    let vanished = |at: usize, beyond| Vanished {
        scenario: entry.name,
        property: judged[at].statement.name,
        beyond,
    };
    let mut open: Vec<_> = (0..judged.len()).filter(|at| has_vanished(&judged[*at])).collect();
    let (mut found, mut finished, budgets) = (Vec::new(), 0, larger(own));
    let mut was_cut_short = false;
    for faults in &budgets {
        if open.is_empty() {
            break;
        }
        let cluster = entry.cluster.with_faults(*faults);
        let handle = supervisor.watch(limits.time(entry.tier));
        handle.limit_states(MOST_STATES);
        let sought = Sought::Nearest(open.clone());
        let explored = cluster.explore(&sought, SearchOptions::with(limits.reductions()), &handle);
        finished += usize::from(matches!(explored.end, End::Exhausted));
        was_cut_short |= ended_early(&explored.end, &handle);
        let returned = open.extract_if(.., |at| explored.traces[*at].is_some());
        found.extend(returned.map(|at| vanished(at, Beyond::Violated(calls(own, *faults)))));
    }
    let is_about_rest = |at: &usize| entry.properties[*at].subject() == Subject::Rest;
    if open.iter().any(is_about_rest) {
        let cluster = entry.cluster.coming_to_rest();
        let handle = supervisor.watch(limits.time(entry.tier));
        let explored = cluster.explore(&Sought::Everything, SearchOptions::default(), &handle);
        was_cut_short |= ended_early(&explored.end, &handle);
        if explored.traces[0].is_some() {
            let vacuous = open.extract_if(.., |at| is_about_rest(at));
            found.extend(vacuous.map(|at| vanished(at, Beyond::NeverQuiescent)));
        }
    }
    let tried = budgets.len();
    let beyond =
        if was_cut_short { Beyond::CutShort } else { Beyond::NotFound { tried, finished } };
    found.extend(open.into_iter().map(|at| vanished(at, beyond.clone())));
    found
}

fn ended_early(end: &End, handle: &SearchHandle) -> bool {
    matches!(end, End::Truncated(_)) && handle.states() <= MOST_STATES
}

/// The budgets to try: one more fault of one kind, one more of each kind, and then the same with
/// two more.
///
/// A new kind of fault would ask a different question. Retransmissions are the exception, because
/// every real cluster has them.
fn larger(own: FaultBudget) -> Vec<FaultBudget> {
    let mut all = Vec::new();
    for more in [1, 2] {
        let kinds = own.each_raised(more).into_iter();
        let raised =
            kinds.filter(|(_, count, it)| *it != own && (*count > 0 || it.repeats > own.repeats));
        let mut raised: Vec<_> = raised.map(|(_, _, it)| it).collect();
        raised.sort_by_key(|it| it.repeats == own.repeats);
        all.extend(&raised);
        all.extend(raised.into_iter().reduce(FaultBudget::or));
    }
    all.dedup();
    all
}

/// The calls that turn an environment with the budget `own` into one with `larger`.
fn calls(own: FaultBudget, larger: FaultBudget) -> String {
    let kinds = larger.each_raised(0).into_iter().zip(own.each());
    let changed = kinds.filter(|((_, is, _), was)| is != was);
    Vec::from_iter(changed.map(|((method, is, _), _)| format!(".{method}({is})"))).concat()
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::{find, protocols};

    /// What larger bounds show if a scenario keeps its claims, but its budget is cut.
    fn after_cutting(name: &str, cut: fn(&mut FaultBudget)) -> Vec<Vanished> {
        let mut entry = find(&protocols(), name).expect("a scenario").clone();
        let mut faults = entry.environment.faults;
        cut(&mut faults);
        entry.cluster = entry.cluster.with_faults(faults);
        let limits = Limits::default();
        seek(&crate::scenarios::explore(vec![&entry], &limits, false), &limits)
    }

    #[test]
    fn a_counterexample_just_beyond_the_bounds_is_found_with_the_bound_that_it_needs() {
        let found = after_cutting("two-votes-in-an-epoch", |faults| faults.suspicions = 1);
        assert!(
            found.iter().any(|it| it.to_string().contains("`.with_suspicions(2)`")),
            "{found:?}"
        );
    }

    #[test]
    fn no_new_kind_of_fault_is_tried() {
        let found = after_cutting("asynchronous-failover", |faults| *faults = FaultBudget::NONE);
        assert!(!found.is_empty() && !found.iter().any(Vanished::is_only_hidden), "{found:?}");
    }
}
