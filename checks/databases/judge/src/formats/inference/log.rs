//! Builds a history from the entries of a test client's log, once the meaning of each field is
//! known.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::numbered::{Maps, Numbered, SAMPLE, is_doubled};
use super::outcomes::{outcome, settle};
use super::pairs::{Entry, Kind, pair};
use super::records::Record;
use super::schema::{Schema, Shape};
use super::{lifted, order, steps, whole};
use crate::formats::words::endings::End;
use crate::formats::words::fields::Role;
use crate::formats::words::operations::{asks, function};
use crate::formats::{Entries, Meaning, Meanings, Options};
use crate::history::{Fault, History, Operation, Outcome};
use crate::input::{Unusable, left_out};
use crate::value::Value;

/// Reads all entries.
pub(crate) fn read(
    entries: &mut dyn Entries,
    options: &Options,
    format: &'static str,
    meanings: &mut Meanings,
) -> Result<History, Unusable> {
    let mut entries = Maps::new(entries);
    let mut sample = Vec::new();
    while sample.len() < SAMPLE
        && let Some(next) = entries.next()?
    {
        sample.push(next);
    }
    let is_doubled = is_doubled(&sample);
    if is_doubled {
        sample = sample.into_iter().step_by(2).collect();
    }
    let mut schema = Schema::new(&sample, &options.columns)?;
    schema.meanings = std::mem::take(meanings);
    let is_one_line = matches!(sample.as_slice(), [first, .., last] if first.0 == last.0);
    let counted = is_one_line.then_some(0);
    let mut entries = Numbered { entries, sample: sample.into_iter(), counted, is_doubled };
    let read = match schema.shape {
        Shape::Intervals => intervals(&mut entries, &mut schema, format),
        Shape::Events | Shape::Ends => events(&mut entries, &mut schema, options, format),
    };
    let mut history = read.map_err(|error| match (is_one_line, error.line) {
        (true, Some(entry)) => Unusable::at(1, format!("entry {entry}: {}", error.reason)),
        _ => error,
    })?;
    *meanings = std::mem::take(&mut schema.meanings);
    history.is_one_line = is_one_line;
    history.notes.extend(entries.entries.entries.note());
    if is_doubled {
        history.notes.push("Each entry is there twice, and counts once.".to_owned());
    }
    history.clock = schema.clock;
    whole::drop_idle(&mut history);
    whole::name_operations(&mut history, &schema);
    whole::check_answers(&mut history, &schema)?;
    lifted::lift(&mut history);
    whole::unpack_answers(&mut history)?;
    whole::name_absence(&mut history);
    if !options.trusts_lines {
        whole::name_locks(&mut history)?;
    }
    let has = |is: fn(&Operation) -> bool| history.operations.iter().any(is);
    if has(|one| matches!(one.outcome, Outcome::Failed(_)) && one.function.as_ref() != "cas") {
        history.notes.push("Failed operations had no effect.".to_owned());
    }
    if has(|one| one.outcome == Outcome::Unknown && !asks(&one.function)) {
        let note = "Those of unknown outcome may have taken effect, at any time after their call.";
        history.notes.push(note.to_owned());
    }
    for (error, line) in &schema.absences {
        let (error, place) = (crate::input::excerpt(error), history.place(*line));
        history
            .notes
            .push(format!("A read that fails with `{error}`, as in {place}, returns nil."));
    }
    let unknown = schema.unknown();
    if !unknown.is_empty() {
        history.notes.push(format!("Not used: {}.", unknown.join(", ")));
    }
    Ok(history)
}

/// Reads entries with the time of the call and of the return.
fn intervals(
    entries: &mut Numbered<'_>,
    schema: &mut Schema,
    format: &str,
) -> Result<History, Unusable> {
    let mut history = History::timed("operations with call and return");
    let mut names: FxHashMap<Value, Rc<str>> = FxHashMap::default();
    let mut numbers = Vec::new();
    let silence = schema.silence();
    let (mut ends, mut is_numbered, mut others) = (0, false, Vec::new());
    let has_holders = schema.has_holders();
    while let Some((line, map)) = entries.next()? {
        let mut record = Record::new(line, map, schema)?;
        let Some(call) = call_of(&record, schema)? else {
            others.push(line);
            continue;
        };
        guess_value(&mut record, schema, format);
        guess_outcome(&mut record, schema);
        if record.client.as_ref().and_then(Value::word) == Some("nemesis") {
            let text = record.function.as_deref().unwrap_or_default().to_owned();
            history.faults.push(Fault { text, at: order::moment(call), line });
            continue;
        }
        if has_holders {
            history.operations.extend(held(&record, call));
            numbers.extend([Value::Nil, Value::Nil]);
            numbers.truncate(history.operations.len());
            ends += 1;
            continue;
        }
        let Some(function) = record.function.clone() else {
            return Err(Unusable::at(line, "expected `op` with a name such as read or write"));
        };
        ends += usize::from(record.returned.is_some());
        is_numbered |= record.is_numbered;
        let process = record.client.clone().unwrap_or_default();
        let process = names.entry(process).or_insert_with_key(|name| {
            if name.is_nil() { "-".into() } else { name.to_string().into() }
        });
        numbers.push(std::mem::take(&mut record.transaction));
        let operation = operation(record, (Rc::clone(process), function), call, silence);
        history.operations.push(operation);
    }
    if ends == 0 && !history.operations.is_empty() {
        let reason = "the operations have a start and no end; expected a field `end` with the time of \
                      the return";
        return Err(Unusable::whole(reason));
    }
    if is_numbered {
        history.notes.push("Operations 0, 1 and 2 are get, put and append.".to_owned());
    }
    history.notes.extend(left_out(&others, "without a client, an operation or a value"));
    order::check(&history, schema)?;
    steps::join_statements(&mut history, numbers)?;
    history.sort();
    history.name_sessions();
    Ok(history)
}

