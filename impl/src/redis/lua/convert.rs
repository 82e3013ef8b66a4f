//! Conversions between Lua's values and the Redis protocol, by the rules in the manual of `EVAL`.

use mlua::{Lua, Table, Value};

use super::{CHECKED_EVERY, no_memory};
use crate::redis::codec::{Arguments, Response, printed};

/// The deepest nesting of a reply, or of JSON. A table may contain itself.
pub(super) const DEEPEST: usize = 128;

/// The longest reply, in bytes. Each of its values counts as at least one `Response`.
const LONGEST_REPLY: usize = 16 << 20;

/// The number in a value, or NaN.
pub(super) fn number(value: &Value) -> f64 {
    value.as_integer().map_or_else(|| value.as_number().unwrap_or(f64::NAN), |it| it as f64)
}

/// A value in an error message.
pub(super) fn text_of(value: &Value) -> String {
    match value {
        Value::String(text) => text.to_string_lossy(),
        Value::Integer(_) | Value::Number(_) => printed(number(value), 14),
        Value::Boolean(truth) => truth.to_string(),
        other => other.type_name().to_owned(),
    }
}

/// The `count` arguments of `redis.call`, or what is wrong with them. Together they may take `room`
/// bytes.
pub(super) fn to_arguments(
    words: &Table,
    count: &Value,
    mut room: usize,
) -> mlua::Result<Result<Arguments, &'static str>> {
    let mut arguments = Vec::new();
    for index in 1..=number(count) as usize {
        let argument = match words.raw_get(index)? {
            Value::String(text) => text.as_bytes().to_vec(),
            value @ (Value::Integer(_) | Value::Number(_)) => printed(number(&value), 17).into(),
            _ => return Ok(Err("Lua redis lib command arguments must be strings or integers")),
        };
        room = room.checked_sub(argument.len()).ok_or_else(no_memory)?;
        arguments.push(argument);
    }
    if arguments.is_empty() {
        return Ok(Err("Please specify at least one argument for this redis lib call"));
    }
    Ok(Ok(arguments))
}

/// The reply of a command, for the script.
pub(super) fn to_lua(lua: &Lua, response: &Response) -> mlua::Result<Value> {
    let list = |items: &mut dyn Iterator<Item = &Response>| {
        let table = lua.create_table()?;
        for item in items {
            table.raw_push(to_lua(lua, item)?)?;
        }
        Ok(Value::Table(table))
    };
    match response {
        Response::Simple(text) => lua.create_table_from([("ok", &**text)]).map(Value::Table),
        Response::Error(text) => lua.create_table_from([("err", &**text)]).map(Value::Table),
        Response::Integer(number) => Ok(Value::Number(*number as f64)),
        Response::Bulk(bytes) => lua.create_string(bytes).map(Value::String),
        Response::Unknown(it) => lua.create_table_from([("err", &*it.1)]).map(Value::Table),
        Response::Text(text) | Response::Double(text) | Response::BigNumber(text) => {
            lua.create_string(text).map(Value::String)
        }
        Response::Nil | Response::NoArray => Ok(Value::Boolean(false)),
        Response::Array(items) | Response::Set(items) => list(&mut items.iter()),
        Response::Map(pairs) | Response::Pairs(pairs) => {
            list(&mut pairs.iter().flat_map(|(name, value)| [name, value]))
        }
    }
}

/// The result of a script, for its client. It may take `room` bytes, and `check` says whether there
/// is time left.
pub(super) fn to_response(
    value: Value,
    room: usize,
    check: &dyn Fn() -> mlua::Result<()>,
) -> mlua::Result<Response> {
    Reply { room: room.min(LONGEST_REPLY), values: 0, check }.of(value, 0)
}

/// A number without its fraction. Out of range, Redis gives the lowest integer, because x86
/// processors do.
fn truncated(number: f64) -> i64 {
    if number.abs() < i64::MAX as f64 { number as i64 } else { i64::MIN }
}

struct Reply<'a> {
    room: usize,
    /// The number of values so far.
    values: u32,
    check: &'a dyn Fn() -> mlua::Result<()>,
}

impl Reply<'_> {
    fn of(&mut self, value: Value, depth: usize) -> mlua::Result<Response> {
        self.take(size_of::<Response>())?;
        self.values += 1;
        if self.values.is_multiple_of(CHECKED_EVERY) {
            (self.check)()?;
        }
        Ok(match value {
            Value::String(text) => {
                self.take(text.as_bytes().len())?;
                Response::bulk(text.as_bytes())
            }
            Value::Integer(_) | Value::Number(_) => Response::Integer(truncated(number(&value))),
            Value::Boolean(true) => Response::Integer(1),
            Value::Table(_) if depth == DEEPEST => Response::error("reached lua stack limit"),
            Value::Table(table) => self.of_table(&table, depth + 1)?,
            _ => Response::Nil,
        })
    }

    fn take(&mut self, bytes: usize) -> mlua::Result<()> {
        self.room = self.room.checked_sub(bytes).ok_or_else(no_memory)?;
        Ok(())
    }

    fn of_table(&mut self, table: &Table, depth: usize) -> mlua::Result<Response> {
        let simple: fn(String) -> Response = |text| Response::Simple(text.into());
        for (field, line) in [
            ("err", Response::Error as fn(_) -> _),
            ("ok", simple),
            ("big_number", Response::BigNumber),
        ] {
            if let Value::String(text) = table.raw_get(field)? {
                self.take(text.as_bytes().len())?;
                return Ok(line(text.to_string_lossy().replace(['\r', '\n'], " ")));
            }
        }
        if let Value::Table(verbatim) = table.raw_get("verbatim_string")?
            && let Value::String(text) = verbatim.raw_get("string")?
        {
            self.take(text.as_bytes().len())?;
            return Ok(Response::Text(text.to_string_lossy()));
        }
        if let double @ (Value::Integer(_) | Value::Number(_)) = table.raw_get("double")? {
            return Ok(Response::double(number(&double)));
        }
        if let Value::Table(map) = table.raw_get("map")? {
            let pair = |pair: mlua::Result<(Value, Value)>| {
                pair.and_then(|(name, value)| Ok((self.of(name, depth)?, self.of(value, depth)?)))
            };
            return map.pairs().map(pair).collect::<Result<_, _>>().map(Response::Map);
        }
        if let Value::Table(set) = table.raw_get("set")? {
            let members = set.pairs::<Value, Value>().map(|pair| self.of(pair?.0, depth));
            return members.collect::<Result<_, _>>().map(Response::Set);
        }
        let items = table.sequence_values().map(|item| self.of(item?, depth));
        items.collect::<Result<_, _>>().map(Response::Array)
    }
}
