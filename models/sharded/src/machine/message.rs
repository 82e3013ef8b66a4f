//! Messages between shards, and from a coordinator to itself.
//!
//! ```text
//! coordinator --Prepare-->  shard         lock these keys, and propose a commit time
//! shard       --Prepared--> coordinator   I will apply it at this time or later
//! shard       --Refused-->  coordinator   another transaction holds a lock, or another coordinator asks for this one
//! coordinator --Decided-->  shard         apply it at this time; or forget it
//! coordinator --Read-->     shard         what do these keys hold at this time?
//! shard       --Found-->    coordinator   this, at that time or at a later one
//! ```

use serde::{Deserialize, Serialize};

use crate::{Found, Part, Read, Stamp};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, Outcome};

/// A message between shards.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Coordinator: prepare your part of this transaction.
    Prepare(Author, Part),
    /// Shard: I am prepared.
    Prepared {
        /// The transaction.
        author: Author,
        /// The proposed commit time.
        stamp: Stamp,
        /// The values that it reads here.
        found: Found,
    },
    /// Shard: another transaction holds a lock, or another coordinator has asked for this one. With the reply to the client.
    Refused(Author, Outcome),
    /// Coordinator: the transaction commits at this time, or is aborted.
    Decided(Author, Option<Stamp>),
    /// Coordinator: read this.
    Read(Read),
    /// Shard: the values at a time.
    Found {
        /// The read-only transaction.
        author: Author,
        /// The time: that of the question, or of a later write that the read has to see.
        at: Stamp,
        /// The values.
        found: Found,
    },
}
