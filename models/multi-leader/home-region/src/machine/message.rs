//! Messages between regions.
//!
//! ```text
//! region --Entries--> others   after a decision, and what another region lacks
//! region --Have-->    others   on a timer: so many of yours are here, and I have made so many
//! region --Forward--> home     a client has asked here for what only its home may do
//! home   --Answer-->  region   tell your client this
//!
//! one    --Recover-->   others   my disk may have forgotten entries: what do you have? Then: take this
//! others --Recovered--> one      this; then: I have taken it
//!
//! region --Recovered 0--> others   this region is silent, and I have so many of its entries
//! others --Recover 0-->   region   I have more: take this
//! ```

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Answered, Entry, Record};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{ClientId, Epoch, Key, Map, ReplicaId, Reply, Request};

/// The nonce of no recovery. With it, [`Message::Recovered`] asks for a relay, and [`Message::Recover`] is one. Earlier
/// releases ignore the first, and merge the second.
pub const RELAY: u64 = 0;

/// A message between regions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Entries of the sender's log, in order.
    Entries(Vec<Entry>),
    /// The sender's progress.
    Have {
        /// How many of the receiver's entries it has applied.
        applied: u64,
        /// How many entries it has made.
        made: u64,
        /// Closed timestamp: its next entries are later than this.
        time: u64,
    },
    /// A client's request, forwarded to the home of its key.
    Forward {
        /// The client.
        client: ClientId,
        /// Its request.
        request: Request,
        /// The region that the client has asked.
        by: ReplicaId,
        /// The epoch in which the receiver is the home, as far as the sender knows.
        epoch: Epoch,
    },
    /// The reply to a client of the receiver.
    Answer {
        /// The client.
        client: ClientId,
        /// The reply.
        reply: Reply,
    },
    /// A region in doubt asks for the receiver's state, or shares its own once it has those of all.
    Recover {
        /// The nonce of its recovery.
        nonce: u64,
        /// Its state, if it shares it.
        told: Option<Told>,
    },
    /// The answer.
    Recovered {
        /// The nonce of the recovery.
        nonce: u64,
        /// The sender's state, if it was asked for it.
        told: Option<Told>,
    },
}

/// State of a region, as it is sent to others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// The logical time.
    pub time: u64,
    /// How many entries of each region are included.
    pub applied: BTreeMap<ReplicaId, u64>,
    /// Closed timestamps of the other regions.
    pub closed: BTreeMap<ReplicaId, u64>,
    /// The record of each key.
    pub records: Map<Key, Record>,
    /// The last update of each client.
    pub answered: Map<ClientId, Answered>,
}
