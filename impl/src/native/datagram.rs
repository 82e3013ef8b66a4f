//! Datagrams between clients and replicas.
//!
//! ```text
//! client                          replica
//!   | Open { nonce }                 |   requests a client id
//!   |------------------------------->|
//!   |     Opened { numbers, ... }     |   the id, and a range of request numbers
//!   |<-------------------------------|
//!   | Ask { client, request }        |   sent to any replica, and repeated until answered
//!   |------------------------------->|
//!   |     Answer { from, reply }     |
//!   |<-------------------------------|
//! ```
//!
//! The client protocol needs no anti-replay window. A replica recognises a repeated request by its
//! number, and a client ignores a second answer.

use holdfast_models::vocabulary::{
    Author, ClientId, Operation, Outcome, ReplicaId, Reply, Request, RequestId, Value,
};
use postcard::ser_flavors::Size;
use serde::{Deserialize, Serialize};

use super::Numbers;
use crate::bounds::{MAX_KEY, MAX_VALUE};
use crate::hosted::Coordination;

/// The longest UDP datagram over IPv4. Longer messages than the network's MTU may be split: see
/// `parcels`.
pub(crate) const MAX_DATAGRAM: usize = 65_507;

/// The longest encoded outcome, in bytes.
pub const MAX_OUTCOME: usize = 2 * MAX_VALUE + (64 << 10);

/// The content of a datagram.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Body {
    /// Requests a client id. Answered by [`Self::Opened`].
    Open {
        /// A random number that the answer repeats.
        nonce: u64,
    },
    /// Issues a client id.
    Opened {
        /// Copied from the request.
        nonce: u64,
        /// The replica that issues the id.
        from: ReplicaId,
        /// The client id, and a range of request numbers.
        numbers: Numbers,
        /// Which replicas answer the client's requests.
        coordination: Coordination,
    },
    /// A request. Answered by [`Self::Answer`], [`Self::Busy`], [`Self::TooLong`], or not at all.
    Ask {
        /// The id of the sending client.
        client: ClientId,
        /// The operation, with its request number and session token. Its `terms` end before the
        /// field `forced`: a client forces a removal by a `read_quorum` of 1.
        #[serde(with = "super::request")]
        request: Request,
    },
    /// The answer to a request.
    Answer {
        /// The replica that answers.
        from: ReplicaId,
        /// The client that sent the request.
        client: ClientId,
        /// The outcome, with the number of the request that it answers.
        reply: Reply,
    },
    /// The replica has no room for the request. This copy had no effect.
    Busy {
        /// The replica that answers.
        from: ReplicaId,
        /// The client that sent the request.
        client: ClientId,
        /// The request's number.
        request: RequestId,
    },
    /// The replica has not issued this client id since its boot, and only the issuer coordinates
    /// for a client. This copy had no effect; an earlier one may have had.
    Stranger {
        /// The replica that answers.
        from: ReplicaId,
        /// The client that sent the request.
        client: ClientId,
        /// The request's number.
        request: RequestId,
    },
    /// The result of a read is too long for an answer. Nothing was changed.
    TooLong {
        /// The replica that answers.
        from: ReplicaId,
        /// The client that sent the request.
        client: ClientId,
        /// The request's number.
        request: RequestId,
    },
    /// A piece of a message that is too long for one datagram.
    Piece {
        /// The number of the sender's message.
        transfer: u64,
        /// The index of the piece, from 0.
        index: u32,
        /// The number of pieces.
        count: u32,
        /// The bytes of the piece.
        bytes: Vec<u8>,
    },
    /// Acknowledges pieces. Its sender understands pieces.
    Received {
        /// The number of the receiver's message.
        transfer: u64,
        /// The indices of the pieces.
        pieces: Vec<u32>,
    },
    /// An update that a node forwards. The receiver holds it back until its replica has accepted
    /// the update `after`, and otherwise treats it as [`Self::Ask`].
    AskAfter {
        /// The id of the sending client.
        client: ClientId,
        /// The update.
        request: Request,
        /// The previous update of the same Redis connection, which has no answer yet.
        after: Author,
    },
}

impl Body {
    /// An empty acknowledgement, which announces that its sender supports pieces.
    pub(crate) const UNDERSTOOD: Self = Self::Received { transfer: 0, pieces: Vec::new() };

    /// The request that this message asks or answers. No other message can be long.
    pub(super) const fn request(&self) -> Option<(ClientId, RequestId)> {
        match self {
            Self::Ask { client, request } | Self::AskAfter { client, request, .. } => {
                Some((*client, request.id))
            }
            Self::Answer { client, reply, .. } => Some((*client, reply.request)),
            Self::Open { .. }
            | Self::Opened { .. }
            | Self::Busy { .. }
            | Self::Stranger { .. }
            | Self::TooLong { .. }
            | Self::Piece { .. }
            | Self::Received { .. } => None,
        }
    }
}

