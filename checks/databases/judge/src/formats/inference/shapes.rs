//! Extracts log entries that are nested in other values. The entries may be inside a field, grouped
//! by client, keyed by row number, or stored column by column.

use crate::formats::syntax::cells::shown_value;
use crate::formats::words::fields::{Role, is_field, roles, unit};
use crate::formats::words::names::plain;
use crate::formats::words::operations::phrase;
use crate::value::Value;

/// Extracts the entries from a value that contains entries and is not itself one.
pub(crate) fn entries(value: &Value) -> Option<Vec<Value>> {
    let Value::Map(fields) = value else { return None };
    if is_entry(value) {
        return None;
    }
    split(fields)
        .or_else(|| columns(fields))
        .or_else(|| below_clients(fields))
        .or_else(|| numbered(fields))
}

/// Whether a map has fields that only entries have.
fn is_entry(value: &Value) -> bool {
    let Value::Map(fields) = value else { return false };
    let known = fields.iter().filter(|(name, inner)| {
        let is_single = !matches!(inner, Value::Map(_) | Value::List(_));
        is_single && name.word().is_some_and(is_field)
    });
    known.count() > 2
}

/// The meaning of a name that has only one.
fn role(name: &Value) -> Option<Role> {
    roles(&unit(name.word()?).0).first().copied()
}

/// `{"columns": ["client", "op"], "data": [[1, "write"]]}`, as pandas writes it with `split`.
fn split(fields: &[(Value, Value)]) -> Option<Vec<Value>> {
    let list = |wanted: &str| {
        let found =
            fields.iter().find(|(name, _)| name.word().map(plain).as_deref() == Some(wanted));
        found.and_then(|(_, list)| list.elements())
    };
    let names = list("columns").or_else(|| list("header")).or_else(|| list("fields"))?;
    let rows = list("data").or_else(|| list("rows")).or_else(|| list("values"))?;
    let row = |row: &Value| {
        let cells = row.elements()?;
        Some(Value::Map(names.iter().cloned().zip(cells.iter().cloned()).collect()))
    };
    rows.iter().map(row).collect()
}

/// `{"client": [1, 2], "op": ["write", "read"]}`, or with an object of numbered cells for each
/// column.
fn columns(fields: &[(Value, Value)]) -> Option<Vec<Value>> {
    let cells = |column: &Value| match column {
        Value::List(cells) => Some(cells.clone()),
        Value::Map(cells) if cells.iter().all(|(index, _)| index.number().is_some()) => {
            Some(cells.iter().map(|(_, cell)| cell.clone()).collect())
        }
        _ => None,
    };
    let known = fields.iter().filter(|(name, _)| name.word().is_some_and(is_field)).count();
    let all: Vec<(&Value, Vec<Value>)> =
        fields.iter().filter_map(|(name, column)| Some((name, cells(column)?))).collect();
    let count = all.first()?.1.len();
    let is_table = known > 2
        && all.len() == fields.len()
        && all.iter().all(|(_, cells)| cells.len() == count)
        && !all[0].1.iter().any(is_entry);
    is_table.then(|| {
        let row = |at: usize| {
            all.iter().map(|(name, cells)| ((*name).clone(), cells[at].clone())).collect()
        };
        (0..count).map(row).map(Value::Map).collect()
    })
}

/// The entries of a list, each with its client.
fn with_client(list: &[Value], client: Option<&Value>) -> Option<Vec<Value>> {
    let one = |entry: &Value| {
        let Value::Map(fields) = entry else { return None };
        let mut fields = fields.clone();
        let has_client = fields.iter().any(|(name, _)| role(name) == Some(Role::Client));
        if let Some(client) = client.filter(|_| !has_client) {
            fields.push((Value::text("client"), client.clone()));
        }
        Some(Value::Map(fields))
    };
    list.iter().all(is_entry).then(|| list.iter().map(one).collect())?
}

/// Lists of entries: the only one, or one for each client, which is named beside or above it.
fn below_clients(fields: &[(Value, Value)]) -> Option<Vec<Value>> {
    let lists: Vec<(&Value, &[Value])> =
        fields.iter().filter_map(|(name, list)| Some((name, list.elements()?))).collect();
    let is_client = |name: &Value| {
        role(name) == Some(Role::Client)
            || matches!(name.word().map(plain).as_deref(), Some("id" | "name"))
    };
    if let [(_, list)] = lists.as_slice() {
        let client =
            fields.iter().find(|(name, inner)| is_client(name) && inner.elements().is_none());
        if let Some(entries) = with_client(list, client.map(|(_, client)| client)) {
            return Some(entries);
        }
    }
    // The objects of a list may have the entries.
    let inner = lists.iter().find_map(|(_, list)| {
        let all: Option<Vec<Vec<Value>>> = list.iter().map(entries).collect();
        all.filter(|all| all.iter().any(|entries| !entries.is_empty()))
    });
    if let Some(inner) = inner {
        return Some(inner.concat());
    }
    let all = lists.iter().map(|(name, list)| with_client(list, Some(name)));
    let all: Vec<Vec<Value>> = all.collect::<Option<_>>()?;
    (all.len() == fields.len() && all.iter().any(|all| !all.is_empty())).then(|| all.concat())
}

