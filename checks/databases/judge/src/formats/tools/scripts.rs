//! Reads formats that list transactions without times: those of PolySI, Plume and `IsoVista`, and
//! the sessions of dbcop.

use std::rc::Rc;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::history::{History, Operation, Outcome};
use crate::input::Unusable;
use crate::value::Value;

/// Whether a line is `r(key,value,session,transaction)`, or `w` for a write.
pub(crate) fn is_list(line: &str) -> bool {
    line.strip_prefix(['r', 'w', 'R', 'W']).is_some_and(|rest| rest.trim_start().starts_with('('))
}

/// Whether a line is `[x:=1 y==2]`.
pub(crate) fn is_script(line: &str) -> bool {
    line.starts_with('[') && (line.contains(":=") || line.contains("=="))
}

fn history(operations: Vec<Operation>, format: &'static str) -> History {
    History { operations, format, has_sessions: true, ..History::default() }
}

fn transaction(session: usize, steps: Vec<Value>, is_committed: bool, line: u32) -> Operation {
    let (input, outcome) = if is_committed {
        (Value::Nil, Outcome::Ok(Value::List(steps)))
    } else {
        (Value::List(steps), Outcome::Failed(Value::Nil))
    };
    Operation {
        process: session.to_string().into(),
        session,
        function: "txn".into(),
        key: None,
        input,
        outcome,
        call: 0,
        returned: None,
        time: None,
        lines: (line, None),
    }
}

fn step(function: &Rc<str>, key: Value, value: Value) -> Value {
    Value::List(vec![Value::Text(Rc::clone(function)), key, value])
}

/// Reads a list. The operations of a transaction need not be adjacent.
pub(crate) fn read_list(text: &str) -> Result<History, Unusable> {
    let words: [Rc<str>; 2] = ["r".into(), "w".into()];
    let mut operations: Vec<Operation> = Vec::new();
    let mut known: FxHashMap<(i64, i64), usize> = FxHashMap::default();
    let mut sessions: FxHashMap<i64, usize> = FxHashMap::default();
    let mut zeros: FxHashSet<i64> = FxHashSet::default();
    for (line, text) in (1..).zip(text.lines()) {
        let text = text.trim();
        if text.is_empty() {
            continue;
        }
        let what = "r(key,value,session,transaction) or w(…), all numbers";
        let wrong = || Unusable::expected(line, what, text);
        let (open, close) = text.find('(').zip(text.rfind(')')).ok_or_else(wrong)?;
        let numbers = text.get(open + 1..close).ok_or_else(wrong)?.split(',');
        let numbers: Result<Vec<i64>, _> = numbers.map(|number| number.trim().parse()).collect();
        let Ok(&[key, value, session, transaction_id]) = numbers.as_deref() else {
            return Err(wrong());
        };
        let is_write = match text[..open].trim() {
            "r" | "R" => false,
            "w" | "W" => true,
            _ => return Err(wrong()),
        };
        let next = sessions.len();
        let number = *sessions.entry(session).or_insert(next);
        let at = *known.entry((session, transaction_id)).or_insert_with(|| {
            let process = session.to_string().into();
            operations.push(Operation { process, ..transaction(number, Vec::new(), true, line) });
            operations.len() - 1
        });
        if let Outcome::Ok(Value::List(steps)) = &mut operations[at].outcome {
            steps.push(step(&words[usize::from(is_write)], Value::Int(key), Value::Int(value)));
        }
        if is_write && value == 0 {
            zeros.insert(key);
        }
    }
    let mut history = history(operations, "transactions as r(key,value,session,transaction)");
    // PolySI writes 0 for the initial value of each key.
    name_initial(&mut history, &zeros);
    Ok(history)
}

/// Reads of 0 show the initial value, unless a transaction writes 0 to that key.
fn name_initial(history: &mut History, written: &FxHashSet<i64>) {
    let mut initial = false;
    for operation in &mut history.operations {
        let Outcome::Ok(Value::List(steps)) = &mut operation.outcome else { continue };
        for step in steps {
            if let Value::List(parts) = step
                && let [_, Value::Int(key), value @ Value::Int(0)] = parts.as_mut_slice()
                && !written.contains(key)
            {
                *value = Value::Nil;
                initial = true;
            }
        }
    }
    if initial {
        let note = "A read of 0 shows the initial value where 0 is not written.";
        history.notes.push(note.to_owned());
    }
}

/// Reads dbcop's script: a transaction a line, `---` between sessions.
pub(crate) fn read_script(text: &str) -> Result<History, Unusable> {
    let words: [Rc<str>; 2] = ["r".into(), "w".into()];
    let mut operations = Vec::new();
    let mut session = 0;
    for (line, text) in (1..).zip(text.lines()) {
        let mut rest = text.split_once("//").map_or(text, |(code, _)| code).trim();
        if rest.starts_with("---") {
            session += 1;
            continue;
        }
        while !rest.is_empty() {
            let what = "transactions like [x:=1 y==2], or --- between sessions";
            let wrong = |found: &str| Unusable::expected(line, what, found);
            let body = rest.strip_prefix('[').ok_or_else(|| wrong(rest))?;
            let (body, after) = body.split_once(']').ok_or_else(|| wrong(rest))?;
            let mut steps = Vec::new();
            for part in body.split([' ', ',', '\t']).filter(|part| !part.is_empty()) {
                let write = part.split_once(":=").map(|parts| (parts, 1));
                let ((key, value), word) = write
                    .or_else(|| part.split_once("==").map(|parts| (parts, 0)))
                    .ok_or_else(|| wrong(part))?;
                let value = if value == "?" { Value::Nil } else { Value::atom(value) };
                steps.push(step(&words[word], Value::atom(key), value));
            }
            operations.push(transaction(session, steps, !after.starts_with('!'), line));
            rest = after.trim_start_matches('!').trim_start();
        }
    }
    Ok(history(operations, "dbcop, script"))
}

/// Reads dbcop's JSON: sessions of transactions of events.
pub(crate) fn read_sessions(line: u32, map: &Value) -> Result<History, Unusable> {
    let wrong = |what: &str| {
        let reason = format!("expected dbcop's `data`: sessions of transactions; {what}");
        Unusable::at(line, reason)
    };
    let Some(Value::List(sessions)) = map.field("data") else {
        return Err(wrong("`data` is no array"));
    };
    let mut operations = Vec::new();
    for (session, transactions) in sessions.iter().enumerate() {
        let transactions = transactions.elements().ok_or_else(|| wrong("a session is no array"))?;
        for one in transactions {
            let Some(Value::List(events)) = one.field("events") else {
                return Err(wrong("a transaction has no `events`"));
            };
            let is_committed = one.field("committed") != Some(&Value::Bool(false));
            // The whole file is one value: its transactions have no lines.
            operations.push(transaction(session, events.clone(), is_committed, 0));
        }
    }
    Ok(history(operations, "dbcop, JSON"))
}
