//! Reads operations from the free text of a log, such as `[client-1] INFO invoke put(x, 1)`,
//! `client 1 <- ok` or `worker-2 END read x=5`.

use crate::formats::Entries;
use crate::formats::syntax::cells::cell;
use crate::formats::syntax::parts::{bare, client, named, sign, split, take_time};
use crate::formats::syntax::times::is_time;
use crate::formats::syntax::{printed, sql};
use crate::formats::words::endings::{End, names_a_failure};
use crate::formats::words::operations::{self, asks, phase};
use crate::input::{Unusable, excerpt};
use crate::value::Value;

/// The lines of a log.
pub(crate) struct Sentences<'t> {
    lines: std::iter::Enumerate<std::str::Lines<'t>>,
    /// The number of other lines, and the first of them.
    others: Option<(usize, u32)>,
    /// Whether some lines begin operations, so that those with an answer end them.
    has_beginnings: bool,
}

impl<'t> Sentences<'t> {
    /// Creates a reader if at least two, and at least half, of the first lines of `text` are
    /// entries.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        /// The number of lines that are looked at.
        const FIRST: usize = 20;
        let lines = || text.lines().filter(|line| !line.trim().is_empty()).take(FIRST);
        // An operation followed by unknown text counts too, so that the user gets the more specific
        // error.
        let found: Vec<Value> =
            lines().filter_map(|line| entry(line).unwrap_or(Some(Value::Nil))).collect();
        let begins = |entry: &Value| {
            entry.field("type").and_then(Value::word).is_some_and(|word| phase(word) == Some(None))
        };
        let is_log = found.len() >= 2 && 2 * found.len() >= lines().count();
        is_log.then(|| Self {
            lines: text.lines().enumerate(),
            others: None,
            has_beginnings: found.iter().any(begins),
        })
    }
}

/// Whether an unparsed line may matter, because it reports a failure or may be a client's reply.
fn is_doubtful(line: &str) -> bool {
    let idle = ["connect", "start", "stop", "exit", "finish", "clos", "open", "join", "spawn"];
    let words = split(line);
    let is_idle = || idle.iter().any(|idle| line.to_lowercase().contains(idle));
    names_a_failure(line) || words.iter().any(|word| named(&[word]).is_some()) && !is_idle()
}

impl Entries for Sentences<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        for (index, text) in self.lines.by_ref() {
            let line = index as u32 + 1;
            match entry(text) {
                Ok(Some(mut entry)) => {
                    if let Value::Map(fields) = &mut entry
                        && self.has_beginnings
                        && !fields.iter().any(|(name, _)| name.word() == Some("type"))
                        && fields.iter().any(|(name, _)| name.word() == Some("output"))
                    {
                        fields.push((Value::text("type"), Value::text("ok")));
                    }
                    return Ok(Some((line, entry)));
                }
                Ok(None) if is_doubtful(text) => {
                    let reason = format!(
                        "expected an operation of a client; found `{}`. If that is none, remove the line",
                        excerpt(text)
                    );
                    return Err(Unusable::at(line, reason));
                }
                Ok(None) if text.trim().is_empty() => {}
                Ok(None) => self.others.get_or_insert((0, line)).0 += 1,
                Err(rest) => {
                    let reason = format!(
                        "`{}` behind the operation is not known; expected `put(x, 1)`, `get(x) = 1` or `write x \
                         1 ok`. Else log fields, such as `client=1 op=write key=x value=1`",
                        excerpt(&rest)
                    );
                    return Err(Unusable::at(line, reason));
                }
            }
        }
        Ok(None)
    }

    fn note(&self) -> Option<String> {
        let (count, first) = self.others?;
        Some(format!("Not used: {count} lines without an operation, from line {first} on."))
    }
}

/// Parses the operation in a line, if there is one. The error is unrecognised text after the
/// operation.
fn entry(line: &str) -> Result<Option<Value>, String> {
    let words = split(line);
    let mut words = words.as_slice();
    let times = [take_time(&mut words), take_time(&mut words)];
    let function = |word: &str| {
        let name = word.split('(').next().unwrap_or_default().trim_end_matches(':');
        operations::function(name).filter(|_| name.len() > 1)
    };
    let mut known = (0..words.len()).filter(|at| function(words[*at]).is_some());
    // `begin` is an operation if it stands alone.
    let at = known.clone().find(|at| sign(words[*at]).is_none()).or_else(|| known.next());
    let before = &words[..at.unwrap_or(words.len())];
    let Some(client) = client(before) else { return Ok(None) };
    let mut found =
        Found { kind: before.iter().rev().find_map(|word| sign(word)), ..Found::default() };
    match at {
        Some(at) => {
            let function = function(words[at]).unwrap_or_default();
            found.operation(words[at], function, &words[at + 1..])?;
        }
        None => {
            // `client 1 <- 5`
            let arrow = words.iter().position(|word| matches!(*word, "<-" | "<--" | "<<" | "←"));
            let Some(arrow) = arrow else { return Ok(None) };
            found.output = Some(cell(&words[arrow + 1..].join(" ")));
        }
    }
    let [time, end] = times;
    let (start, end) = if end.is_some() { ("start", end) } else { ("time", None) };
    let text = |text: &str| Value::text(text);
    let fields = [
        (start, time),
        ("end", end),
        ("client", Some(client)),
        ("type", found.kind.map(text)),
        ("op", found.call),
        ("output", found.output),
        ("status", found.status.map(text)),
        ("error", found.error.map(|error| text(&error))),
        ("duration", found.duration),
    ];
    let fields = fields.into_iter().filter_map(|(name, value)| Some((Value::text(name), value?)));
    Ok(Some(Value::Map(fields.collect())))
}

