//! The messages that replicas send to each other.
//!
//! ```text
//! Operation-based replication (`propagation events`)
//!   replica --Events--> neighbour   a new update, or updates that the neighbour is missing
//!   replica --Have-->   neighbour   periodically: "I have applied these updates, send me the rest"
//!
//! State-based replication (`propagation states`)
//!   replica --State-->  neighbour   the complete state, after each update and periodically
//!
//! Escrow
//!   replica --Want-->   neighbour   "I lack the rights to decrement this counter, give me some"
//!
//! Recovery after a disk has lost data
//!   recovering --Recover-->   others       round 1: "send me your state"; later: the merged state
//!   others     --Recovered--> recovering   round 1: the state; later: an acknowledgement
//! ```

use serde::{Deserialize, Serialize};

use super::state::Answered;
use crate::{Cell, Event};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, ClientId, Context, Dot, Key, Map};

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Updates that the receiver may not have yet.
    Events(Vec<Event>),
    /// The dots of the updates that the sender has applied, so that the receiver can send the
    /// missing ones.
    Have(Context),
    /// The sender's complete state.
    State(Told),
    /// A request for escrow quota, which allows the sender to decrement a counter.
    Want(Want),
    /// Sent by a recovering replica: in round 1 to ask for the receiver's state, and in later
    /// rounds to share the merged state.
    Recover {
        /// The nonce that identifies this round of a recovery.
        nonce: u64,
        /// `None` when the sender asks for the receiver's state (round 1), and the sender's merged
        /// state when it shares that state (rounds 2 and 3).
        told: Option<Told>,
    },
    /// The answer to `Recover`: the sender's state in round 1, and an acknowledgement in later
    /// rounds.
    Recovered {
        /// The nonce of the `Recover` message that this message answers.
        nonce: u64,
        /// The sender's state. An acknowledgement of the merged state (rounds 2 and 3) has `None`,
        /// unless the recovering replica still lacks updates that it once created.
        told: Option<Told>,
    },
}

/// A request for escrow quota, from a replica that had too little for a client's decrement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Want {
    /// The key of the counter.
    pub key: Key,
    /// How much more escrow quota the sender would have needed.
    pub lacking: u64,
    /// The total escrow quota that the receiver of this request has given to its sender, as far as
    /// the sender knows. If the receiver has already given more than that, it treats this request
    /// as a duplicate.
    pub given: u64,
    /// The client request that the sender refused because its escrow quota was too small.
    pub author: Author,
}

/// A snapshot of a replica's state, which another replica can merge into its own.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// The ids (dots) of the updates that the snapshot includes.
    pub delivered: Context,
    /// The sender's logical clock.
    pub time: u64,
    /// The data stored at each key.
    pub cells: Map<Key, Cell>,
    /// The tombstones of set elements. Each maps the id of the update that added an element to the
    /// id of the update that removed it.
    pub removed: Map<Dot, Dot>,
    /// The client table: each client's last update request and its outcome.
    pub answered: Map<ClientId, Answered>,
}
