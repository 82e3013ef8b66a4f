//! Test vectors for the wire encoding. Each has a message, request or reply, together with the
//! bytes that encode it.

use std::collections::BTreeSet;

use holdfast_contract::vocabulary::{Reply, Request};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::vectors::case::{Case, Input, WrongLine, line};
use crate::vectors::codec::encode;
use crate::vectors::json::{is_zero, variant};
use crate::vectors::specification::Specification;

/// The types that are encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Type {
    /// A message between replicas.
    Message,
    /// A client's request.
    Request,
    /// The reply to a request.
    Reply,
}

/// A value with its bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encoding {
    /// Whether the value is a message, a request or a reply.
    pub r#type: Type,
    /// The decoded value, as JSON.
    pub value: Value,
    /// The bytes, in hexadecimal.
    pub bytes: String,
}

/// A difference between the recorded encodings and the code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// The recorded encoding with this index has other fields or bytes today. `None` if its value
    /// no longer exists.
    Changed(usize, Option<Encoding>),
    /// The message with this name has no recorded encoding.
    NewMessage(&'static str),
}

fn encoded(specification: &Specification, r#type: Type, json: &Value) -> Option<Encoding> {
    let encode = match r#type {
        Type::Message => specification.encode,
        Type::Request => encode::<Request>,
        Type::Reply => encode::<Reply>,
    };
    let (value, bytes) = encode(json).ok()?;
    let bytes = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    Some(Encoding { r#type, value, bytes })
}

/// The encodings in the text of a file.
///
/// # Errors
/// Returns the first invalid line, with the reason.
pub fn parse(text: &str) -> Result<Vec<Encoding>, WrongLine> {
    (1..)
        .zip(text.lines())
        .map(|(number, line)| {
            serde_json::from_str(line).map_err(|error| (number, error.to_string()))
        })
        .collect()
}

/// The text of a file with these encodings.
#[must_use]
pub fn print(encodings: &[Encoding]) -> String {
    encodings.iter().map(line).collect()
}

/// How the code differs from the `recorded` encodings.
#[must_use]
pub fn changes(specification: &Specification, recorded: &[Encoding]) -> Vec<Change> {
    let changed = recorded.iter().enumerate().filter_map(|(at, old)| {
        let today = encoded(specification, old.r#type, &old.value);
        (today.as_ref() != Some(old)).then_some(Change::Changed(at, today))
    });
    changed.chain(unrecorded(specification, recorded).map(Change::NewMessage)).collect()
}

fn unrecorded<'a>(
    specification: &'a Specification,
    recorded: &'a [Encoding],
) -> impl Iterator<Item = &'static str> + 'a {
    let has = |name: &str, it: &Encoding| {
        it.r#type == Type::Message && variant(&it.value).is_some_and(|(own, _)| own == name)
    };
    specification
        .messages
        .iter()
        .copied()
        .filter(move |name| !recorded.iter().any(|it| has(name, it)))
}

/// The `recorded` encodings with today's bytes, followed by those values in `cases` that have a new
/// variant or field.
#[must_use]
pub fn renewed(
    specification: &Specification,
    recorded: &[Encoding],
    cases: &[Case],
) -> Vec<Encoding> {
    let mut all = Vec::from_iter(
        recorded.iter().filter_map(|it| encoded(specification, it.r#type, &it.value)),
    );
    let mut shown = BTreeSet::new();
    let mut is_new = |r#type, json: &Value| {
        let before = shown.len();
        for_each_part(json, "", &mut |part| _ = shown.insert((r#type, part)));
        shown.len() > before
    };
    all.iter().for_each(|it| _ = is_new(it.r#type, &it.value));
    for step in cases.iter().flat_map(|case| &case.steps) {
        let input = match &step.input {
            Input::Message { message, .. } => Some((Type::Message, message)),
            Input::Request { request, .. } => Some((Type::Request, request)),
            Input::Start
            | Input::Timeout { .. }
            | Input::Sync
            | Input::Crash
            | Input::Restore { .. } => None,
        };
        let sent = step.output.send.iter().map(|it| (Type::Message, &it["message"]));
        let replies = step.output.reply.iter().map(|it| (Type::Reply, &it["reply"]));
        let new = input
            .into_iter()
            .chain(sent)
            .chain(replies)
            .filter(|(r#type, json)| is_new(*r#type, json));
        all.extend(new.filter_map(|(r#type, json)| encoded(specification, r#type, json)));
    }
    // A message that no case shows is recorded with zeros.
    let blank = unrecorded(specification, &all)
        .filter_map(|name| encoded(specification, Type::Message, &name.into()));
    let blank: Vec<_> = blank.collect();
    all.extend(blank);
    all
}

/// Calls `each` with every variant and every field that is not zero, each as `owner.name`.
fn for_each_part(json: &Value, owner: &str, each: &mut dyn FnMut(String)) {
    match json {
        Value::Array(items) => items.iter().for_each(|it| for_each_part(it, owner, each)),
        Value::Object(fields) => {
            for (name, value) in
                fields.iter().filter(|(_, it)| variant(json).is_some() || !is_zero(it))
            {
                each(format!("{owner}.{name}"));
                for_each_part(value, name, each);
            }
        }
        Value::String(name) if variant(json).is_some() => each(format!("{owner}.{name}")),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}
