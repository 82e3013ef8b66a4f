//! The envelope, which says what the bytes from a peer are, and its encoding.
//!
//! Everything but a plain message begins with a mark, which is the number of a variant that no
//! protocol's `Message` has.

use holdfast_models::vocabulary::Key;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The marks are the varints 2³² − 1, 2³² − 2 and 2³² − 3.
const NOTE: [u8; 5] = [0xFF, 0xFF, 0xFF, 0xFF, 0x0F];
const COMPARISON: [u8; 5] = [0xFE, 0xFF, 0xFF, 0xFF, 0x0F];
const OFFER: [u8; 5] = [0xFD, 0xFF, 0xFF, 0xFF, 0x0F];

/// The prefix that identifies the type of a payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Envelope {
    /// A message of the protocol. This envelope has no bytes.
    Plain,
    Piece(Place, Cargo),
    /// Acknowledges a piece, and asks for the one at this place.
    Wanted(Place, Need),
    /// Asks the receiver of a comparison to repeat its answer.
    Poll(Place),
    Offer(Offer),
}

/// Identifies one piece of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Place {
    /// A random number, so that no other boot of the sender has it.
    pub(super) transfer: u64,
    /// The piece's index, counted from 0.
    pub(super) index: u64,
}

impl Place {
    pub(super) const fn next(self) -> Self {
        Self { index: self.index + 1, ..self }
    }
}

/// A kind of data that travels in pieces.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Snapshot,
    Comparison,
}

/// What a piece carries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Cargo {
    Snapshot(Holds),
    /// The next ranges of a comparison. The payload is what the receiver needs of the previous
    /// ones.
    Ranges(Vec<KeyRange>),
    /// The message of a comparison without its store.
    Rest,
}

/// What a receiver needs in the next piece.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    Snapshot,
    /// The contents of the ranges with these indices.
    Ranges(Vec<u32>),
    /// A patch for each of these ranges.
    Patches(Vec<(u32, Signature)>),
}

impl Format {
    /// Whether a sender without an answer polls, and repeats its piece on request. Otherwise the
    /// repeated piece serves as the poll. Only one side reacts to duplicates, because each would
    /// otherwise cause the next.
    pub(super) const fn has_polls(self) -> bool {
        matches!(self, Self::Comparison)
    }

    /// The answer that asks for nothing in particular.
    pub(super) const fn acknowledgement(self) -> Need {
        match self {
            Self::Snapshot => Need::Snapshot,
            Self::Comparison => Need::Ranges(Vec::new()),
        }
    }
}

impl Cargo {
    pub(super) const fn format(&self) -> Format {
        match self {
            Self::Snapshot(_) => Format::Snapshot,
            Self::Ranges(_) | Self::Rest => Format::Comparison,
        }
    }

    pub(super) const fn is_last(&self) -> bool {
        matches!(self, Self::Snapshot(Holds::Rest) | Self::Rest)
    }
}

/// The content of a snapshot's piece. The variants are sent in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Holds {
    Registers,
    Entries,
    /// The message without its registers and entries. It is the last piece.
    Rest,
}

/// A range of keys, which begins where the previous range ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyRange {
    /// Its last key. The last range has none, and reaches to the end.
    pub(super) last: Option<Key>,
    /// The first bytes of the SHA-256 of its encoded keys and values.
    pub(super) digest: [u8; 16],
}

/// The hashes of the consecutive blocks, of `block` bytes each, that a receiver already has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Signature {
    /// The point at which the polynomials are evaluated. It is random, so that a collision does not
    /// recur.
    pub(super) base: u64,
    pub(super) block: usize,
    pub(super) hashes: Vec<[u8; 6]>,
}

/// The messages of an offer. `Offered` and `Patched` have the digest of a whole message, and are
/// followed by the message without its page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Offer {
    Offered([u8; 16]),
    Wanted,
    PatchWanted(Signature),
    Patched { digest: [u8; 16], patch: Vec<u8> },
}

/// The messages between the sender and the receiver of a snapshot. The note for a piece is followed
/// by that piece's bytes.
#[derive(Serialize, Deserialize)]
enum Note {
    Piece { place: Place, holds: Holds },
    Wanted(Place),
}

/// The messages of a comparison. `Page` and `Rest` are followed by their bytes.
#[derive(Serialize, Deserialize)]
enum Comparison {
    Page { place: Place, ranges: Vec<KeyRange> },
    Rest(Place),
    Poll(Place),
    Wanted { place: Place, differing: Vec<u32> },
    PatchesWanted { place: Place, differing: Vec<(u32, Signature)> },
}

impl Envelope {
    pub(crate) fn wrap(self, payload: &[u8]) -> Vec<u8> {
        let note = |it: Note| encode(&(NOTE, it));
        let comparison = |it: Comparison| encode(&(COMPARISON, it));
        let mut bytes = match self {
            Self::Plain => Vec::new(),
            Self::Piece(place, Cargo::Snapshot(holds)) => note(Note::Piece { place, holds }),
            Self::Piece(place, Cargo::Ranges(ranges)) => {
                comparison(Comparison::Page { place, ranges })
            }
            Self::Piece(place, Cargo::Rest) => comparison(Comparison::Rest(place)),
            Self::Wanted(place, Need::Snapshot) => note(Note::Wanted(place)),
            Self::Wanted(place, Need::Ranges(differing)) => {
                comparison(Comparison::Wanted { place, differing })
            }
            Self::Wanted(place, Need::Patches(differing)) => {
                comparison(Comparison::PatchesWanted { place, differing })
            }
            Self::Poll(place) => comparison(Comparison::Poll(place)),
            Self::Offer(offer) => encode(&(OFFER, offer)),
        };
        bytes.extend_from_slice(payload);
        bytes
    }

