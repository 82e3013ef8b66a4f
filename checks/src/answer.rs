//! Decides whether a configuration has a guarantee. The text, the JSON and the exit code of
//! `check ask`, and the cells of the table of designs, only present this answer.

use crate::verdict::Status;

/// What the searches, the theorems and the limits show about one guarantee.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Evidence {
    /// The steps of the shortest counterexample.
    pub(crate) violation: Option<u16>,
    /// Whether every search that is needed has ended, and has exercised the guarantee.
    pub(crate) is_exhausted: bool,
    pub(crate) has_theorem: bool,
    /// Whether something outside the searches speaks against the guarantee, such as a limit of the
    /// protocol, or input that was not understood.
    pub(crate) is_limited: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// Theorems cover all that was asked.
    Proved,
    /// It holds within the bounds of the searches.
    Holds,
    /// The shortest counterexample has so many steps.
    Fails(u16),
    Undecided,
}

impl Answer {
    pub(crate) const fn of(evidence: Evidence) -> Self {
        match evidence {
            Evidence { violation: Some(steps), .. } => Self::Fails(steps),
            Evidence { is_exhausted: false, .. } | Evidence { is_limited: true, .. } => {
                Self::Undecided
            }
            Evidence { has_theorem: true, .. } => Self::Proved,
            Evidence { .. } => Self::Holds,
        }
    }

    pub(crate) const fn is_yes(self) -> bool {
        matches!(self, Self::Proved | Self::Holds)
    }

    /// The status of a question with this answer.
    pub(crate) const fn status(self) -> Status {
        match self {
            Self::Proved | Self::Holds => Status::Fine,
            Self::Fails(_) => Status::Differs,
            Self::Undecided => Status::Truncated,
        }
    }
}
