//! Values in histories, independent of the file format.

use std::fmt;
use std::rc::Rc;

use rustc_hash::FxHashMap;

/// One value of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// `nil` or `null`.
    #[default]
    Nil,
    /// `true` or `false`.
    Bool(bool),
    /// A whole number.
    Int(i64),
    /// Text. Keywords of EDN keep their colon.
    Text(Rc<str>),
    /// Any other value as written: a fraction, a number beyond 64 bits, a character or a tagged
    /// value.
    Other(Rc<str>),
    /// A vector, list or array.
    List(Vec<Self>),
    /// A set, such as `#{1 2}` in EDN.
    Set(Vec<Self>),
    /// A map, in the order of the file.
    Map(Vec<(Self, Self)>),
}

impl Value {
    /// A text value.
    #[must_use]
    pub fn text(text: &str) -> Self {
        Self::Text(text.into())
    }

    /// A whole number as programs print it, or else a text.
    pub(crate) fn atom(text: &str) -> Self {
        let is_usual = text == "0" || !text.trim_start_matches('-').starts_with(['0', '+']);
        text.parse().ok().filter(|_| is_usual).map_or_else(|| Self::text(text), Self::Int)
    }

    /// The text without the colon of a keyword.
    #[must_use]
    pub fn word(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text.strip_prefix(':').unwrap_or(text)),
            _ => None,
        }
    }

    /// The elements of a list or set.
    #[must_use]
    pub fn elements(&self) -> Option<&[Self]> {
        match self {
            Self::List(elements) | Self::Set(elements) => Some(elements),
            _ => None,
        }
    }

    /// The number, also if it is written as text, since keys of JSON maps are strings.
    #[must_use]
    pub fn number(&self) -> Option<i64> {
        match self {
            Self::Int(number) => Some(*number),
            _ => self.word()?.parse().ok(),
        }
    }

    /// The field of a map. Its key is a text or a keyword.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&Self> {
        let Self::Map(fields) = self else { return None };
        fields.iter().find(|(key, _)| key.word() == Some(name)).map(|(_, value)| value)
    }

    /// Whether the value is absent.
    #[must_use]
    pub const fn is_nil(&self) -> bool {
        matches!(self, Self::Nil)
    }
}

/// Numbers for values, from 0 in the order of appearance.
#[derive(Default)]
pub(crate) struct Numbers<'v>(FxHashMap<&'v Value, u32>);

impl<'v> Numbers<'v> {
    pub(crate) fn of(&mut self, value: &'v Value) -> u32 {
        let next = self.0.len() as u32;
        *self.0.entry(value).or_insert(next)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Bool(truth) => write!(f, "{truth}"),
            Self::Int(number) => write!(f, "{number}"),
            Self::Text(text) if text.is_empty() || text.contains(char::is_whitespace) => {
                write!(f, "{text:?}")
            }
            Self::Text(text) | Self::Other(text) => f.write_str(text),
            Self::List(elements) => sequence(f, "[", elements, "]"),
            Self::Set(elements) => sequence(f, "#{", elements, "}"),
            Self::Map(fields) => {
                f.write_str("{")?;
                for (index, (key, value)) in fields.iter().enumerate() {
                    write!(f, "{}{key} {value}", if index == 0 { "" } else { ", " })?;
                }
                f.write_str("}")
            }
        }
    }
}

fn sequence(f: &mut fmt::Formatter<'_>, open: &str, all: &[Value], close: &str) -> fmt::Result {
    /// The number of elements that are shown of a long sequence, apart from the last.
    const SHOWN: usize = 20;
    const FIRST: usize = 4;
    const LAST: usize = 10;
    f.write_str(open)?;
    for (index, value) in all.iter().enumerate() {
        if all.len() > SHOWN && index == FIRST {
            write!(f, " … {} more …", all.len() - FIRST - LAST)?;
        }
        if all.len() <= SHOWN || index < FIRST || index >= all.len() - LAST {
            write!(f, "{}{value}", if index == 0 { "" } else { " " })?;
        }
    }
    f.write_str(close)
}
