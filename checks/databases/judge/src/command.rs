//! The command `judge`, which checks the recorded history in each file, prints a report, and
//! returns an exit code.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use holdfast_text::duration;
use holdfast_text::printable;

use crate::data::Data;
use crate::formats::{Columns, Meaning, Meanings, Means, Options, Relation, Source};
use crate::guarantee::Guarantee;
use crate::guesses::weigh;
use crate::history::History;
use crate::input::{Limit, OPERATION, Unusable};
use crate::judgement::{Judgement, Question, Verdict};
use crate::value::Value;
use crate::{formats, judge, report};

/// The word for an initial value that the first read shows.
const ANY: &str = "any";

/// Judge recorded histories: which guarantees a running store kept, and which it broke
///
/// Exit codes: 0 kept, 1 broken, 2 a file that cannot be used, 3 undecided.
#[derive(Args, Clone, Debug)]
pub struct Judge {
    /// Histories: logs of test clients as JSON, CSV or text, Jepsen's EDN, text or logs, lists of
    /// transactions, reports of etcd's tests, also compressed with gzip; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// The guarantee to judge, such as linearizable or snapshot-isolation
    #[arg(long, value_name = "NAME")]
    guarantee: Option<Guarantee>,

    /// The kind of data, if it cannot be inferred, such as fifo-queue
    #[arg(long, value_name = "KIND")]
    data: Option<Data>,

    /// The meaning of fields whose names do not tell it, such as op=command,key=k. There are
    /// client, type, op, key, table, value, from, to, args, output, status, error, start, end,
    /// duration, time and ignore
    #[arg(long, value_name = "NAME=FIELD,…", default_value = "", hide_default_value = true)]
    columns: Columns,

    /// The meaning of an error or a flag that the judge does not know: ok, failed, unknown, absent,
    /// if-absent or unlogged, as in 'no rows=absent'. It may be given several times
    #[arg(long, value_name = "WORD=MEANING")]
    means: Vec<Means>,

    /// Whether several files are the logs of one run's clients [default: yes if their times of day
    /// overlap]
    #[arg(long, value_name = "YES|NO")]
    together: Option<YesNo>,

    /// Whether values are pairs of an independent key and a value
    #[arg(long, value_name = "YES|NO")]
    keys: Option<YesNo>,

    /// The value before the first write, or the total of a bank. With `any`, each key may begin
    /// with any value [default: nil, or 0 for a counter]
    #[arg(long, value_name = "VALUE")]
    initial: Option<String>,

    /// Text for people, json for programs, svg for the timeline alone, html for a page with it.
    /// With several files, text is one line for each
    #[arg(long, value_enum, default_value_t)]
    format: Format,

    /// The time limit of each file
    #[arg(long, value_name = "TIME", value_parser = duration, default_value = "60s")]
    time: Duration,

    /// The memory limit for a history and its searches. A history that would not fit is refused
    #[arg(long, value_name = "SIZE", value_parser = size, default_value = "4G")]
    memory: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum YesNo {
    Yes,
    No,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    #[default]
    Text,
    Json,
    Svg,
    Html,
}

impl Judge {
    /// Judges all files. Returns the exit code: 2 if one cannot be used, else 1 if one is broken,
    /// else 3 if one is undecided, else 0.
    ///
    /// # Errors
    ///
    /// If `out` cannot be written to. Files that cannot be used are named on standard error.
    pub fn run(&self, out: &mut dyn Write) -> io::Result<u8> {
        if let Some(source) = self.joined() {
            let names: Vec<String> =
                self.files.iter().map(|file| file.display().to_string()).collect();
            return match source.and_then(|source| self.weighed(&source)) {
                Ok((history, judgement)) => {
                    self.report(&names.join(", "), &history, &judgement, false, out)
                }
                Err(unusable) => writeln!(io::stderr(), "{unusable}").map(|()| 2),
            };
        }
        let mut code = 0;
        for file in &self.files {
            let name = file.display().to_string();
            let found = match self.judged(file) {
                Ok((history, judgement)) => {
                    self.report(&name, &history, &judgement, self.files.len() > 1, out)?
                }
                Err(unusable) => {
                    out.flush()?;
                    writeln!(io::stderr(), "{name}: {unusable}")?;
                    2
                }
            };
            let weight = |code: u8| [0, 2, 3, 1][usize::from(code)];
            code = if weight(found) > weight(code) { found } else { code };
        }
        Ok(code)
    }

