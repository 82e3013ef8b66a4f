//! Converts single-key operations into transactions, if the same history also has operations on
//! several keys.

use crate::history::{History, Operation, Outcome};
use crate::value::Value;

/// Writes all operations as transactions, if some are about several keys.
pub(crate) fn lift(history: &mut History) {
    let is_single = |one: &Operation| {
        one.key.is_some()
            && matches!(&*one.function, "read" | "get" | "write" | "put" | "set" | "cas" | "delete")
    };
    let is_whole = |one: &Operation| {
        one.key.is_none()
            && matches!(&*one.function, "read" | "get")
            && matches!(one.answer(), Some(Value::Map(_)))
    };
    let all = &history.operations;
    let has_several = all.iter().any(|one| &*one.function == "txn" || is_whole(one));
    let is_lifted = |one: &Operation| is_single(one) || is_whole(one) || &*one.function == "txn";
    if !has_several || !all.iter().any(is_single) || !all.iter().all(is_lifted) {
        return;
    }
    let mut keys: Vec<Value> = all.iter().filter_map(|one| one.key.clone()).collect();
    keys.sort_unstable();
    keys.dedup();
    for operation in history.operations.iter_mut().filter(|one| &*one.function != "txn") {
        if is_whole(operation) {
            read_all(operation, &keys);
        } else {
            one_key(operation);
        }
        operation.function = "txn".into();
    }
    let note = "Operations on one key are transactions, since others are about several keys.";
    history.notes.push(note.to_owned());
}

fn step(function: &str, key: &Value, value: Value) -> Value {
    Value::List(vec![Value::text(function), key.clone(), value])
}

/// Converts a read of all keys into transaction steps. A key that the reply omits is read as nil.
fn read_all(operation: &mut Operation, keys: &[Value]) {
    let Outcome::Ok(Value::Map(shown)) = &operation.outcome else { return };
    let mut steps: Vec<Value> =
        shown.iter().map(|(key, value)| step("r", key, value.clone())).collect();
    let missing = keys.iter().filter(|key| !shown.iter().any(|(known, _)| known == *key));
    steps.extend(missing.map(|key| step("r", key, Value::Nil)));
    operation.outcome = Outcome::Ok(Value::List(steps));
}

fn one_key(operation: &mut Operation) {
    let key = operation.key.take().unwrap_or_default();
    let input = std::mem::take(&mut operation.input);
    let steps = match (&*operation.function, input.elements()) {
        ("read" | "get", _) => {
            vec![step("r", &key, operation.answer().cloned().unwrap_or_default())]
        }
        ("cas", Some([from, to])) => {
            vec![step("r", &key, from.clone()), step("w", &key, to.clone())]
        }
        ("delete", _) => vec![step("w", &key, Value::Nil)],
        _ => vec![step("w", &key, input)],
    };
    operation.input = Value::List(steps);
    if let Outcome::Ok(answer) = &mut operation.outcome {
        answer.clone_from(&operation.input);
    }
}
