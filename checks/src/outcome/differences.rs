//! Finds the results that differ from the verdicts that their scenarios expect, and orders them by
//! severity (`Gravity` in the code).

use holdfast_cluster::Verdict;
use holdfast_cluster::diagnosis::{Concern, Diagnosis};

use super::{Outcome, happened};
use crate::catalog::{AnyScenario, program};
use crate::explore::{End, Trace};
use crate::verdict::{Finding, Judged, Judgement, words};

/// The severity of a difference, the most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gravity {
    /// A handler or a property panicked.
    Panic,
    /// Stateright's checker has found another verdict than our search.
    Disagreement,
    /// A guarantee is broken: data is lost, comes back or counts twice, a read is stale, or the
    /// cluster never recovers.
    Guarantee,
    /// A step is not one that the theorem allows, or a theorem is refuted.
    Proof,
    /// A postcondition or an internal invariant is violated.
    Check,
    /// A message, a timer, a field value or a feature was never exercised.
    Unexercised,
    /// A witness or a known counterexample is gone.
    Gone,
    /// A test vector or a recorded count has changed.
    Behaviour,
    /// A known counterexample has another length.
    Length,
}

impl Gravity {
    /// Whether this is *harm*: a panic, a broken guarantee or a broken proof.
    pub(crate) fn is_harm(self) -> bool {
        self <= Self::Proof
    }

    /// Whether a difference of this gravity is a violation that no row claims, so that its trace is
    /// of interest.
    pub(crate) fn is_violation(self) -> bool {
        self <= Self::Check
    }

    /// The heading in reports, which is a sentence without a full stop.
    pub(crate) const fn heading(self) -> &'static str {
        match self {
            Self::Panic => "A handler panics",
            Self::Guarantee => "A guarantee to clients is broken",
            Self::Proof => "The proof no longer covers the code",
            Self::Disagreement => "Stateright disagrees with the search",
            Self::Check => "A check is violated",
            Self::Behaviour => "Behaviour changed",
            Self::Unexercised => "New behaviour was never exercised",
            Self::Gone => "Something can no longer happen",
            Self::Length => "Counterexamples became longer or shorter",
        }
    }

    /// Its name in JSON.
    pub(crate) const fn word(self) -> &'static str {
        match self {
            Self::Panic => "panic",
            Self::Guarantee => "guarantee",
            Self::Proof => "proof",
            Self::Disagreement => "disagreement",
            Self::Check | Self::Behaviour => "behaviour",
            Self::Unexercised => "unexercised",
            Self::Gone => "gone",
            Self::Length => "length",
        }
    }
}

impl From<Concern> for Gravity {
    fn from(concern: Concern) -> Self {
        match concern {
            Concern::Guarantee => Self::Guarantee,
            Concern::Proof => Self::Proof,
            Concern::Behaviour => Self::Check,
        }
    }
}

/// A difference between the results of a scenario and its claims.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Difference<'a> {
    pub(crate) entry: &'a AnyScenario,
    pub(crate) gravity: Gravity,
    /// The property, or the message of the panic.
    pub(crate) name: &'a str,
    /// `None` for a panic.
    pub(crate) judged: Option<&'a Judged>,
    pub(crate) trace: Option<&'a Trace>,
    /// The index of the property in its scenario. `None` for a panic.
    property: Option<usize>,
}

impl<'a> Difference<'a> {
    /// All differences of one scenario.
    pub(crate) fn all(entry: &'a AnyScenario, judgement: &'a Judgement) -> Vec<Self> {
        let panic = match &judgement.exploration.end {
            End::Panicked { message, trace } => Some(Self {
                entry,
                gravity: Gravity::Panic,
                name: message,
                judged: None,
                trace: trace.as_ref(),
                property: None,
            }),
            End::Exhausted | End::Satisfied | End::Truncated(_) => None,
        };
        let wrong = judgement.judged.iter().enumerate().filter(|(_, it)| it.is_wrong());
        let wrong = wrong.map(|(property, judged)| Self {
            entry,
            gravity: gravity(entry, property, judged),
            property: Some(property),
            name: judged.statement.name,
            judged: Some(judged),
            trace: judged.trace.as_ref(),
        });
        panic.into_iter().chain(wrong).collect()
    }

