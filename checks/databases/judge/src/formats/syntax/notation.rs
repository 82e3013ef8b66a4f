//! One parser for both EDN and JSON. A single parser is enough because histories use only a few
//! forms, which both notations have.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::atoms::{BLANK, BYTES, ENDS_EDN, ENDS_JSON, SEPARATES, cut, means, number, unicode};
use crate::input::Unusable;
use crate::value::Value;

/// The greatest depth of nested values. The reader is recursive.
const DEEPEST: u32 = 100;

/// A reader of consecutive values. The elements of an outermost vector are read one by one.
#[derive(Debug, Default)]
pub(crate) struct Reader<'t> {
    text: &'t str,
    at: usize,
    line: u32,
    json: bool,
    wrapped: bool,
    /// The size of the last map: the next one is likely to have as many fields.
    fields: usize,
    known: FxHashMap<&'t str, Rc<str>>,
    /// The last texts by their length and letters at both ends: names of fields are found here,
    /// without a hash.
    recent: Vec<Option<(&'t str, Rc<str>)>>,
}

const RECENT: usize = 64;

impl<'t> Reader<'t> {
    pub(crate) fn new(text: &'t str) -> Self {
        let mut reader = Self { recent: vec![None; RECENT], ..Self::edn(text) };
        reader.skip_blanks();
        let text = reader.rest();
        let text = text.find(['{', '[']).map_or(text, |start| &text[start..]);
        let start = text.trim_start_matches(|c: char| c.is_whitespace() || c == '[');
        // In EDN histories the first key is a keyword, in JSON a string.
        reader.json = start.strip_prefix('{').is_some_and(|map| map.trim_start().starts_with('"'));
        reader.skip_blanks();
        // A vector of anything else is an entry itself.
        let inner = reader.rest().strip_prefix('[').map(|rest| rest.trim_start());
        if inner.is_some_and(|inner| {
            inner.is_empty() || inner.starts_with(['{', '[', ']', '(', '#', ';'])
        }) {
            reader.at += 1;
            reader.wrapped = true;
        }
        reader
    }

    /// A reader of one EDN value.
    pub(crate) fn edn(text: &'t str) -> Self {
        Self { text, line: 1, ..Self::default() }
    }

    /// A reader of one value in JSON or EDN.
    pub(crate) fn one(text: &'t str) -> Self {
        let json = text.starts_with("{\"") || text.contains(['"', ',']);
        Self { json, ..Self::edn(text) }
    }

    pub(crate) const fn is_json(&self) -> bool {
        self.json
    }

