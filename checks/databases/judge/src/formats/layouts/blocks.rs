//! Reads entries that have one line for each field, as in YAML: `- client: 1`, followed by
//! `op: write` on the next line.

use crate::formats::Entries;
use crate::formats::syntax::printed;
use crate::input::Unusable;
use crate::value::Value;

/// The blocks of a text.
pub(crate) struct Blocks<'t> {
    lines: std::iter::Peekable<std::iter::Enumerate<std::str::Lines<'t>>>,
}

impl<'t> Blocks<'t> {
    /// The entries in a text, if it begins with a list whose element has several lines.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        let mut lines = text.lines().filter(|line| is_content(line));
        let first = lines.find(|line| line.trim() != "---" && !line.ends_with(':'))?;
        let is_field =
            |line: &str| line.split_once(": ").is_some_and(|(name, _)| !name.contains(' '));
        let is_list = first.trim_start().strip_prefix("- ").is_some_and(is_field);
        let goes_on = lines.next().is_some_and(|line| is_field(line.trim_start()));
        (is_list && goes_on).then(|| Self { lines: text.lines().enumerate().peekable() })
    }
}

/// Whether a line has more than a comment.
fn is_content(line: &str) -> bool {
    !(line.trim().is_empty() || line.trim_start().starts_with('#'))
}

impl Entries for Blocks<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        while let Some((index, first)) = self.lines.next() {
            let Some(first) = first.trim_start().strip_prefix("- ") else { continue };
            let mut fields = vec![first];
            while let Some((_, line)) =
                self.lines.next_if(|(_, line)| !line.trim_start().starts_with("- "))
            {
                fields.extend(Some(line.trim()).filter(|line| is_content(line)));
            }
            let line = index as u32 + 1;
            let entry = printed::fields(&fields.join(", "));
            let wrong = || Unusable::expected(line, "a line for each field, `name: value`", first);
            return entry.map(|entry| Some((line, entry))).ok_or_else(wrong);
        }
        Ok(None)
    }
}
