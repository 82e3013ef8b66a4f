//! Encoding of responses.

use std::borrow::Cow;

use super::float::printed;

/// The version of the Redis protocol on a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Version {
    /// RESP2, with which every connection begins.
    #[default]
    Two,
    /// RESP3, after `HELLO 3`: it has maps, text and a nil of its own.
    Three,
}

/// The response to a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// A status, such as `OK`.
    Simple(Cow<'static, str>),
    /// An error. By convention its first word, in capitals, is the error code.
    Error(String),
    /// A number.
    Integer(i64),
    /// A bulk string of any bytes.
    Bulk(Vec<u8>),
    /// A text for people. In RESP2 a bulk string.
    Text(String),
    /// A missing value, as `GET` returns for an absent key.
    Nil,
    /// Nil in place of an array.
    NoArray,
    /// An array of responses.
    Array(Vec<Self>),
    /// A map. In RESP2 an array of keys and values.
    Map(Vec<(Self, Self)>),
    /// An array of arrays of two. In RESP2 one flat array.
    Pairs(Vec<(Self, Self)>),
    /// A set. In RESP2 an array.
    Set(Vec<Self>),
    /// A floating-point number. In RESP2 a bulk string.
    Double(String),
    /// An integer of any length. In RESP2 a bulk string.
    BigNumber(String),
    /// The name of something that Redis may have and this node lacks, and the error for it.
    Unknown(Box<(String, String)>),
}

impl Response {
    /// The response `OK`.
    pub const OK: Self = Self::simple("OK");

    /// A status with this text.
    #[must_use]
    pub const fn simple(text: &'static str) -> Self {
        Self::Simple(Cow::Borrowed(text))
    }

    /// An error with the general code `ERR`.
    #[must_use]
    pub fn error(text: impl Into<String>) -> Self {
        Self::Error(format!("ERR {}", text.into()))
    }

    /// The error for a command or library called `name` that this node lacks.
    pub(crate) fn unknown(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self::Unknown(Box::new((name.into(), format!("ERR {}", text.into()))))
    }

    pub(crate) fn double(number: f64) -> Self {
        Self::Double(printed(number, 17))
    }

    /// The error code, if the response is an error.
    pub(crate) fn code(&self) -> Option<&str> {
        if let Self::Error(text) = self { text.split(' ').next() } else { None }
    }

    /// A bulk string of text.
    #[must_use]
    pub fn bulk(text: impl AsRef<[u8]>) -> Self {
        Self::Bulk(text.as_ref().to_vec())
    }

    /// The bytes that the response takes in memory.
    pub(crate) fn size(&self) -> usize {
        let owned = match self {
            Self::Simple(text) => text.len(),
            Self::Error(text) | Self::Text(text) | Self::Double(text) | Self::BigNumber(text) => {
                text.len()
            }
            Self::Unknown(it) => it.0.len() + it.1.len(),
            Self::Bulk(bytes) => bytes.len(),
            Self::Array(items) | Self::Set(items) => items.iter().map(Self::size).sum(),
            Self::Map(pairs) | Self::Pairs(pairs) => {
                pairs.iter().map(|(name, value)| name.size() + value.size()).sum()
            }
            Self::Integer(_) | Self::Nil | Self::NoArray => 0,
        };
        size_of::<Self>() + owned
    }

    /// Appends the encoded response.
    pub fn encode(&self, version: Version, out: &mut Vec<u8>) {
        match self {
            Self::Simple(word) => line(b'+', word, out),
            // A line break would end the error and begin another response.
            Self::Error(text) => line(b'-', &text.replace(['\r', '\n'], " "), out),
            Self::Integer(number) => line(b':', &number.to_string(), out),
            Self::Bulk(bytes) => bulk(BULK, bytes, out),
            Self::Text(text) => match version {
                Version::Two => bulk(BULK, text.as_bytes(), out),
                Version::Three => bulk(b'=', format!("txt:{text}").as_bytes(), out),
            },
            Self::Nil => out.extend_from_slice(match version {
                Version::Two => b"$-1\r\n",
                Version::Three => b"_\r\n",
            }),
            Self::NoArray => out.extend_from_slice(match version {
                Version::Two => b"*-1\r\n",
                Version::Three => b"_\r\n",
            }),
            Self::Unknown(it) => Self::Error(it.1.clone()).encode(version, out),
            Self::Double(text) | Self::BigNumber(text) if version == Version::Two => {
                bulk(BULK, text.as_bytes(), out)
            }
            Self::Double(text) => line(b',', text, out),
            Self::BigNumber(text) => line(b'(', text, out),
            Self::Pairs(pairs) if version == Version::Three => {
                begin_array(pairs.len(), out);
                for (first, second) in pairs {
                    begin_array(2, out);
                    first.encode(version, out);
                    second.encode(version, out);
                }
            }
            Self::Set(items) if version == Version::Three => {
                line(b'~', &items.len().to_string(), out);
                items.iter().for_each(|item| item.encode(version, out));
            }
            Self::Array(items) | Self::Set(items) => {
                begin_array(items.len(), out);
                items.iter().for_each(|item| item.encode(version, out));
            }
            Self::Map(pairs) | Self::Pairs(pairs) => {
                match version {
                    Version::Two => begin_array(2 * pairs.len(), out),
                    Version::Three => line(b'%', &pairs.len().to_string(), out),
                }
                for (name, value) in pairs {
                    name.encode(version, out);
                    value.encode(version, out);
                }
            }
        }
    }
}

/// The first byte of a bulk string.
const BULK: u8 = b'$';

/// What ends a line, and the bytes of a bulk string.
pub(super) const END: &[u8] = b"\r\n";

/// Appends the header of an array, which precedes its items.
pub(super) fn begin_array(items: usize, out: &mut Vec<u8>) {
    line(b'*', &items.to_string(), out);
}

/// Appends the header of a bulk string, which precedes its bytes.
pub(super) fn begin_bulk(length: usize, out: &mut Vec<u8>) {
    line(BULK, &length.to_string(), out);
}

fn line(kind: u8, text: &str, out: &mut Vec<u8>) {
    out.push(kind);
    out.extend_from_slice(text.as_bytes());
    out.extend_from_slice(END);
}

fn bulk(kind: u8, bytes: &[u8], out: &mut Vec<u8>) {
    line(kind, &bytes.len().to_string(), out);
    out.extend_from_slice(bytes);
    out.extend_from_slice(END);
}
