//! The messages that regions send to each other.
//!
//! ```text
//! Normal operation
//!   region --Entries--> others   new log entries, or entries that the receiver is missing
//!   region --Have-->    others   periodically: "I have this many of your entries, and of mine"
//!   region --Forward--> home     a client's request that only the key's home may handle
//!   home   --Answer-->  region   the reply, for the region to pass on to its client
//!
//! Recovery after a disk has lost data
//!   recovering --Recover-->   others       round 1: "send me your state"; later: the merged state
//!   others     --Recovered--> recovering   round 1: the state; later: an acknowledgement
//!
//! Relay of a silent region's entries, which reuses the recovery messages with the nonce 0
//!   region --Recovered 0--> others   "this region is silent, and I have this many of its entries"
//!   others --Recover 0-->   region   "I have applied more of them, here is my state"
//! ```

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Answered, Entry, Record};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{ClientId, Epoch, Key, Map, ReplicaId, Reply, Request};

/// A reserved nonce that no recovery uses. It identifies the messages of a relay, in which regions
/// pass on the log entries of an unresponsive region. [`Message::Recovered`] with this nonce asks
/// for a relay, and [`Message::Recover`] with this nonce carries the relayed state.
///
/// Reusing these messages keeps earlier releases compatible: they ignore the request, and merge the
/// relayed state.
pub const RELAY: u64 = 0;

/// A message between regions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Consecutive entries of the sender's own log.
    Entries(Vec<Entry>),
    /// A periodic progress report. It has the number of the receiver's log entries that the sender
    /// has applied, the length of the sender's own log (`made`), and the sender's clock.
    Have {
        /// How many entries of the receiver's log the sender has applied.
        applied: u64,
        /// How many entries the sender has created in its own log.
        made: u64,
        /// The sender's clock. It serves as a closed timestamp: all future entries of the sender
        /// will have later times.
        time: u64,
    },
    /// A client's request, forwarded to its key's home.
    Forward {
        /// The client that sent the request.
        client: ClientId,
        /// The client's request.
        request: Request,
        /// The region to which the client sent the request, and through which the reply must go.
        by: ReplicaId,
        /// The key's epoch (a number that grows whenever the key moves), as the sender knows it.
        /// The sender believes that the receiver is the key's home region in this epoch.
        epoch: Epoch,
    },
    /// The reply to a forwarded request, which the receiver passes on to its client.
    Answer {
        /// The client that sent the request.
        client: ClientId,
        /// The reply to pass on to the client.
        reply: Reply,
    },
    /// Sent by a recovering region: in round 1 to ask for the receiver's state, and in later rounds
    /// to share the merged state.
    Recover {
        /// The nonce that identifies this round of a recovery, or `RELAY` if the message passes on
        /// the entries of an unresponsive region.
        nonce: u64,
        /// The sender's state, or `None` if the sender is asking for the receiver's state (round
        /// 1).
        told: Option<Told>,
    },
    /// The answer to `Recover`: the sender's state in round 1, and an acknowledgement in later
    /// rounds.
    Recovered {
        /// The nonce of the `Recover` message that this message answers, or `RELAY` if the message
        /// asks for the log entries of an unresponsive region.
        nonce: u64,
        /// The sender's state. An acknowledgement of the merged state (rounds 2 and 3) has `None`,
        /// unless the recovering region still lacks entries of its own log. In a request to relay
        /// an unresponsive region's entries, it holds only the number of those entries that the
        /// sender has applied.
        told: Option<Told>,
    },
}

/// A snapshot of a region's state, which another region can merge into its own.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// The sender's Lamport clock.
    pub time: u64,
    /// For each region, how many entries of its log the snapshot includes.
    pub applied: BTreeMap<ReplicaId, u64>,
    /// For each other region, the time up to which the snapshot includes all of that region's
    /// entries.
    pub closed: BTreeMap<ReplicaId, u64>,
    /// The home region, the epoch and the versions of each key.
    pub records: Map<Key, Record>,
    /// The client table: each client's last update request and its outcome.
    pub answered: Map<ClientId, Answered>,
}
