//! Messages between replicas.
//!
//! ```text
//! events   any --Events--> neighbour   after an update, and what the neighbour lacks
//!          any --Have-->   neighbour   on a timer: I have these, tell me the others
//! states   any --State-->  neighbour   after an update, and on a timer
//!
//! escrow   any --Want-->   neighbour   I lack rights to take from a counter: give me some of yours
//!
//! doubt    one --Recover-->   others   my disk may have forgotten updates: what do you have? Then: take this
//!          any --Recovered--> one      this; then: I have taken it
//! ```

use serde::{Deserialize, Serialize};

use super::state::Answered;
use crate::{Cell, Event};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, ClientId, Context, Dot, Key, Map};

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// These updates, which the receiver may lack.
    Events(Vec<Event>),
    /// The updates that the sender has applied.
    Have(Context),
    /// The sender's complete state.
    State(Told),
    /// A request for escrow rights.
    Want(Want),
    /// A replica in doubt asks for the receiver's state, or shares its own once it has those of all.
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

/// Request for escrow rights that a replica lacks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Want {
    /// The counter.
    pub key: Key,
    /// The number of rights that it lacks.
    pub lacking: u64,
    /// How many rights the receiver has given it so far. If it has given more, this request is a
    /// duplicate.
    pub given: u64,
    /// The client's request that was refused.
    pub author: Author,
}

/// State of a replica, as it is sent to others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Told {
    /// The updates that are included.
    pub delivered: Context,
    /// The latest time on them.
    pub time: u64,
    /// Content of each key.
    pub cells: Map<Key, Cell>,
    /// Additions to sets that were removed, each with a removal.
    pub removed: Map<Dot, Dot>,
    /// The last update of each client.
    pub answered: Map<ClientId, Answered>,
}