    /// The next value with the line on which it begins.
    pub(crate) fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        self.skip_blanks();
        let line = self.line;
        match self.peek() {
            None if self.wrapped => {
                Err(self.expected("`]`: the vector around all is not closed; is the file cut?"))
            }
            None => Ok(None),
            Some(b']') if self.wrapped => {
                self.at += 1;
                self.wrapped = false;
                self.skip_blanks();
                if self.peek().is_some() {
                    return Err(self.expected("the end of the file after the closing `]`"));
                }
                Ok(None)
            }
            Some(_) => self.value(0).map(|value| Some((line, value))),
        }
    }

    fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn expected(&self, what: &str) -> Unusable {
        if self.rest().trim().is_empty() {
            return Unusable::at(self.line, format!("the file ends; expected {what}"));
        }
        Unusable::expected(self.line, what, self.rest())
    }

    /// Goes on to the next value.
    #[inline]
    fn skip_blanks(&mut self) {
        while means(self.peek(), BLANK) {
            self.at += 1;
        }
        if means(self.peek(), SEPARATES) {
            self.skip_all();
        }
    }

    fn skip_all(&mut self) {
        let bytes = self.text.as_bytes();
        let mut at = self.at;
        loop {
            match bytes.get(at) {
                Some(b' ' | b'\t' | b'\r' | b',') => at += 1,
                Some(b'\n') => {
                    self.line += 1;
                    at += 1;
                }
                Some(byte @ (b';' | b'/' | b'#')) if self.is_comment(*byte, at) => {
                    let rest = &bytes[at..];
                    at += rest.iter().position(|byte| *byte == b'\n').unwrap_or(rest.len());
                }
                // A byte-order mark in the middle, in joined files.
                Some(0xef) if self.text[at..].starts_with('\u{feff}') => {
                    at += '\u{feff}'.len_utf8()
                }
                _ => break,
            }
        }
        self.at = at;
    }

    /// Whether a comment begins here: in EDN with a semicolon, and in JSON as people write them.
    fn is_comment(&self, byte: u8, at: usize) -> bool {
        match byte {
            b';' => !self.json,
            b'/' => self.json && self.text[at..].starts_with("//"),
            _ => self.json,
        }
    }

    fn value(&mut self, depth: u32) -> Result<Value, Unusable> {
        if depth > DEEPEST {
            return Err(Unusable::at(self.line, "values are nested more than 100 deep"));
        }
        self.skip_blanks();
        match self.peek() {
            None => Err(self.expected("a value")),
            Some(b'{') => self.map(depth),
            Some(b'[') => self.sequence(b']', depth).map(Value::List),
            Some(b'(') if !self.json => self.sequence(b')', depth).map(Value::List),
            Some(b'"') => self.string(),
            Some(b'#') if !self.json => self.dispatched(depth),
            Some(b'\\') if !self.json => Ok(self.character()),
            Some(_) => self.atom(),
        }
    }

    fn map(&mut self, depth: u32) -> Result<Value, Unusable> {
        let opened = self.line;
        self.at += 1;
        let mut fields = Vec::with_capacity(self.fields);
        while !self.closes(b'}').ok_or_else(|| cut(opened, '{'))? {
            let key = self.value(depth + 1)?;
            self.skip_blanks();
            if self.json {
                if self.peek() != Some(b':') {
                    return Err(self.expected("`:` and the value of a field"));
                }
                self.at += 1;
                self.skip_blanks();
            }
            match self.peek() {
                None => return Err(cut(opened, '{')),
                Some(b'}') => {
                    return Err(self.expected(&format!("a value for the field `{key}`")));
                }
                Some(_) => fields.push((key, self.value(depth + 1)?)),
            }
        }
        self.fields = fields.len();
        Ok(Value::Map(fields))
    }

    fn sequence(&mut self, close: u8, depth: u32) -> Result<Vec<Value>, Unusable> {
        let (opened, bracket) = (self.line, self.text.as_bytes()[self.at] as char);
        self.at += 1;
        let mut elements = Vec::new();
        while !self.closes(close).ok_or_else(|| cut(opened, bracket))? {
            elements.push(self.value(depth + 1)?);
        }
        Ok(elements)
    }

    /// Whether the bracket `close` comes next, which is then consumed. Nothing at the end of the
    /// text.
    #[inline]
    fn closes(&mut self, close: u8) -> Option<bool> {
        self.skip_blanks();
        let closes = self.peek()? == close;
        self.at += usize::from(closes);
        Some(closes)
    }

    /// A value that begins with `#`: a set, a comment, or a tagged value.
    fn dispatched(&mut self, depth: u32) -> Result<Value, Unusable> {
        let rest = self.rest();
        if rest.starts_with("#{") {
            self.at += 1;
            return self.sequence(b'}', depth).map(|mut elements| {
                elements.sort_unstable();
                Value::Set(elements)
            });
        }
        if rest.starts_with("#_") {
            self.at += 2;
            self.value(depth + 1)?;
            return self.value(depth + 1);
        }
        let tag = self.token();
        // Such as `##Inf`, which no value follows.
        if tag.starts_with("##") {
            return Ok(Value::Other(tag.into()));
        }
        let value = self.value(depth + 1)?;
        match value {
            // Records of Clojure are maps with a name; queues and sorted maps are what they hold.
            Value::Map(_) | Value::List(_) | Value::Set(_) => Ok(value),
            value => Ok(Value::Other(format!("{tag} {value}").into())),
        }
    }

    fn character(&mut self) -> Value {
        let start = self.at;
        self.at += 1;
        self.at += self.rest().chars().next().map_or(0, char::len_utf8);
        self.token();
        Value::Other(self.text[start..self.at].into())
    }

    /// The text up to the next blank or bracket.
    fn token(&mut self) -> &'t str {
        let rest = self.rest();
        let ends = if self.json { ENDS_JSON } else { ENDS_EDN };
        let ended = rest.bytes().position(|byte| BYTES[usize::from(byte)] & ends != 0);
        let mut length = ended.unwrap_or(rest.len());
        if rest[length..].starts_with(|c: char| !c.is_ascii()) {
            let ends =
                |c: char| c.is_whitespace() || "{}[]()\",".contains(c) || (c == ':' && self.json);
            length = rest.find(ends).unwrap_or(rest.len());
        }
        self.at += length;
        &rest[..length]
    }

    fn atom(&mut self) -> Result<Value, Unusable> {
        let start = self.at;
        let token = self.token();
        let value = match token {
            "" => None,
            "nil" | "null" => Some(Value::Nil),
            "true" => Some(Value::Bool(true)),
            "false" => Some(Value::Bool(false)),
            _ if token.starts_with(|c: char| c.is_ascii_digit() || c == '-' || c == '+') => {
                Some(number(token, self.json))
            }
            _ if self.json => None,
            _ => Some(Value::Text(self.shared(token))),
        };
        value.ok_or_else(|| {
            self.at = start;
            self.expected("a value")
        })
    }

    fn shared(&mut self, text: &'t str) -> Rc<str> {
        let letter = |letter: Option<&u8>| letter.copied().map_or(0, usize::from);
        let ends = 7 * letter(text.as_bytes().first()) + 3 * letter(text.as_bytes().last());
        let mut recent = self.recent.get_mut((ends + text.len()) % RECENT);
        if let Some(Some((known, shared))) = &recent
            && *known == text
        {
            return Rc::clone(shared);
        }
        let shared = self.known.entry(text).or_insert_with(|| text.into());
        if let Some(recent) = &mut recent {
            **recent = Some((text, Rc::clone(shared)));
        }
        Rc::clone(shared)
    }

    fn string(&mut self) -> Result<Value, Unusable> {
        let opened = self.line;
        self.at += 1;
        let body = self.rest();
        let ends = |byte: u8| byte == b'"' || byte == b'\\';
        let length = body.bytes().position(ends).unwrap_or(body.len());
        if body.as_bytes().get(length) == Some(&b'"') {
            self.at += length + 1;
            self.line += body[..length].bytes().filter(|byte| *byte == b'\n').count() as u32;
            return Ok(Value::Text(self.shared(&body[..length])));
        }
        let mut text = String::new();
        let mut characters = body.char_indices();
        while let Some((index, character)) = characters.next() {
            match character {
                '"' => {
                    self.at += index + 1;
                    return Ok(Value::text(&text));
                }
                '\\' => {
                    let escaped = characters.next().map(|(_, escaped)| escaped);
                    text.push(match escaped {
                        Some('n') => '\n',
                        Some('t') => '\t',
                        Some('r') => '\r',
                        Some('b') => '\u{8}',
                        Some('f') => '\u{c}',
                        Some('u') => unicode(&mut characters).ok_or_else(|| {
                            Unusable::at(self.line, "expected four hexadecimal digits after `\\u`")
                        })?,
                        Some(other) => other,
                        None => return Err(cut(opened, '"')),
                    });
                }
                _ => {
                    self.line += u32::from(character == '\n');
                    text.push(character);
                }
            }
        }
        Err(cut(opened, '"'))
    }
}
