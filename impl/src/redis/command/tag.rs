//! Distinguishes collections, which are hashes and sorted sets, from strings.
//!
//! The store has only byte strings, and a client's string may have any bytes. So no fixed prefix
//! can identify a collection. Its value begins with a *tag* instead: a fixed mark, its type, and a
//! digest of its key and of the cluster's *salt*. The salt is drawn with the first collection, so
//! no older string has a valid tag, and nodes refuse to write a new string that has one.
//!
//! The mark only saves work. A value without it is a string, so plain commands need not read the
//! salt.

use holdfast_models::vocabulary::{Key, Reserved, Value};
use ring::digest::{Context, SHA256};

use crate::digest::digest;
use crate::time;

const MARK: &[u8] = b"\xFFholdfast:";

/// The length of a tag, with 16 bytes of the digest.
pub(super) const LENGTH: usize = MARK.len() + 1 + 16;

/// The register that a transaction deletes if it makes a collection of `key`.
pub(super) fn type_register(key: &Key) -> Key {
    Reserved::Type(digest(b"holdfast type", key.as_bytes())).key()
}

/// The type of a collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(super) enum Type {
    Hash = b'h',
    SortedSet = b'z',
}

impl Type {
    /// The type of a value, unless it is a string.
    pub(super) fn of(key: &Key, value: &Value, salt: Option<&Value>) -> Option<Self> {
        let letter = *value.as_bytes().strip_prefix(MARK)?.first()?;
        let named = [Self::Hash, Self::SortedSet].into_iter().find(|it| *it as u8 == letter)?;
        value.as_bytes().starts_with(&named.tag(key, salt?)).then_some(named)
    }

    pub(super) fn tag(self, key: &Key, salt: &Value) -> Vec<u8> {
        let (mut tag, mut digest) = ([MARK, &[self as u8]].concat(), Context::new(&SHA256));
        [&tag, salt.as_bytes(), key.as_bytes()].into_iter().for_each(|part| digest.update(part));
        tag.extend(digest.finish().as_ref());
        tag.truncate(LENGTH);
        tag
    }

    /// The type's name in the response to `TYPE`.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Hash => "hash",
            Self::SortedSet => "zset",
        }
    }
}

/// Whether a value may be a collection.
pub(super) fn is_marked(value: &[u8]) -> bool {
    value.starts_with(MARK)
}

/// A new salt. It need not be secret, only unknown to those who wrote the existing strings.
pub(super) fn new_salt() -> Value {
    Value::from(time::of_day().as_nanos().to_le_bytes().as_slice())
}
