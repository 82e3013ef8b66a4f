//! The colours of a report.

use crate::verdict::Status;

/// The meaning of a text, which decides its colour. Colours are removed if the output is not a
/// terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    /// As expected.
    Good,
    /// Not as expected.
    Bad,
    /// Undecided.
    Open,
    /// A heading.
    Loud,
    /// Less important.
    Quiet,
}

impl Tone {
    pub(crate) const fn of(status: Status) -> Self {
        match status {
            Status::Fine => Self::Good,
            Status::Truncated => Self::Open,
            Status::Differs | Status::Panicked => Self::Bad,
        }
    }
}

/// `words` in the colour of `tone`.
#[must_use]
pub(crate) fn styled(tone: Tone, words: &str) -> String {
    let style = match tone {
        Tone::Good => holdfast_text::GOOD,
        Tone::Bad => holdfast_text::BAD,
        Tone::Open => holdfast_text::OPEN,
        Tone::Loud => holdfast_text::LOUD,
        Tone::Quiet => holdfast_text::QUIET,
    };
    holdfast_text::styled(style, words)
}