    /// All files, if they are the logs of one run's clients.
    fn joined(&self) -> Option<Result<Source, Unusable>> {
        let options = Options::new(self.columns.clone());
        let relation = match self.together {
            _ if self.files.len() < 2 => Relation::Apart,
            Some(YesNo::Yes) => Relation::OneRun,
            Some(YesNo::No) => Relation::Apart,
            None => formats::relation(&self.files, &options),
        };
        match relation {
            Relation::Apart => None,
            Relation::OneRun => Some(Source::together(&self.files, Limit::of(self.memory))),
            Relation::Unclear => Some(Err(Unusable::whole(
                "one file has values that another one wrote: are they the logs of one run's clients, with one \
                 clock? Say `--together yes`, or else `--together no`",
            ))),
        }
    }

    /// The files to judge.
    #[must_use]
    pub fn files(&self) -> &[PathBuf] {
        &self.files
    }

    /// The time limit of each file.
    #[must_use]
    pub const fn time(&self) -> Duration {
        self.time
    }

    /// Reads a history and judges it. A verdict that depends on a guessed word is undecided.
    ///
    /// # Errors
    /// If the file cannot be used.
    pub fn judged(&self, file: &Path) -> Result<(History, Judgement), Unusable> {
        self.weighed(&Source::open(file, Limit::of(self.memory))?)
    }

    fn weighed(&self, source: &Source) -> Result<(History, Judgement), Unusable> {
        let options = Options::new(self.columns.clone());
        let given = || Meanings { given: self.means.clone(), ..Meanings::default() };
        let mut meanings = given();
        let (history, mut judgement) = self.judge(source.history(&options, &mut meanings)?)?;
        let judged = |meaning: Meaning, word: Option<&str>| {
            let mut tried = Meanings { tried: Some((meaning, word.map(str::to_owned))), ..given() };
            Some(self.judge(source.history(&options, &mut tried).ok()?).ok()?.1)
        };
        weigh(&history, &mut judgement, &meanings.guesses, judged);
        Ok((history, judgement))
    }

    fn judge(&self, mut history: History) -> Result<(History, Judgement), Unusable> {
        let question = Question {
            guarantee: self.guarantee,
            data: self.data,
            keys: self.keys.map(|keys| keys == YesNo::Yes),
            initial: self.initial.as_deref().filter(|it| *it != ANY).map(value),
            begins_with_any: self.initial.as_deref() == Some(ANY),
            time: Some(self.time),
            memory: Some(self.memory.saturating_sub(history.operations.len() * OPERATION)),
        };
        let judgement = judge(&mut history, &question)?;
        Ok((history, judgement))
    }

    /// Prints a report, and returns the exit code for it.
    fn report(
        &self,
        name: &str,
        history: &History,
        judgement: &Judgement,
        is_one_of_many: bool,
        out: &mut dyn Write,
    ) -> io::Result<u8> {
        let report = match self.format {
            Format::Text if is_one_of_many => format!("{name}: {}\n", report::line(judgement)),
            Format::Text => report::text(history, judgement),
            Format::Json => format!("{}\n", report::json(name, history, judgement)),
            Format::Svg => report::svg(history, judgement),
            Format::Html => report::html(name, history, judgement),
        };
        // JSON has escapes of its own.
        let report = if matches!(self.format, Format::Json) { report } else { printable(&report) };
        out.write_all(report.as_bytes())?;
        Ok(match judgement.overall() {
            Verdict::Kept => 0,
            Verdict::Broken(_) => 1,
            Verdict::Undecided(_) => 3,
        })
    }
}

fn size(text: &str) -> Result<usize, String> {
    holdfast_text::size(text).map(|size| usize::try_from(size).unwrap_or(usize::MAX))
}

/// Parses a value as in histories.
fn value(text: &str) -> Value {
    match text {
        "nil" | "null" => Value::Nil,
        _ => Value::atom(text),
    }
}
