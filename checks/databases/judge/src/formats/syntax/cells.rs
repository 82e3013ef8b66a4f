//! Converts the text in a table cell, or a value that a program printed, into the value that it
//! represents. For example, `Some(1)` becomes 1.

use super::notation::Reader;
use crate::value::Value;

/// The cells of a line, to find the header: its names have no separators inside.
pub(crate) fn cells(line: &str, separator: u8) -> Vec<String> {
    if separator == b' ' {
        return line.split_whitespace().map(str::to_owned).collect();
    }
    let cells = line.split(char::from(separator)).map(|cell| cell.trim().trim_matches('"').trim());
    cells.map(str::to_owned).collect()
}

/// The value in a cell.
pub(crate) fn cell(text: &str) -> Value {
    let text = text.trim();
    match text {
        "" | "null" | "NULL" | "None" | "nil" | "<nil>" | "(nil)" | "undefined" | "-" | "NaN"
        | "nan" | "NaT" | "<NA>" | "N/A" => return Value::Nil,
        _ => {}
    }
    if let Some(inner) = text.strip_prefix("Some(").and_then(|rest| rest.strip_suffix(')')) {
        return cell(inner);
    }
    // Values of Python as text: b'1', '1'.
    let quoted = text.strip_prefix('b').unwrap_or(text);
    let inner = quoted.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\''));
    if let Some(inner) = inner {
        return Value::atom(inner);
    }
    // Spreadsheets write booleans in the user's language.
    match text.to_lowercase().as_str() {
        "true" | "wahr" | "vrai" | "vero" | "verdadero" | "waar" => return Value::Bool(true),
        "false" | "falsch" | "faux" | "falso" | "onwaar" => return Value::Bool(false),
        _ => {}
    }
    if text.starts_with(['[', '{', '"']) {
        let mut reader = Reader::one(text);
        if let Ok(Some((_, value))) = reader.next() {
            return value;
        }
    }
    // Only pandas and spreadsheets write a whole number in another way. Else `007` and `1.10` are
    // text.
    match Value::atom(text.strip_suffix(".0").unwrap_or(text)) {
        number @ Value::Int(_) => number,
        _ => Value::text(text),
    }
}

/// The value that a program printed: `None`, `Some(1)`, `b'1'`, `{b'1', b'2'}`. Other text stays as
/// it is.
pub(crate) fn printed(text: &str) -> Option<Value> {
    if !text.starts_with(['N', '(', '<', 's', '[', 'b', 'S', '{']) {
        return None;
    }
    match text {
        "None" | "(nil)" | "<nil>" => return Some(Value::Nil),
        "set()" | "[]" => return Some(Value::List(Vec::new())),
        _ if text.starts_with("b'") || text.starts_with("Some(") => return Some(cell(text)),
        _ => {}
    }
    let inner = text.strip_prefix(['[', '{'])?.strip_suffix([']', '}'])?;
    let is_list = !inner.contains([':', '[', '{']);
    is_list.then(|| Value::List(inner.split(',').map(|element| cell(element.trim())).collect()))
}

/// The value that a program printed as text.
pub(crate) fn shown_value(value: Value) -> Value {
    match value {
        Value::Text(text) => match text.starts_with("{\"").then(|| cell(&text)) {
            // An object that was written as text comes back as one.
            Some(object @ Value::Map(_)) => shown_value(object),
            _ => printed(&text).unwrap_or(Value::Text(text)),
        },
        // A value with its type: {"N": "1"}, {"intValue": 1}.
        Value::Map(mut fields) if fields.len() == 1 && is_type(&fields[0].0) => fields.remove(0).1,
        // Objects have no order.
        Value::Map(mut fields) => {
            fields.sort_unstable();
            Value::Map(fields)
        }
        value => value,
    }
}

fn is_type(name: &Value) -> bool {
    let types = [
        "S",
        "N",
        "BOOL",
        "int",
        "integer",
        "string",
        "intValue",
        "stringValue",
        "boolValue",
        "doubleValue",
        "$numberLong",
        "$numberInt",
        "Int",
        "Str",
        "String",
    ];
    name.word().is_some_and(|name| types.contains(&name))
}

/// Converts polled messages into a list of pairs with their offsets.
pub(crate) fn batch(answer: &Value) -> Option<Value> {
    let pair = |message: &Value| {
        let value = ["value", "message", "payload"].iter().find_map(|name| message.field(name))?;
        Some(Value::List(vec![message.field("offset")?.clone(), value.clone()]))
    };
    let messages = answer.elements().filter(|messages| !messages.is_empty())?;
    messages.iter().map(pair).collect::<Option<_>>().map(Value::List)
}

/// Whether a value is a step of a transaction.
pub(crate) fn is_step(value: &Value) -> bool {
    value.elements().is_some_and(|parts| parts.len() > 1) || matches!(value, Value::Map(_))
}
