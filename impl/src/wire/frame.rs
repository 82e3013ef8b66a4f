//! Defines frames. The body of a datagram between replicas is a sequence of frames.

use serde::{Deserialize, Serialize, Serializer};

use super::header::{Boot, VERSION};
use crate::lineage::Start;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Frame<'a> {
    /// A whole message.
    Message(#[serde(serialize_with = "as_bytes")] &'a [u8]),
    /// A piece of a long message.
    Piece {
        /// The number of the sender's long message, from 1.
        transfer: u64,
        /// The index of the piece, from 0.
        index: u32,
        /// The number of pieces. All but the last have the same length.
        count: u32,
        /// The bytes of the piece.
        #[serde(serialize_with = "as_bytes")]
        bytes: &'a [u8],
    },
    /// An acknowledgement of pieces.
    Received {
        /// The number of the receiver's long message.
        transfer: u64,
        /// The indices of the pieces.
        pieces: Vec<u32>,
    },
    /// The number of records that the sender's disk has synced. Later frames may depend on them.
    Synced(u64),
    /// Part of the answer to a greeting: the last `Synced` number that the sender has seen from the
    /// receiver.
    HeardSynced(u64),
    /// The boot of the receiver that the sender knows. Any other boot ignores the datagram's
    /// messages.
    For(Salt),
    /// The answer to an inquiry.
    Known {
        /// The boot that has asked.
        to: Salt,
        /// The number of a later boot of the inquirer, if the sender knows one.
        later: Option<u64>,
        /// The last boot of the receiver that has sent `Synced`, with the greatest such number.
        heard: Option<Start>,
    },
    /// A piece of a bundle: a long message that is a series of frames `Message`. Its fields are
    /// those of `Piece`.
    Bundled {
        /// The number of the sender's long message.
        transfer: u64,
        /// The index of the piece.
        index: u32,
        /// The number of pieces.
        count: u32,
        /// The bytes of the piece.
        #[serde(serialize_with = "as_bytes")]
        bytes: &'a [u8],
    },
    /// Part of the answer to an inquiry, before `Known`: the number of the receiver's updates that
    /// the sender has applied.
    Applied(u64),
}

/// The salt of a boot, little-endian.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Salt([u8; 8]);

impl Salt {
    pub(super) const fn of(boot: Boot) -> Self {
        Self(boot.salt.to_le_bytes())
    }
}

/// A reserved transfer number, with which a replica announces its wire version.
pub(super) const UNDERSTOOD: u64 = 0;

/// The reserved transfer number of a greeting. The answers show the peers' configuration, and what
/// they know of the sender's earlier boots.
pub(super) const GREETING: u64 = u64::MAX;

/// The reserved transfer number of the answer to a greeting from a replica that has run before. The
/// highest known boot number follows the version.
pub(super) const OUTLIVED: u64 = u64::MAX - 1;

/// A flag next to the version, in the answer to a greeting from a replica that was never heard
/// before. The version by itself would not identify such an answer, because other datagrams also
/// carry it.
pub(super) const NEVER_HEARD: u32 = u32::MAX;

/// A flag next to the version, in every datagram of a replica whose inquiry has not been answered
/// yet.
pub(super) const INQUIRING: u32 = u32::MAX - 1;

/// The maximum length of the content of `Known`, together with the frame `Applied` before it.
pub(super) const KNOWN_LENGTH: usize = 61;

/// The maximum length of a frame without its content, together with the frames that begin every
/// datagram.
pub(super) const FRAME_OVERHEAD: usize = 48;

/// The maximum number of pieces in one acknowledgement: each takes up to five bytes, and the
/// shortest datagrams have room for them.
pub(super) const RECEIVED_AT_MOST: usize = 24;

fn as_bytes<S: Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(bytes)
}

impl<'a> Frame<'a> {
    /// A frame of the handshake, which has a reserved `transfer` number.
    pub(super) fn handshake(transfer: u64, mark: Option<u32>) -> Self {
        Self::Received { transfer, pieces: [VERSION.into()].into_iter().chain(mark).collect() }
    }

    /// Whether the frame says that its sender has this node's wire version.
    pub(super) fn announces_version(&self) -> bool {
        matches!(self, Self::Received { transfer: UNDERSTOOD, pieces } if pieces.first() == Some(&VERSION.into()))
    }

    pub(super) fn write(&self, body: &mut Vec<u8>) {
        *body = postcard::to_extend(self, std::mem::take(body))
            .expect("a frame is plain data, and memory is all that writing it needs");
    }

    /// The first frame in `body`, and the rest.
    pub(super) fn read(body: &'a [u8]) -> Option<(Self, &'a [u8])> {
        postcard::take_from_bytes(body).ok()
    }
}
