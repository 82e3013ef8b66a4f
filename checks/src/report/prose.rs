//! Sentences of a report, wrapped to the width of the terminal.

use std::io::{self, Write};

use holdfast_text::wrap_whole;

use super::tone::{Tone, styled};

/// Writes `words` from the left margin.
pub(super) fn paragraph(
    tone: Tone,
    words: &str,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    wrap_whole(words, width).iter().try_for_each(|line| writeln!(out, "{}", styled(tone, line)))
}

/// Writes `words` as an item below a paragraph, with a hanging indent.
pub(super) fn indented(words: &str, width: usize, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "  {}", wrap_whole(words, width.saturating_sub(4)).join("\n    "))
}

/// A total, with separators between thousands.
pub(super) fn sum<T>(all: &[T], of: fn(&T) -> usize) -> String {
    holdfast_text::thousands(all.iter().map(of).sum())
}