/// The overhead of an encoded register, in bytes at most.
const LENGTHS: usize = 8;

/// What a transaction may name beside the longest value. A command on one key names that key three
/// times: to write it, to write its TTL, and as a condition.
pub(crate) const NAMED_BESIDE: usize = 4 * MAX_KEY;

/// Whether keys and values of the operation are within the limits.
#[must_use]
pub fn fits(operation: &Operation) -> bool {
    fits_within(operation, MAX_VALUE)
}

/// Like [`fits`], but limits values to `longest` bytes.
#[must_use]
pub(crate) fn fits_within(operation: &Operation, longest: usize) -> bool {
    let length = |value: &Value| value.as_bytes().len();
    let (value, expected) = match operation {
        Operation::Edit { edit, .. } => (edit.element().map_or(0, length), 0),
        Operation::Write { value, .. } => (length(value), 0),
        Operation::CompareAndSet { value, expected, .. } => {
            (length(value), expected.as_ref().map_or(0, length))
        }
        Operation::Transact { writes, .. } => {
            let written = writes.iter().filter_map(|(_, value)| value.as_ref()).map(length);
            let keys = operation.keys().map(|key| key.as_bytes().len() + LENGTHS);
            let all = keys.chain(written.clone()).sum::<usize>();
            (written.max().unwrap_or(0).max(all.saturating_sub(NAMED_BESIDE)), 0)
        }
        Operation::Read { .. }
        | Operation::Delete { .. }
        | Operation::Add { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Take { .. }
        | Operation::Clear
        // Clients do not send these.
        | Operation::Certify(_) => (0, 0),
        Operation::Custom(request) => (length(request), 0),
        Operation::Timed(timed) if timed.key.as_bytes().len() > MAX_KEY => return false,
        Operation::Timed(timed) => (timed.value.as_ref().map_or(0, length), 0),
    };
    let mut keys = operation.keys().map(|key| {
        // The internal key that stores a deadline is longer than the client's key, and only the
        // client's key counts.
        key.timed().map_or(key.as_bytes().len(), |key| key.as_bytes().len())
    });
    keys.all(|key| key <= MAX_KEY) && value <= longest && expected <= longest
}

/// Whether an outcome is within the limit.
#[must_use]
pub(crate) fn fits_answer(outcome: &Outcome) -> bool {
    let length = postcard::serialize_with_flavor(outcome, Size::default());
    length.is_ok_and(|length| length <= MAX_OUTCOME)
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Key, RequestOptions, Token};

    use super::super::ClientKey;
    use super::*;

    fn ask(operation: Operation) -> Body {
        let request = Request {
            id: RequestId(u64::MAX),
            token: Token::default(),
            operation,
            terms: RequestOptions::default(),
        };
        Body::Ask { client: ClientId(u64::MAX), request }
    }

    fn key() -> ClientKey {
        ClientKey::derive("test", Some(b"secret"))
    }

    #[test]
    fn the_longest_request_survives_encoding() {
        let value = Value::from(&[b'v'; MAX_VALUE][..]);
        let operation = Operation::CompareAndSet {
            key: Key::from(&[b'k'; MAX_KEY][..]),
            expected: Some(value.clone()),
            value,
        };
        assert!(fits(&operation));
        let body = ask(operation);
        let datagram = key().seal(&body);
        assert_eq!(key().open(&datagram), Ok(body));
    }

    #[test]
    fn a_request_one_byte_above_the_limit_does_not_fit() {
        let key = Key::from(&[b'k'; MAX_KEY + 1][..]);
        assert!(!fits(&Operation::Read { key }));
        let (key, value) = (Key::from("k"), Value::from(&[b'v'; MAX_VALUE + 1][..]));
        assert!(!fits(&Operation::Write { key, value }));
    }

    #[test]
    fn the_length_of_a_transaction_includes_all_its_keys_and_values() {
        let writing = |keys: u32| {
            let named = |key: u32| Key::from(&key.to_be_bytes()[..]);
            let writes = (0..keys).map(|key| (named(key), Some(Value::from("0123456789"))));
            Operation::Transact {
                reads: vec![named(keys)],
                writes: writes.collect(),
                unchanged: Vec::new(),
            }
        };
        let longest = (0..1 << 17).rev().step_by(1_024).find(|keys| fits(&writing(*keys)));
        let longest = longest.expect("some fit");
        assert!(!fits(&writing(longest + 1_024)));
        let body = ask(writing(longest));
        let datagram = key().seal(&body);
        assert_eq!(key().open(&datagram), Ok(body));
    }
}
