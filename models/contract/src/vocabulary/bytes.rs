//! The byte string type in which keys and values are stored.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The longest string that is stored inline, chosen so that `Bytes` takes three machine words.
const SHORT: usize = 22;

/// A byte string that is cloned without allocating. Short strings are inline, because a store
/// compares many keys for each write, and following a pointer could cost a cache miss each time.
#[derive(Clone)]
pub(super) enum Bytes {
    /// Up to [`SHORT`] bytes, padded with zeros.
    Short {
        padded: [u8; SHORT],
        length: u8,
    },
    Long(Arc<[u8]>),
}

impl Bytes {
    pub(super) fn as_slice(&self) -> &[u8] {
        match self {
            Self::Short { padded, length } => &padded[..usize::from(*length)],
            Self::Long(bytes) => bytes,
        }
    }
}

impl From<&[u8]> for Bytes {
    fn from(bytes: &[u8]) -> Self {
        let mut padded = [0; SHORT];
        match padded.get_mut(..bytes.len()) {
            Some(place) => {
                place.copy_from_slice(bytes);
                Self::Short { padded, length: bytes.len() as u8 }
            }
            None => Self::Long(bytes.into()),
        }
    }
}

impl PartialEq for Bytes {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Bytes {}

impl PartialOrd for Bytes {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Bytes {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            // A prefix is less: its padding is at most equal, and then its length decides.
            (Self::Short { padded, length }, Self::Short { padded: others, length: of_other }) => {
                (numbers(padded), length).cmp(&(numbers(others), of_other))
            }
            // The versions of a log share their values.
            (Self::Long(own), Self::Long(others)) if Arc::ptr_eq(own, others) => Ordering::Equal,
            (Self::Long(_), _) | (_, Self::Long(_)) => self.as_slice().cmp(other.as_slice()),
        }
    }
}

/// Two integers that sort like the bytes, but compare faster. They overlap by two bytes.
fn numbers(padded: &[u8; SHORT]) -> (u128, u64) {
    let first = padded.first_chunk().map_or(0, |bytes| u128::from_be_bytes(*bytes));
    let last = padded.last_chunk().map_or(0, |bytes| u64::from_be_bytes(*bytes));
    (first, last)
}

impl Hash for Bytes {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_slice().hash(state);
    }
}

/// Serializes a byte string, because serde would encode a sequence one number at a time.
impl Serialize for Bytes {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(self.as_slice())
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        // Not borrowed, so that they can be read from a stream.
        from.deserialize_byte_buf(Reader)
    }
}

struct Reader;

impl<'de> Visitor<'de> for Reader {
    type Value = Bytes;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("bytes")
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<Bytes, E> {
        Ok(bytes.into())
    }

    /// For formats that have no byte strings.
    fn visit_seq<A: SeqAccess<'de>>(self, mut numbers: A) -> Result<Bytes, A::Error> {
        let mut bytes = Vec::new();
        while let Some(byte) = numbers.next_element()? {
            bytes.push(byte);
        }
        Ok(bytes.as_slice().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_compare_as_slices_whatever_their_length() {
        let long = [7; SHORT + 1];
        let texts: [&[u8]; 9] =
            [b"", b"\0", b"\0\0", b"a", b"a\0", b"a\0b", b"ab", &long[1..], &long];
        for one in texts {
            for other in texts {
                let (own, others) = (Bytes::from(one), Bytes::from(other));
                assert_eq!(own.cmp(&others), one.cmp(other), "{one:?} and {other:?}");
            }
        }
    }
}
