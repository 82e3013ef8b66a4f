//! Defines events, which are updates in the form in which replicas send them to each other.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Sum;
use holdfast_contract::vocabulary::{Author, Context, Dot, Key, Outcome, ReplicaId, Value};

/// One update, in the form in which replicas send it to each other.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Event {
    /// The unique id of the update: its origin (the replica that created it) and a counter.
    pub dot: Dot,
    /// The causal past: all updates that the creating replica had seen when it created this one.
    pub past: Context,
    /// The timestamp of the update.
    pub stamp: Stamp,
    /// The client and the request that caused the update.
    pub author: Author,
    /// The outcome that the creating replica sent to the client.
    pub outcome: Outcome,
    /// The key that is updated.
    pub key: Key,
    /// What the update does to the key.
    pub change: Change,
}

/// The change that an update makes to its key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Change {
    /// Writes a value to a register, or deletes the register if the value is `None`.
    Write(Option<Value>),
    /// Adds this amount to a counter.
    Add(i64),
    /// Carries the totals of all increments and decrements that the creating replica has made to a
    /// counter. A receiver raises its copy of those totals to these values. Unlike `Add`, this
    /// change is idempotent.
    Bring(Sum),
    /// Adds this element to a set.
    Include(Value),
    /// Removes an element from a set.
    Exclude {
        /// The element to remove.
        element: Value,
        /// The ids of the updates that had added this element, as far as the removing replica knew.
        /// Only these additions are removed.
        additions: Vec<Dot>,
    },
    /// Inserts an element into a text. The event's timestamp becomes the id of the element.
    Insert {
        /// The two elements between which the new element was inserted.
        between: Between,
        /// The content of the new element, for example a character.
        element: Value,
    },
    /// Erases the element with this id from a text.
    Erase(Stamp),
    /// Like `Write`, but keeps the siblings (concurrent versions) that the client had not seen.
    Replace {
        /// The new value, or `None` for a deletion.
        value: Option<Value>,
        /// The ids of the concurrent versions that this write does not replace, because the client
        /// had not seen them.
        beside: BTreeSet<Dot>,
    },
    /// Transfers escrow quota (permission to decrement a counter) to another replica. The event's
    /// `author` is the client request that the other replica had to refuse because its quota was
    /// too small.
    Give {
        /// The replica that receives the escrow quota.
        to: ReplicaId,
        /// The total escrow quota that the giving replica has ever transferred to replica `to`,
        /// this transfer included.
        rights: u64,
    },
    /// Removes the data of every type that the creating replica had applied at the key, and then
    /// acts like `Replace`.
    Clear {
        /// The new value of the register, or `None` for a deletion.
        value: Option<Value>,
        /// The counter's sums, as far as they are removed.
        sums: BTreeMap<ReplicaId, Sum>,
        /// The ids of the versions and elements that stay, because the client had not seen them.
        beside: BTreeSet<Dot>,
    },
}

impl Change {
    /// Whether this change inserts an element into a text.
    #[must_use]
    pub(crate) const fn is_insertion(&self) -> bool {
        match self {
            Self::Insert { .. } => true,
            Self::Write(_)
            | Self::Add(_)
            | Self::Bring(_)
            | Self::Include(_)
            | Self::Exclude { .. }
            | Self::Erase(_)
            | Self::Replace { .. }
            | Self::Clear { .. }
            | Self::Give { .. } => false,
        }
    }
}

/// The ids of the two elements of a text between which a new element was inserted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Between {
    /// The left neighbour: the visible element before the new one, or `None` at the beginning of
    /// the text.
    pub left: Option<Stamp>,
    /// The right neighbour: the element that followed the left neighbour, even if it was erased, or
    /// `None` at the end of the text.
    pub right: Option<Stamp>,
}

/// The timestamp of an update. Last-writer-wins registers use it to order writes, and take the time
/// from the configured clock. Texts use it as the id of an inserted element, so an insertion gets a
/// higher timestamp than any that the replica has seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// The clock reading.
    pub time: u64,
    /// The replica that created the update.
    pub replica: ReplicaId,
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.time, self.replica)
    }
}