    /// The most serious difference of one scenario.
    pub(crate) fn gravest(entry: &'a AnyScenario, judgement: &'a Judgement) -> Option<Self> {
        Self::all(entry, judgement).into_iter().min_by_key(|it| it.gravity)
    }

    /// The step and the condition behind a violation. Other differences have an empty diagnosis.
    pub(crate) fn diagnosis(&self) -> Diagnosis {
        let trace = self.trace.filter(|_| self.gravity.is_violation());
        trace.map(|it| self.entry.cluster.diagnosis(self.property, &it.path)).unwrap_or_default()
    }

    /// The property, unless this is a panic. A property of steps is followed by its failed
    /// condition.
    pub(crate) fn check(&self) -> Option<String> {
        let name = self.judged?.statement.name;
        let violation = self.trace.and_then(|it| it.violation.as_ref());
        let condition = violation.and_then(|it| it.what.strip_prefix("Wrong step: "));
        Some(condition.map_or_else(|| name.to_owned(), |it| format!("{name} ({it})")))
    }

    /// What was found, and what was claimed.
    pub(crate) fn headline(&self, diagnosis: &Diagnosis) -> String {
        let Some(judged) = self.judged else { return format!("panicked: {}", self.name) };
        let claimed = judged.claimed.map_or_else(|| "nothing".to_owned(), words);
        let found = match self.trace.map(Trace::steps).filter(|_| !diagnosis.probes.is_empty()) {
            None => judged.finding.to_string(),
            Some(0) => "violated by a probe of the initial state".to_owned(),
            Some(steps) => format!("violated by a probe after step {steps}"),
        };
        format!("{}: {found} (claimed: {claimed})", self.name)
    }

    /// What has happened and how to see it, for standard error while the run goes on.
    pub(crate) fn news(&self) -> String {
        let what = self
            .judged
            .map_or(self.name.to_owned(), |judged| happened(&judged.statement, self.trace));
        format!(
            "✗ {}. {what}\n    {} explore {}",
            self.gravity.heading(),
            program(),
            self.address()
        )
    }

    /// The arguments with which `explain` and `explore` show it.
    pub(crate) fn address(&self) -> String {
        let property = self.judged.map_or_else(String::new, |_| format!(" {}", self.name));
        format!("{}{property}", self.entry.name)
    }
}

fn gravity(entry: &AnyScenario, property: usize, judged: &Judged) -> Gravity {
    let was_violated = matches!(judged.claimed, Some(Verdict::Violated { .. }));
    match judged.finding {
        Finding::Decided(Verdict::Violated { .. }) if was_violated => Gravity::Length,
        Finding::Decided(Verdict::Violated { .. } | Verdict::Reached) | Finding::ReachedIn(_) => {
            entry.cluster.concern(property, judged.trace.as_ref().map(|it| &*it.path)).into()
        }
        Finding::Decided(Verdict::Holds | Verdict::Unreachable) | Finding::Undecided => {
            Gravity::Gone
        }
    }
}

/// The differences of all scenarios: the most serious first, and of these the one with the shortest
/// trace.
pub(crate) fn differences<'a>(
    outcomes: impl Iterator<Item = &'a Outcome<'a>>,
) -> Vec<Difference<'a>> {
    let all = outcomes.flat_map(|it| Difference::all(it.entry, &it.judgement));
    let mut all: Vec<_> = all.collect();
    all.sort_by_key(|it| (it.gravity, it.trace.map_or(usize::MAX, Trace::length)));
    all
}

/// Whether the results of a scenario show harm: a panic, a broken guarantee, or a step outside the
/// proof.
pub(crate) fn has_harm(entry: &AnyScenario, judgement: &Judgement) -> bool {
    Difference::gravest(entry, judgement).is_some_and(|it| it.gravity.is_harm())
}

/// Whether the results of a scenario show a panic, or violate any check that is claimed to hold.
pub(crate) fn has_violation(entry: &AnyScenario, judgement: &Judgement) -> bool {
    Difference::gravest(entry, judgement).is_some_and(|it| it.gravity.is_violation())
}
