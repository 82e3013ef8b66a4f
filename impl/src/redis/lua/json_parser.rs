//! `cjson.decode`. A strict parser of JSON would not do, because the library in Redis accepts any
//! bytes in strings, and numbers such as `007` and `Infinity`.

use mlua::{Lua, Value};

use super::CHECKED_EVERY;
use super::convert::DEEPEST;
use super::json::{Failure, Served};

/// The value of a JSON text. `check` says whether there is time left.
pub(super) fn decode(
    lua: &Lua,
    text: &[u8],
    check: &dyn Fn() -> mlua::Result<()>,
) -> Served<Value> {
    let mut parser = Parser { lua, rest: text, values: 0, check };
    let value = parser.value(0).and_then(|value| {
        if parser.rest.trim_ascii_start().is_empty() { Ok(value) } else { Err(expected("the end")) }
    });
    match value {
        Ok(value) => Ok(Ok(value)),
        Err(Failure::Invalid(problem)) => {
            Ok(Err(format!("{problem} at character {}", text.len() - parser.rest.len() + 1)))
        }
        Err(Failure::Fatal(error)) => Err(error),
    }
}

fn expected(what: &str) -> Failure {
    Failure::Invalid(format!("Expected {what} but found invalid token"))
}

struct Parser<'a> {
    lua: &'a Lua,
    rest: &'a [u8],
    /// The number of values so far.
    values: u32,
    check: &'a dyn Fn() -> mlua::Result<()>,
}

impl Parser<'_> {
    /// Consumes white space, and then `token` if it comes next.
    fn eat(&mut self, token: u8) -> bool {
        self.rest = self.rest.trim_ascii_start();
        self.rest.first() == Some(&token) && self.rest.split_off_first().is_some()
    }

    fn expect(&mut self, token: u8, name: &str) -> Result<(), Failure> {
        if self.eat(token) { Ok(()) } else { Err(expected(name)) }
    }

    fn value(&mut self, depth: usize) -> Result<Value, Failure> {
        self.values += 1;
        if self.values.is_multiple_of(CHECKED_EVERY) {
            (self.check)()?;
        }
        if self.eat(b'"') {
            self.string()
        } else if self.eat(b'[') {
            self.table(b']', depth + 1)
        } else if self.eat(b'{') {
            self.table(b'}', depth + 1)
        } else {
            self.word().ok_or_else(|| expected("value"))
        }
    }

    fn word(&mut self) -> Option<Value> {
        let is_part = |byte: &&u8| byte.is_ascii_alphanumeric() || b"+-.".contains(byte);
        let (word, rest) = self.rest.split_at(self.rest.iter().take_while(is_part).count());
        let value = match word {
            b"null" => Value::NULL,
            b"true" => Value::Boolean(true),
            b"false" => Value::Boolean(false),
            [b'.', ..] => return None,
            number => Value::Number(std::str::from_utf8(number).ok()?.parse().ok()?),
        };
        self.rest = rest;
        Some(value)
    }

    /// The rest of an array or object, which closes with `end`.
    fn table(&mut self, end: u8, depth: usize) -> Result<Value, Failure> {
        if depth > DEEPEST {
            return Err(Failure::Invalid(format!(
                "Found too many nested data structures ({depth})"
            )));
        }
        let (table, mut is_first) = (self.lua.create_table()?, true);
        while !self.eat(end) {
            if !std::mem::take(&mut is_first) {
                self.expect(b',', "comma or end")?;
            }
            if end == b']' {
                table.raw_push(self.value(depth)?)?;
            } else {
                self.expect(b'"', "object key string")?;
                let name = self.string()?;
                self.expect(b':', "colon")?;
                table.raw_set(name, self.value(depth)?)?;
            }
        }
        Ok(Value::Table(table))
    }

    /// The rest of a string.
    fn string(&mut self) -> Result<Value, Failure> {
        let mut bytes = Vec::new();
        loop {
            match self.rest.split_off_first() {
                None | Some(0) => return Err(expected("end of string")),
                Some(b'"') => return Ok(Value::String(self.lua.create_string(bytes)?)),
                Some(b'\\') => {
                    let escaped = self.escaped().ok_or_else(|| expected("escape code"))?;
                    bytes.extend(escaped.encode_utf8(&mut [0; 4]).bytes());
                }
                Some(byte) => bytes.push(*byte),
            }
        }
    }

    fn escaped(&mut self) -> Option<char> {
        Some(match *self.rest.split_off_first()? {
            byte @ (b'"' | b'\\' | b'/') => byte.into(),
            b'b' => '\x08',
            b'f' => '\x0C',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => {
                let first = self.code_unit()?;
                return char::from_u32(first.into()).or_else(|| {
                    self.rest = self.rest.strip_prefix(b"\\u")?;
                    char::decode_utf16([first, self.code_unit()?]).next()?.ok()
                });
            }
            _ => return None,
        })
    }

    fn code_unit(&mut self) -> Option<u16> {
        let digits = self.rest.split_off(..4).filter(|it| it.iter().all(u8::is_ascii_hexdigit))?;
        u16::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()
    }
}
