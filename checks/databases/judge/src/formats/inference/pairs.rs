//! Builds operations from logs that have one entry for the call of an operation and another for its
//! return.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::outcomes::{outcome, settle};
use crate::formats::words::endings::End;
use crate::formats::words::operations::function;
use crate::history::{Fault, History, Operation, Outcome};
use crate::input::Unusable;
use crate::value::Value;

/// The kind of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// An operation starts.
    Begin,
    /// An operation has ended.
    End(End),
    /// An operation took effect at this moment.
    Moment,
}

/// An entry for the beginning or the end of an operation.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Its line, from 1.
    pub(crate) line: u32,
    /// Its place in the order of all entries.
    pub(crate) at: u64,
    /// The time on the clock of the file.
    pub(crate) time: Option<i64>,
    /// The client, or what caused a fault.
    pub(crate) process: Value,
    /// The id that pairs a call with its return, if the client does not.
    pub(crate) id: Option<Box<Value>>,
    pub(crate) kind: Kind,
    /// The function, if the entry has one.
    pub(crate) function: Rc<str>,
    /// The arguments or the reply, if the entry has either.
    pub(crate) value: Option<Value>,
    /// The arguments, if a single entry has both the arguments and the reply.
    pub(crate) asked: Option<Box<Value>>,
    /// The error, if there is one.
    pub(crate) error: Option<Box<Value>>,
    /// The key, if there is a field for it.
    pub(crate) key: Option<Value>,
}

/// The state of joining entries.
#[derive(Default)]
struct Pairs {
    history: History,
    clients: FxHashMap<Value, Client>,
    open: FxHashMap<Value, usize>,
    /// The number of sessions.
    count: usize,
    /// Operations with an end and no beginning.
    lonely: Vec<usize>,
}

/// A client, and the session of its next operation.
struct Client {
    name: Rc<str>,
    /// Its latest session.
    session: usize,
    /// Whether the latest session is still open.
    has_session: bool,
}

impl Client {
    fn new(process: &Value) -> Self {
        let name = if process.is_nil() { "-".into() } else { process.to_string().into() };
        Self { name, session: 0, has_session: false }
    }
}

/// Joins the entries of a log to operations.
///
/// # Errors
///
/// If an end does not fit the beginning before it.
pub(crate) fn pair(entries: Vec<Entry>, format: &'static str) -> Result<History, Unusable> {
    let mut pairs = Pairs { history: History::timed(format), ..Pairs::default() };
    let numbered = entries.iter().any(|entry| entry.process.number().is_some());
    let is_fault = |entry: &Entry| is_fault(&entry.process, &entry.function, numbered);
    for entry in entries {
        if is_fault(&entry) {
            let text = format!("{} {}", entry.function, entry.value.unwrap_or_default());
            pairs.history.faults.push(Fault { text, at: entry.at, line: entry.line });
            continue;
        }
        pairs.add(entry)?;
    }
    let mut history = pairs.finish();
    history.operations.iter_mut().for_each(settle);
    Ok(history)
}

/// Whether an entry describes a fault: it comes from Jepsen's nemesis or, if clients are
/// `numbered`, from a named process that calls no known operation.
pub(crate) fn is_fault(process: &Value, called: &str, numbered: bool) -> bool {
    let is_name = !process.is_nil() && process.number().is_none();
    let is_unknown = || !called.is_empty() && function(called).is_none();
    is_name && (process.word().is_some_and(|it| it.contains("nemesis")) || numbered && is_unknown())
}

