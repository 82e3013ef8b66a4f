//! Compares the results of a search with the verdicts that the scenario expects.

use std::fmt;

use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Judge, Property, Verdict};

use crate::explore::{Cause, End, Exploration, Trace};
use holdfast_text::thousands;

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A guarantee for clients.
    Guarantee,
    /// An invariant of states or steps.
    Invariant,
    /// A witness: an event that can happen.
    Witness,
    /// A condition that must eventually become true.
    Liveness,
    /// An assumption of the search itself: replicas ignore the messages that they declare obsolete.
    /// It is reported only if violated.
    Foundation,
}

impl Kind {
    /// Whether this kind states a requirement: a guarantee, an invariant or a liveness property.
    #[must_use]
    pub const fn is_guarantee(self) -> bool {
        match self {
            Self::Guarantee | Self::Invariant | Self::Liveness => true,
            Self::Witness | Self::Foundation => false,
        }
    }

    /// Whether it is a safety property: one state or step can violate it.
    #[must_use]
    pub const fn is_safety(self) -> bool {
        matches!(self, Self::Guarantee | Self::Invariant)
    }
}

/// A property, independent of its protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The name in reports and on the command line, such as `linearizable`.
    pub name: &'static str,
    /// The sentence that defines the property for readers.
    pub sentence: &'static str,
    /// How the property is checked.
    pub kind: Kind,
}

impl Statement {
    /// The assumption of every search, that obsolete messages are ignored.
    #[must_use]
    pub const fn foundation() -> Self {
        let property = Property::<Erased>::OBSOLETE_MESSAGES_ARE_IGNORED;
        Self { kind: Kind::Foundation, ..Self::of(&property) }
    }

    /// The statement of `property`.
    #[must_use]
    pub const fn of(property: &Property<Erased>) -> Self {
        let kind = match property.judge {
            Judge::Guarantee(_) => Kind::Guarantee,
            Judge::Invariant(_) | Judge::Transition(_) => Kind::Invariant,
            Judge::Witness(_) => Kind::Witness,
            Judge::Eventually(_) | Judge::Recoverable(_) => Kind::Liveness,
        };
        Self { name: property.name, sentence: property.sentence, kind }
    }
}

/// The result of a search for one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finding {
    /// The search has reached this verdict.
    Decided(Verdict),
    /// The witness was reached in this number of steps.
    ReachedIn(u16),
    /// Undecided: the search ended early.
    Undecided,
}

impl Finding {
    /// The result of a search that ended with `end`, with the shortest trace if there is one.
    #[must_use]
    pub fn new(kind: Kind, trace: Option<&Trace>, end: &End) -> Self {
        let steps = trace.map(|trace| u16::try_from(trace.steps()).unwrap_or(u16::MAX));
        let exhausted = match end {
            End::Exhausted => true,
            // Nothing was explored beyond a panic.
            End::Satisfied | End::Truncated(_) | End::Panicked { .. } => false,
        };
        let is_witness = match kind {
            Kind::Witness => true,
            Kind::Guarantee | Kind::Invariant | Kind::Foundation | Kind::Liveness => false,
        };
        match steps {
            Some(steps) if is_witness => Self::ReachedIn(steps),
            Some(steps) => Self::Decided(Verdict::Violated { steps }),
            None if !exhausted => Self::Undecided,
            None if is_witness => Self::Decided(Verdict::Unreachable),
            None => Self::Decided(Verdict::Holds),
        }
    }

    /// Whether the property is violated.
    #[must_use]
    pub const fn is_violation(self) -> bool {
        matches!(self, Self::Decided(Verdict::Violated { .. }))
    }

    /// Whether the result is as claimed, the number of steps included.
    #[must_use]
    pub fn is_as_claimed(self, claimed: Verdict) -> bool {
        match self {
            Self::Decided(found) => found == claimed,
            Self::ReachedIn(_) => claimed == Verdict::Reached,
            Self::Undecided => false,
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Decided(verdict) => f.write_str(&words(*verdict)),
            Self::ReachedIn(count) => write!(f, "reached in {}", steps(*count)),
            Self::Undecided => f.write_str("undecided"),
        }
    }
}

/// Formats `finding`. If it relies on the digest of a black box, the text says so.
#[must_use]
pub fn qualified(finding: Finding, exploration: &Exploration) -> String {
    match (finding, exploration.merges_tested) {
        (Finding::Decided(Verdict::Holds | Verdict::Unreachable), Some(merges)) => {
            format!("{finding}, if the digest is complete: {} merges tested", thousands(merges))
        }
        (Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided, _) => {
            finding.to_string()
        }
    }
}

