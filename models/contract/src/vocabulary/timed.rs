//! Updates that set, keep or remove a key's expiry time, optionally together with a new value.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{Key, Operation, Timestamp, Value};

/// An update of a key with a deadline. Clients send it as [`Operation::Custom`], which replicas of releases without
/// deadlines refuse. It is in no log: the leader decides it, and logs the result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timed {
    /// Which register.
    pub key: Key,
    /// Its new content. `None` changes only the deadline.
    pub value: Option<Value>,
    /// Its new deadline.
    pub until: Until,
    /// The condition.
    pub only: Only,
    /// Whether the outcome is the value before, as of a transaction that reads it, and not whether the condition was met.
    pub tells: bool,
}

/// A new deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Until {
    /// None: the key stays.
    Never,
    /// The present one, if there is one.
    Kept,
    /// A reading of the leader's clock.
    At(Timestamp),
    /// So many ticks of the leader's clock from now.
    After(u64),
}

/// The condition of a timed update. Without a value it also requires that the key exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Only {
    /// None.
    Always,
    /// The key exists.
    IfPresent,
    /// The key does not exist.
    IfAbsent,
    /// The key has no deadline.
    IfEndless,
    /// The key has a deadline.
    IfLimited,
    /// The new deadline is later. None is the latest.
    IfLater,
    /// The new deadline is earlier.
    IfEarlier,
    /// The key has a deadline, and the new one is earlier.
    IfShortened,
}

/// The first byte of an encoded update. No JSON begins with it.
const TIMED: u8 = 0;

impl Timed {
    /// The update as an operation.
    ///
    /// # Panics
    /// Never: it is plain data.
    #[must_use]
    pub fn operation(&self) -> Operation {
        let bytes = postcard::to_extend(self, vec![TIMED]).expect("plain data can be encoded");
        Operation::Custom(Value::from(bytes.as_slice()))
    }

    /// The timed update that the operation is, if it is one.
    #[must_use]
    pub fn of(operation: &Operation) -> Option<Self> {
        let Operation::Custom(request) = operation else { return None };
        Self::decoded(request)
    }

    pub(super) fn decoded(request: &Value) -> Option<Self> {
        let bytes = request.as_bytes().strip_prefix(&[TIMED])?;
        postcard::from_bytes(bytes).ok()
    }
}

impl fmt::Display for Timed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "write {} = {value}", self.key)?,
            None => write!(f, "keep {}", self.key)?,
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
