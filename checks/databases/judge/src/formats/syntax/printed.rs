//! Values as languages print them: `Op { client: 1, key: "x" }` in Rust, `Op(client=1, key='x')` in
//! Python, `{Client:1 Key:x}` in Go, `{ client: 1, key: 'x' }` in JavaScript and
//! `Op[client=1, key=x]` in Java.

use super::cells::cell;
use crate::formats::words::names::plain;
use crate::formats::words::operations;
use crate::value::Value;

/// The greatest depth of nested values. The reader is recursive.
const DEEPEST: u32 = 50;

/// A reader of one printed value after another.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Printed<'t> {
    pub(crate) text: &'t str,
    pub(crate) at: usize,
}

/// The value at the beginning of a text, with its length, unless it is a plain word.
pub(crate) fn prefix(text: &str) -> Option<(Value, usize)> {
    let mut reader = Printed { text, at: 0 };
    let value = reader.value(0)?;
    (!matches!(value, Value::Text(_)) || text.starts_with(['"', '\'']))
        .then_some((value, reader.at))
}

/// Fields without brackets around them: `client: 1, op: write`.
pub(crate) fn fields(text: &str) -> Option<Value> {
    let text = format!("{text}}}");
    let mut reader = Printed { text: &text, at: 0 };
    let fields = reader.fields('}', 0)?;
    reader.rest().is_empty().then_some(Value::Map(fields))
}

/// A call such as `write("x", 1)`, with its arguments.
pub(crate) fn call(text: &str) -> Option<(&str, Vec<Value>)> {
    let (name, rest) = text.trim().split_once('(')?;
    let mut reader = Printed { text: rest, at: 0 };
    let arguments = reader.elements(')', 0)?;
    (reader.rest().trim().is_empty() && !name.contains(char::is_whitespace))
        .then_some((name, arguments))
}

impl<'t> Printed<'t> {
    pub(crate) fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    pub(crate) fn skip(&mut self) {
        self.at += self.rest().len() - self.rest().trim_start().len();
    }

    /// Takes a character after blanks, if it is the next one.
    pub(crate) fn takes(&mut self, expected: char) -> bool {
        self.skip();
        let found = self.rest().starts_with(expected);
        self.at += if found { expected.len_utf8() } else { 0 };
        found
    }

    pub(crate) fn value(&mut self, depth: u32) -> Option<Value> {
        self.skip();
        if depth > DEEPEST {
            return None;
        }
        match self.rest().chars().next()? {
            '"' | '\'' => self.quoted().map(|text| Value::text(&text)),
            '{' => {
                self.at += 1;
                let start = self.at;
                self.fields('}', depth + 1).map(Value::Map).or_else(|| {
                    // A set of Python.
                    self.at = start;
                    self.elements('}', depth + 1).map(Value::List)
                })
            }
            open @ ('[' | '(') => {
                self.at += 1;
                self.elements(if open == '(' { ')' } else { ']' }, depth + 1).map(Value::List)
            }
            // An enumeration of Python: `<Status.OK: 1>`.
            '<' => {
                let inner = &self.rest()[1..self.rest().find('>')?];
                self.at += inner.len() + 2;
                Some(cell(inner.split(':').next()?))
            }
            _ => self.named(depth),
        }
    }

    /// A word, or a name with fields or arguments.
    fn named(&mut self, depth: u32) -> Option<Value> {
        let rest = self.rest();
        let ends = |c: char| c.is_whitespace() || ",()[]{};\"".contains(c);
        let mut length = rest.find(ends).unwrap_or(rest.len());
        // A date and a time of day.
        let is_date =
            length == 10 && rest.as_bytes()[4] == b'-' && rest.as_bytes()[0].is_ascii_digit();
        if is_date && rest[length..].starts_with(' ') {
            length += 1 + rest[length + 1..].find(ends).unwrap_or(rest.len() - length - 1);
        }
        let word = rest.get(..length).filter(|word| !word.is_empty())?;
        self.at += length;
        let is_name = word.starts_with(|c: char| c.is_alphabetic() || c == '_');
        let opens = self.rest().chars().next();
        let is_struct = self.rest().starts_with(" { ");
        match opens.filter(|_| is_name) {
            Some(open @ ('(' | '[')) => {
                let close = if open == '(' { ')' } else { ']' };
                self.at += 1;
                let start = self.at;
                if let Some(fields) = self.fields(close, depth + 1).filter(|all| !all.is_empty()) {
                    return Some(structure(word, Value::Map(fields)));
                }
                self.at = start;
                let arguments = self.elements(close, depth + 1)?;
                Some(called(word, arguments))
            }
            Some(open) if open == '{' || is_struct => {
                self.takes('{');
                self.fields('}', depth + 1).map(|fields| structure(word, Value::Map(fields)))
            }
            _ => Some(cell(word)),
        }
    }

