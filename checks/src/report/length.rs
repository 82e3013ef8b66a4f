//! Shortens a long report to its most serious finding. That finding keeps its whole trace, so the
//! report can still be long.

use std::io::{self, Write};

/// The length that a summary aims for.
const MOST_LINES: usize = 60;

/// How much of a run's findings a summary prints.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Length {
    Whole,
    /// The most serious finding, and only the headlines of the others.
    Short,
}

/// Writes the whole report if it fits, and otherwise the short one.
pub(super) fn fit(
    report: &dyn Fn(Length, &mut dyn Write) -> io::Result<()>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut text = Vec::new();
    report(Length::Whole, &mut text)?;
    let lines = text.iter().filter(|byte| **byte == b'\n').count();
    if lines <= MOST_LINES { out.write_all(&text) } else { report(Length::Short, out) }
}
