//! Reads Jepsen's text formats: `history.txt`, and its logs, in which entries are mixed with other
//! lines. Jepsen's keywords, such as `:invoke`, are also accepted without their colons.

use crate::formats::Words;
use crate::formats::inference::pairs::{Entry, Kind, is_fault, pair};
use crate::formats::syntax::notation::Reader;
use crate::formats::words::endings::End;
use crate::formats::words::operations;
use crate::history::History;
use crate::input::{Unusable, left_out};
use crate::value::Value;

/// Whether some line is an entry.
pub(crate) fn is_entry(text: &str) -> bool {
    text.lines().any(|line| split(line).is_some())
}

/// Reads the lines that are entries.
pub(crate) fn read(text: &str) -> Result<History, Unusable> {
    let (mut entries, mut others) = (Vec::<Entry>::new(), Vec::new());
    let mut words = Words::default();
    let mut is_log = false;
    let is_plain = text.lines().find_map(split).is_some_and(|parts| parts.is_plain);
    let has_keys = is_plain && text.lines().filter_map(split).any(|parts| parts.has_key());
    for (line, text) in (1..).zip(text.lines()) {
        let Some(parts) = split(text) else {
            // Logs have lines of all kinds. In `history.txt`, only an error or a fault goes on in
            // the next line.
            let is_told = |last: &Entry| last.error.is_some() || last.process.number().is_none();
            let has_client =
                text.split_once('\t').is_some_and(|(first, _)| first.parse::<i64>().is_ok());
            if !(is_log
                || text.trim().is_empty()
                || entries.last().is_none_or(|it| is_told(it) && !has_client))
            {
                let what = "process, type, function and value between tabs";
                return Err(Unusable::expected(line, what, text));
            }
            others.extend((!text.trim().is_empty()).then_some(line));
            continue;
        };
        is_log |= parts.prefixed;
        let process = value(parts.process, line)?;
        // The description of a fault is kept verbatim.
        let is_fault = is_fault(&process, parts.function, true);
        let (key, answer) = match parts.value.split_once(char::is_whitespace) {
            _ if is_fault => (None, Value::text(parts.value)),
            Some((key, rest)) if has_keys => (Some(value(key, line)?), value(rest.trim(), line)?),
            None if has_keys => (Some(value(parts.value, line)?), Value::Nil),
            _ => (None, value(parts.value, line)?),
        };
        let function = operations::function(parts.function).unwrap_or(parts.function);
        entries.push(Entry {
            line,
            at: entries.len() as u64,
            time: None,
            process,
            id: None,
            kind: parts.kind,
            function: words.shared(function),
            value: Some(answer),
            asked: None,
            error: Some(value(parts.error, line).unwrap_or_else(|_| Value::text(parts.error)))
                .filter(|error| !error.is_nil())
                .map(Box::new),
            key,
        });
    }
    let format = if is_log { "Jepsen, log" } else { "Jepsen, history.txt" };
    let mut history = pair(entries, format)?;
    history.notes.extend(left_out(&others, "without an entry"));
    // Jepsen's logs of 2014 have no field for errors. Their clients fail only for another value.
    history.failed_swaps_observe = text.contains("jepsen.util - ");
    Ok(history)
}

fn value(text: &str, line: u32) -> Result<Value, Unusable> {
    let found = Reader::edn(text).next().map_err(|error| Unusable::at(line, error.reason))?;
    Ok(found.map_or(Value::Nil, |(_, value)| value))
}

struct Parts<'t> {
    process: &'t str,
    kind: Kind,
    function: &'t str,
    value: &'t str,
    error: &'t str,
    prefixed: bool,
    /// The words have no colons.
    is_plain: bool,
}

impl<'t> Parts<'t> {
    /// The parts of a line without colons. `rest` has the function, the value and the error.
    fn new(process: &'t str, kind: Kind, rest: &'t str) -> Self {
        let (function, rest) =
            rest.trim().split_once(char::is_whitespace).unwrap_or((rest.trim(), ""));
        let (value, error) = rest.trim().split_once('\t').unwrap_or((rest.trim(), ""));
        let error = error.trim();
        Self { process, kind, function, value, error, prefixed: false, is_plain: true }
    }

    /// Whether a write without colons has a key before its value.
    fn has_key(&self) -> bool {
        let is_write =
            matches!(operations::function(self.function), Some("write" | "put" | "set" | "append"));
        self.is_plain && is_write && self.value.contains(char::is_whitespace)
    }
}

/// Splits a line into the parts of an entry. `None` if the line is not an entry.
fn split(line: &str) -> Option<Parts<'_>> {
    let kinds = [
        (":invoke", Kind::Begin),
        (":ok", Kind::End(End::Ok)),
        (":fail", Kind::End(End::Failed)),
        (":info", Kind::End(End::Unknown)),
    ];
    let found = kinds
        .into_iter()
        .filter_map(|kind| line.find(kind.0).map(|at| (at, kind)))
        .min_by_key(|(at, _)| *at);
    let Some((at, (name, kind))) = found else { return split_plain(line, &kinds) };
    let before = line[..at].trim_end();
    let process = before.rsplit(|c: char| c.is_whitespace()).next()?;
    let after = &line[at + name.len()..];
    let is_process = process.starts_with(':') || process.parse::<i64>().is_ok();
    if !is_process || !after.starts_with(char::is_whitespace) {
        return None;
    }
    let parts = Parts::new(process, kind, after);
    let function = parts.function.strip_prefix(':')?;
    Some(Parts { function, prefixed: before.len() > process.len(), is_plain: false, ..parts })
}

/// The parts of a line such as `0 invoke write 1`.
fn split_plain<'t>(line: &'t str, kinds: &[(&str, Kind)]) -> Option<Parts<'t>> {
    let (process, rest) = line.trim().split_once(char::is_whitespace)?;
    let (kind, rest) = rest.trim_start().split_once(char::is_whitespace)?;
    let is_process = process.parse::<i64>().is_ok() || process == "nemesis";
    let (_, kind) = kinds.iter().find(|(name, _)| *kind == name[1..]).filter(|_| is_process)?;
    Some(Parts::new(process, *kind, rest))
}