/// The parts of an operation that were found in a line.
#[derive(Default)]
struct Found<'t> {
    /// The word that marks a call or a return.
    kind: Option<&'t str>,
    /// The operation's name, with its arguments.
    call: Option<Value>,
    output: Option<Value>,
    status: Option<&'t str>,
    error: Option<String>,
    duration: Option<Value>,
}

/// Signs and words before an answer.
const ANSWERS: [&str; 5] = ["=>", "->", "→", "returned", "returns"];

impl<'t> Found<'t> {
    /// Reads an operation and what follows it. The error is the text that was not recognised.
    fn operation(&mut self, word: &str, function: &str, after: &[&'t str]) -> Result<(), String> {
        if matches!(function, "read" | "write" | "insert" | "delete") && self.statement(word, after)
        {
            return Ok(());
        }
        let call = printed::call(word).map(|(_, arguments)| arguments);
        let is_call = call.is_some();
        let mut arguments = call.unwrap_or_default();
        let mut rest = after;
        while let Some((word, more)) = rest.split_first() {
            let next = more.first().copied().unwrap_or_default();
            let is_answer = ANSWERS.contains(word);
            let mut taken = 1;
            if let Some(length) = length(word, next) {
                self.duration = Some(length);
                taken += usize::from(!word.starts_with('('));
            } else if is_answer || *word == "=" {
                let value = cell(next.trim_end_matches(','));
                if is_answer || is_call || asks(function) {
                    self.output = Some(value);
                } else {
                    arguments.push(value);
                }
                taken = 2;
            } else if let Some(sign) = sign(word) {
                let place = if self.kind.is_none() { &mut self.kind } else { &mut self.status };
                *place = Some(sign);
                if !more.is_empty() && !matches!(phase(sign), Some(None | Some(End::Ok))) {
                    self.error = Some(more.join(" "));
                    break;
                }
            } else if let Some(value) = word.strip_prefix('=').filter(|_| is_call) {
                self.output = Some(cell(value));
            } else {
                arguments.extend(word.trim_end_matches(',').splitn(2, '=').map(cell));
                if is_call || arguments.len() > if function == "cas" { 3 } else { 2 } {
                    return Err(rest.join(" "));
                }
            }
            rest = rest.get(taken..).unwrap_or_default();
        }
        if asks(function) && !is_call && arguments.len() == 2 {
            self.output = arguments.pop();
        }
        arguments.insert(0, Value::text(function));
        let only = if arguments.len() == 1 { arguments.pop() } else { None };
        self.call = Some(only.unwrap_or(Value::List(arguments)));
        Ok(())
    }

    /// Reads a statement of SQL with its answer, if it is one.
    fn statement(&mut self, word: &str, after: &[&str]) -> bool {
        let end = after.iter().position(|word| ANSWERS.contains(word)).unwrap_or(after.len());
        let statement = format!("{word} {}", after[..end].join(" "));
        let is_statement = end > 2 && sql::parse(&statement).is_some();
        if is_statement {
            self.call = Some(Value::text(&statement));
            self.output = after.get(end + 1..).map(|answer| cell(&answer.join(" ")));
        }
        is_statement
    }
}

/// How long an operation took: `(1.2ms)`, `in 3ms`, `took 3ms`.
fn length(word: &str, next: &str) -> Option<Value> {
    let text = match word {
        "in" | "took" | "after" => next,
        _ if word.starts_with('(') => bare(word).trim_start_matches("took "),
        _ => return None,
    };
    let is_length = text.ends_with('s') && text.starts_with(|c: char| c.is_ascii_digit());
    Some(cell(text)).filter(|length| is_length && is_time(length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_a_log_are_fields() {
        for (line, expected) in [
            (
                "2026-12-22 10:00:00,101 [client-1] INFO  com.acme.KvTest - invoke put(x, 1)",
                "{time \"2026-12-22 10:00:00,101\", client client-1, type invoke, op [put x 1]}",
            ),
            (
                "[10:00:00.004] client 1 -> read x",
                "{time 10:00:00.004, client 1, type invoke, op [read x]}",
            ),
            ("[10:00:00.005] client 1 <- 2", "{time 10:00:00.005, client 1, type ok, output 2}"),
            (
                "worker-2 END read x=5 timeout: no answer",
                "{client worker-2, type END, op [read x], output 5, status timeout, error \"no answer\"}",
            ),
        ] {
            let found = entry(line).map(|found| found.map(|found| found.to_string()));
            assert_eq!(found, Ok(Some(expected.to_owned())), "{line}");
        }
        assert_eq!(entry("2026-12-22 10:00:00 starting the set of tests"), Ok(None));
        assert!(entry("client 1 put(x, 1) took a while").is_err());
    }
}
