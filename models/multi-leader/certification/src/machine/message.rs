//! Messages between replicas, and from a replica to itself.
//!
//! ```text
//! replica --Log-->    replica   a message of the log's protocol
//! replica --Submit--> leader    put this into the log
//! replica --End-->    leader    a transaction begins: where does the log end?
//! leader  --EndsAt--> replica   here
//! ```

use serde::{Deserialize, Serialize};

use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Author, Executed, LogPosition};
use holdfast_single_leader as single_leader;

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// A message of the log's protocol.
    Log(single_leader::Message),
    /// Append this transaction to the log, for that request.
    Submit(Author, Executed),
    /// Where does the log end? A request waits for the answer.
    End(Author),
    /// That much was acknowledged after the question for this request.
    EndsAt(Author, LogPosition),
}