    /// Splits bytes into their envelope and its payload. `M` is the protocol's type of messages.
    pub(crate) fn open<M: DeserializeOwned>(bytes: &[u8]) -> Result<(Self, &[u8]), Malformed> {
        let Some((mark @ (&NOTE | &COMPARISON | &OFFER), mut rest)) = bytes.split_first_chunk()
        else {
            return Ok((Self::Plain, bytes));
        };
        // If the messages of a user's protocol are not an enum, they can begin with any bytes.
        if decode::<M>(bytes).is_ok() {
            return Ok((Self::Plain, bytes));
        }
        let envelope = if *mark == NOTE {
            match take(&mut rest)? {
                Note::Piece { place, holds } => Self::Piece(place, Cargo::Snapshot(holds)),
                Note::Wanted(place) => Self::Wanted(place, Need::Snapshot),
            }
        } else if *mark == COMPARISON {
            match take(&mut rest)? {
                Comparison::Page { place, ranges } => Self::Piece(place, Cargo::Ranges(ranges)),
                Comparison::Rest(place) => Self::Piece(place, Cargo::Rest),
                Comparison::Poll(place) => Self::Poll(place),
                Comparison::Wanted { place, differing } => {
                    Self::Wanted(place, Need::Ranges(differing))
                }
                Comparison::PatchesWanted { place, differing } => {
                    Self::Wanted(place, Need::Patches(differing))
                }
            }
        } else {
            Self::Offer(take(&mut rest)?)
        };
        Ok((envelope, rest))
    }
}

/// Bytes that no correct peer sends.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Malformed;

pub(in crate::driver) fn encode(item: &impl Serialize) -> Vec<u8> {
    postcard::to_stdvec(item).expect("it is plain data")
}

pub(super) fn append(bytes: &mut Vec<u8>, item: &impl Serialize) {
    *bytes = postcard::to_extend(item, std::mem::take(bytes)).expect("it is plain data");
}

pub(super) fn decode<T: DeserializeOwned>(mut bytes: &[u8]) -> Result<T, Malformed> {
    take(&mut bytes)
}

/// Decodes items up to the end of `bytes`.
pub(super) fn items<'a, T: Deserialize<'a>>(mut bytes: &'a [u8]) -> Result<Vec<T>, Malformed> {
    std::iter::from_fn(|| (!bytes.is_empty()).then(|| take(&mut bytes))).collect()
}

/// Decodes an item, and advances `bytes` past it.
pub(super) fn take<'a, T: Deserialize<'a>>(bytes: &mut &'a [u8]) -> Result<T, Malformed> {
    let (item, rest) = postcard::take_from_bytes(bytes).map_err(|_| Malformed)?;
    *bytes = rest;
    Ok(item)
}

#[cfg(test)]
mod tests {
    use holdfast_models::single_leader::Message;

    use super::*;

    #[test]
    fn envelopes_keep_their_bytes() {
        let place = Place { transfer: 7, index: 9 };
        let patches = Need::Patches(vec![(3, Signature::of(&[], 5))]);
        let cases: [(_, u8, &[u8]); 9] = [
            (Envelope::Piece(place, Cargo::Snapshot(Holds::Rest)), 0xFF, &[0, 7, 9, 2]),
            (Envelope::Wanted(place, Need::Snapshot), 0xFF, &[1, 7, 9]),
            (Envelope::Piece(place, Cargo::Ranges(Vec::new())), 0xFE, &[0, 7, 9, 0]),
            (Envelope::Piece(place, Cargo::Rest), 0xFE, &[1, 7, 9]),
            (Envelope::Poll(place), 0xFE, &[2, 7, 9]),
            (Envelope::Wanted(place, Need::Ranges(vec![3])), 0xFE, &[3, 7, 9, 1, 3]),
            (Envelope::Wanted(place, patches), 0xFE, &[4, 7, 9, 1, 3, 5, 128, 1, 0]),
            (Envelope::Offer(Offer::Offered([0; 16])), 0xFD, &[0; 17]),
            (Envelope::Offer(Offer::Wanted), 0xFD, &[1]),
        ];
        for (envelope, mark, head) in cases {
            let bytes = [&[mark, 0xFF, 0xFF, 0xFF, 0x0F], head, b"payload"].concat();
            assert_eq!(envelope.clone().wrap(b"payload"), bytes);
            assert_eq!(Envelope::open::<Message>(&bytes), Ok((envelope, &b"payload"[..])));
        }
    }

    #[test]
    fn a_message_that_is_no_enum_may_begin_like_a_mark() {
        let bytes = encode(&(u32::MAX - 2, true));
        assert_eq!(Envelope::open::<(u32, bool)>(&bytes), Ok((Envelope::Plain, &bytes[..])));
    }
}
