//! Readers for all file formats. Each returns a [`History`], or an error that names the line and
//! says what was expected there.

mod words;
mod syntax;
mod inference;
mod layouts;
mod tools;

use std::path::{Path, PathBuf};
use std::rc::Rc;

use rustc_hash::FxHashSet;

use crate::history::History;
use crate::input::{self, Unusable, excerpt};
use crate::value::Value;
pub use inference::columns::Columns;
pub use inference::joined::{Relation, relation};
use inference::{joined, log, shapes};
use layouts::{assignments, blocks, sentences, structures, tables};
use syntax::notation::Reader;
use syntax::{times, traces};
use tools::{etcd, jepsen, scripts, tagged};
pub(crate) use words::meanings::{Guess, Meaning, Meanings, Means};

/// The user's hints for reading a file.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The meanings of fields whose names are not recognised, as given with `--columns`.
    pub columns: Columns,
    /// Whether entries are ordered by their times instead of their lines.
    by_time: bool,
    /// Whether to keep the order of the lines when a client's time goes backwards, as Jepsen's
    /// files need.
    trusts_lines: bool,
}

impl Options {
    /// Options with these columns.
    #[must_use]
    pub fn new(columns: Columns) -> Self {
        Self { columns, ..Self::default() }
    }
}

/// A source of entries, with the line of each.
trait Entries {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable>;

    /// What the source assumed.
    fn note(&self) -> Option<String> {
        None
    }
}

impl Entries for Reader<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        Reader::next(self)
    }
}

/// Entries that are known already.
struct Known(std::vec::IntoIter<(u32, Value)>);

impl Entries for Known {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        Ok(self.0.next())
    }
}

/// Interned names of functions.
#[derive(Debug, Default)]
struct Words(FxHashSet<Rc<str>>);

impl Words {
    fn shared(&mut self, word: &str) -> Rc<str> {
        if word.contains(char::is_uppercase) {
            return self.shared(&word.to_lowercase());
        }
        if let Some(known) = self.0.get(word) {
            return Rc::clone(known);
        }
        let word: Rc<str> = word.into();
        self.0.insert(Rc::clone(&word));
        word
    }
}

/// The first field of a map with one of these names, in any case.
fn any<'v>(map: &'v Value, names: &[&str]) -> Option<&'v Value> {
    let Value::Map(fields) = map else { return None };
    names.iter().find_map(|name| {
        let is_it = |key: &Value| key.word().is_some_and(|key| key.eq_ignore_ascii_case(name));
        fields.iter().find(|(key, _)| is_it(key)).map(|(_, value)| value)
    })
}

/// Reads the history in a file, or in the folder of a report.
///
/// # Errors
///
/// If the format is unknown, or the file is invalid.
pub fn read(path: &Path) -> Result<History, Unusable> {
    read_as(path, &Options::default())
}

/// Reads the history in a file whose fields have these meanings.
///
/// # Errors
///
/// If the format is unknown, or the file is invalid.
pub(crate) fn read_as(path: &Path, options: &Options) -> Result<History, Unusable> {
    Source::open(path, input::Limit::default())?.history(options, &mut Meanings::default())
}

/// What a history can be read from, also more than once.
pub(crate) enum Source {
    Text(String),
    /// The logs of one run's clients, each with its name.
    Logs(Vec<(String, String)>),
    /// The folder of one of etcd's reports.
    Report(PathBuf),
}

impl Source {
    /// A file or a folder.
    pub(crate) fn open(path: &Path, limit: input::Limit) -> Result<Self, Unusable> {
        if !path.is_dir() {
            return limit.read(path).map(Self::Text);
        }
        let logs = joined::logs(path);
        if etcd::is_report(path) || logs.is_empty() {
            return Ok(Self::Report(path.to_owned()));
        }
        Self::together(&logs, limit)
    }

    pub(crate) fn together(paths: &[PathBuf], limit: input::Limit) -> Result<Self, Unusable> {
        joined::texts(paths, limit).map(Self::Logs)
    }

    pub(crate) fn history(
        &self,
        options: &Options,
        meanings: &mut Meanings,
    ) -> Result<History, Unusable> {
        match self {
            Self::Text(text) => parse_as(text, options, meanings),
            Self::Logs(texts) => joined::history(texts, options, meanings),
            Self::Report(folder) => etcd::read_folder(folder),
        }
    }
}

/// Reads a history in any of the formats that are text.
///
/// # Errors
///
/// If the format is unknown, or the text is invalid.
pub fn parse(text: &str) -> Result<History, Unusable> {
    parse_as(text, &Options::default(), &mut Meanings::default())
}

/// Parses `text`. Stack traces are removed only after a first attempt has failed, because a valid
/// entry may quote one.
fn parse_as(text: &str, options: &Options, meanings: &mut Meanings) -> Result<History, Unusable> {
    let before = meanings.clone();
    parse_whole(text, options, meanings).or_else(|refusal| {
        let (rest, lines) = traces::without(text).ok_or(refusal)?;
        *meanings = before;
        let mut history = parse_whole(&rest, options, meanings)?;
        history.notes.extend(input::left_out(&lines, "of stack traces"));
        Ok(history)
    })
}

