//! The result of one question.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_models::cluster::Verdict;
use serde::{Deserialize, Serialize};

use crate::ask::Answer;
use crate::verdict::Finding;

/// The verdicts on a line's properties, by their names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks(pub BTreeMap<String, Mark>);

/// The verdict on one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// It holds in all explored states, and was tested.
    Holds,
    /// It is violated after this number of steps at the earliest.
    ViolatedIn(u16),
    /// The event that it is about never happens.
    Untested,
    /// The search ended early.
    Undecided,
}

impl Marks {
    pub(super) fn new(answers: &[Answer<'_>]) -> Self {
        let asked = answers.iter().filter(|answer| !answer.is_not_asked());
        let promises = asked.filter(|answer| answer.judged.statement.kind.is_promise());
        let marks =
            promises.map(|answer| (answer.judged.statement.name.to_owned(), Mark::new(answer)));
        Self(marks.collect())
    }
}

impl Mark {
    pub(in crate::atlas) fn new(answer: &Answer<'_>) -> Self {
        match answer.judged.finding {
            Finding::Decided(Verdict::Violated { steps }) => Self::ViolatedIn(steps),
            Finding::Decided(Verdict::Holds) if answer.is_vacuous() => Self::Untested,
            Finding::Decided(Verdict::Holds) => Self::Holds,
            Finding::Decided(Verdict::Reached | Verdict::Unreachable)
            | Finding::ReachedIn(_)
            | Finding::Undecided => Self::Undecided,
        }
    }
}

impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Holds => f.pad("."),
            Self::ViolatedIn(steps) => f.pad(&steps.to_string()),
            Self::Untested => f.pad("-"),
            Self::Undecided => f.pad("?"),
        }
    }
}
