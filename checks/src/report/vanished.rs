//! Reports what became of a known counterexample that its scenario no longer has.

use std::fmt;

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
