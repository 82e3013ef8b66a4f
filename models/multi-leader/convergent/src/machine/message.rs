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
//!   recovering <--Recovery--> others      the three rounds of a recovery
//!   replica    --Relay-->     neighbour   the complete state, in place of updates that left no event
//!   node       --Inspect-->   others      "show me your state", to find out whether replicas differ
//!   others     --Inspected--> node        that state
//! ```

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::state::Answered;
use crate::{Cell, Event, Incarnation};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::recovery::{Generations, RecoveryMessage};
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
    /// A message of the sender's recovery, or an answer for the receiver's.
    Recovery(RecoveryMessage<Told>),
    /// The sender's complete state, because the receiver lacks updates of which the sender has no
    /// events.
    Relay(Told),
    /// A node asks for the receiver's state, to check that the two replicas hold the same data.
    Inspect,
    /// The answer to `Inspect`. The receiving node compares the state, and does not merge it.
    Inspected(Told),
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
    /// Those updates, and all that they causally depend on.
    pub seen: Context,
    /// The sender's logical clock.
    pub time: u64,
    /// The data stored at each key.
    pub cells: Map<Key, Cell>,
    /// The tombstones of set elements. Each maps the id of the update that added an element to the
    /// id of the update that removed it.
    pub removed: Map<Dot, Dot>,
    /// The client table: each client's last update request and its outcome.
    pub answered: Map<ClientId, Answered>,
    /// The recoveries of all replicas.
    pub incarnations: BTreeSet<Incarnation>,
    /// The generation of the snapshot, and the highest proposed one.
    pub generations: Generations,
}
