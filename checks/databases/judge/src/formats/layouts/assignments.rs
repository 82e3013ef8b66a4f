//! Reads lines with fields such as `client=1 op=write key=x value=1`, which may follow any other
//! text.

use crate::formats::Entries;
use crate::formats::syntax::cells::cell;
use crate::formats::syntax::printed;
use crate::formats::words::endings::names_a_failure;
use crate::formats::words::fields::{Role, is_field, roles};
use crate::formats::words::names::{plain, split};
use crate::formats::words::operations::{function, is_function, phase};
use crate::input::{Unusable, excerpt};
use crate::value::Value;

/// The lines of a log.
pub(crate) struct Assignments<'t> {
    lines: std::iter::Enumerate<std::str::Lines<'t>>,
    /// The number of other lines, and the first of them.
    others: Option<(usize, u32)>,
    /// Whether the word before the fields tells if an operation begins or ends:
    /// `invoke client=1 op=write`.
    has_phases: bool,
}

impl<'t> Assignments<'t> {
    /// Creates a reader if one of the first lines of `text` has such fields.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        /// The number of lines among which an entry is looked for.
        const TITLES: usize = 20;
        let is_entry = |line: &str| {
            let fields = assignments(line);
            fields.iter().filter(|(name, _)| name.word().is_some_and(is_field)).count() >= 2
        };
        let mut first = text.lines().filter(|line| !line.trim().is_empty()).take(TITLES);
        first.any(is_entry).then(|| Self {
            lines: text.lines().enumerate(),
            others: None,
            has_phases: has_phases(text),
        })
    }
}

/// The word before the fields of a line, if it tells that an operation begins, or how it ended.
fn before(line: &str) -> Option<&str> {
    let (text, _) = line.split_once('=')?;
    let word = text.split_whitespace().rev().nth(1)?.trim_end_matches([':', ',']);
    phase(word).map(|_| word)
}

/// Whether all lines with fields have such a word, and some begin an operation.
fn has_phases(text: &str) -> bool {
    /// The number of lines that are looked at.
    const FIRST: usize = 200;
    let lines = text.lines().filter(|line| line.contains('=')).take(FIRST);
    let phases: Option<Vec<_>> = lines.map(|line| phase(before(line)?)).collect();
    phases.is_some_and(|all| all.contains(&None) && all.iter().any(Option::is_some))
}

fn assignments(line: &str) -> Vec<(Value, Value)> {
    let mut fields = Vec::new();
    let mut rest = line;
    while let Some(equals) = rest.find('=') {
        let before = &rest[..equals];
        let after = &rest[equals + 1..];
        let ends = |c: char| c.is_whitespace() || ",;|".contains(c);
        let name = before.rsplit(ends).next().unwrap_or(before);
        let whole = printed::prefix(after);
        let whole = whole.filter(|(_, end)| after[*end..].chars().next().is_none_or(ends));
        let (value, length) = whole.unwrap_or_else(|| {
            let length = after.find(ends).unwrap_or(after.len());
            // The fields may stand in brackets.
            let value = &after[..length];
            let is_open = value.ends_with(')') && !value.contains('(');
            (cell(if is_open { &value[..length - 1] } else { value }), length)
        });
        // Test runners frame their output: `=== RUN`.
        if name.chars().any(char::is_alphanumeric) {
            fields.push((Value::text(name), value));
        }
        rest = &after[length..];
    }
    fields
}

/// Whether a line of a logger is not an operation: its message has no word for one, and no field is
/// about one.
fn is_remark(fields: &[(Value, Value)]) -> bool {
    let is_remark = |(name, value): &(Value, Value)| {
        let is_plain = |word: &String| function(word).is_none() && phase(word).is_none();
        matches!(name.word(), Some("msg" | "message"))
            && value.word().is_some_and(|it| split(it).iter().all(is_plain))
    };
    let is_about_one = |(name, value): &(Value, Value)| {
        let telling = [
            Role::Client,
            Role::Id,
            Role::Key,
            Role::Value,
            Role::Answer,
            Role::Status,
            Role::Error,
        ];
        let name = name.word().filter(|name| !matches!(*name, "msg" | "message"));
        name.is_some_and(|name| {
            is_function(value) || roles(&plain(name)).iter().any(|it| telling.contains(it))
        })
    };
    fields.iter().any(is_remark) && !fields.iter().any(is_about_one)
}

impl Entries for Assignments<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        for (index, text) in self.lines.by_ref() {
            let line = index as u32 + 1;
            let mut fields = assignments(text);
            if !fields.is_empty() && !is_remark(&fields) {
                if let Some(word) = before(text).filter(|_| self.has_phases) {
                    fields.push((Value::text("type"), Value::text(word)));
                }
                return Ok(Some((line, Value::Map(fields))));
            }
            // Test runners say that a test failed.
            let is_report = ["FAIL", "---", "ok ", "PASS", "test "]
                .iter()
                .any(|start| text.trim_start().starts_with(start));
            if names_a_failure(text) && !is_report {
                let found = excerpt(text);
                let reason = format!(
                    "expected fields like `op=write`; found `{found}`. If that is no operation, remove the line"
                );
                return Err(Unusable::at(line, reason));
            }
            if !text.trim().is_empty() {
                self.others.get_or_insert((0, line)).0 += 1;
            }
        }
        Ok(None)
    }

    fn note(&self) -> Option<String> {
        let (count, first) = self.others?;
        Some(format!(
            "Not used: {count} lines without fields like `op=write`, from line {first} on."
        ))
    }
}