    fn quoted(&mut self) -> Option<String> {
        let mut characters = self.rest().char_indices();
        let (_, quote) = characters.next()?;
        let mut text = String::new();
        while let Some((index, character)) = characters.next() {
            match character {
                '\\' => text.push(match characters.next()?.1 {
                    'n' => '\n',
                    't' => '\t',
                    other => other,
                }),
                _ if character == quote => {
                    self.at += index + quote.len_utf8();
                    return Some(text);
                }
                _ => text.push(character),
            }
        }
        None
    }

    fn elements(&mut self, close: char, depth: u32) -> Option<Vec<Value>> {
        let mut all = Vec::new();
        while !self.takes(close) {
            all.push(self.value(depth)?);
            self.takes(',');
        }
        Some(all)
    }

    /// Fields such as `name: value` and `name=value`.
    fn fields(&mut self, close: char, depth: u32) -> Option<Vec<(Value, Value)>> {
        let start = self.at;
        let mut fields = Vec::new();
        while !self.takes(close) {
            let name = self.name()?;
            self.skip();
            let separator =
                ["=>", "=", ":"].into_iter().find(|one| self.rest().starts_with(one))?;
            self.at += separator.len();
            // Go writes no blank, and no comma.
            let is_go = separator == ":" && self.is_go(start, close);
            let value = if is_go { self.until_next(close, depth)? } else { self.value(depth)? };
            fields.push((Value::text(&name), value));
            self.takes(',');
        }
        Some(fields)
    }

    fn name(&mut self) -> Option<String> {
        self.skip();
        // A symbol of Ruby.
        self.at += usize::from(self.rest().starts_with(':'));
        if self.rest().starts_with(['"', '\'']) {
            return self.quoted();
        }
        let rest = self.rest();
        let length = rest.find(|c: char| !(c.is_alphanumeric() || "_.-".contains(c)))?;
        self.at += length;
        (length > 0).then(|| rest[..length].to_owned())
    }

    /// Whether the fields of a structure are those of Go: without blanks after colons, and without
    /// commas.
    fn is_go(&self, start: usize, close: char) -> bool {
        let line = self.text[start..].lines().next().unwrap_or_default();
        let (inner, _) = line.split_once(close).unwrap_or((line, ""));
        let Some((name, rest)) = inner.split_once(':') else { return false };
        !inner.contains(',') && !rest.starts_with(' ') && name.chars().all(char::is_alphanumeric)
    }

    /// A value of Go, which ends before the next name.
    fn until_next(&mut self, close: char, depth: u32) -> Option<Value> {
        if self.rest().starts_with(['{', '[']) || self.rest().starts_with("map[") {
            return self.value(depth);
        }
        let rest = self.rest();
        let end = rest.find(close)?;
        let next = rest[..end].match_indices(' ').find(|(at, _)| {
            let word = rest[at + 1..end].split(' ').next().unwrap_or_default();
            word.split_once(':').is_some_and(|(name, _)| {
                name.starts_with(char::is_alphabetic) && name.chars().all(char::is_alphanumeric)
            })
        });
        let length = next.map_or(end, |(at, _)| at);
        self.at += length;
        Some(cell(&rest[..length]))
    }
}

/// A value with its type's name, such as `Write { key: 1 }`.
fn structure(name: &str, fields: Value) -> Value {
    Value::Map(vec![(Value::text(name), fields)])
}

/// The value of a constructor call. For example, both `Some(1)` and `Decimal('1')` mean 1.
fn called(name: &str, mut arguments: Vec<Value>) -> Value {
    let numbers = || arguments.iter().map(|one| one.number().unwrap_or_default());
    match plain(name).as_str() {
        "datetimedatetime" if arguments.len() >= 3 => {
            let parts: Vec<i64> = numbers().take(7).chain([0; 4]).collect();
            let [year, month, day, hour, minute, second, micros, ..] = parts[..] else {
                return Value::Nil;
            };
            let date = format!("{year:04}-{month:02}-{day:02}");
            Value::text(&format!("{date}T{hour:02}:{minute:02}:{second:02}.{micros:06}"))
        }
        "set" | "frozenset" | "list" | "tuple" | "deque" if arguments.len() < 2 => {
            arguments.pop().unwrap_or(Value::List(Vec::new()))
        }
        "some" | "just" | "optional" | "decimal" | "uuid" | "timestamp" | "pandastimestamp"
            if arguments.len() == 1 =>
        {
            arguments.pop().unwrap_or_default()
        }
        _ => structure(name, Value::List(arguments)),
    }
}

/// The steps of a transaction as text: `r(x, 1) w(y, 2)`.
pub(crate) fn steps(text: &str) -> Option<Vec<Value>> {
    let mut steps = Vec::new();
    for part in text.split_inclusive(')') {
        let part = part.trim_start_matches([' ', ',', ';', '[', ']']);
        if part.is_empty() {
            continue;
        }
        let (name, mut arguments) = call(part)?;
        operations::function(name)?;
        arguments.insert(0, Value::text(name));
        steps.push(Value::List(arguments));
    }
    (!steps.is_empty()).then_some(steps)
}
