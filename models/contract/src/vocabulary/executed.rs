//! A transaction that a replica has executed on its snapshot. The transaction still has to be
//! checked for conflicts when its log entry is applied.

use serde::{Deserialize, Serialize};

use super::{Key, LogPosition, Outcome, Value};

/// A transaction that a replica has executed on its own snapshot. It commits unless the log has a
/// conflicting write between the snapshot and the transaction's entry. All replicas reach the same
/// decision.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Executed {
    /// The last log position that the snapshot includes.
    pub snapshot: LogPosition,
    /// Registers that no other transaction may have written since the snapshot.
    pub compared: Vec<Key>,
    /// Registers, each with a position after which it must not have been written, under any rule.
    pub unchanged: Vec<(Key, LogPosition)>,
    /// Registers and their new contents; `None` is a deletion.
    pub writes: Vec<(Key, Option<Value>)>,
    /// The reply to the client if it commits.
    pub outcome: Outcome,
}
