//! Defines frames. The body of a datagram between replicas is a sequence of frames.

use serde::{Deserialize, Serialize, Serializer};

use super::header::Boot;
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
    /// The answer to a greeting from a replica that has run before.
    HeardBefore {
        /// The highest boot number that the sender has seen from the receiver, or 0 if it has kept
        /// none.
        boot: u64,
        /// The last `Synced` number that the sender has seen from the receiver.
        synced: u64,
    },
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
        /// The number of the receiver's updates that the sender has applied, up to the first gap.
        /// It is 0 unless the sender is a convergent replica that is not recovering.
        applied: u64,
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
    /// The sender is starting, and asks for `HeardBefore` or `NeverHeard`.
    Greeting,
    /// The answer to a greeting from a replica that has sent no datagram with a boot number above
    /// 0.
    NeverHeard,
    /// The sender asks for `Known`. Every datagram has this frame until the receiver has answered.
    Inquiry,
    /// The sender has nothing else to send, but wants the receiver to learn of its boot.
    Hello,
}

/// The salt of a boot, little-endian.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Salt([u8; 8]);

impl Salt {
    pub(super) const fn of(boot: Boot) -> Self {
        Self(boot.salt.to_le_bytes())
    }
}

/// The maximum length of the content of a frame of the handshake.
pub(super) const HANDSHAKE_LENGTH: usize = 61;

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
    pub(super) fn write(&self, body: &mut Vec<u8>) {
        *body = postcard::to_extend(self, std::mem::take(body))
            .expect("a frame is plain data, and memory is all that writing it needs");
    }

    /// The first frame in `body`, and the rest.
    pub(super) fn read(body: &'a [u8]) -> Option<(Self, &'a [u8])> {
        postcard::take_from_bytes(body).ok()
    }
}
