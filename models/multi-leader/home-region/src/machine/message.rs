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
//!   recovering <--Recovery--> others   the three rounds of a recovery
//!
//! Relay of a silent region's entries
//!   region --AskRelay--> others   "this region is silent, and I have this many of its entries"
//!   others --Relay-->    region   "I have applied more of them, here is my state"
//! ```

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Answered, Entry, Record};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::recovery::{Generations, RecoveryMessage};
use holdfast_contract::vocabulary::{ClientId, Epoch, Key, Map, ReplicaId, Reply, Request};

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
    /// A message of the sender's recovery, or an answer for the receiver's.
    Recovery(RecoveryMessage<Told>),
    /// The sender no longer hears from a region, and asks for that region's later entries.
    AskRelay {
        /// The region that is silent.
        silent: ReplicaId,
        /// How many of its entries the sender has applied.
        applied: u64,
    },
    /// The sender's state, in place of entries that the receiver lacks and the sender does not
    /// keep.
    Relay(Told),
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
    /// The generation of the snapshot, and the highest proposed one.
    pub generations: Generations,
}
