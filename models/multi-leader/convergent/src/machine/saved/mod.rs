//! Preserves the updates that a replica has acknowledged while it ran on an old copy of its disk.
//!
//! Such a replica has given some ids (dots) to two updates, so it cannot merge its state with those
//! of its peers. It recovers from an empty state instead. `save` extracts its own updates before
//! that, and `repeat` decides afterwards which of them to make again.

mod baseline;
mod reconciled;
mod repeat;
mod save;
mod update;

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Version;
pub use baseline::Baseline;
use holdfast_contract::vocabulary::{Author, Dot, Key, RequestId, Value};
pub use repeat::Repetitions;
pub use save::Fork;
use update::Update;

/// An update that some other replica may lack.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SavedWrite {
    key: Key,
    /// The update's id and author. It has a value only if it writes one to a register.
    version: Version,
    kind: Kind,
}

/// What an update does. Only earlier releases write the first three variants.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Kind {
    EarlierWrite,
    RecentWrite,
    /// If the update is from the copy's last boot, `last_request` is its client's last request
    /// there.
    Other {
        update: Update,
        last_request: Option<RequestId>,
    },
    /// A write to a register. Of the replica's own versions, it can replace those up to the number
    /// `shared`, and the `later` ones.
    Write {
        origin: Origin,
        shared: u64,
        later: Vec<(Dot, Author)>,
    },
    Update {
        origin: Origin,
        update: Update,
    },
}

/// Where an update was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Origin {
    /// Before the copy was taken, so its id is unique.
    Shared,
    /// On the copy, which has exchanged no message with a peer.
    Unsent,
    /// On the copy, from where it may have reached a peer.
    Sent,
    Unknown,
}

impl SavedWrite {
    const fn update(&self) -> Option<&Update> {
        match &self.kind {
            Kind::Other { update, .. } | Kind::Update { update, .. } => Some(update),
            Kind::EarlierWrite | Kind::RecentWrite | Kind::Write { .. } => None,
        }
    }
}

/// One line for an operator, with all bytes of the key and the value.
impl fmt::Display for SavedWrite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted = |value: &Value| format!("\"{}\"", value.as_bytes().escape_ascii());
        write!(
            f,
            "update {} of the key \"{}\": ",
            self.version.dot.counter,
            self.key.as_bytes().escape_ascii()
        )?;
        match (self.update(), &self.version.value) {
            (None, Some(value)) => write!(f, "write {}", quoted(value)),
            (None, None) => write!(f, "delete"),
            (Some(Update::Add(amount)), _) => write!(f, "add {amount}"),
            (Some(Update::Reach(sum)), _) => {
                write!(f, "bring this replica's additions to {} in all", sum.total())
            }
            (Some(Update::Include(element)), _) => write!(f, "add {} to the set", quoted(element)),
            (Some(Update::Exclude(element, _)), _) => {
                write!(f, "remove {} from the set", quoted(element))
            }
            (Some(Update::Insert { element, .. }), _) => {
                write!(f, "insert {} into the text", quoted(element))
            }
            (Some(Update::Erase(_)), _) => write!(f, "erase an element of the text"),
        }
    }
}

#[cfg(feature = "model-checking")]
impl SavedWrite {
    /// The same update of a counter, set or text in the format of release 0.3.0.
    pub fn as_released(&self, last_request: RequestId) -> Option<Self> {
        let kind = Kind::Other { update: self.update()?.clone(), last_request: Some(last_request) };
        Some(Self { kind, ..self.clone() })
    }
}
