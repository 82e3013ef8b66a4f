//! The messages between replicas. The leader also sends them to itself, for the requests of its own
//! clients.
//!
//! ```text
//! replica --Log-->    replica   a message of the single-leader protocol that replicates the log
//! replica --Submit--> leader    append this executed transaction to the log
//! replica --End-->    leader    read barrier: up to which position must I apply the log?
//! leader  --EndsAt--> replica   up to this position
//! ```

use serde::{Deserialize, Serialize};

use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, Executed, LogPosition};
use holdfast_single_leader as single_leader;

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// A message of the single-leader protocol that replicates the log.
    Log(single_leader::Message),
    /// A replica asks the leader to append an executed transaction to the log, on behalf of the
    /// given client and request.
    Submit(Author, Executed),
    /// A replica asks the leader up to which position it must apply the log before it executes the
    /// given request. This is a read barrier, like Raft's read index.
    End(Author),
    /// The leader answers a read barrier (`End`) with a log position that covers every write that
    /// had been acknowledged to a client when `End` arrived.
    EndsAt(Author, LogPosition),
}
