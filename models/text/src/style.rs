//! Terminal colours, named by what they mean. Programs strip the colours if their output is not a
//! terminal.

use anstyle::{AnsiColor, Style};

/// As expected.
pub const GOOD: Style = AnsiColor::Green.on_default();
/// Not as expected.
pub const BAD: Style = AnsiColor::Red.on_default().bold();
/// Undecided.
pub const OPEN: Style = AnsiColor::Yellow.on_default();
/// A heading.
pub const LOUD: Style = Style::new().bold();
/// Less important.
pub const QUIET: Style = Style::new().dimmed();

/// `words` in `style`.
#[must_use]
pub fn styled(style: Style, words: &str) -> String {
    format!("{style}{words}{style:#}")
}
