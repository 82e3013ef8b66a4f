//! Reads the histories of the test tools chaos and TiPocket. Each request and each response is one
//! object, whose data depends on the test.

use rustc_hash::FxHashMap;

use crate::formats::inference::pairs::{Entry, Kind, pair};
use crate::formats::syntax::notation::Reader;
use crate::formats::words::endings::End;
use crate::formats::{Words, any};
use crate::history::{Fault, History};
use crate::input::{Unusable, excerpt};
use crate::value::Value;

/// Reads all entries, given the first.
pub(crate) fn read(first: (u32, Value), reader: &mut Reader<'_>) -> Result<History, Unusable> {
    if first.1.field("op_id").is_some() {
        let reason = "this is a history of S2 streams, which holds hashes of records instead of \
                      values; judge it with s2-verification";
        return Err(Unusable::whole(reason));
    }
    let mut entries: Vec<Entry> = Vec::new();
    let mut faults = Vec::new();
    let mut words = Words::default();
    // The last call of each client.
    let mut calls: FxHashMap<Value, usize> = FxHashMap::default();
    let mut next = Some(first);
    while let Some((line, map)) = next {
        let at = entries.len() as u64;
        let data = map.field("data").cloned().unwrap_or_default();
        let process = map.field("proc").cloned().unwrap_or_default();
        match map.field("action").and_then(Value::word) {
            Some("call" | "invoke") => {
                let (function, key, value) = request(&data).ok_or_else(|| {
                    let what = "`data` with `op` 0 for a read, or 1 with `value` or `from`, `to` and `amount`";
                    Unusable::expected(line, what, &data.to_string())
                })?;
                calls.insert(process.clone(), entries.len());
                entries.push(Entry {
                    line,
                    at,
                    time: None,
                    process,
                    id: None,
                    kind: Kind::Begin,
                    function: words.shared(function),
                    value: Some(value),
                    asked: None,
                    error: None,
                    key,
                });
            }
            Some("return") => {
                let Some(call) = calls.get(&process).map(|call| entries[*call].clone()) else {
                    return Err(Unusable::at(line, "a return without a call"));
                };
                let (end, answer) = response(&data, &call.function);
                let value = answer.or(call.value);
                entries.push(Entry { line, at, kind: Kind::End(end), value, ..call });
            }
            Some("inject" | "recover" | "dump") => {
                let text = excerpt(&data.to_string());
                faults.push(Fault { text, at, line });
            }
            other => {
                let found = other.unwrap_or("nothing");
                let reason =
                    format!("`action` is {found}; expected call, return, inject or recover");
                return Err(Unusable::at(line, reason));
            }
        }
        next = reader.next()?;
    }
    let mut history = pair(entries, "chaos or TiPocket, JSON")?;
    history.faults.extend(faults);
    history.notes.push("Operation 0 is a read, 1 is a write or a transfer.".to_owned());
    Ok(history)
}

fn request(data: &Value) -> Option<(&'static str, Option<Value>, Value)> {
    let key = any(data, &["key", "account", "k"]).cloned();
    let is_write = match any(data, &["op", "kind"])? {
        Value::Int(0) | Value::Bool(false) => false,
        Value::Int(1) | Value::Bool(true) => true,
        _ => return None,
    };
    if !is_write {
        return Some(("read", key, Value::Nil));
    }
    let field = |name| any(data, &[name]).cloned();
    if let Some(((from, to), amount)) = field("from").zip(field("to")).zip(field("amount")) {
        let names = ["from", "to", "amount"].map(Value::text);
        let fields = names.into_iter().zip([from, to, amount]).collect();
        return Some(("transfer", None, Value::Map(fields)));
    }
    let value = any(data, &["value", "val", "v"])?.clone();
    Some(("write", key, value))
}

/// The outcome, and for a read its answer.
fn response(data: &Value, function: &str) -> (End, Option<Value>) {
    let has_error = any(data, &["error", "err"])
        .is_some_and(|error| !error.is_nil() && error.word() != Some(""));
    if any(data, &["unknown"]) == Some(&Value::Bool(true)) || has_error {
        return (End::Unknown, None);
    }
    if any(data, &["ok"]) == Some(&Value::Bool(false)) {
        return (End::Failed, None);
    }
    if function != "read" {
        return (End::Ok, None);
    }
    if let Some(balances) = any(data, &["balances"]).and_then(Value::elements) {
        let accounts = (0..).map(Value::Int).zip(balances.iter().cloned());
        return (End::Ok, Some(Value::Map(accounts.collect())));
    }
    (End::Ok, Some(any(data, &["value", "val", "balance", "v"]).cloned().unwrap_or_default()))
}
