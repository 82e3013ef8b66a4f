//! Defines the messages between shards. A coordinator is itself a shard, so it also sends these
//! messages to itself.
//!
//! ```text
//! coordinator --Prepare-->  shard         lock these keys, and propose a commit timestamp
//! shard       --Prepared--> coordinator   I can commit at this timestamp or a later one
//! shard       --Refused-->  coordinator   a key is locked, or another coordinator has the same request
//! coordinator --Decided-->  shard         commit at this timestamp, or abort
//! coordinator --Read-->     shard         send me the values of these keys at this timestamp
//! shard       --Found-->    coordinator   here are the values, at that timestamp or a later one
//! ```

use serde::{Deserialize, Serialize};

use crate::{Found, Part, Read, Stamp};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, Outcome};

/// A message between shards.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// The coordinator asks a shard to prepare its part of a transaction.
    Prepare(Author, Part),
    /// A shard has locked its keys, and votes to commit.
    Prepared {
        /// The client's request, which identifies the transaction.
        author: Author,
        /// The commit timestamp that the shard proposes.
        stamp: Stamp,
        /// The values that the transaction reads on this shard.
        found: Found,
    },
    /// A shard votes to abort, because a key is locked or another coordinator has the same request.
    /// The outcome is the reply for the client.
    Refused(Author, Outcome),
    /// The coordinator's decision: commit at this timestamp, or abort if there is none.
    Decided(Author, Option<Stamp>),
    /// The coordinator asks a shard for the values of some keys in a snapshot.
    Read(Read),
    /// A shard answers `Read` with the values at a timestamp.
    Found {
        /// The id of the read-only transaction that this message answers.
        author: Author,
        /// The timestamp of the values: the requested one, or that of a later write that the read
        /// has to see.
        at: Stamp,
        /// The value of each requested key.
        found: Found,
    },
}