/// `{"0": {"client": 1}, "1": {"client": 2}}`.
fn numbered(fields: &[(Value, Value)]) -> Option<Vec<Value>> {
    let is_numbered =
        |(number, entry): &(Value, Value)| number.number().is_some() && is_entry(entry);
    let is_all = !fields.is_empty() && fields.iter().all(is_numbered);
    is_all.then(|| fields.iter().map(|(_, entry)| entry.clone()).collect())
}

/// Whether an entry has fields inside of others.
pub(crate) fn is_nested(entry: &Value) -> bool {
    let Value::Map(fields) = entry else { return false };
    fields.iter().any(|(name, inner)| takes_apart(name, inner, fields))
}

fn takes_apart(name: &Value, inner: &Value, entry: &[(Value, Value)]) -> bool {
    let name = name.word().map(plain).unwrap_or_default();
    match inner {
        Value::Map(inner) => {
            let known = inner.iter().filter(|(name, _)| name.word().is_some_and(is_field)).count();
            let has_function = |all: &[(Value, Value)]| {
                all.iter().any(|(name, _)| role(name) == Some(Role::Function))
            };
            // `{"fields": {"message": "write started", …}}`
            let has_phrase = |(name, value): &(Value, Value)| {
                let can_be =
                    name.word().is_some_and(|name| roles(&unit(name).0).contains(&Role::Phrase));
                can_be && value.word().and_then(phrase).is_some()
            };
            let names_operation = has_function(inner) || inner.iter().any(has_phrase);
            let has_times = |all: &[(Value, Value)]| {
                all.iter().any(|(name, _)| matches!(role(name), Some(Role::Call | Role::Return)))
            };
            is_access(&name)
                || roles(&name).is_empty()
                    && (known > 2 && names_operation && !has_function(entry)
                        || has_times(inner) && !has_times(entry))
        }
        Value::List(pairs) if is_access(&name) => {
            pairs.iter().all(|pair| pair.elements().is_some_and(|pair| pair.len() == 2))
        }
        Value::List(all) if roles(&name).is_empty() && all.iter().all(is_attribute) => {
            !all.is_empty()
        }
        Value::List(pair) => pair.len() == 2 && matches!(&*name, "interval" | "span" | "times"),
        _ => false,
    }
}

/// Whether a value is a name with its value, as `OpenTelemetry` has them.
fn is_attribute(value: &Value) -> bool {
    matches!(value, Value::Map(fields) if fields.len() == 2)
        && value.field("key").is_some()
        && value.field("value").is_some()
}

/// Whether a field has what a transaction read or wrote, by key.
fn is_access(name: &str) -> bool {
    matches!(name, "reads" | "readset" | "writes" | "writeset")
}

/// The elements of a list of two.
fn pair(list: Value) -> (Value, Value) {
    let Value::List(mut pair) = list else { return (list, Value::Nil) };
    let second = pair.pop().unwrap_or_default();
    (pair.pop().unwrap_or_default(), second)
}

/// Flattens the nested fields of an entry.
pub(crate) fn flat(entry: Value) -> Value {
    let Value::Map(fields) = entry else { return entry };
    let mut all = Vec::with_capacity(fields.len());
    let mut steps = Vec::new();
    let nested: Vec<bool> =
        fields.iter().map(|(name, inner)| takes_apart(name, inner, &fields)).collect();
    for ((name, inner), nested) in fields.into_iter().zip(nested) {
        let plain = name.word().map(plain).unwrap_or_default();
        let inner = match inner {
            Value::List(pairs) if nested && is_access(&plain) => {
                Value::Map(pairs.into_iter().map(pair).collect())
            }
            inner => inner,
        };
        match inner {
            Value::Map(accesses) if nested && is_access(&plain) => {
                let is_read = plain.starts_with('r');
                let function = Value::text(if is_read { "r" } else { "w" });
                let step = |(key, value)| Value::List(vec![function.clone(), key, value]);
                let accesses = accesses.into_iter().map(step);
                // Reads saw the state before the transaction's writes, so they come first.
                let index = if is_read { 0 } else { steps.len() };
                steps.splice(index..index, accesses);
            }
            Value::Map(inner) if nested => all.extend(inner),
            Value::List(attributes) if nested && attributes.iter().all(is_attribute) => {
                let field = |one: &Value| {
                    let value = one.field("value").cloned().unwrap_or_default();
                    (one.field("key").cloned().unwrap_or_default(), shown_value(value))
                };
                all.extend(attributes.iter().map(field));
            }
            interval @ Value::List(_) if nested => {
                let (start, end) = pair(interval);
                all.extend([(Value::text("start"), start), (Value::text("end"), end)]);
            }
            inner => all.push((name, inner)),
        }
    }
    if !steps.is_empty() {
        all.push((Value::text("txn"), Value::List(steps)));
    }
    Value::Map(all)
}
