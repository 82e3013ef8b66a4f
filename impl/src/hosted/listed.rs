//! Describes a page of keys, as `SCAN` and `DBSIZE` ask for it and get it.

use std::collections::BTreeMap;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::vocabulary::{Key, ReplicaId};
use serde::{Deserialize, Serialize};

use super::facts::Contents;

/// The keys that a listing asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The key after which they begin, unless they begin with the first.
    pub after: Option<Key>,
    /// How many of them are wanted.
    pub count: usize,
    /// The read quorum of the connection, unless that is the configured one.
    #[serde(skip)]
    pub read_quorum: Option<u8>,
}

/// The peers that a listing has to ask, so that it is as fresh as a read.
#[derive(Clone, Debug)]
pub enum Sources {
    /// A read quorum of every key, under this policy.
    Quorum(Leaderless),
    /// All home regions, with the number of entries of each that the replica has applied.
    Homes(BTreeMap<ReplicaId, u64>),
}

/// The answer to a listing.
#[derive(Clone, Debug)]
pub struct Listed {
    /// The whole store of a replica, or a part that begins with the span.
    pub contents: Contents,
    /// The key with which that part ends, if further keys follow.
    pub last: Option<Key>,
}
