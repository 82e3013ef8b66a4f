//! The envelope, which says what the bytes from a peer are, and its encoding.

use holdfast_models::leaderless::Register;
use holdfast_models::vocabulary::Key;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::hosted::Span;

/// The prefix that identifies the type of a payload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Envelope {
    /// A message of the protocol.
    Plain,
    /// A piece of a snapshot or of a comparison.
    Piece(PieceId, Cargo),
    /// Acknowledges a piece, and asks for the one at this place.
    Wanted(PieceId, Need),
    /// Asks the receiver of a comparison to repeat its answer.
    Poll(PieceId),
    Offer(Offer),
    /// A step of the listing with this id.
    Listing(u64, Paging),
}

/// The messages with which a node lists the keys of its cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Paging {
    Wanted(Span),
    Page(Page),
    Entries(u64),
}

/// The first keys of a span, with their versions and tombstones. Every value is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Page {
    pub(crate) registers: Vec<(Key, Register)>,
    /// Its last key, if the sender has further ones.
    pub(crate) last: Option<Key>,
}

/// Identifies one piece of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PieceId {
    /// A random number, so that no other boot of the sender has it.
    pub(super) transfer: u64,
    /// The piece's index, counted from 0.
    pub(super) index: u64,
}

impl PieceId {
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Cargo {
    Snapshot(Holds),
    /// The next ranges of a comparison. The payload is what the receiver needs of the previous
    /// ones.
    Ranges(Vec<KeyRange>),
    /// The message of a comparison without its store.
    Rest,
}

/// What a receiver needs in the next piece.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

impl Envelope {
    pub(crate) fn wrap(self, payload: &[u8]) -> Vec<u8> {
        [&encode(&self), payload].concat()
    }

    /// A message of the protocol in its envelope.
    pub(crate) fn plain(message: &impl Serialize) -> Vec<u8> {
        encode(&(Self::Plain, message))
    }

    /// Splits bytes into their envelope and its payload.
    pub(crate) fn open(mut bytes: &[u8]) -> Result<(Self, &[u8]), Malformed> {
        Ok((take(&mut bytes)?, bytes))
    }
}

/// Bytes that no correct peer sends.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Malformed;

pub(super) fn encode(item: &impl Serialize) -> Vec<u8> {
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
    use super::*;

    #[test]
    fn envelopes_keep_their_bytes() {
        let piece_id = PieceId { transfer: 7, index: 9 };
        let patches = Need::Patches(vec![(3, Signature::of(&[], 5))]);
        let cases: [(_, &[u8]); 10] = [
            (Envelope::Plain, &[0]),
            (Envelope::Piece(piece_id, Cargo::Snapshot(Holds::Rest)), &[1, 7, 9, 0, 2]),
            (Envelope::Piece(piece_id, Cargo::Ranges(Vec::new())), &[1, 7, 9, 1, 0]),
            (Envelope::Piece(piece_id, Cargo::Rest), &[1, 7, 9, 2]),
            (Envelope::Wanted(piece_id, Need::Snapshot), &[2, 7, 9, 0]),
            (Envelope::Wanted(piece_id, Need::Ranges(vec![3])), &[2, 7, 9, 1, 1, 3]),
            (Envelope::Wanted(piece_id, patches), &[2, 7, 9, 2, 1, 3, 5, 128, 1, 0]),
            (Envelope::Poll(piece_id), &[3, 7, 9]),
            (Envelope::Offer(Offer::Wanted), &[4, 1]),
            (Envelope::Offer(Offer::PatchWanted(Signature::of(&[], 5))), &[4, 2, 5, 128, 1, 0]),
        ];
        for (envelope, head) in cases {
            let bytes = [head, b"payload"].concat();
            assert_eq!(envelope.clone().wrap(b"payload"), bytes);
            assert_eq!(Envelope::open(&bytes), Ok((envelope, &b"payload"[..])));
        }
    }
}
