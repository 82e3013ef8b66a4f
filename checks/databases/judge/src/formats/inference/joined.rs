//! Merges the logs of several clients, each in its own file, into one history.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};

use rustc_hash::FxHashSet;

use super::log;
use crate::formats::syntax::notation::Reader;
use crate::formats::words::fields::{Role, roles};
use crate::formats::words::names::plain;
use crate::formats::{Entries, Meanings, Options};
use crate::history::{Clock, History};
use crate::input::{self, Unusable};
use crate::value::Value;

/// The entries of several files. Line numbers continue from one file to the next.
struct Joined<'t>(VecDeque<File<'t>>);

struct File<'t> {
    name: &'t str,
    /// The number of lines in the earlier files.
    before: u32,
    entries: Box<dyn Entries + 't>,
}

impl Entries for Joined<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        while let Some(File { name, before, entries }) = self.0.front_mut() {
            if let Some((line, mut entry)) = entries.next().map_err(|error| error.within(name))? {
                name_client(&mut entry, name);
                return Ok(Some((*before + line, entry)));
            }
            self.0.pop_front();
        }
        Ok(None)
    }
}

/// Adds the file to the client's name, since each program may number its own clients.
fn name_client(entry: &mut Value, file: &str) {
    let Value::Map(fields) = entry else { return };
    let is_client = |name: &Value| {
        name.word().is_some_and(|name| roles(&plain(name)).first() == Some(&Role::Client))
    };
    match fields.iter_mut().find(|(name, _)| is_client(name)) {
        Some((_, client)) if client.word() == Some("nemesis") => {}
        Some((_, client)) => *client = Value::text(&format!("{file}:{client}")),
        None => fields.push((Value::text("client"), Value::text(file))),
    }
}

/// Whether several files belong to the same test run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// Each file is a separate history.
    Apart,
    /// The files are client logs of one run: they use the same time format, and their times of day
    /// overlap.
    OneRun,
    /// The files share values but have no times of day, so they may or may not belong to one run.
    Unclear,
}

/// Finds out whether files are the logs of one run's clients.
#[must_use]
pub fn relation(paths: &[PathBuf], options: &Options) -> Relation {
    let mut histories = Vec::new();
    for path in paths {
        // Tools such as Jepsen write all clients to one file, so one such file decides the
        // question.
        match crate::formats::read_as(path, options) {
            Ok(history) if history.clock != Clock::None && !history.format.contains("EDN") => {
                histories.push(history);
            }
            _ => return Relation::Apart,
        }
    }
    let spans: Option<Vec<_>> = histories.iter().map(History::times_of_day).collect();
    let is_one_run = |spans: &[(Clock, i64, i64)]| {
        let last_start = spans.iter().map(|(_, first, _)| first).max();
        let first_end = spans.iter().map(|(.., last)| last).min();
        spans.windows(2).all(|pair| pair[0].0 == pair[1].0) && last_start <= first_end
    };
    match spans {
        Some(spans) if is_one_run(&spans) => Relation::OneRun,
        None if share_values(&histories) => Relation::Unclear,
        _ => Relation::Apart,
    }
}

/// Whether a client read a value that only another file has a write of.
fn share_values(histories: &[History]) -> bool {
    let written = histories.iter().map(|history| {
        let writes = history.operations.iter().filter(|one| !one.input.is_nil());
        writes.map(|one| (one.key.as_ref(), &one.input)).collect()
    });
    let written: Vec<FxHashSet<(Option<&Value>, &Value)>> = written.collect();
    (0..histories.len()).any(|own| {
        let answers = histories[own].operations.iter().filter_map(|one| {
            Some((one.key.as_ref(), one.answer().filter(|answer| !answer.is_nil())?))
        });
        let mut foreign = answers.filter(|answer| !written[own].contains(answer));
        foreign.any(|answer| written.iter().any(|others| others.contains(&answer)))
    })
}

/// The client logs in `folder`, unless it is a folder of Jepsen's results.
pub(crate) fn logs(folder: &Path) -> Vec<PathBuf> {
    let endings = [".jsonl", ".json", ".csv", ".tsv", ".log", ".txt", ".gz"];
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|file| file.path());
    let is_log = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        path.is_file() && endings.iter().any(|ending| name.ends_with(ending))
    };
    let mut logs: Vec<PathBuf> = files.filter(is_log).collect();
    logs.sort();
    if folder.join("history.edn").exists() { Vec::new() } else { logs }
}

/// The name and the text of each file. The limit is for all together.
pub(crate) fn texts(
    paths: &[PathBuf],
    mut limit: input::Limit,
) -> Result<Vec<(String, String)>, Unusable> {
    let texts = paths.iter().map(|path| {
        let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned();
        let text = limit.read(path).map_err(|error| error.within(&name))?;
        limit.spend(&text);
        Ok((name, text))
    });
    texts.collect()
}

/// Merges the result of `texts` into one history.
pub(crate) fn history(
    texts: &[(String, String)],
    options: &Options,
    meanings: &mut Meanings,
) -> Result<History, Unusable> {
    let (mut files, mut before) = (VecDeque::new(), 0);
    for (name, text) in texts {
        let is_map = text.trim_start().starts_with(['{', '[']);
        let entries: Box<dyn Entries + '_> = if is_map {
            Box::new(Reader::new(text))
        } else {
            let wrong = || Unusable::whole("expected JSON or a table with a header").within(name);
            crate::formats::entries(text, options).ok_or_else(wrong)?.0
        };
        files.push_back(File { name, before, entries });
        before += text.lines().count() as u32;
    }
    let starts = files.iter().map(|file| (file.name.to_owned(), file.before)).collect();
    let options = Options { by_time: true, ..options.clone() };
    let mut history = log::read(&mut Joined(files), &options, "logs of several clients", meanings)?;
    if history.clock == Clock::None {
        return Err(Unusable::whole(
            "the files have no times, so nothing tells which of their operations came first",
        ));
    }
    history.files = starts;
    history.notes.push("All files are one run, ordered by time.".to_owned());
    Ok(history)
}
