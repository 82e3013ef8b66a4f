//! A transaction that a replica has executed on its snapshot. The transaction still has to be checked for conflicts when its log
//! entry is applied.

use serde::{Deserialize, Serialize};

use super::{Key, LogPosition, Outcome, Value};

/// A transaction that a replica has executed on its own snapshot. It commits at its place in the log if no
/// conflicting write came in between. Every replica that applies the log decides that alike.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Executed {
    /// The snapshot: how much of the log that store had applied.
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