fn parse_whole(
    text: &str,
    options: &Options,
    meanings: &mut Meanings,
) -> Result<History, Unusable> {
    let first = text.lines().map(str::trim).find(|line| !(line.is_empty() || is_comment(line)));
    let Some(first) = first else {
        return Err(Unusable::whole("the file has no entries; expected a history"));
    };
    if first.starts_with('<') {
        return Err(Unusable::whole(
            "this is a web page; pages of Porcupine have operations as text only: save the \
             operations as JSON, one a line",
        ));
    }
    if scripts::is_list(first) {
        return scripts::read_list(text);
    }
    if scripts::is_script(first) {
        return scripts::read_script(text);
    }
    let is_stamped = is_stamped(first);
    if first.starts_with(['{', '[', '('])
        && !is_stamped
        && let Some(mut structures) = structures::Structures::new(text)
    {
        return log::read(&mut structures, options, "printed structures", meanings);
    }
    if first.starts_with(['{', '[', '#', '(']) && !is_stamped {
        return read_maps(text, options, meanings);
    }
    if jepsen::is_entry(text) {
        return jepsen::read(text);
    }
    if let Some((mut entries, format)) = entries(text, options) {
        return log::read(&mut *entries, options, format, meanings);
    }
    let line = text.lines().position(|line| line.trim() == first).unwrap_or(0) as u32 + 1;
    Err(Unusable::at(
        line,
        format!(
            "expected a history: JSON or EDN maps, a table whose header names columns such as client, op, \
             key, value, start and end, Jepsen's history.txt or log, or `r(key,value,session,\
             transaction)`; found `{}`. If these are columns, name them: `--columns client=…,op=…`. Else log a line \
             for each operation, such as {{\"client\": 1, \"op\": \"write\", \"key\": \"x\", \"value\": 5, \"start\": 0.1, \
             \"end\": 0.2}}",
            excerpt(first)
        ),
    ))
}

/// Whether a line is text behind brackets: its time, its level, or the name of a thread.
fn is_stamped(line: &str) -> bool {
    let Some((inner, rest)) = line.strip_prefix('[').and_then(|rest| rest.split_once(']')) else {
        return false;
    };
    let is_name = !inner.contains(['"', '{', '[', ':', ',', ' ', '(']);
    times::is_time(&Value::text(inner))
        || is_name && rest.trim_start().starts_with(|c: char| c.is_alphabetic() || c == '[')
}

/// Comments of EDN and dbcop, and those that people and programs write above tables.
fn is_comment(line: &str) -> bool {
    line.trim_start_matches('\u{feff}').starts_with([';', '%'])
        || line.starts_with("//")
        || line.starts_with("# ")
        || line.starts_with("#TYPE ")
}

/// Chooses a reader for a log that is not in a known tool's format. Also returns the name of the
/// layout.
fn entries<'t>(text: &'t str, options: &Options) -> Option<(Box<dyn Entries + 't>, &'static str)> {
    if let Some(blocks) = blocks::Blocks::new(text) {
        return Some((Box::new(blocks), "YAML"));
    }
    if let Some(structures) = structures::Structures::new(text) {
        return Some((Box::new(structures), "printed structures"));
    }
    if let Some(table) = tables::Table::new(text, &options.columns) {
        return Some((Box::new(table), "table"));
    }
    if let Some(objects) = tables::Objects::new(text) {
        return Some((Box::new(objects), "log with JSON"));
    }
    if let Some(lines) = assignments::Assignments::new(text) {
        return Some((Box::new(lines), "lines of name=value"));
    }
    let lines = sentences::Sentences::new(text)?;
    Some((Box::new(lines), "text of a logger"))
}

/// Reads maps. The fields of the first one show which program wrote them.
fn read_maps(text: &str, options: &Options, meanings: &mut Meanings) -> Result<History, Unusable> {
    let mut reader = Reader::new(text);
    let Some((line, first)) = reader.next()? else {
        return Err(Unusable::whole("the file has no entries; expected a history"));
    };
    if !matches!(first, Value::Map(_) | Value::List(_)) {
        return Err(Unusable::expected(line, "a map for each entry", &first.to_string()));
    }
    let has = |name| first.field(name).is_some();
    let has_sessions = has("params") || !has("action") && !has("type") && !has("op");
    if has("data") && has_sessions && shapes::entries(&first).is_none() {
        return scripts::read_sessions(line, &first);
    }
    if has("Request") && has("Responses") {
        return Err(Unusable::whole(
            "this is the `watch.json` of an etcd report; give the folder that has all clients",
        ));
    }
    if etcd::is_operation(&first) {
        return etcd::read_operations(text);
    }
    if has("action") && has("proc") && has("data")
        || has("event") && has("op_id") && has("client_id")
    {
        return tagged::read((line, first), &mut reader);
    }
    let format = if reader.is_json() { "JSON" } else { "EDN" };
    let options = Options { trusts_lines: !reader.is_json(), ..options.clone() };
    // Entries may stand inside of other values.
    if shapes::entries(&first).is_some() {
        let mut entries = Vec::new();
        let mut next = Some((line, first));
        while let Some((line, value)) = next {
            let inner = shapes::entries(&value).unwrap_or_else(|| vec![value]);
            entries.extend(inner.into_iter().map(|entry| (line, entry)));
            next = reader.next()?;
        }
        return log::read(&mut Known(entries.into_iter()), &options, format, meanings);
    }
    log::read(&mut Reader::new(text), &options, format, meanings)
}
