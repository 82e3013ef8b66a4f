//! Updates, as replicas exchange them.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Sum;
use holdfast_contract::vocabulary::{Author, Context, Dot, Key, Outcome, ReplicaId, Value};

/// One update, as replicas exchange it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Event {
    /// Its name.
    pub dot: Dot,
    /// Causal context: everything that its replica had seen.
    pub past: Context,
    /// When it was made.
    pub stamp: Stamp,
    /// The client's request.
    pub author: Author,
    /// The reply to the client.
    pub outcome: Outcome,
    /// The key.
    pub key: Key,
    /// The change of the key.
    pub change: Change,
}

/// The change that an update makes to its key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Change {
    /// It puts a value there, or takes away what is there.
    Write(Option<Value>),
    /// It adds this to the number there.
    Add(i64),
    /// It brings the sum of the replica that made it to this.
    Bring(Sum),
    /// It adds this element to the set there.
    Include(Value),
    /// It takes an element out of the set there.
    Exclude {
        /// Which.
        element: Value,
        /// The additions that its replica showed.
        additions: Vec<Dot>,
    },
    /// It adds an element to the text there, whose name is its stamp.
    Insert {
        /// Its neighbours.
        between: Between,
        /// The element.
        element: Value,
    },
    /// It erases the element of this name from the text there.
    Erase(Stamp),
    /// It writes a value, or deletes, but keeps the siblings that its client had not seen.
    Replace {
        /// The value.
        value: Option<Value>,
        /// The siblings that its client had not seen.
        beside: BTreeSet<Dot>,
    },
    /// It gives escrow rights of the counter there to another replica, which lacked them for the request
    /// of its author.
    Give {
        /// The replica that receives them.
        to: ReplicaId,
        /// The total of rights that the maker has given to that replica.
        rights: u64,
    },
}

impl Change {
    /// Whether it inserts an element into a text.
    #[must_use]
    pub const fn is_insertion(&self) -> bool {
        match self {
            Self::Insert { .. } => true,
            Self::Write(_)
            | Self::Add(_)
            | Self::Bring(_)
            | Self::Include(_)
            | Self::Exclude { .. }
            | Self::Erase(_)
            | Self::Replace { .. }
            | Self::Give { .. } => false,
        }
    }
}

/// The neighbours of an element at its insertion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Between {
    /// The visible element before it; `None` at the beginning.
    pub left: Option<Stamp>,
    /// The element after that, visible or not; `None` at the end.
    pub right: Option<Stamp>,
}

/// Timestamp of an update: by the clock that the rule names. Where it names an element of a text, it is ahead
/// of every timestamp seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// The time.
    pub time: u64,
    /// The replica that made it.
    pub replica: ReplicaId,
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.time, self.replica)
    }
}
