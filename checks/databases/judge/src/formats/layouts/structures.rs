//! Reads entries that a program printed as objects or structs. The entries may directly follow each
//! other, or each may come after other text in its line.

use crate::formats::Entries;
use crate::formats::syntax::printed::{Printed, fields};
use crate::formats::words::fields::is_field;
use crate::input::Unusable;
use crate::value::Value;

/// Printed entries: one after the other, or one in each line behind other text.
pub(crate) struct Structures<'t> {
    reader: Printed<'t>,
    line: u32,
    /// Where lines were counted up to.
    counted: usize,
    has_prefix: bool,
}

impl<'t> Structures<'t> {
    /// Creates a reader if `text` begins with a printed structure.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        let mut reader = Printed { text, at: 0 };
        reader.skip();
        let inner = reader.rest().strip_prefix('[').unwrap_or(reader.rest()).trim_start();
        let fields = inner.trim_start_matches('&').strip_prefix('{').map(str::trim_start);
        // JSON has quotes, and EDN has colons in front.
        let is_bare = |text: &str| {
            let line = text.lines().next().unwrap_or_default();
            if line.contains("=>") {
                return true;
            }
            let (name, _) = text.split_once([':', '=']).unwrap_or_default();
            let name = name.trim().trim_matches('\'');
            !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "_-".contains(c))
        };
        let structures = Self { reader, line: 1, counted: 0, has_prefix: false };
        if fields.is_some_and(is_bare) {
            reader.at = text.len() - inner.len();
            return Some(Self { reader, ..structures });
        }
        if text.starts_with("('") || text.starts_with('(') && text.lines().next()?.contains(", '") {
            return Some(structures);
        }
        if text.starts_with(['{', '(', '#']) {
            return None;
        }
        let mut lines = text.lines().filter(|line| !line.trim().is_empty()).take(20);
        lines.any(|line| in_line(line).is_some()).then_some(Self { has_prefix: true, ..structures })
    }

    fn count_lines(&mut self) {
        let read = &self.reader.text[self.counted..self.reader.at];
        self.line += read.bytes().filter(|byte| *byte == b'\n').count() as u32;
        self.counted = self.reader.at;
    }

    fn next_line(&mut self) -> Option<(u32, Value)> {
        while !self.reader.rest().is_empty() {
            let line = self.reader.rest().lines().next().unwrap_or_default();
            self.count_lines();
            let at = self.line;
            self.reader.at += line.len();
            self.reader.at += self.reader.rest().find('\n').map_or(0, |end| end + 1);
            if let Some(entry) = in_line(line) {
                return Some((at, entry));
            }
        }
        None
    }
}

impl Entries for Structures<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        if self.has_prefix {
            return Ok(self.next_line());
        }
        while self.reader.takes(',') || self.reader.takes('&') {}
        self.count_lines();
        if self.reader.rest().trim_matches([']', ' ', '\r', '\n']).is_empty() {
            return Ok(None);
        }
        let found = self.reader.rest();
        let is_entry = |one: &Value| matches!(one, Value::Map(_) | Value::List(_));
        let entry = self.reader.value(0).map(unnamed).filter(is_entry);
        let wrong = || Unusable::expected(self.line, "an entry like the one before", found);
        entry.map(|entry| Some((self.line, entry))).ok_or_else(wrong)
    }
}

/// An entry without the name of its type.
fn unnamed(value: Value) -> Value {
    match value {
        Value::Map(mut fields) if fields.len() == 1 && matches!(fields[0].1, Value::Map(_)) => {
            fields.pop().map(|(_, inner)| inner).unwrap_or_default()
        }
        value => value,
    }
}

/// The structure at the end of a line, if it has fields with known names.
fn in_line(line: &str) -> Option<Value> {
    let line = line.trim_end();
    let is_known = |entry: &Value| {
        let Value::Map(fields) = entry else { return false };
        fields.iter().filter(|(name, _)| name.word().is_some_and(is_field)).count() >= 2
    };
    if !line.ends_with(['}', ')', ']']) {
        // `client: 1, op: write`
        let (name, _) = line.split_once(": ")?;
        return fields(line).filter(|entry| is_known(entry) && is_field(name));
    }
    let starts = line.char_indices().filter(|(_, c)| "{([".contains(*c)).map(|(at, _)| at);
    starts.take(5).find_map(|open| {
        let name = |c: char| !(c.is_alphanumeric() || "_.".contains(c));
        let before = line[..open].trim_end_matches(' ');
        let start = before.len() - before.rsplit(name).next().map_or(0, str::len);
        let starts = [start, open];
        starts.into_iter().find_map(|at| {
            let mut reader = Printed { text: line, at };
            let entry = unnamed(reader.value(0)?);
            (is_known(&entry) && reader.rest().is_empty()).then_some(entry)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entries(text: &str) -> Vec<String> {
        let mut found = Structures::new(text).expect("the text has entries");
        let all = std::iter::from_fn(|| found.next().expect("entries are valid"));
        all.map(|(line, entry)| format!("{line} {entry}")).collect()
    }

    #[test]
    fn structures_of_five_languages_have_the_same_fields() {
        let expected = ["1 {client 1, op write, key x, value nil}"];
        for text in [
            "{'client': 1, 'op': 'write', 'key': 'x', 'value': None}",
            "Op(client=1, op='write', key='x', value=None)",
            "Op { client: 1, op: write, key: \"x\", value: None }",
            "2026-01-05 INFO Op[client=1, op=write, key=x, value=null]",
            "{client:1 op:write key:x value:}",
            "&{client:1 op:write key:x value:<nil>}",
            "{\n  client: 1,\n  op: 'write',\n  key: 'x',\n  value: undefined\n}",
        ] {
            assert_eq!(entries(text), expected, "{text}");
        }
    }

    #[test]
    fn nested_values_stay_together() {
        let text = "Op { op: Put(\"x\", 1), result: Ok(Some(2)), start: 1.5 }";
        assert_eq!(entries(text), ["1 {op {Put [x 1]}, result {Ok [2]}, start 1.5}"]);
    }

    #[test]
    fn json_and_edn_are_no_printed_structures() {
        for text in ["{\"client\": 1}", "{:process 1}", "0 :invoke :read nil"] {
            assert!(Structures::new(text).is_none(), "{text}");
        }
    }
}
