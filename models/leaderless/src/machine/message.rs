//! Messages between replicas.
//!
//! ```text
//! asking        coordinator --Ask-->         home         what do you hold?
//!               home        --Answer-->      coordinator
//! storing       coordinator --Store-->       home         hold this
//!               home        --Stored-->      coordinator
//! repairing     replica     --Repair-->      home         hold this; no answer is expected
//! standing in   coordinator --Keep-->        fallback     keep this for a home
//!               fallback    --Kept-->        coordinator
//!               fallback    --HandOver-->    home         this was meant for you
//!               home        --HandedOver-->  fallback     I hold it
//! deleting      coordinator --Reap-->        home         all homes hold this tombstone: drop it
//! anti-entropy  home        --Compare-->     home         these are my digests of ranges of keys
//!               home        --Compare-->     home         one of mine differs: these are those of its parts
//!               home        --Summary-->     home         mine differs: these versions I hold
//!               home        --Fetch-->       home         send me these
//! agreement     coordinator --Prepare-->     home         promise me to ignore lower ballots
//!               home        --Promise-->     coordinator  I do, and have accepted this
//!               coordinator --Propose-->     home         accept this
//!               home        --Accepted-->    coordinator
//!               home        --Preempted-->   coordinator  I have promised a higher ballot
//! changes       keeper      --Gather-->      home         these are the homes now; what do you hold?
//!               home        --Gathered-->    keeper
//!               keeper      --Settle-->      home         hold all this
//!               home        --Settled-->     keeper
//!               replica     --Outdated-->    coordinator  these are the homes now
//! in doubt      one         --Disregard-->   others       my disk may have forgotten what I stored: do not count on it
//!               others      --Disregarded--> one
//!               one         --Recover-->     others       what do you hold?
//!               others      --Recovered-->   one
//! ```
//!
//! A request carries a tag, and its answer echoes it.

use serde::{Deserialize, Serialize};

use crate::{Homes, Piece, Register, Tag};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Key, ReplicaId, Version};

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// Coordinator to home: what do you hold?
    Ask {
        /// The question.
        tag: Tag,
        /// At which key.
        key: Key,
    },
    /// Home to coordinator: this.
    Answer {
        /// The question.
        tag: Tag,
        /// The sender's versions.
        register: Register,
    },
    /// Coordinator to home: hold this, unless you hold something newer.
    Store {
        /// Which request wants it.
        tag: Tag,
        /// Where.
        key: Key,
        /// The versions.
        register: Register,
    },
    /// Home to coordinator: I do.
    Stored {
        /// Which request wanted it.
        tag: Tag,
        /// The versions that were to be held.
        versions: Vec<Version>,
    },
    /// To a stale home: the same, without an answer.
    Repair {
        /// Where.
        key: Key,
        /// The versions.
        register: Register,
    },
    /// Coordinator to stand-in: keep this for a home.
    Keep {
        /// Which request wants it.
        tag: Tag,
        /// The home.
        owner: ReplicaId,
        /// Where.
        key: Key,
        /// The versions.
        register: Register,
    },
    /// Stand-in to coordinator: I do.
    Kept {
        /// Which request wanted it.
        tag: Tag,
        /// The home.
        owner: ReplicaId,
        /// The versions that are kept.
        versions: Vec<Version>,
    },
    /// Stand-in to home: this was meant for you.
    HandOver {
        /// Where.
        key: Key,
        /// The versions.
        register: Register,
    },
    /// Home to stand-in: I hold it.
    HandedOver {
        /// Where.
        key: Key,
        /// The versions that were handed over.
        versions: Vec<Version>,
    },
    /// Coordinator of a deletion to home: all homes hold this tombstone, so it can be dropped.
    Reap {
        /// Where.
        key: Key,
        /// Which tombstone.
        version: Version,
    },
    /// Home to home: do you hold the same in each of these parts?
    Compare {
        /// Keys after this one; `None` is from the first on.
        after: Option<Key>,
        /// One after the other.
        parts: Vec<Part>,
    },
    /// Home to home: not here; this I hold.
    Summary {
        /// Keys after this one.
        after: Option<Key>,
        /// Up to this one.
        last: Option<Key>,
        /// The sender's versions in that range.
        versions: Vec<(Key, Vec<Version>)>,
    },
    /// Home to home: send me what you hold at these keys.
    Fetch {
        /// Which.
        keys: Vec<Key>,
    },
    /// Coordinator to home: promise me to ignore lower ballots.
    Prepare {
        /// The question.
        tag: Tag,
        /// For which register.
        key: Key,
        /// The ballot.
        ballot: Version,
    },
    /// Home to coordinator: I do.
    Promise {
        /// The question.
        tag: Tag,
        /// The ballot.
        ballot: Version,
        /// The value that the home has accepted.
        register: Register,
    },
    /// Coordinator to home: accept this, unless you have promised a higher ballot.
    Propose {
        /// The question.
        tag: Tag,
        /// For which register.
        key: Key,
        /// One cell, whose version is the ballot.
        register: Register,
    },
    /// Home to coordinator: I have.
    Accepted {
        /// The question.
        tag: Tag,
        /// The ballot.
        ballot: Version,
    },
    /// Home to coordinator: I have promised a higher ballot.
    Preempted {
        /// The question.
        tag: Tag,
        /// The coordinator's ballot.
        ballot: Version,
        /// The higher one.
        promised: Version,
    },
    /// Keeper of the list of homes to homes before and after a change: the tag says which are the homes
    /// now; what do you hold?
    Gather {
        /// The question.
        tag: Tag,
        /// At keys after this one; `None` is from the first on.
        after: Option<Key>,
    },
    /// Home to keeper: this.
    Gathered {
        /// The question.
        tag: Tag,
        /// At keys after this one.
        after: Option<Key>,
        /// The sender's registers.
        piece: Piece,
    },
    /// Keeper to homes after a change: hold what those before it held.
    Settle {
        /// Which change wants it.
        tag: Tag,
        /// The registers of the old homes.
        piece: Piece,
    },
    /// Home to keeper: I do.
    Settled {
        /// Which change wanted it.
        tag: Tag,
        /// Up to this key; `None` is to the end.
        last: Option<Key>,
    },
    /// To a coordinator that asks homes from before a change: these are the homes now.
    Outdated {
        /// The homes.
        homes: Homes,
    },
    /// Replica in doubt: do not count on what I said before. With the nonce of its recovery.
    Disregard(u64),
    /// Replica: I do not.
    Disregarded(u64),
    /// Replica in doubt, once no other counts on what it said before: what do you hold?
    Recover {
        /// The nonce of its recovery.
        nonce: u64,
        /// At keys after this one; `None` is from the first on.
        after: Option<Key>,
    },
    /// Replica: this.
    Recovered {
        /// The nonce of the recovery.
        nonce: u64,
        /// At keys after this one.
        after: Option<Key>,
        /// The sender's registers.
        piece: Piece,
        /// The ballots that it has promised in the same range.
        promised: Vec<(Key, Version)>,
    },
}

/// A part of a range of keys, and the digest of what the sender holds in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Part {
    /// Its last key; `None` is to the end. It begins where the part before it ends.
    pub last: Option<Key>,
    /// How many keys in it belong to both replicas.
    pub keys: u64,
    /// A digest of those, and of their versions.
    pub digest: u64,
}
