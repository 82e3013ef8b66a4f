//! Differences from claims, grouped by their common cause.

use std::collections::BTreeSet;

use holdfast_cluster::Verdict;

use super::Outcome;
use crate::explore::{End, Trace};
use crate::verdict::{Finding, Judged};

/// A difference from a claim, in the scenario with the shortest trace.
#[derive(Debug)]
pub(super) struct Cause<'a> {
    /// The scenario.
    pub(super) outcome: &'a Outcome<'a>,
    /// The difference.
    pub(super) difference: Difference<'a>,
    /// The number of other scenarios in the family with the same difference.
    pub(super) others: usize,
}

/// A difference between a scenario's results and its claims.
#[derive(Clone, Copy, Debug)]
pub(super) enum Difference<'a> {
    /// A handler or a property panicked.
    Panic { message: &'a str, trace: Option<&'a Trace> },
    /// A property has another verdict.
    Property(&'a Judged),
}

impl<'a> Difference<'a> {
    pub(super) fn trace(self) -> Option<&'a Trace> {
        match self {
            Self::Panic { trace, .. } => trace,
            Self::Property(judged) => judged.trace.as_ref(),
        }
    }

    /// The name that scenarios with the same cause share.
    fn name(self) -> &'a str {
        match self {
            Self::Panic { message, .. } => message,
            Self::Property(judged) => judged.statement.name,
        }
    }

    /// The sort key: new findings first, then shorter traces.
    fn distance(self) -> (u8, usize) {
        let steps = self.trace().map_or(usize::MAX, Trace::steps);
        let rank = match self {
            Self::Panic { .. } => 0,
            Self::Property(judged) => match (judged.claimed, judged.finding) {
                (Some(Verdict::Violated { .. }), Finding::Decided(Verdict::Violated { .. })) => 1,
                (_, Finding::Decided(Verdict::Violated { .. }) | Finding::ReachedIn(_)) => 0,
                (_, Finding::Decided(_) | Finding::Undecided) => 2,
            },
        };
        (rank, steps)
    }
}

/// Assigns each scenario with a difference to its nearest cause.
pub(super) fn causes<'a>(outcomes: &'a [Outcome<'a>]) -> Vec<Cause<'a>> {
    let mut all = Vec::new();
    for outcome @ Outcome { judgement, .. } in outcomes {
        if let End::Panicked { message, trace } = &judgement.exploration.end {
            all.push((outcome, Difference::Panic { message, trace: trace.as_ref() }));
        }
        let wrong = judgement.judged.iter().filter(|judged| judged.is_wrong());
        all.extend(wrong.map(|judged| (outcome, Difference::Property(judged))));
    }
    all.sort_by_key(|(_, difference)| difference.distance());
    let mut causes = Vec::new();
    while let Some((first, nearest)) = all.first().copied() {
        let shares = |(outcome, other): &&(&Outcome<'_>, Difference<'_>)| {
            outcome.entry.family == first.entry.family && other.name() == nearest.name()
        };
        let explained: BTreeSet<_> =
            all.iter().filter(shares).map(|(outcome, _)| outcome.entry.name).collect();
        all.retain(|(outcome, _)| !explained.contains(outcome.entry.name));
        causes.push(Cause { outcome: first, difference: nearest, others: explained.len() - 1 });
    }
    causes
}