/// A verdict as text.
#[must_use]
pub fn words(verdict: Verdict) -> String {
    match verdict {
        Verdict::Holds => "holds".to_owned(),
        Verdict::Violated { steps: count } => format!("violated in {}", steps(count)),
        Verdict::Reached => "reached".to_owned(),
        Verdict::Unreachable => "unreachable".to_owned(),
    }
}

fn steps(count: u16) -> String {
    if count == 1 { "1 step".to_owned() } else { format!("{count} steps") }
}

/// A property of an explored cluster with its result.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The property that was checked.
    pub statement: Statement,
    /// The claimed verdict; none for a question without a claim.
    pub claimed: Option<Verdict>,
    /// The result of the search for this property.
    pub finding: Finding,
    /// The shortest trace to a violation or witness.
    pub trace: Option<Trace>,
}

impl Judged {
    /// Whether reports include this result. They omit the search's own assumption unless it is
    /// violated.
    #[must_use]
    pub fn is_worth_a_word(&self) -> bool {
        self.statement.kind != Kind::Foundation || self.is_wrong()
    }

    /// Whether the result is as claimed. Without a claim, whether it is decided and not a
    /// violation.
    #[must_use]
    pub fn is_fine(&self) -> bool {
        match (self.claimed, self.finding) {
            (Some(claimed), finding) => finding.is_as_claimed(claimed),
            (None, Finding::Decided(Verdict::Violated { .. }) | Finding::Undecided) => false,
            (None, Finding::Decided(_) | Finding::ReachedIn(_)) => true,
        }
    }

    /// Whether the result is decided and differs from its claim, or is a violation without a claim.
    #[must_use]
    pub fn is_wrong(&self) -> bool {
        self.finding != Finding::Undecided && !self.is_fine()
    }
}

/// The status of a search, from good to bad. The worst of several searches is the status of all.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// All results are as expected.
    Fine,
    /// The search ended early, without a difference from a claim.
    Truncated,
    /// A result differs from its claim.
    Differs,
    /// A protocol or property panicked.
    Panicked,
}

impl Status {
    /// The exit code of the process.
    #[must_use]
    pub const fn exit_code(self) -> u8 {
        match self {
            Self::Fine => 0,
            Self::Differs => 1,
            Self::Truncated => 3,
            Self::Panicked => 4,
        }
    }
}

/// A search with its results compared to claims.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The search, without its traces.
    pub exploration: Exploration,
    /// The result for each property, in the order of the claims. The last is that of
    /// [`Statement::foundation`].
    pub judged: Vec<Judged>,
}

impl Judgement {
    /// Compares a search with the claims.
    #[must_use]
    pub fn new(
        mut exploration: Exploration,
        claims: impl IntoIterator<Item = (Statement, Option<Verdict>)>,
    ) -> Self {
        let traces = std::mem::take(&mut exploration.traces);
        let judged = claims.into_iter().zip(traces).map(|((statement, claimed), trace)| Judged {
            statement,
            claimed,
            finding: Finding::new(statement.kind, trace.as_ref(), &exploration.end),
            trace,
        });
        Self { judged: judged.collect(), exploration }
    }

    /// The results that reports include, in the order of the table.
    pub fn told(&self) -> impl Iterator<Item = &Judged> {
        self.judged.iter().filter(|judged| judged.is_worth_a_word())
    }

    /// The number of merges that the audit has tested, if the search relied on the digest of a
    /// black box.
    #[must_use]
    pub fn merges_tested(&self) -> Option<usize> {
        self.exploration.merges_tested
    }

    /// The status of the search.
    #[must_use]
    pub fn status(&self) -> Status {
        match self.exploration.end {
            End::Panicked { .. } => Status::Panicked,
            _ if self.judged.iter().any(Judged::is_wrong) => Status::Differs,
            // Every claimed trace was found, and further states cannot change that.
            End::Truncated(_) | End::Satisfied if self.is_decided() => Status::Fine,
            End::Truncated(_) | End::Satisfied => Status::Truncated,
            End::Exhausted => Status::Fine,
        }
    }

    /// Whether every claim is decided. The assumption about obsolete messages does not count, since
    /// a trace is valid without it.
    fn is_decided(&self) -> bool {
        let mut claims = self.judged.iter().filter(|one| one.statement.kind != Kind::Foundation);
        claims.clone().next().is_some()
            && claims.all(|one| one.claimed.is_some() && one.finding != Finding::Undecided)
    }

    /// Why the search ended early, if it did.
    #[must_use]
    pub fn truncated(&self) -> Option<Cause> {
        match &self.exploration.end {
            End::Truncated(cause) => Some(cause.clone()),
            End::Exhausted | End::Satisfied | End::Panicked { .. } => None,
        }
    }
}
