//! Differences between results and claims, in the order in which they matter.

use holdfast_cluster::{Subject, Verdict};

use super::{Outcome, happened};
use crate::catalog::{Entry, program};
use crate::explore::{End, Trace};
use crate::verdict::{Finding, Judged, Judgement, Kind, words};

/// What a difference means, the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gravity {
    /// A handler or a property panicked.
    Panic,
    /// Clients can see it: a lost write, a stale read, no progress, replicas that never agree.
    Promise,
    /// A rule among replicas is broken, a step leaves the proof, or what was unreachable happens.
    Rule,
    /// A witness or a known counterexample is gone.
    Gone,
    /// A known counterexample has another length.
    Length,
}

impl Gravity {
    /// As a sentence without its full stop.
    pub(crate) const fn heading(self) -> &'static str {
        match self {
            Self::Panic => "A handler panics",
            Self::Promise => "A promise to users is broken",
            Self::Rule => "A rule among replicas is broken",
            Self::Gone => "Something can no longer happen",
            Self::Length => "Counterexamples became longer or shorter",
        }
    }
}

/// A difference between the results of a scenario and its claims.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Difference<'a> {
    pub(crate) entry: &'a Entry,
    pub(crate) gravity: Gravity,
    /// The property, or the message of the panic.
    pub(crate) name: &'a str,
    /// `None` for a panic.
    pub(crate) judged: Option<&'a Judged>,
    pub(crate) trace: Option<&'a Trace>,
}

impl<'a> Difference<'a> {
    /// All differences of one scenario.
    pub(crate) fn all(entry: &'a Entry, judgement: &'a Judgement) -> Vec<Self> {
        let panic = match &judgement.exploration.end {
            End::Panicked { message, trace } => Some(Self {
                entry,
                gravity: Gravity::Panic,
                name: message,
                judged: None,
                trace: trace.as_ref(),
            }),
            End::Exhausted | End::Satisfied | End::Truncated(_) => None,
        };
        let wrong = judgement.judged.iter().zip(&entry.subjects).filter(|(it, _)| it.is_wrong());
        let wrong = wrong.map(|(judged, subject)| Self {
            entry,
            gravity: gravity(judged, *subject),
            name: judged.statement.name,
            judged: Some(judged),
            trace: judged.trace.as_ref(),
        });
        panic.into_iter().chain(wrong).collect()
    }

    /// What was found, and what was claimed.
    pub(crate) fn headline(&self) -> String {
        let Some(judged) = self.judged else { return format!("panicked: {}", self.name) };
        let claimed = judged.claimed.map_or_else(|| "nothing".to_owned(), words);
        format!("{}: {} (claimed: {claimed})", self.name, judged.finding)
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

fn gravity(judged: &Judged, subject: Subject) -> Gravity {
    let was_violated = matches!(judged.claimed, Some(Verdict::Violated { .. }));
    match judged.finding {
        Finding::Decided(Verdict::Violated { .. }) if was_violated => Gravity::Length,
        Finding::Decided(Verdict::Violated { .. })
            if subject != Subject::Replicas && judged.statement.kind != Kind::Foundation =>
        {
            Gravity::Promise
        }
        Finding::Decided(Verdict::Violated { .. } | Verdict::Reached) | Finding::ReachedIn(_) => {
            Gravity::Rule
        }
        Finding::Decided(Verdict::Holds | Verdict::Unreachable) | Finding::Undecided => {
            Gravity::Gone
        }
    }
}

/// The differences of all scenarios: the gravest first, and of these the one with the shortest trace.
pub(crate) fn differences<'a>(outcomes: &'a [Outcome<'a>]) -> Vec<Difference<'a>> {
    let all = outcomes.iter().flat_map(|it| Difference::all(it.entry, &it.judgement));
    let mut all: Vec<_> = all.collect();
    all.sort_by_key(|it| (it.gravity, it.trace.map_or(usize::MAX, Trace::steps)));
    all
}
