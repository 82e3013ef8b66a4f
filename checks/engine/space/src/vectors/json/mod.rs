//! Converts a protocol's values to and from JSON that a person can read.
//!
//! `serde_json` alone would write keys and values as arrays of numbers, and it rejects maps whose
//! keys are not strings. In this format, bytes are written as a string if they are valid UTF-8, and
//! a map is written as an array of pairs.
//!
//! When a value is read, a missing field becomes zero or empty, so that recorded inputs still work
//! after a message has gained a field. If the JSON lacks a field and has one unknown field instead,
//! the reader assumes that the field was renamed.

mod read;
mod write;

use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Serialize, de, ser};
use serde_json::Value;

/// Why JSON is not a value of some type.
#[derive(Clone, Debug)]
pub struct Error {
    message: String,
    /// If a variant was unknown, the ones that exist.
    variants: &'static [&'static str],
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self { message: message.to_string(), variants: &[] }
    }

    fn unknown_variant(variant: &str, variants: &'static [&'static str]) -> Self {
        Self { message: format!("there is no `{variant}`"), variants }
    }
}

impl ser::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        de::Error::custom(message)
    }
}

/// `value` as JSON.
///
/// # Panics
/// If its implementation of `Serialize` fails, which a derived one does not.
pub(crate) fn to_json<T: Serialize + ?Sized>(value: &T) -> Value {
    value.serialize(write::Writer).expect("the values of protocols are plain data")
}

/// The value that `json` stands for.
///
/// # Errors
/// If it has another shape than `T`.
pub(crate) fn from_json<T: DeserializeOwned>(json: &Value) -> Result<T, Error> {
    T::deserialize(read::Reader(Some(json)))
}

/// The names of the variants of the enum `T`.
pub(crate) fn variants<T: DeserializeOwned>() -> &'static [&'static str] {
    from_json::<T>(&"".into()).err().map_or(&[], |error| error.variants)
}

/// The name and the content of `json`, if it is a variant of an enum.
#[must_use]
pub fn variant(json: &Value) -> Option<(&str, Option<&Value>)> {
    let (name, content) = match json {
        Value::String(name) => (name, None),
        Value::Object(only) if only.len() == 1 => {
            only.iter().next().map(|(name, it)| (name, Some(it)))?
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::Array(_) | Value::Object(_) => {
            return None;
        }
    };
    name.starts_with(char::is_uppercase).then_some((name, content))
}

/// Whether `json` consists of zeros, falses, nulls and empty collections.
pub(crate) fn is_zero(json: &Value) -> bool {
    match json {
        Value::Null => true,
        Value::Bool(it) => !it,
        Value::Number(it) => it.as_u64() == Some(0),
        Value::String(it) => it.is_empty(),
        Value::Array(items) => items.iter().all(is_zero),
        Value::Object(fields) => variant(json).is_none() && fields.values().all(is_zero),
    }
}

#[cfg(test)]
mod tests {
    use holdfast_cluster::requests::operations;
    use holdfast_contract::vocabulary::{Context, Dot, Operation, ReplicaId, Value as Bytes};
    use serde_json::json;

    use super::*;

    #[test]
    fn generated_operations_have_every_variant_and_survive_a_round_trip() {
        let mut names = Vec::new();
        for operation in operations(3) {
            let json = to_json(&operation);
            names.extend(variant(&json).map(|(name, _)| name.to_owned()));
            assert_eq!(from_json::<Operation>(&json).ok(), Some(operation));
        }
        names.dedup();
        names.sort();
        let mut declared = variants::<Operation>().to_vec();
        declared.sort_unstable();
        assert_eq!(names, declared);
    }

    #[test]
    fn bytes_are_text_where_possible_and_maps_are_pairs() {
        let binary = Bytes::from(&[0xff, 1][..]);
        assert_eq!(to_json(&[Bytes::from("a"), binary.clone()]), json!(["a", [255, 1]]));
        assert_eq!(from_json(&json!([255, 1])).ok(), Some(binary));
        let mut context = Context::default();
        context.insert(Dot { replica: ReplicaId(2), counter: 1 });
        assert_eq!(to_json(&context), json!({ "vector": [[2, 1]], "beyond": [] }));
        assert_eq!(from_json(&to_json(&context)).ok(), Some(context));
    }

    #[test]
    fn a_missing_field_is_zero_or_was_renamed_and_a_wrong_one_is_refused() {
        let read = from_json(&json!({ "Add": { "key": "x" } }));
        assert_eq!(read.ok(), Some(Operation::Add { key: "x".into(), amount: 0 }));
        let renamed = from_json(&json!({ "Add": { "key": "x", "delta": 2 } }));
        assert_eq!(renamed.ok(), Some(Operation::Add { key: "x".into(), amount: 2 }));
        for wrong in [
            json!({ "Add": { "name": "x", "delta": 2 } }),
            json!({ "Add": { "amount": "x" } }),
            json!({ "Subtract": {} }),
            json!(3),
        ] {
            assert!(from_json::<Operation>(&wrong).is_err(), "{wrong}");
        }
    }
}
