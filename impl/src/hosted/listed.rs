//! Describes a page of keys, as `SCAN` and `DBSIZE` ask for it and get it.

use holdfast_models::vocabulary::Key;
use serde::{Deserialize, Serialize};

use super::facts::Contents;

/// The keys that a listing asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The key after which they begin, unless they begin with the first.
    pub after: Option<Key>,
    /// How many of them are wanted.
    pub count: usize,
}

/// The answer to a listing.
#[derive(Clone, Debug)]
pub struct Listed {
    /// The whole store of a replica, or a part that begins with the span.
    pub contents: Contents,
    /// The key with which that part ends, if further keys follow.
    pub last: Option<Key>,
}
