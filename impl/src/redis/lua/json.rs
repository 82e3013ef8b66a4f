//! `cjson.encode` and `cjson.decode`, with the defaults of the library in Redis.

use std::fmt;

use mlua::{Lua, Table, Value};
use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};

use super::convert::{DEEPEST, number, printed};
use super::no_memory;

/// A result for the script, or the message of its error. The outer error ends the run.
type Served<T> = mlua::Result<Result<T, String>>;

/// An array with gaps is refused if it is longer than this, and more than half empty.
const SPARSE: usize = 10;

/// The JSON of a value. It may take `room` bytes, and `check` says whether there is time left.
pub(super) fn encode(
    lua: &Lua,
    value: &Value,
    room: usize,
    check: &dyn Fn() -> mlua::Result<()>,
) -> Served<Value> {
    let mut encoder = Encoder { text: Vec::new(), room, check };
    match encoder.value(value, 0) {
        Ok(()) => lua.create_string(encoder.text).map(|text| Ok(Value::String(text))),
        Err(Failure::Invalid(problem)) => Ok(Err(format!("Cannot serialise{problem}"))),
        Err(Failure::Fatal(error)) => Err(error),
    }
}

enum Failure {
    Invalid(String),
    Fatal(mlua::Error),
}

impl From<mlua::Error> for Failure {
    fn from(error: mlua::Error) -> Self {
        Self::Fatal(error)
    }
}

fn invalid(value: &Value, problem: &str) -> Failure {
    let kind = if value.is_integer() { "number" } else { value.type_name() };
    Failure::Invalid(format!(" {kind}: {problem}"))
}

/// It writes the text itself, because Lua's strings are bytes and need not be UTF-8.
struct Encoder<'a> {
    text: Vec<u8>,
    room: usize,
    check: &'a dyn Fn() -> mlua::Result<()>,
}

impl Encoder<'_> {
    fn value(&mut self, value: &Value, depth: usize) -> Result<(), Failure> {
        match value {
            Value::String(text) => self.string(&text.as_bytes()),
            Value::Integer(_) | Value::Number(_) if number(value).is_finite() => {
                self.text.extend(printed(number(value), 14).bytes());
            }
            Value::Number(_) => return Err(invalid(value, "must not be NaN or Inf")),
            Value::Boolean(truth) => self.text.extend(truth.to_string().bytes()),
            Value::Table(_) if depth == DEEPEST => {
                return Err(Failure::Invalid(format!(", excessive nesting ({})", depth + 1)));
            }
            Value::Table(table) => self.table(table, depth + 1)?,
            other if other.is_nil() || other.is_null() => self.text.extend(b"null"),
            other => return Err(invalid(other, "type not supported")),
        }
        if self.text.len() > self.room { Err(no_memory().into()) } else { Ok(()) }
    }

    fn table(&mut self, table: &Table, depth: usize) -> Result<(), Failure> {
        (self.check)()?;
        let length = array_length(table)?;
        let (first, last) = if length > 0 { (b'[', b']') } else { (b'{', b'}') };
        self.text.push(first);
        for index in 1..=length {
            self.value(&table.raw_get(index)?, depth)?;
            self.text.push(b',');
        }
        for pair in table.pairs::<Value, Value>().take_while(|_| length == 0) {
            let (name, value) = pair?;
            match &name {
                Value::String(text) => self.string(&text.as_bytes()),
                Value::Integer(_) | Value::Number(_) => {
                    self.string(printed(number(&name), 14).as_bytes());
                }
                other => return Err(invalid(other, "table key must be a number or string")),
            }
            self.text.push(b':');
            self.value(&value, depth)?;
            self.text.push(b',');
        }
        self.text.pop_if(|byte| *byte == b',');
        self.text.push(last);
        Ok(())
    }

    fn string(&mut self, bytes: &[u8]) {
        self.text.push(b'"');
        for &byte in bytes {
            match byte {
                b'"' | b'\\' | b'/' => self.text.extend([b'\\', byte]),
                0x08 => self.text.extend(b"\\b"),
                b'\t' => self.text.extend(b"\\t"),
                b'\n' => self.text.extend(b"\\n"),
                0x0C => self.text.extend(b"\\f"),
                b'\r' => self.text.extend(b"\\r"),
                ..0x20 | 0x7F => self.text.extend(format!("\\u{byte:04x}").bytes()),
                _ => self.text.push(byte),
            }
        }
        self.text.push(b'"');
    }
}

/// The greatest index if all keys of the table are indices, and otherwise 0.
fn array_length(table: &Table) -> Result<usize, Failure> {
    let (mut greatest, mut count) = (0, 0);
    for pair in table.pairs::<Value, Value>() {
        let index = number(&pair?.0);
        if index.fract() != 0.0 || index < 1.0 {
            return Ok(0);
        }
        (greatest, count) = (greatest.max(index as usize), count + 1);
    }
    if greatest > SPARSE.max(2 * count) {
        return Err(Failure::Invalid(" table: excessively sparse array".to_owned()));
    }
    Ok(greatest)
}

/// The value of a JSON text.
pub(super) fn decode(lua: &Lua, text: &[u8]) -> Served<Value> {
    let mut reader = serde_json::Deserializer::from_slice(text);
    match Decoder(lua).deserialize(&mut reader).and_then(|value| reader.end().map(|()| value)) {
        Ok(value) => Ok(Ok(value)),
        // The decoder accepts all data, so only an allocation can have failed.
        Err(error) if error.is_data() => Err(no_memory()),
        Err(error) => Ok(Err(format!("Expected JSON but found: {error}"))),
    }
}

#[derive(Clone, Copy)]
struct Decoder<'a>(&'a Lua);

impl<'de> DeserializeSeed<'de> for Decoder<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, reader: D) -> Result<Value, D::Error> {
        reader.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Decoder<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::NULL)
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Value, E> {
        Ok(Value::Boolean(truth))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(Value::Number(number as f64))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(Value::Number(number as f64))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(Value::Number(number))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Value, E> {
        self.0.create_string(text).map(Value::String).map_err(E::custom)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let table = self.0.create_table().map_err(de::Error::custom)?;
        while let Some(item) = items.next_element_seed(self)? {
            table.raw_push(item).map_err(de::Error::custom)?;
        }
        Ok(Value::Table(table))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut pairs: A) -> Result<Value, A::Error> {
        let table = self.0.create_table().map_err(de::Error::custom)?;
        while let Some((name, value)) = pairs.next_entry_seed(self, self)? {
            table.raw_set(name, value).map_err(de::Error::custom)?;
        }
        Ok(Value::Table(table))
    }
}
