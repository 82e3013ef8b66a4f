//! Read-modify-write commands. Each computes the new value and the response from the current value.

use holdfast_models::vocabulary::{self, Value};

use crate::redis::codec::Response;

/// A change of one value.
#[derive(Clone, Debug)]
pub(super) enum Edit {
    /// Appends these bytes.
    Append(Vec<u8>),
    /// Replaces the value.
    Replace {
        value: Value,
        only: Only,
        /// Whether the response is the old value.
        tell: bool,
    },
}

/// The condition of a write, as in `SET`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Only {
    Always,
    /// If the key exists.
    IfPresent,
    /// If the key does not exist.
    IfAbsent,
}

impl Only {
    /// Converts this condition for an update with a TTL.
    pub(super) const fn of_key(self) -> vocabulary::Only {
        match self {
            Self::Always => vocabulary::Only::Always,
            Self::IfPresent => vocabulary::Only::IfPresent,
            Self::IfAbsent => vocabulary::Only::IfAbsent,
        }
    }
}

/// The result of applying a change.
pub(super) enum Edited {
    /// The value stays.
    Leave(Response),
    /// The value is replaced.
    Put(Value, Response),
}

impl Edit {
    /// Whether the key gets a new value, which has no deadline. A value that is only changed keeps
    /// it.
    pub(super) const fn replaces(&self) -> bool {
        match self {
            Self::Append(_) => false,
            Self::Replace { .. } => true,
        }
    }

    /// Applies the change to the current value.
    pub(super) fn apply(&self, found: Option<&Value>) -> Edited {
        match self {
            Self::Append(bytes) => {
                let before = found.map(Value::as_bytes).unwrap_or_default();
                let after = [before, bytes].concat();
                let response = Response::Integer(length(after.len()));
                Edited::Put(Value::from(after.as_slice()), response)
            }
            Self::Replace { value, only, tell } => {
                let previous =
                    found.map_or(Response::Nil, |value| Response::bulk(value.as_bytes()));
                let is_wanted = match only {
                    Only::Always => true,
                    Only::IfPresent => found.is_some(),
                    Only::IfAbsent => found.is_none(),
                };
                match (is_wanted, tell) {
                    (true, true) => Edited::Put(value.clone(), previous),
                    (true, false) => Edited::Put(value.clone(), Response::OK),
                    (false, true) => Edited::Leave(previous),
                    (false, false) => Edited::Leave(Response::Nil),
                }
            }
        }
    }
}

/// A length or count as Redis returns it.
pub(super) fn length(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}