/// The time of the call. `None` for a line of a logger that is not an operation.
fn call_of(record: &Record, schema: &Schema) -> Result<Option<i64>, Unusable> {
    let has = |fields: [&Option<Value>; 4]| fields.into_iter().flatten().any(|it| !it.is_nil());
    let is_operation = || {
        has([&record.client, &record.key, &record.value, &record.answer])
            || !record.error.is_nil()
            || record.function.as_deref().is_some_and(|name| function(name).is_some())
    };
    if record.call.is_none() && is_operation() {
        let name = schema.name(Role::Call).unwrap_or("start");
        let reason = format!("the operation has no `{name}`; expected its start time");
        return Err(Unusable::at(record.line, reason));
    }
    Ok(record.call)
}

/// Guesses whether a write without a value wrote nil or a value that was not logged. An empty table
/// cell counts as no value.
fn guess_value(record: &mut Record, schema: &mut Schema, format: &str) {
    let is_missing = record.value.as_ref().is_none_or(|it| it.is_nil() && format == "table");
    if is_missing
        && record.answer.as_ref().is_none_or(Value::is_nil)
        && matches!(record.function.as_deref(), Some("write" | "put" | "set"))
        && schema.meanings.guess("(no value)", record.line, Meaning::Absent, &[Meaning::Unlogged])
            == Meaning::Unlogged
    {
        record.value = Some(Value::text(&format!("(the value of line {})", record.line)));
    }
}

/// Guesses the outcome of an entry that has none, in a log that marks successes explicitly.
fn guess_outcome(record: &mut Record, schema: &mut Schema) {
    if record.end.is_some()
        || record.returned.is_none()
        || record.end_or(schema.silence()) == End::Ok
    {
        return;
    }
    let is_read = record.function.as_deref().is_some_and(asks);
    let plausible: &[_] =
        if is_read { &[Meaning::Absent] } else { &[Meaning::Ok, Meaning::Failed] };
    match schema.meanings.guess("(no outcome)", record.line, Meaning::Unknown, plausible) {
        Meaning::Absent | Meaning::Ok if is_read => {
            (record.end, record.answer) = (Some(End::Ok), Some(Value::Nil))
        }
        Meaning::Ok => record.end = Some(End::Ok),
        Meaning::Failed => record.end = Some(End::Failed),
        Meaning::Absent | Meaning::Unknown | Meaning::IfAbsent | Meaning::Unlogged => {}
    }
}

/// The operation of a client, with its function.
fn operation(
    record: Record,
    (process, function): (Rc<str>, Rc<str>),
    call: i64,
    silence: End,
) -> Operation {
    let mut operation = Operation {
        process,
        session: 0,
        function,
        key: record.key.clone(),
        outcome: Outcome::Unknown,
        input: Value::Nil,
        call: order::moment(call),
        returned: record.returned.map(order::moment),
        time: Some(call),
        lines: (record.line, None),
    };
    end(&mut operation, record, silence);
    settle(&mut operation);
    operation
}

/// Converts an interval in which a client held a lock into an acquisition and a release.
fn held(record: &Record, from: i64) -> Vec<Operation> {
    let client =
        record.client.as_ref().map_or_else(|| "-".into(), |client| client.to_string().into());
    let moment = |(name, time): (&str, i64)| Operation {
        process: Rc::clone(&client),
        session: 0,
        function: name.into(),
        key: record.key.clone(),
        input: Value::Nil,
        outcome: Outcome::Ok(Value::Nil),
        call: order::moment(time),
        returned: Some(order::moment(time)),
        time: Some(time),
        lines: (record.line, None),
    };
    let release = record.returned.map(|to| ("release", to));
    [("acquire", from)].into_iter().chain(release).map(moment).collect()
}

