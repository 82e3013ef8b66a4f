//! The types of keys and values. A key with its value is called a register.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Refusal;
use super::bytes::Bytes;

/// The name of a register: any bytes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Key(Bytes);

/// The content of a register: any bytes. Counters hold their decimal text, as in Redis.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Value(Bytes);

impl Key {
    /// The key's bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_slice()
    }
}

impl Value {
    /// The value's bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_slice()
    }

    /// Parses the value as an integer. As in Redis, only the shortest decimal form is accepted:
    /// `7`, but not `07`.
    #[must_use]
    pub fn as_number(&self) -> Option<i64> {
        decimal(self.as_bytes())
    }
}

/// Adds `amount` to the number in `value`. An absent value counts as 0.
///
/// # Errors
/// If `value` is no number, or the sum is out of range.
pub fn added(value: Option<&Value>, amount: i64) -> Result<i64, Refusal> {
    let number = value.map_or(Some(0), Value::as_number).ok_or(Refusal::NotANumber)?;
    number.checked_add(amount).ok_or(Refusal::OutOfRange)
}

/// Parses an integer, which must be in its shortest decimal form.
#[must_use]
pub fn decimal(text: &[u8]) -> Option<i64> {
    let digits = text.strip_prefix(b"-").unwrap_or(text);
    let is_shortest =
        digits.first().is_some_and(u8::is_ascii_digit) && (digits[0] != b'0' || text.len() == 1);
    if is_shortest { std::str::from_utf8(text).ok()?.parse().ok() } else { None }
}

impl From<&str> for Key {
    fn from(text: &str) -> Self {
        Self(text.as_bytes().into())
    }
}

impl From<&[u8]> for Key {
    fn from(bytes: &[u8]) -> Self {
        Self(bytes.into())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self(text.as_bytes().into())
    }
}

impl From<&[u8]> for Value {
    fn from(bytes: &[u8]) -> Self {
        Self(bytes.into())
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self(number.to_string().as_bytes().into())
    }
}

/// With `{:#}`, no bytes are written as `""`, so that a sentence has no gap.
fn write_escaped(bytes: &[u8], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if bytes.is_empty() && f.alternate() {
        return f.write_str("\"\"");
    }
    fmt::Display::fmt(&bytes.escape_ascii(), f)
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_escaped(self.as_bytes(), f)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_escaped(self.as_bytes(), f)
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