impl Pairs {
    fn add(&mut self, entry: Entry) -> Result<(), Unusable> {
        if entry.kind == Kind::Moment {
            let index = self.begin(entry.clone());
            finish(&mut self.history.operations[index], entry, End::Ok);
            return Ok(());
        }
        let pending = entry.id.as_deref().unwrap_or(&entry.process);
        let Kind::End(end) = entry.kind else {
            if self.open.insert(pending.clone(), self.history.operations.len()).is_some() {
                if entry.process.is_nil() {
                    let reason = "two operations run at once, and nothing tells which of them an \
                                  answer belongs to; add a field `client`";
                    return Err(Unusable::at(entry.line, reason));
                }
                // The client continued without an answer.
                self.end_session(&entry.process);
            }
            self.begin(entry);
            return Ok(());
        };
        let begun = self.open.remove(pending);
        let index = match begun {
            Some(begun) => {
                check(&self.history.operations[begun], &entry)?;
                begun
            }
            None => {
                let index = self.begin(entry.clone());
                self.lonely.push(index);
                index
            }
        };
        if end == End::Unknown {
            self.end_session(&entry.process);
        }
        finish(&mut self.history.operations[index], entry, end);
        Ok(())
    }

    /// Lets the next operation of a client begin a new session.
    fn end_session(&mut self, process: &Value) {
        if let Some(client) = self.clients.get_mut(process) {
            client.has_session = false;
        }
    }

    fn begin(&mut self, entry: Entry) -> usize {
        let client = self.clients.entry(entry.process).or_insert_with_key(Client::new);
        if !client.has_session {
            (client.session, client.has_session) = (self.count, true);
            self.count += 1;
        }
        self.history.operations.push(Operation {
            process: Rc::clone(&client.name),
            session: client.session,
            function: entry.function,
            key: entry.key,
            input: entry.asked.map_or_else(|| entry.value.unwrap_or_default(), |asked| *asked),
            outcome: Outcome::Unknown,
            call: entry.at,
            returned: None,
            time: entry.time,
            lines: (entry.line, None),
        });
        self.history.operations.len() - 1
    }
}

/// Rejects an end that belongs to another operation than the client's last one.
fn check(begun: &Operation, entry: &Entry) -> Result<(), Unusable> {
    let is_same = entry.function.is_empty() || begun.function == entry.function;
    let has_key = entry.key.as_ref().zip(begun.key.as_ref());
    if is_same && has_key.is_none_or(|(ended, begun)| ended == begun) {
        return Ok(());
    }
    let name = |function: &str, key: Option<&Value>| {
        key.map_or_else(|| function.to_owned(), |key| format!("{function} {key}"))
    };
    let reason = format!(
        "`{}` ends, and client {} was waiting for `{}` of line {}. A client has one operation at a time; \
         if it has several, give each an `id`",
        name(&entry.function, entry.key.as_ref()),
        begun.process,
        name(&begun.function, begun.key.as_ref()),
        begun.lines.0
    );
    Err(Unusable::at(entry.line, reason))
}

fn finish(operation: &mut Operation, entry: Entry, end: End) {
    operation.lines.1 = (operation.lines.0 != entry.line).then_some(entry.line);
    match end {
        End::Ok => {
            operation.returned = Some(entry.at);
            operation.outcome = outcome(&operation.function, &operation.input, entry.value);
        }
        End::Failed => {
            operation.returned = Some(entry.at);
            // Old logs have the error in place of the value.
            let value = entry.value.unwrap_or_default();
            let in_place = || if operation.input == value { Value::Nil } else { value };
            operation.outcome = Outcome::Failed(entry.error.map_or_else(in_place, |error| *error));
        }
        // The value may have a part of the answer: a partly acknowledged transaction.
        End::Unknown => {
            let Some(value @ Value::List(_)) = entry.value else { return };
            if let (Value::List(asked), Value::List(known)) = (&operation.input, &value)
                && asked.len() == known.len()
                && asked.first().is_some_and(|first| first.elements().is_some())
            {
                operation.input = value;
            }
        }
    }
}

impl Pairs {
    fn finish(self) -> History {
        let Self { mut history, lonely, .. } = self;
        if lonely.is_empty() {
            return history;
        }
        history.has_time = lonely.len() < history.operations.len();
        if !history.has_time {
            let note =
                "The file has no beginnings of operations: nothing is known about concurrency.";
            history.notes.push(note.to_owned());
            return history;
        }
        history.notes.push(format!(
            "Operations with an end and no beginning ({}) began at any time since their clients' last ones.",
            lonely.len()
        ));
        history.widen(&lonely);
        history
    }
}
