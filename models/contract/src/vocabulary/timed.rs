//! Updates that set, keep or remove a key's expiry time, optionally together with a new value.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{Key, Operation, Timestamp, Value};

/// An update of a key and its deadline. The leader evaluates the update, and logs only the result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Timed {
    /// The key to update.
    pub key: Key,
    /// The new value. `None` changes only the deadline.
    pub value: Option<Value>,
    /// The key's deadline after the update.
    pub until: Until,
    /// The condition under which the update takes effect.
    pub only: Only,
    /// Whether the outcome carries the previous value, like a transaction's read. Otherwise it
    /// reports whether the condition was met.
    pub tells: bool,
}

/// A new deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Until {
    /// The key does not expire.
    Never,
    /// The key keeps its current deadline, if it has one.
    Kept,
    /// The key expires at this time of day on the leader's clock.
    At(Timestamp),
    /// The key expires after this many ticks.
    After(u64),
}

/// The condition of a timed update. Without a value it also requires that the key exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Only {
    /// The update has no further condition.
    Always,
    /// The key exists.
    IfPresent,
    /// The key does not exist.
    IfAbsent,
    /// The key has no deadline.
    IfEndless,
    /// The key has a deadline.
    IfLimited,
    /// The new deadline is later than the current one. Having no deadline counts as infinitely
    /// late.
    IfLater,
    /// The new deadline is earlier.
    IfEarlier,
    /// The key has a deadline, and the new one is earlier.
    IfShortened,
}

impl Timed {
    /// The update as an operation.
    #[must_use]
    pub fn operation(self) -> Operation {
        Operation::Timed(Box::new(self))
    }

    /// The timed update in `operation`, if it is one.
    #[must_use]
    pub fn of(operation: &Operation) -> Option<Self> {
        let Operation::Timed(timed) = operation else { return None };
        Some(Self::clone(timed))
    }
}

impl fmt::Display for Timed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "write {:#} = {value:#}", self.key)?,
            None => write!(f, "keep {:#}", self.key)?,
        }
        match self.until {
            Until::Never => f.write_str(" without a deadline")?,
            Until::Kept => f.write_str(" until its deadline")?,
            Until::At(at) => write!(f, " until {}", at.0)?,
            Until::After(1) => f.write_str(" for one tick")?,
            Until::After(ticks) => write!(f, " for {ticks} ticks")?,
        }
        f.write_str(match self.only {
            Only::Always => "",
            Only::IfPresent => " if it exists",
            Only::IfAbsent => " if it does not exist",
            Only::IfEndless => " if it has no deadline",
            Only::IfLimited => " if it has a deadline",
            Only::IfLater => " if that is later",
            Only::IfEarlier => " if that is earlier",
            Only::IfShortened => " if it has a later deadline",
        })
    }
}