/// Ends an operation. `silence` is the outcome of an entry that names none.
fn end(operation: &mut Operation, record: Record, silence: End) {
    let found = record.end_or(silence);
    let is_question = asks(&operation.function) || &*operation.function == "txn";
    let (value, answer) = (record.value, record.answer);
    let answer = match answer {
        // A table has both columns, and one of them is empty.
        Some(Value::Nil) if is_question && value.as_ref().is_some_and(|value| !value.is_nil()) => {
            value.clone()
        }
        None if is_question => value.clone(),
        answer => answer,
    };
    if !asks(&operation.function) {
        operation.input = value.unwrap_or_default();
    }
    operation.outcome = match found {
        End::Failed => Outcome::Failed(record.error),
        End::Ok if operation.returned.is_some() => {
            outcome(&operation.function, &operation.input, answer)
        }
        End::Ok | End::Unknown => {
            operation.returned = None;
            Outcome::Unknown
        }
    };
}

/// Rejects a transaction's statement in a log without call and return times, where the
/// transaction's bounds are unknown.
fn refuse_statement(record: &Record, schema: &Schema) -> Result<(), Unusable> {
    if record.transaction.is_nil() {
        return Ok(());
    }
    let name = schema.name(Role::Transaction).unwrap_or_default();
    let reason = format!(
        "`{name}` says that several entries are one transaction. That is read if each entry has a start and an \
         end; or write one entry for each transaction: {{\"client\": 0, \"op\": \"txn\", \"value\": [[\"r\", \"x\", \
         1], [\"w\", \"y\", 2]]}}"
    );
    Err(Unusable::at(record.line, reason))
}

/// Whether an entry may be a transaction: it has a list of steps, or none yet.
const fn has_steps(record: &Record) -> bool {
    matches!(
        (&record.answer, &record.value),
        (None, Some(Value::List(_) | Value::Nil)) | (Some(Value::List(_)), _)
    )
}

/// Whether an operation needs no argument, so that a single logged value is its reply.
fn is_complete(function: &str) -> bool {
    matches!(
        function,
        "acquire"
            | "release"
            | "lock"
            | "unlock"
            | "delete"
            | "increment"
            | "inc"
            | "decrement"
            | "dec"
            | "fetch-add"
    )
}

/// Reads entries for beginnings and ends, or for ends alone.
fn events(
    entries: &mut Numbered<'_>,
    schema: &mut Schema,
    options: &Options,
    format: &'static str,
) -> Result<History, Unusable> {
    let mut all = Vec::new();
    let silence = schema.silence();
    let (txn, nothing): (Rc<str>, Rc<str>) = ("txn".into(), "".into());
    let (pairs_ids, has_functions) = (schema.pairs_ids, schema.has(Role::Function));
    while let Some((line, map)) = entries.next()? {
        let mut record = Record::new(line, map, schema)?;
        let mut kind = match record.end {
            _ if record.begins => Kind::Begin,
            Some(end) => Kind::End(end),
            None if schema.shape == Shape::Ends => Kind::End(record.end_or(silence)),
            None => {
                let name = schema.name(Role::Kind).unwrap_or("type");
                let reason =
                    format!("the entry has no `{name}`; expected invoke, ok, fail or info");
                return Err(Unusable::at(line, reason));
            }
        };
        if record.client.is_none()
            && let Some(name) = schema.name(Role::Client)
        {
            let reason = format!("the entry has no `{name}`; expected a client's number");
            return Err(Unusable::at(line, reason));
        }
        refuse_statement(&record, schema)?;
        let function = match &record.function {
            Some(function) if matches!(&**function, "enter" | "leave") => {
                let is_moment = schema.shape == Shape::Ends && kind == Kind::End(End::Ok);
                kind = if is_moment { Kind::Moment } else { kind };
                if &**function == "enter" { "acquire" } else { "release" }.into()
            }
            Some(function) => Rc::clone(function),
            // A file without functions has transactions.
            None if !has_functions && has_steps(&record) => Rc::clone(&txn),
            None if kind == Kind::Begin || !has_functions => {
                let reason = "the entry has no `op`; expected read, write or another";
                return Err(Unusable::at(line, reason));
            }
            None => Rc::clone(&nothing),
        };
        let is_alone = schema.shape == Shape::Ends && record.answer.is_some() && !asks(&function);
        let asked = if is_alone { record.value.take() } else { None };
        let asked = asked.or_else(|| (is_alone && is_complete(&function)).then_some(Value::Nil));
        all.push(Entry {
            line,
            at: all.len() as u64,
            time: record.time,
            process: record.client.unwrap_or_default(),
            id: record.id.filter(|_| pairs_ids).map(Box::new),
            kind,
            function,
            value: record.answer.or(record.value),
            asked: asked.map(Box::new),
            error: Some(record.error).filter(|error| !error.is_nil()).map(Box::new),
            key: record.key,
        });
    }
    let is_sorted = order::by_time(&mut all, options, schema.clock)?;
    let has_clients = all.iter().any(|entry| !entry.process.is_nil());
    let mut history = pair(all, format)?;
    steps::join_statements(&mut history, Vec::new())?;
    if is_sorted {
        history.notes.push("The lines are not in the order of time: `time` tells it.".to_owned());
    }
    if is_sorted || pairs_ids {
        history.sort();
        history.name_sessions();
    }
    history.has_sessions = has_clients || history.has_time;
    Ok(history)
}
